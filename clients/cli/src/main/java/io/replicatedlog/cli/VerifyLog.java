package io.replicatedlog.cli;

import io.replicatedlog.backup.BackupFile;
import io.replicatedlog.cli.audit.Comparison;
import io.replicatedlog.cli.audit.Comparison.Verdict;
import io.replicatedlog.cli.audit.Evidence;
import io.replicatedlog.cli.audit.EvidenceException;
import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.audit.Runs;
import io.replicatedlog.cli.audit.VerifierKey;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import io.replicatedlog.client.LogException;
import io.replicatedlog.log.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The exit status 1 is kept for findings, so that a script can raise an alarm on it. Any other failure has 3. */
@Command(
        name = "verify",
        description = "Compare each node, or a backup, with the evidence.",
        footer = "%nExit status: 0 if all entries match, 1 for a difference, 3 if the command cannot tell.")
final class VerifyLog implements Callable<Integer> {

    private static final int DIFFERS = 1;
    private static final int UNKNOWN = 3;

    private static final Pattern AGE = Pattern.compile("([0-9]{1,9})([smhd])");
    private static final Map<String, Duration> UNITS = Map.of(
            "s", Duration.ofSeconds(1), "m", Duration.ofMinutes(1), "h", Duration.ofHours(1), "d", Duration.ofDays(1));

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "EVIDENCE", description = "The directory of audit init.")
    Path directory;

    @Option(names = "--backup", paramLabel = "FILE", description = "Compare this backup, and no node.")
    Path backup;

    @Option(
            names = "--keep",
            paramLabel = "AGE",
            description = "Fail if entries were trimmed that are younger than this, like 90d, 12h, 30m or 10s.")
    String keep;

    @Option(
            names = "--verifier",
            paramLabel = "KEY",
            description = "The verifier key, or a file with it. Default: the key in EVIDENCE.")
    String verifier;

    /** Of the copies so far. */
    private Verdict verdict = Verdict.MATCHES;

    VerifyLog(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        if (backup != null && !connection.urls.isEmpty()) {
            throw connection.misuse("Give either --backup or --url");
        }
        try {
            List<String> copies = backup == null ? connection.urls() : List.of(backup.toString());
            return verify(copies, keptSinceMs(), Optional.ofNullable(verifier).map(VerifierKey::ofArgument));
        } catch (ParameterException e) {
            throw e;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            return fail(verdict == Verdict.DIFFERS ? DIFFERS : UNKNOWN, CommandFailure.explain(e));
        }
    }

    private long keptSinceMs() {
        if (keep == null) {
            return Long.MAX_VALUE;
        }
        Matcher age = AGE.matcher(keep);
        if (!age.matches()) {
            throw connection.misuse("--keep must be a number and a unit, like 90d, 12h, 30m or 10s");
        }
        return System.currentTimeMillis() - UNITS.get(age.group(2)).toMillis() * Long.parseLong(age.group(1));
    }

    private int verify(List<String> copies, long keptSinceMs, Optional<VerifierKey> key) throws IOException {
        try {
            Evidence evidence = new Evidence(directory, key.isPresent() ? key.get() : Evidence.verifierOf(directory));
            Runs runs = evidence.checkAll(new EntryProgress(shell, "Checking " + directory, evidence.size()));
            report(directory + ": " + Words.count(evidence.size(), "entry", "entries") + ", signed by "
                    + evidence.signer());
            runs.breaks().forEach(line -> report(directory + ": " + line));
            for (String copy : copies) {
                Comparison comparison = new Comparison(evidence, runs, keptSinceMs, line -> report(copy + ": " + line));
                try {
                    compare(copy, comparison);
                    comparison.finish(backup != null);
                } finally {
                    verdict = verdict.and(comparison.verdict());
                }
            }
        } catch (EvidenceException e) {
            return fail(DIFFERS, e.getMessage());
        }
        return switch (verdict) {
            case MATCHES -> 0;
            case UNKNOWN -> fail(UNKNOWN, "Cannot tell whether the log is what was sealed");
            case DIFFERS -> fail(DIFFERS, "The log is not what was sealed");
        };
    }

    /** Whatever a copy causes is its own result, so that it cannot hide a finding in another copy. */
    private void compare(String copy, Comparison comparison) {
        // The client knows only this node, and so cannot fail over to another copy.
        LogClientBuilder node = backup == null ? connection.client(List.of(copy)) : null;
        try {
            if (node != null) {
                compareNode(copy, node, comparison);
            } else {
                compareBackup(comparison);
            }
        } catch (EvidenceException e) {
            throw e;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            comparison.cannotTell(CommandFailure.explain(e));
        }
    }

    private void compareNode(String url, LogClientBuilder node, Comparison comparison) {
        try (LogClient log = node.build()) {
            Feed feed = log.feed();
            FeedPage head = LeafPages.head(feed, Level.COMMITTED);
            if (head.committed() < comparison.end()) {
                head = confirmEnd(feed, head, comparison);
            }
            long end = Math.min(head.committed(), comparison.end());
            comparison.trimmedBefore(head.start());
            LeafPages pages =
                    new LeafPages(feed, Level.COMMITTED, head.next().logId(), head.start(), head.start(), end);
            EntryProgress progress = new EntryProgress(shell, "Verifying " + url, end - head.start());
            while (pages.hasNext()) {
                LeafPages.Page page = pages.next();
                progress.accept(page.start() - head.start());
                comparison.trimmedBefore(page.start());
                page.leaves().forEach(comparison::compare);
            }
            pages.confirmStart();
        }
    }

    /** Only a majority can tell a shortened log from a node that is behind. */
    private static FeedPage confirmEnd(Feed feed, FeedPage own, Comparison comparison) {
        try {
            FeedPage confirmed = LeafPages.head(feed, Level.LINEARIZABLE);
            if (confirmed.committed() < comparison.end()) {
                comparison.shortenedTo(confirmed.committed());
            }
            return confirmed;
        } catch (LogException e) {
            comparison.cannotTell("the node is behind, at offset " + own.committed() + " of " + comparison.end()
                    + ", and no majority confirms that end: " + e.getMessage());
            return own;
        }
    }

    /** Compares what a restore would store. The first pass finds the end of the last finished transfer. */
    private void compareBackup(Comparison comparison) throws IOException {
        if (Files.exists(backup) && !Files.isRegularFile(backup)) {
            throw new IOException("the backup must be a regular file");
        }
        BackupFile.Content content = BackupFile.finished(backup, records -> {});
        long end = Math.min(content.end(), comparison.end());
        comparison.trimmedBefore(content.start());
        EntryProgress progress = new EntryProgress(shell, "Verifying " + backup, content.end() - content.start());
        BackupFile.Content compared = BackupFile.finished(backup, records -> {
            progress.accept(records.first() - content.start());
            for (Entry entry : records) {
                if (entry.offset() < end) {
                    comparison.compare(Leaf.of(entry.offset(), entry.timestamp(), entry.stream(), entry.message()));
                }
            }
        });
        if (!compared.equals(content)) {
            comparison.cannotTell("the backup changed while it was read");
        } else if (end < comparison.end()) {
            comparison.cannotTell(Words.entries(end, comparison.end()) + " sealed, but the backup ends before");
        }
    }

    private void report(String line) {
        try {
            shell.print(line);
        } catch (Lines.ReaderGone e) {
            // The exit status must still give the verdict.
        }
    }

    private int fail(int status, String cause) {
        shell.note("replicated-log: " + cause);
        return status;
    }
}
