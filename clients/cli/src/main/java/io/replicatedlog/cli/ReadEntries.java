package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.PageSizes;
import io.replicatedlog.cli.calls.ReadLevel;
import io.replicatedlog.cli.entries.ArchivedEntries;
import io.replicatedlog.cli.entries.EmptyColumns;
import io.replicatedlog.cli.entries.EntryOutput;
import io.replicatedlog.cli.entries.FilterOptions;
import io.replicatedlog.cli.entries.OutputOptions;
import io.replicatedlog.cli.entries.RangeOptions;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Moments;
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
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.syntax.StreamPattern;
import java.io.IOException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "read",
        description = "Print committed messages, one per line. You can also search them, or export them as CSV.",
        sortOptions = false,
        footer = {
            "%nExamples:",
            "  read --where type=refunded --since yesterday --until today --table",
            "  read --contains ada@example.org --ignore-case --table",
            "  read --by payments --since 2026-11-01 --until 2026-12-01 --csv \\",
            "    --fields type,amount > november.csv"
        })
final class ReadEntries implements Callable<Integer> {

    private static final long FLUSH_PERIOD_MS = 20;

    private final Shell shell;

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

    @Option(names = "--since", paramLabel = "TIME", description = "Start at a time: " + Moments.FORMS + ".")
    OffsetDateTime since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "End before a time. A date means its beginning, at local midnight.")
    OffsetDateTime until;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep waiting for new entries, like tail -f.")
    boolean isFollowing;

    @Mixin
    FilterOptions conditions;

    @Mixin
    OutputOptions form;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "The read consistency: linearizable (default), or committed, which needs no majority.")
    ReadLevel readLevel = ReadLevel.LINEARIZABLE;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "Read this backup file or archive instead of the cluster.")
    Path backup;

    @Option(names = "--log-id", paramLabel = "ID", description = "With --backup. " + RangeOptions.LOG)
    UUID log;

    @Mixin
    Connection connection;

    private EntryFilter filter;
    private EmptyColumns emptyColumns;

    /** Until the first entry, a reader from the start expects that older entries are trimmed. */
    private volatile boolean isAtStart;

    ReadEntries(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException, ExecutionException, IOException {
        if (since != null && !"start".equals(from)) {
            throw connection.misuse("--since cannot be combined with --from");
        }
        if (until != null && isFollowing) {
            throw connection.misuse("--until cannot be combined with --follow");
        }
        if (newest != null && (newest < 1 || !"start".equals(from) || backup != null)) {
            throw connection.misuse("--last must be at least 1, and cannot be combined with --from or --backup");
        }
        if (log != null && backup == null) {
            throw connection.misuse("--log-id needs --backup");
        }
        if (since != null && until != null && !since.isBefore(until)) {
            shell.note("No entry can match: --until is the end of the range, and must be later than --since");
        }
        filter = checked(conditions::filter);
        emptyColumns = checked(() -> form.emptyColumns(shell));
        try (EntryOutput output = checked(() -> form.open(shell))) {
            shell.ending().reached(() -> progress(output.out()));
            if (backup == null) {
                readNodes(output);
            } else {
                readBackup(output);
            }
            flushAndNoteColumns(output);
            if (filter.isSearch() && output.out().writtenMark().isEmpty()) {
                shell.note(conditions.noMatch());
            }
        }
        return 0;
    }

    private <T> T checked(Supplier<T> option) {
        try {
            return option.get();
        } catch (IllegalArgumentException e) {
            throw connection.misuse(e.getMessage());
        }
    }

    private void readNodes(EntryOutput output) throws InterruptedException, ExecutionException {
        try (LogClient log = connection.client().build()) {
            Feed all = checked(() -> streams == null ? log.feed() : log.feed(streams));
            Feed feed = conditions.applyTo(all);
            Bookmark first = from.equals("end") ? end(all, readLevel.level()) : checked(this::bookmark);
            first = since == null ? first : find(all, since);
            Bookmark last = until != null
                    ? find(all, until)
                    : newest != null ? end(all, readLevel.level()) : new Bookmark("", Long.MAX_VALUE);
            first = newest == null ? first : beforeNewest(feed, first, last);
            if (isFollowing) {
                end(feed, Level.COMMITTED); // a follower would try a wrong URL for ever
                follow(feed, first, output);
            } else {
                read(feed, first, last, output);
            }
        }
    }

    private void readBackup(EntryOutput output) throws IOException {
        if (isFollowing || !connection.urls.isEmpty() || !from.matches("start|[0-9]{1,18}")) {
            throw connection.misuse("--backup cannot be combined with --follow or --url, and its --from is an offset");
        }
        if (streams != null && !StreamPattern.of(streams).isValid()) {
            throw connection.misuse("STREAM must be the name of a stream, or a prefix and *");
        }
        Archive.Selection selection = new Archive.Selection(
                from.equals("start") ? 0 : Long.parseLong(from),
                since == null ? Long.MIN_VALUE : since.toInstant().toEpochMilli(),
                until == null ? Long.MAX_VALUE : until.toInstant().toEpochMilli());
        ArchivedEntries entries =
                new ArchivedEntries(Optional.ofNullable(streams), selection, filter, entry -> write(entry, output));
        entries.read(Archive.open(backup, Optional.ofNullable(log)), shell::note, output::begin);
        noteErased(entries.lacksErased(), output);
    }

    private void noteErased(boolean lacksErased, EntryOutput output) {
        if (lacksErased) {
            output.flush();
            shell.note(
                    filter.isSearch()
                            ? "Erased entries cannot be searched, and are left out"
                            : "Erased entries of " + streams + " are left out");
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
    private Bookmark beforeNewest(Feed feed, Bookmark first, Bookmark last) {
        Bookmark place = last;
        for (long left = newest; left > 0; ) {
            NewestPage page = feed.readBefore(
                            place, (int) Math.min(left, PageSizes.FIRST_PAGE_ENTRIES), readLevel.level())
                    .toCompletableFuture()
                    .join();
            left -= page.entries().size();
            place = page.next();
            if (left > 0 && !page.hasMore() || place.offset() <= first.offset()) {
                return new Bookmark(place.logId(), first.offset());
            }
        }
        return place;
    }

    private void read(Feed feed, Bookmark first, Bookmark last, EntryOutput output) {
        Iterator<FeedPage> pages = feed.readPages(first, last, readLevel.level());
        FeedPage page = pages.next();
        output.begin();
        long start = page.start();
        boolean lacksErased = false;
        for (; page != null; page = pages.hasNext() ? pages.next() : null) {
            page.entries().forEach(entry -> write(entry, output));
            lacksErased |= page.erased();
        }
        noteErased(lacksErased, output);
        output.flush();
        if (start > 0
                && first.offset() < 0
                && (since != null
                        || filter.isSearch()
                        || form.hasColumns()
                        || output.out().writtenMark().isEmpty())) {
            shell.note("The entries before offset " + start + " are trimmed; --backup reads an archive");
        }
    }

    private void follow(Feed feed, Bookmark first, EntryOutput output) throws InterruptedException, ExecutionException {
        isAtStart = first.offset() < 0;
        output.begin();
        try (Follower follower = feed.follow(first, event -> handle(event, output));
                ReaderWatch watch = new ReaderWatch(shell)) {
            CompletableFuture<Void> ended = follower.ended().toCompletableFuture();
            boolean lacksErased = false;
            while (!ended.isDone()) {
                if (!lacksErased && follower.erased()) {
                    lacksErased = true;
                    noteErased(true, output);
                }
                Thread.sleep(FLUSH_PERIOD_MS);
                flushAndNoteColumns(output);
                if (watch.isReaderGone()) {
                    throw new Lines.ReaderGone();
                }
            }
            ended.get();
        }
    }

    private void handle(FeedEvent event, EntryOutput output) {
        switch (event) {
            case FeedEvent.Entry entry -> {
                isAtStart = false;
                write(entry, output);
            }
            case FeedEvent.Trimmed _
            when !isAtStart ->
                throw new CommandFailure(
                        "Entries were trimmed before they were read; continue with --from " + event.bookmark());
            case FeedEvent.Trimmed _, FeedEvent.Progress _ -> {}
        }
    }

    private void write(FeedEvent.Entry entry, EntryOutput output) {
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
                output);
    }

    private void write(Entry entry, EntryOutput output) {
        output.write(entry);
        emptyColumns.add(entry);
    }

    private void flushAndNoteColumns(EntryOutput output) {
        Optional<String> note = emptyColumns.takeNote();
        output.flush();
        note.ifPresent(shell::note);
    }
}
