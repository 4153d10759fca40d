package io.replicatedlog.primary;

import io.replicatedlog.primary.AppendRefusedException.Reason;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.ReadOnlyMode;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * The way of a request into the log: its appends get their offsets, then the disk and the replicators are woken once.
 * Thread-safe.
 *
 * @param maxWaitMs the longest wait of an append for its write concern
 * @param moved run when readers may see more entries
 */
public record AppendIntake(
        PrimaryLog primary,
        ReadOnlyMode readOnlyMode,
        GroupCommit groupCommit,
        Replication replication,
        AppendDeadlines deadlines,
        Clock clock,
        int maxWaitMs,
        Runnable moved) {

    /** Accepts the appends of one request, as an {@link AppendSequence}. */
    public interface Request {

        /** @param timeoutMs the longest wait in milliseconds, limited by the node's own maximum; empty for that maximum */
        AcceptedAppend append(Append append, OptionalInt timeoutMs);
    }

    /**
     * Runs the appends of one request.
     *
     * @throws AppendRefusedException if the log is read-only; nothing was stored
     */
    public <T> T take(Function<Request, T> appends) {
        readOnlyMode.reason().ifPresent(reason -> {
            throw new AppendRefusedException(Reason.READ_ONLY, "The log is read-only (" + reason + ")");
        });
        AppendSequence sequence = new AppendSequence(primary.appends());
        long nowMs = clock.nowMs();
        T accepted = appends.apply((append, timeoutMs) ->
                sequence.append(append, nowMs + Math.min(timeoutMs.orElse(maxWaitMs), maxWaitMs)));
        replication.appended();
        groupCommit.appended();
        moved.run(); // a log in memory needs no force
        deadlines.schedule();
        return accepted;
    }
}
