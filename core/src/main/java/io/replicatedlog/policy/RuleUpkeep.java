package io.replicatedlog.policy;

import static java.util.logging.Level.FINE;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RuleChange;
import io.replicatedlog.rulebook.RuleChange.Logged;
import io.replicatedlog.rulebook.RulesEntry;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.syntax.Age;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entries of the rules that the primary appends by itself: it records its settings, ends the waits of changes by their
 * {@linkplain MeasuredAges measured age}, and keeps a copy of the rules in the newer half of the log. Thread-safe.
 *
 * @param segmentBytes the size of a file of the log
 */
public record RuleUpkeep(
        RulesWriter writer, MemberRules members, Log log, MeasuredAges ages, Age waitAge, long segmentBytes) {

    private static final Logger LOG = Logger.getLogger(RuleUpkeep.class.getName());

    /** A smaller log frees little space by a trim. The files of a log on a small disk are smaller than their setting. */
    private static final long SMALL_BYTES = 1 << 20;

    /**
     * A change for an operator.
     *
     * @param obstacle what else it waits for
     */
    public record Waiting(Logged change, long remainingMs, Optional<String> obstacle) {

        boolean isDue() {
            return remainingMs == 0 && obstacle.isEmpty();
        }
    }

    /** Appends at most one entry, if this node is the primary. Call it regularly. May wait for the disk. */
    public void run() {
        if (!writer.intake().primary().isEstablished()) {
            return;
        }
        try {
            Seen seen = writer.see();
            RuleBook book = seen.newest().book();
            if (seen.isCommitted() && members.obstacleToAny(book).isEmpty()) {
                recording(seen.newest())
                        .or(() -> applying(book))
                        .or(() -> copying(book))
                        .ifPresent(entry -> append(seen, entry));
            }
        } catch (ReplicatedLogException e) {
            LOG.log(FINE, "The rules are not up to date; retrying", e);
        }
    }

    private void append(Seen seen, RulesEntry entry) {
        writer.append(seen, entry, "")
                .thenAccept(offset -> LOG.info(() -> "The entry at offset " + offset
                        + switch (entry) {
                            case RulesEntry.Change _ -> " records this node's settings as rules of the log";
                            case RulesEntry.Copy _ -> " repeats the rules";
                            default -> " ends the wait of changes: " + LogText.of(entry.message());
                        }));
    }

    /** A setting also cancels the changes that would lift it. A long file of revoked tokens may fill only half of the log's rules. */
    private static Optional<RulesEntry> recording(Policy policy) {
        List<Rule> unrecorded = policy.unrecorded();
        if (unrecorded.isEmpty()) {
            return Optional.empty();
        }
        Map<Boolean, List<Rule>> byRevoking =
                unrecorded.stream().collect(Collectors.partitioningBy(rule -> rule.kind() == Rule.Kind.REVOKE));
        long revoked = policy.book().rules().stream()
                .filter(one -> one.isSetting() && one.rule().kind() == Rule.Kind.REVOKE)
                .count();
        List<Rule> settings = Stream.concat(
                        byRevoking.get(false).stream(),
                        byRevoking.get(true).stream().limit(Math.max(0, RuleRequests.MAX_RULES / 2 - revoked)))
                .toList();
        return settings.isEmpty()
                ? Optional.empty()
                : Optional.of(new RulesEntry.Change(
                        new RuleChange(false, settings, false, true, ""),
                        new WaitingChanges(policy.book()).supersededBy(settings)));
    }

    private Optional<RulesEntry> applying(RuleBook book) {
        List<Long> due = waiting(book).stream()
                .filter(Waiting::isDue)
                .map(one -> one.change().offset())
                .toList();
        return due.isEmpty() ? Optional.empty() : Optional.of(new RulesEntry.Apply(due));
    }

    /** A disk that is quite full cannot store a copy, so a trim must be able to free files without one. */
    private Optional<RulesEntry> copying(RuleBook book) {
        boolean isDue = book.neededFrom() < (log.start() + log.end()) / 2
                && log.sizeInBytes() > Math.min(SMALL_BYTES, 2 * segmentBytes);
        return isDue ? Optional.of(book.copy()) : Optional.empty();
    }

    /** The waiting changes, the oldest first. Only the primary knows their obstacles. */
    public List<Waiting> waiting(RuleBook book) {
        NavigableMap<Long, Waiting> all = new TreeMap<>();
        for (Logged logged : book.waiting()) {
            all.put(
                    logged.offset(),
                    new Waiting(logged, remainingMs(logged.offset()), members.obstacleToLifting(logged.change())));
        }
        new WaitingChanges(book)
                .heldBackWith(logged -> !all.get(logged.offset()).isDue()).stream()
                        .filter(logged -> all.get(logged.offset()).isDue())
                        .forEach(logged -> all.put(
                                logged.offset(),
                                new Waiting(logged, 0, Optional.of("a change of a narrower rule still waits"))));
        return List.copyOf(all.values());
    }

    /** The rest of the wait of the change at an offset. */
    public long remainingMs(long offset) {
        try {
            return Math.max(0, waitAge.ms() - ages.ageMs(offset));
        } catch (StorageException _) {
            return waitAge.ms(); // a damaged log has no ages, but its node must report its state
        }
    }
}
