package io.replicatedlog.cli;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.Gap;
import io.replicatedlog.cli.audit.ChosenStreams;
import io.replicatedlog.cli.audit.Comparison;
import io.replicatedlog.cli.audit.Comparison.Verdict;
import io.replicatedlog.cli.audit.Demands;
import io.replicatedlog.cli.audit.EntryCount;
import io.replicatedlog.cli.audit.Evidence;
import io.replicatedlog.cli.audit.EvidenceException;
import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.audit.Runs;
import io.replicatedlog.cli.audit.SealedErasures;
import io.replicatedlog.cli.audit.VerifierKey;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.LeafPages;
import io.replicatedlog.cli.calls.LeafPages.Source;
import io.replicatedlog.cli.calls.LoggedErasures;
import io.replicatedlog.cli.shell.AgeOption;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import io.replicatedlog.client.LogException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The exit status 1 is kept for findings, so that a script can raise an alarm on it. Any other failure has 3. */
@Command(
        name = "verify",
        description = "Compare each node, or a backup, with the evidence.",
        footer =
                "%nExit status: 0 if all entries match, 1 for a difference or an overdue seal, 3 if the command cannot tell.")
final class VerifyLog implements Callable<Integer> {

    private static final int FINDING = 1;
    private static final int UNKNOWN = 3;

    /** A shell has its own meanings for higher ones. */
    private static final int MAX_STATUS = 125;

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "EVIDENCE", description = "The directory that audit init created.")
    Path directory;

    @Option(
            names = "--backup",
            paramLabel = "FILE",
            description = "Compare this backup file or archive instead of the cluster.")
    Path backup;

    @Option(
            names = "--keep",
            converter = AgeOption.ToKeep.class,
            paramLabel = "AGE",
            description =
                    "Allow trims and erasures of entries that had this age, like 90d or 7y. Default: each one is a finding.")
    Age keep;

    @Option(
            names = "--streams",
            paramLabel = "STREAMS",
            split = ",",
            description = "Check only these streams or prefixes. Default: all that the evidence covers.")
    List<String> streams = new ArrayList<>();

    @Option(
            names = "--accept-erasure",
            paramLabel = "OFFSET",
            split = ",",
            description = "Accept this erasure even though --keep does not allow it.")
    List<Long> acceptedErasures = new ArrayList<>();

    @Spec
    CommandSpec command;

    /** The entries to check. */
    private ChosenStreams chosen;

    @Option(
            names = "--sealed-within",
            paramLabel = "AGE",
            description = "Fail if an entry that is older than this is not sealed, like 1h.")
    Age sealedWithin;

    @Option(
            names = "--verifier",
            paramLabel = "KEY",
            description = "The verifier key, or a file with it. Default: the key in EVIDENCE.")
    String verifier;

    @Option(
            names = "--difference-status",
            paramLabel = "STATUS",
            description = "Exit with this status, from 4 to 125, for any finding except an overdue seal. Java"
                    + " itself exits with 1 if it cannot start.")
    int differenceStatus = FINDING;

    /** Tests the time of an unsealed entry; empty without {@code --sealed-within}. */
    private Optional<Predicate<Instant>> isOverdue = Optional.empty();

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
        if (differenceStatus != FINDING && (differenceStatus <= UNKNOWN || differenceStatus > MAX_STATUS)) {
            throw connection.misuse("--difference-status must be from 4 to " + MAX_STATUS);
        }
        if (sealedWithin != null) {
            Duration limit = sealedWithin.duration();
            // A time in the future would never become overdue.
            isOverdue = Optional.of(
                    time -> Duration.between(time, Instant.now()).abs().compareTo(limit) > 0);
        }
        shell.ending().reached("no verdict: the evidence is not checked");
        try {
            List<String> copies = backup == null ? connection.urls() : List.of(backup.toString());
            return verify(
                    copies,
                    Optional.ofNullable(keep).map(Age::duration),
                    Optional.ofNullable(verifier).map(VerifierKey::ofArgument));
        } catch (ParameterException e) {
            throw e;
        } catch (IOException | RuntimeException | OutOfMemoryError | LinkageError e) {
            return fail(verdict == Verdict.MATCHES ? UNKNOWN : status(), shell.explain(e));
        }
    }

    private ChosenStreams chosen(Evidence evidence) {
        ChosenStreams asked = Audit.streams(streams, command.commandLine());
        if (!asked.patterns().stream().allMatch(evidence.streams()::includes)) {
            throw connection.misuse(
                    "The evidence is only of " + evidence.streams() + "; --streams must lie within that");
        }
        return asked.isWholeLog() ? evidence.streams() : asked;
    }

    private int verify(List<String> copies, Optional<Duration> kept, Optional<VerifierKey> key) throws IOException {
        try {
            Evidence evidence = new Evidence(directory, key.isPresent() ? key.get() : Evidence.verifierOf(directory));
            chosen = chosen(evidence);
            Demands demands = new Demands(chosen, kept, Set.copyOf(acceptedErasures), System.currentTimeMillis());
            Runs runs = evidence.checkAll(shell.entryProgress("Checking " + directory, evidence.size()));
            shell.ending().reached("no verdict: only the evidence is checked");
            report(directory + ": " + EntryCount.describe(evidence, runs) + ", signed by " + evidence.signer());
            evidence.breaks(runs).forEach(line -> report(directory + ": " + line));
            SealedErasures erasures = new SealedErasures(evidence, runs, demands);
            if (erasures.reportEarly(line -> report(directory + ": " + line))) {
                verdict = Verdict.ERASED_EARLY;
            }
            for (String copy : copies) {
                shell.ending().reached("no verdict: the comparison with " + copy + " is incomplete");
                Comparison comparison =
                        new Comparison(evidence, runs, erasures, demands, line -> report(copy + ": " + line));
                try {
                    compare(copy, comparison);
                    comparison.finish();
                } finally {
                    verdict = verdict.and(comparison.verdict());
                }
            }
            erasures.listRest(line -> report(directory + ": " + line));
        } catch (EvidenceException e) {
            return fail(differenceStatus, e.getMessage());
        }
        return switch (verdict) {
            case MATCHES -> 0;
            case UNKNOWN -> fail(UNKNOWN, "Cannot tell whether the log is what was sealed");
            case OVERDUE -> fail(status(), "Entries were not sealed within " + sealedWithin);
            case TRIMMED_EARLY -> fail(status(), "Entries were trimmed" + notAllowed("are"));
            case ERASED_EARLY -> fail(status(), "Entries were erased" + notAllowed("were"));
            case DIFFERS -> fail(status(), "The log is not what was sealed");
        };
    }

    private String notAllowed(String verb) {
        return keep == null ? ". To allow that from an age on, pass --keep" : " that " + verb + " younger than " + keep;
    }

    private int status() {
        return switch (verdict) {
            case MATCHES -> 0;
            case UNKNOWN -> UNKNOWN;
            case OVERDUE -> FINDING;
            case TRIMMED_EARLY, ERASED_EARLY, DIFFERS -> differenceStatus;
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
        } catch (EvidenceException | Lines.WriteFailure e) {
            throw e;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            comparison.cannotTell(shell.explain(e));
        }
    }

    private void compareNode(String url, LogClientBuilder node, Comparison comparison) {
        try (LogClient log = node.build()) {
            Source source = new Source(log, chosen, Level.COMMITTED);
            FeedPage head = source.head();
            if (head.committed() < comparison.end()) {
                head = confirmEnd(source, head, comparison);
            }
            long end = Math.min(head.committed(), comparison.end());
            comparison.begin(head.committed(), false);
            comparison.trimmedBefore(head.start());
            LoggedErasures logged = new LoggedErasures(log, Level.COMMITTED);
            LeafPages pages = source.pages(head, head.start(), head.start(), end);
            LongConsumer progress = shell.entryProgress("Verifying " + url, end - head.start());
            while (pages.hasNext()) {
                LeafPages.Page page = pages.next();
                progress.accept(page.start() - head.start());
                comparison.trimmedBefore(page.start());
                if (page.leaves().stream().anyMatch(comparison::lacksErasure)) {
                    readErasures(logged, comparison); // after the page, because an erasure may be newer than the head
                }
                for (int i = 0; i < page.leaves().size(); i++) {
                    comparison.compare(
                            page.leaves().get(i), page.entries().get(i).message());
                }
                comparison.reached(page.end());
            }
            pages.confirmStart();
            reportUnsealed(source, head, comparison);
        }
    }

    /** A node must not hide a blank entry by refusing this read. */
    private void readErasures(LoggedErasures logged, Comparison comparison) {
        try {
            logged.readNew(comparison::noteErasure);
        } catch (RefusedException e) {
            comparison.cannotTell("the node does not show its erasures: " + e.getMessage());
        }
    }

    /** In the whole log, the first unsealed entry is enough to know their number. */
    private void reportUnsealed(Source source, FeedPage head, Comparison comparison) {
        long from = Math.max(comparison.end(), head.start());
        Optional<Instant> oldest = Optional.empty();
        EntryCount count = new EntryCount(chosen);
        LeafPages pages = source.pages(head, 0, from, head.committed());
        while (pages.hasNext() && (oldest.isEmpty() || !chosen.isWholeLog())) {
            LeafPages.Page page = pages.next();
            from = oldest.isEmpty() && page.start() > page.from() ? page.start() : from; // a trim may overtake the read
            oldest = oldest.or(
                    () -> page.leaves().stream().findFirst().map(leaf -> Instant.ofEpochMilli(leaf.timestamp())));
            if (!chosen.isWholeLog()) {
                page.leaves().forEach(leaf -> count.add(1, leaf.isErasure()));
            }
        }
        if (chosen.isWholeLog()) {
            count.add(Math.max(0, head.committed() - from), false);
        }
        comparison.unsealed(from, count, oldest, isOverdue);
    }

    /** Only a majority can tell a shortened log from a node that is behind. */
    private static FeedPage confirmEnd(Source source, FeedPage own, Comparison comparison) {
        try {
            FeedPage confirmed = source.head(Level.LINEARIZABLE);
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

    /** Compares the entries as they are stored. The first pass finds the erasures. */
    private void compareBackup(Comparison comparison) throws IOException {
        Archive archive = Archive.open(backup);
        archive.requireParts(0, note -> {}); // the comparison reports accepted gaps
        archive.read(Archive.Selection.from(0), (previousEpoch, records) -> {
            for (long offset = records.first(); offset < records.end(); offset++) {
                if (records.kindAt(offset) == Entry.Kind.ERASURE) {
                    comparison.noteErasure(leaf(records.entryAt(offset)));
                }
            }
        });
        comparison.begin(archive.end(), true);
        long end = Math.min(archive.end(), comparison.end());
        comparison.trimmedBefore(archive.start());
        LongConsumer progress = shell.entryProgress("Verifying " + backup, archive.end() - archive.start());
        AtomicReference<Entry> oldestUnsealed = new AtomicReference<>();
        EntryCount unsealed = new EntryCount(chosen);
        archive.read(Archive.Selection.from(0), (previousEpoch, records) -> {
            progress.accept(records.first() - archive.start());
            comparison.trimmedBefore(records.first());
            for (Entry entry : records) {
                boolean isChosen = chosen.includes(entry.stream())
                        || entry.kind() == Entry.Kind.ERASURE && chosen.has(leaf(entry));
                if (isChosen && entry.offset() < end) {
                    comparison.compare(leaf(entry), entry.message());
                } else if (isChosen) {
                    oldestUnsealed.compareAndSet(null, entry);
                    unsealed.add(1, entry.kind() == Entry.Kind.ERASURE);
                }
            }
            comparison.reached(Math.min(end, records.end()));
        });
        if (end < comparison.end()) {
            comparison.cannotTell(Words.entries(end, comparison.end()) + " sealed, but the backup ends before");
        } else {
            Optional<Entry> oldest = Optional.ofNullable(oldestUnsealed.get());
            comparison.unsealed(
                    archive.gaps().stream()
                            .filter(gap -> gap.from() <= end)
                            .mapToLong(Gap::end)
                            .reduce(end, Math::max),
                    unsealed,
                    oldest.map(entry -> Instant.ofEpochMilli(entry.timestamp())),
                    isOverdue);
        }
    }

    private static Leaf leaf(Entry entry) {
        return Leaf.of(
                entry.offset(), entry.timestamp(), entry.stream(), entry.message(), entry.writer(), entry.kind());
    }

    private void report(String line) {
        try {
            shell.show(line);
        } catch (Lines.ReaderGone e) {
            // The exit status must still give the verdict.
        }
    }

    private int fail(int status, String cause) {
        return Program.fail(shell, status, cause);
    }
}
