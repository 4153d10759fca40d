package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.PageSizes;
import io.replicatedlog.cli.calls.ReadLevel;
import io.replicatedlog.cli.entries.ArchivedEntries;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.ReaderWatch;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Follower;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.NewestPage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.StreamName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "read", description = "Write the committed messages, one on each line.")
final class ReadEntries implements Callable<Integer> {

    private static final String ERASED = "(erased)";
    private static final long FLUSH_PERIOD_MS = 20;

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(
            arity = "0..1",
            paramLabel = "STREAM",
            description = "A stream, or a prefix like 'order-*'. Default: the whole log.")
    String streams;

    @Option(
            names = "--from",
            paramLabel = "OFFSET",
            description = "An offset, a bookmark, start or end. Default: start.")
    String from = "start";

    @Option(names = "--last", paramLabel = "N", description = "Start with the newest N entries.")
    Long newest;

    @Option(names = "--since", paramLabel = "TIME", description = "Start at a time, such as 2026-12-24T18:00:00Z.")
    OffsetDateTime since;

    @Option(names = "--until", paramLabel = "TIME", description = "End before a time.")
    OffsetDateTime until;

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for new entries, and never end.")
    boolean isFollowing;

    @Option(
            names = "--json",
            description = "Write each entry as a JSON object, with its offset, time, stream and writer.")
    boolean isJson;

    @Option(names = "--as-json", description = "As --json, but a message that is JSON becomes the member data.")
    boolean hasData;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "linearizable (default), or committed, which needs no majority.")
    ReadLevel readLevel = ReadLevel.LINEARIZABLE;

    @Option(names = "--backup", paramLabel = "FILE", description = "Read this backup file or archive, and no node.")
    Path backup;

    /** Until the first entry, a reader from the start expects that older entries are trimmed. */
    private volatile boolean isAtStart;

    ReadEntries(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException, ExecutionException, IOException {
        if (since != null && !"start".equals(from) || until != null && isFollowing) {
            throw connection.misuse("--since cannot be combined with --from, nor --until with --follow");
        }
        if (newest != null && (newest < 1 || since != null || !"start".equals(from) || backup != null)) {
            throw connection.misuse(
                    "--last must be at least 1, and cannot be combined with --from, --since or --backup");
        }
        if (backup != null) {
            readBackup();
            return 0;
        }
        try (LogClient log = connection.client().build();
                Lines out = shell.lines()) {
            shell.ending().reached(() -> progress(out));
            Feed feed;
            Bookmark first;
            try {
                feed = streams == null ? log.feed() : log.feed(streams);
                first = from.equals("end") ? end(feed, readLevel.level()) : bookmark();
            } catch (IllegalArgumentException e) {
                throw connection.misuse(e.getMessage());
            }
            first = since == null ? first : find(feed, since);
            Bookmark last = until != null
                    ? find(feed, until)
                    : newest != null ? end(feed, readLevel.level()) : new Bookmark("", Long.MAX_VALUE);
            first = newest == null ? first : beforeNewest(feed, last);
            if (isFollowing) {
                end(feed, Level.COMMITTED); // a follower would try a wrong URL for ever
                follow(feed, first, out);
            } else {
                read(feed, first, last, out);
            }
        }
        return 0;
    }

    private void readBackup() throws IOException {
        if (isFollowing || !connection.urls.isEmpty() || !from.matches("start|[0-9]{1,18}")) {
            throw connection.misuse("--backup cannot be combined with --follow or --url, and its --from is an offset");
        }
        if (streams != null && !StreamName.isPattern(streams)) {
            throw connection.misuse("STREAM must be the name of a stream, or a prefix and *");
        }
        Archive.Selection selection = new Archive.Selection(
                from.equals("start") ? 0 : Long.parseLong(from),
                since == null ? Long.MIN_VALUE : since.toInstant().toEpochMilli(),
                until == null ? Long.MAX_VALUE : until.toInstant().toEpochMilli());
        try (Lines out = shell.lines()) {
            shell.ending().reached(() -> progress(out));
            ArchivedEntries entries =
                    new ArchivedEntries(Optional.ofNullable(streams), selection, entry -> write(entry, out));
            entries.read(backup, shell::note);
            noteErased(entries.lacksErased(), out);
        }
    }

    private void noteErased(boolean lacksErased, Lines out) {
        if (lacksErased) {
            out.flush();
            shell.note("Erased entries of " + streams + " are left out");
        }
    }

    private static String progress(Lines out) {
        OptionalLong next = out.writtenMark();
        return next.isEmpty()
                ? "no entry is known to be written"
                : "the output is complete before offset " + next.getAsLong() + "; continue with --from "
                        + next.getAsLong();
    }

    private static Bookmark end(Feed feed, Level level) {
        return feed.readEnd(level).toCompletableFuture().join().next();
    }

    private Bookmark bookmark() {
        try {
            return Bookmark.parse(from);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--from must be an offset, start or end, not '" + from + "'", e);
        }
    }

    private Bookmark find(Feed feed, OffsetDateTime time) {
        return feed.find(time.toInstant(), readLevel.level())
                .toCompletableFuture()
                .join();
    }

    /** Only counts, so that any number of entries needs no memory. */
    private Bookmark beforeNewest(Feed feed, Bookmark last) {
        Bookmark place = last;
        for (long left = newest; left > 0; ) {
            NewestPage page = feed.readBefore(
                            place, (int) Math.min(left, PageSizes.FIRST_PAGE_ENTRIES), readLevel.level())
                    .toCompletableFuture()
                    .join();
            left -= page.entries().size();
            place = page.next();
            if (left > 0 && !page.hasMore()) {
                return new Bookmark(place.logId(), Bookmark.START.offset());
            }
        }
        return place;
    }

    /** Reads up to the end that the first page names, so that writers cannot keep the command from ending. */
    private void read(Feed feed, Bookmark first, Bookmark last, Lines out) {
        FeedPage page = feed.read(first, last, PageSizes.FIRST_PAGE_ENTRIES, readLevel.level())
                .toCompletableFuture()
                .join();
        long end = page.committed();
        long start = page.start();
        boolean lacksErased = page.erased();
        while (page.next().offset() < end) {
            CompletableFuture<FeedPage> next = feed.read(
                            page.next(), last, PageSizes.limitAfter(page), readLevel.level())
                    .toCompletableFuture();
            page.entries().forEach(entry -> write(entry, out));
            page = next.join();
            lacksErased |= page.erased();
        }
        page.entries().forEach(entry -> write(entry, out));
        noteErased(lacksErased, out);
        out.flush();
        if (start > 0
                && first.offset() < 0
                && (since != null || out.writtenMark().isEmpty())) {
            shell.note("The entries before offset " + start + " are trimmed; --backup reads an archive");
        }
    }

    private void follow(Feed feed, Bookmark first, Lines out) throws InterruptedException, ExecutionException {
        isAtStart = first.offset() < 0;
        try (Follower follower = feed.follow(first, event -> handle(event, out));
                ReaderWatch watch = new ReaderWatch(shell)) {
            CompletableFuture<Void> ended = follower.ended().toCompletableFuture();
            boolean lacksErased = false;
            while (!ended.isDone()) {
                if (!lacksErased && follower.erased()) {
                    lacksErased = true;
                    noteErased(true, out);
                }
                Thread.sleep(FLUSH_PERIOD_MS);
                out.flush();
                if (watch.isReaderGone()) {
                    throw new Lines.ReaderGone();
                }
            }
            ended.get();
        }
    }

    private void handle(FeedEvent event, Lines out) {
        if (event instanceof FeedEvent.Entry entry) {
            isAtStart = false;
            write(entry, out);
        } else if (event instanceof FeedEvent.Trimmed && !isAtStart) {
            throw new CommandFailure(
                    "Entries were trimmed before they were read; continue with --from " + event.bookmark());
        }
    }

    private void write(FeedEvent.Entry entry, Lines out) {
        Entry.Kind kind =
                entry.erased() ? Entry.Kind.ERASED : entry.erasure() ? Entry.Kind.ERASURE : Entry.Kind.MESSAGE;
        write(
                new Entry(
                        entry.offset(),
                        entry.epoch(),
                        entry.timestamp(),
                        0,
                        "",
                        entry.stream(),
                        0,
                        entry.message(),
                        kind,
                        entry.by()),
                out);
    }

    private void write(Entry entry, Lines out) {
        if (hasData
                && new FeedEvent.Entry("", 0, 0, 0, "", entry.message()).data().isPresent()) {
            // The sender's characters stay. In valid JSON, line ends are white space.
            String head = json(entry, false);
            out.write(
                    head.substring(0, head.length() - 1) + ",\"data\":"
                            + entry.message().replace('\n', ' ').replace('\r', ' ') + '}',
                    entry.offset() + 1);
        } else {
            out.write(
                    isJson || hasData
                            ? json(entry, true)
                            : entry.kind() == Entry.Kind.ERASED ? ERASED : entry.message(),
                    entry.offset() + 1);
        }
    }

    private static String json(Entry entry, boolean hasMessage) {
        return JsonLine.of(json -> {
            json.write("offset", entry.offset()).write("epoch", entry.epoch()).write("timestamp", entry.timestamp());
            if (hasMessage) {
                json.write("message", entry.message());
            }
            if (!entry.stream().isEmpty()) {
                json.write("stream", entry.stream());
            }
            if (!entry.writer().isEmpty()) {
                json.write("by", entry.writer());
            }
            if (entry.kind() == Entry.Kind.ERASED) {
                json.write("erased", true);
            }
            if (entry.kind() == Entry.Kind.ERASURE) {
                json.write("erasure", true);
            }
        });
    }
}
