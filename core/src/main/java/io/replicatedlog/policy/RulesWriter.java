package io.replicatedlog.policy;

import io.replicatedlog.log.LogFullException;
import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.RulesMark;
import io.replicatedlog.rulebook.RulesEntry;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Appends the entries of the rules at the primary, each on the condition that it follows the rules that were seen. Thread-safe. */
public record RulesWriter(LoggedRules rules, AppendIntake intake) {

    /** The longest wait for a majority. It is shorter than the timeout of a node that forwards the request. */
    private static final int TIMEOUT_MS = 4_000;

    /** A trim must not wait long for secondaries whose disks it is to free. */
    private static final int COPY_TIMEOUT_MS = 2_000;

    /** The log may be trimmed below an offset without losing a rule, unless the rules have changed since the mark. */
    public record Cleared(RulesMark mark, long before) {}

    /** @throws RequestRefusedException unless this node is an established primary */
    public Seen see() {
        return rules.at(intake.primary().markRules());
    }

    /** @return completes with the offset of the entry, once it is committed */
    public CompletionStage<Long> append(Seen seen, RulesEntry entry, String writer) {
        return append(seen, entry, writer, TIMEOUT_MS).outcome().thenApply(outcome -> {
            if (!outcome.satisfied()) {
                throw InDoubtException.ofRules(outcome.offset());
            }
            return outcome.offset();
        });
    }

    private Append.Accepted append(Seen seen, RulesEntry entry, String writer, int timeoutMs) {
        int members = intake.primary().memberCount();
        return intake.append(
                Append.ofRules(entry.message(), writer, seen.mark().epoch().logId(), members), seen.mark(), timeoutMs);
    }

    /**
     * Copies the rules to the end of the log if a trim would take their entries.
     *
     * @return has a lower offset while no copy is committed
     */
    public CompletionStage<Cleared> clearBefore(Seen seen, long before) {
        long needed = seen.committed().book().neededFrom();
        Cleared without = new Cleared(seen.mark(), Math.min(before, needed));
        if (before <= needed || before <= seen.newest().book().neededFrom()) {
            return CompletableFuture.completedStage(without);
        }
        try {
            return append(seen, seen.newest().book().copy(), "", COPY_TIMEOUT_MS)
                    .outcome()
                    .thenApply(copy -> new Cleared(
                            new RulesMark(seen.mark().epoch(), copy.offset() + 1),
                            copy.satisfied() ? before : without.before()));
        } catch (LogFullException _) {
            return CompletableFuture.completedStage(without);
        }
    }
}
