package io.replicatedlog.retention;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.settings.Keep;
import io.replicatedlog.syntax.StreamName;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.logging.Logger;

/**
 * Checks, records and carries out the trims of operators, at the primary. Each method may wait for the disk. Thread-safe.
 *
 * <p>With a {@link MinimumAge}, the record is an entry of {@link StreamName#TRIMS}, and is stored before any entry is deleted.
 * A full disk must not prevent the trim that frees it. So a majority gets only a moment for the record, and a primary without
 * space appends the record afterwards.
 */
public final class TrimRequests {

    private static final Logger LOG = Logger.getLogger(TrimRequests.class.getName());

    private static final int RECORD_MS = 2_000;

    private final Log log;
    private final AppendIntake intake;
    private final PrimaryLog primary;
    private final MinimumAge age;
    private final Executor disk;

    /** A trim that has passed its checks. It deletes the entries from {@code from} to below {@code before}, which may be none. */
    public record Checked(UUID logId, long from, long before) {

        public long entries() {
            return Math.max(0, before - from);
        }
    }

    /** @param recorded the offset of the trim's record; empty if the log has none */
    public record Done(long start, OptionalLong recorded) {}

    public TrimRequests(Log log, AppendIntake intake, MinimumAge age, Executor disk) {
        this.log = log;
        this.intake = intake;
        this.primary = intake.primary();
        this.age = age;
        this.disk = disk;
    }

    /** @throws RequestRefusedException if the entries are not committed, or are too young */
    public Checked check(long before) {
        UUID logId = primary.currentEpoch()
                .filter(any -> primary.isEstablished())
                .map(Epoch::logId)
                .orElseThrow(() -> new RequestRefusedException(
                        Reason.READ_ONLY, "The primary is recovering; try again in a moment"));
        long committed = primary.committed();
        if (before > committed) {
            throw RequestRefusedException.notCommitted(committed, "be trimmed up to offset " + before);
        }
        long allowed = age.allowed(before);
        if (allowed < before) {
            throw new TooYoungException(
                    age.keep().map(Keep::describe).orElseThrow(),
                    before,
                    allowed,
                    age.ages().ageMs(allowed));
        }
        return new Checked(logId, log.start(), before);
    }

    /** @param writer the name of the operator's token; empty for none */
    public CompletionStage<Done> carryOut(Checked trim, String writer) {
        if (age.keep().isEmpty() || trim.entries() == 0) {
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

    private CompletionStage<Done> recordAfterwards(Checked trim, String writer, long start) {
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

    private CompletionStage<Outcome> record(Checked trim, String writer) {
        String message = "{\"from\":" + trim.from() + ",\"before\":" + trim.before() + "}";
        int members = primary.members().map(all -> all.list().size()).orElse(1);
        return intake.appendToMakeRoom(Append.ofTrim(message, writer, trim.logId(), members), OptionalInt.of(RECORD_MS))
                .outcome();
    }

    private long trim(Checked trim, String writer) {
        long start = primary.trim(trim.before());
        if (trim.entries() > 0) {
            LOG.info(() -> "Trimmed the entries from offset " + trim.from() + " to before " + trim.before()
                    + ", on a command" + (writer.isEmpty() ? " without a token's name" : " of " + LogText.of(writer)));
        }
        return start;
    }
}
