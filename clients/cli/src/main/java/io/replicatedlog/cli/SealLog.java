package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Evidence;
import io.replicatedlog.cli.audit.LastCheckpoint;
import io.replicatedlog.cli.audit.Sealer;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.LeafPages;
import io.replicatedlog.cli.calls.LeafPages.Source;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogException;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.UnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads with a majority, so that a node that is behind does not look like a shortened log. */
@Command(name = "seal", description = "Add the new committed entries to the evidence, and sign it.")
final class SealLog implements Callable<Integer> {

    private static final long FOLLOW_PERIOD_MS = 1_000;

    /** A killed seal loses at most this much work. */
    private static final int PAGES_PER_CHECKPOINT = 50;

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "EVIDENCE", description = "The directory that audit init created.")
    Path directory;

    @Option(names = "--key", required = true, paramLabel = "FILE", description = "The private key.")
    String keyFile;

    @Option(
            names = {"-f", "--follow"},
            description = "Seal new entries every second, and wait for unavailable nodes.")
    boolean isFollowing;

    @Option(names = "--accept-gap", description = "Continue although entries were trimmed before they were sealed.")
    boolean isGapAccepted;

    @Option(
            names = "--accept-replaced",
            paramLabel = "OFFSET",
            description = "Continue although sealed entries were lost or replaced, and seal again from this offset on.")
    Long replacedFrom;

    @Option(
            names = "--last-checkpoint",
            paramLabel = "FILE",
            description = "Where to keep the last signed checkpoint, outside of EVIDENCE. Default: beside the key.")
    Path lastCheckpoint;

    SealLog(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (replacedFrom != null && replacedFrom < 0) {
            throw connection.misuse("--accept-replaced must be at least 0");
        }
        shell.ending().reached("no new entry was sealed");
        try (LogClient log = connection.client().build();
                Sealer sealer = open(Audit.keyFile(keyFile))) {
            shell.ending()
                    .reached(() -> "the evidence has at least " + Words.count(sealer.size(), "entry", "entries")
                            + "; the next seal continues");
            long before = sealer.size();
            Source source = new Source(log, sealer.streams(), Level.LINEARIZABLE);
            seal(source, source.head(), sealer);
            report(sealer, before);
            if (isFollowing) {
                follow(source, sealer);
            }
        }
        return 0;
    }

    private Sealer open(Path key) throws IOException {
        return Sealer.open(
                directory,
                key,
                lastCheckpoint == null
                        ? LastCheckpoint.beside(key, Evidence.verifierOf(directory), shell::note)
                        : LastCheckpoint.in(lastCheckpoint, shell::note));
    }

    /** Ends only with an exception. */
    private void follow(Source source, Sealer sealer) throws IOException, InterruptedException {
        boolean isWaiting = false;
        while (true) {
            Thread.sleep(FOLLOW_PERIOD_MS);
            long before = sealer.size();
            try {
                FeedPage head = source.head();
                if (head.committed() != sealer.end() || !head.next().logId().equals(sealer.logId())) {
                    seal(source, head, sealer);
                }
                isWaiting = false;
            } catch (UnavailableException | LogReplacedException | LeafPages.RestoredException e) {
                if (!isWaiting) {
                    shell.note("Waiting: " + e.getMessage());
                }
                isWaiting = true;
            }
            if (sealer.size() > before) {
                report(sealer, before);
            }
        }
    }

    private void report(Sealer sealer, long before) {
        shell.print("sealed " + Words.count(sealer.size() - before, "new entry", "new entries") + "; "
                + Words.count(sealer.size()) + " in all"
                + (sealer.size() == 0 && !sealer.streams().isWholeLog()
                        ? ". The log has no entry of " + sealer.streams() + " yet; is that name right?"
                        : ""));
    }

    /** Seals up to the end in {@code head}. If the nodes fail, it signs the entries that it has read. */
    private void seal(Source source, FeedPage head, Sealer sealer) throws IOException {
        long from = firstToSeal(source, head, sealer);
        boolean isSuperseding = from < sealer.end();
        long size = sealer.size();
        boolean isWholeLog = sealer.streams().isWholeLog();
        if (isSuperseding && from == head.committed() && isWholeLog) {
            repeatLeafBefore(from, sealer);
        } else if (isSuperseding && from == head.committed()) {
            sealer.add(from, from, List.of());
        }
        LeafPages pages = source.pages(head, 0, from, head.committed());
        LongConsumer progress = shell.entryProgress("Sealing", head.committed() - from);
        try {
            for (long count = 1; pages.hasNext(); count++) {
                LeafPages.Page page = pages.next();
                progress.accept(page.start() - from);
                requireNoGap(page);
                if (!page.leaves().isEmpty() || !isWholeLog) {
                    add(page, head, sealer);
                }
                if (count % PAGES_PER_CHECKPOINT == 0) {
                    sealer.commit();
                }
            }
        } catch (LogException | CommandFailure | LeafPages.RestoredException e) {
            sealer.commit();
            throw e;
        }
        if (isSuperseding && isWholeLog && sealer.addedSize() == size) {
            throw noEntryToSeal();
        }
        sealer.useLog(head.next().logId());
        sealer.commit();
        // The options accept what is there now, and nothing that --follow meets later.
        replacedFrom = null;
        if (sealer.end() >= head.committed()) {
            isGapAccepted = false;
        } else if (!isFollowing) {
            shell.note("The log has no entry after the gap yet; the next seal needs --accept-gap too");
        }
    }

    private void requireNoGap(LeafPages.Page page) {
        if (page.start() > page.from() && !isGapAccepted) {
            throw new CommandFailure("There is a gap: " + Words.entries(page.from(), page.start())
                    + " trimmed before any seal; to continue, use --accept-gap");
        }
    }

    private void add(LeafPages.Page page, FeedPage head, Sealer sealer) {
        if (page.start() > sealer.end()) {
            shell.print("accepted gap: " + Words.entries(sealer.end(), page.start()) + " never sealed");
        }
        sealer.add(page.start(), page.end(), page.leaves());
        // Only now, so that a seal which fails before leaves the replacement to be accepted again.
        sealer.useLog(head.next().logId());
    }

    /** Only a leaf can record a replacement. The leaf comes from the evidence: the auditor has accepted no change of it. */
    private static void repeatLeafBefore(long offset, Sealer sealer) throws IOException {
        if (!sealer.repeat(offset - 1)) {
            throw noEntryToSeal();
        }
    }

    private static CommandFailure noEntryToSeal() {
        return new CommandFailure("The new log has no entry to seal; accept the replacement when it has a new one");
    }

    /** Shows and records each new fork. */
    private long firstToSeal(Source source, FeedPage head, Sealer sealer) throws IOException {
        Continuation continuation = new Continuation(source, head, sealer);
        long from = replacedFrom == null ? continuation.unasked() : continuation.accepted(replacedFrom);
        continuation.forks().lines().stream()
                .skip(sealer.forks().lines().size())
                .forEach(shell::print);
        sealer.useForks(continuation.forks());
        if (replacedFrom == null && !head.next().logId().equals(sealer.logId())) {
            // At once: after a crash, the new log's entries under the old id would look lost.
            if (from < sealer.end()) {
                sealer.add(from, from, List.of());
            }
            sealer.useLog(head.next().logId());
            sealer.commit();
        }
        return from;
    }
}
