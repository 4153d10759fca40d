package io.replicatedlog.retention;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.policy.LoggedRules.Seen;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.RulesMark;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.syntax.StreamName;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.logging.Logger;

/**
 * Checks, records and carries out the trims of operators, at the primary. Each method may wait for the disk. Thread-safe.
 *
 * <p>With a minimum age, the record is an entry of {@link StreamName#TRIMS}, and is stored before any entry is deleted.
 * A full disk must not prevent the trim that frees it. So a majority gets only a moment for the record, and a primary without
 * space appends the record afterwards.
 */
public final class TrimRequests {

    private static final Logger LOG = Logger.getLogger(TrimRequests.class.getName());

    private static final int RECORD_MS = 2_000;

    private final Log log;
    private final AppendIntake intake;
    private final PrimaryLog primary;
    private final RulesWriter rules;
    private final TrimGuards guards;
    private final Executor disk;

    /** A trim that has passed its checks. It deletes the entries from {@code from} to below {@code before}, which may be none. */
    public record Checked(Seen rules, long from, long before) {

        public long entries() {
            return Math.max(0, before - from);
        }
    }

    /** @param recorded the offset of the trim's record; empty if the log has none */
    public record Done(long start, OptionalLong recorded) {}

    /** The part of a trim that loses no rule. */
    private record Step(RulesMark mark, long from, long before) {}

    public TrimRequests(RulesWriter rules, TrimGuards guards, Executor disk) {
        this.log = guards.log();
        this.intake = rules.intake();
        this.primary = intake.primary();
        this.rules = rules;
        this.guards = guards;
        this.disk = disk;
    }

    /**
     * Call it once a majority has confirmed the epoch, because a successor might have committed a hold.
     *
     * @throws RequestRefusedException if the entries are not committed, or are held
     * @throws TooYoungException if they have not reached the minimum age
     */
    public Checked check(long before) {
        Seen seen = rules.see();
        long committed = primary.committed();
        if (before > committed) {
            throw RequestRefusedException.notCommitted(committed, "be trimmed up to offset " + before);
        }
        seen.both().forEach(policy -> requireAllowed(policy, before));
        return new Checked(seen, log.start(), before);
    }

    private void requireAllowed(Policy policy, long before) {
        TrimGuards.Allowed allowed = guards.allowed(policy, before, 0);
        long old = allowed.old();
        allowed.held().ifPresent(held -> {
            throw new RequestRefusedException(
                    Reason.CANNOT_TRIM,
                    "The log cannot be trimmed up to offset " + before + ", even by force: the rule hold "
                            + held.streams() + " keeps the entries from offset " + held.offset()
                            + " on. Nothing was deleted");
        });
        if (old < before) {
            throw new TooYoungException(
                    policy.describe(policy.keep().orElseThrow()),
                    before,
                    old,
                    guards.ages().ageMs(old));
        }
    }

    /**
     * @param writer the name of the operator's token; empty for none
     * @return fails with an {@link InDoubtException} if only a part was trimmed, because no copy of the rules could be committed
     */
    public CompletionStage<Done> carryOut(Checked trim, String writer) {
        boolean isRecorded =
                trim.rules().both().anyMatch(policy -> policy.keep().isPresent());
        return rules.clearBefore(trim.rules(), trim.before())
                .thenComposeAsync(
                        cleared ->
                                carryOut(new Step(cleared.mark(), trim.from(), cleared.before()), isRecorded, writer),
                        disk)
                .thenApply(done -> {
                    if (done.start() < trim.before()) {
                        throw InDoubtException.ofPartialTrim(done.start());
                    }
                    return done;
                });
    }

    private CompletionStage<Done> carryOut(Step trim, boolean isRecorded, String writer) {
        if (!isRecorded || trim.before() <= trim.from()) {
            return CompletableFuture.completedStage(new Done(trim(trim, writer), OptionalLong.empty()));
        }
        try {
            return record(trim, writer)
                    .thenApplyAsync(
                            outcome -> {
                                if (outcome.acks() == 0) {
                                    throw new RequestRefusedException(
                                            Reason.READ_ONLY,
                                            "The primary's disk has not stored the record of the trim in time; nothing was deleted");
                                }
                                return new Done(trim(trim, writer), OptionalLong.of(outcome.offset()));
                            },
                            disk);
        } catch (LogFullException e) {
            return recordAfterwards(trim, writer, trim(trim, writer));
        }
    }

    private CompletionStage<Done> recordAfterwards(Step trim, String writer, long start) {
        CompletionStage<Outcome> recorded;
        try {
            recorded = record(trim, writer);
        } catch (ReplicatedLogException e) {
            recorded = CompletableFuture.failedStage(e);
        }
        return recorded.handle((outcome, failure) -> {
            if (failure != null) {
                LOG.warning("The trim before offset " + trim.before() + " may have no entry in " + StreamName.TRIMS
                        + ": " + failure.getMessage());
            }
            return new Done(start, failure == null ? OptionalLong.of(outcome.offset()) : OptionalLong.empty());
        });
    }

    private CompletionStage<Outcome> record(Step trim, String writer) {
        String message = "{\"from\":" + trim.from() + ",\"before\":" + trim.before() + "}";
        int members = primary.memberCount();
        return intake.appendToMakeRoom(
                        Append.ofTrim(message, writer, trim.mark().epoch().logId(), members), OptionalInt.of(RECORD_MS))
                .outcome();
    }

    private long trim(Step trim, String writer) {
        long start = primary.trim(trim.before(), trim.mark());
        if (trim.before() > trim.from()) {
            LOG.info(() -> "Trimmed the entries from offset " + trim.from() + " to before " + trim.before()
                    + ", on a command" + (writer.isEmpty() ? " without a token's name" : " of " + LogText.of(writer)));
        }
        return start;
    }
}
