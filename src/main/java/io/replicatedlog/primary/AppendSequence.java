package io.replicatedlog.primary;

import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.reading.OtherLogException;
import java.util.Optional;

/**
 * Applies the independent appends of one request in order. A final refusal concerns one append only. After any other
 * failure the client repeats that append, so all later ones are skipped: none may overtake it. For the same reason all of
 * them are accepted in one epoch, because an append of an earlier epoch may be lost.
 *
 * <p>Not thread-safe.
 */
public final class AppendSequence {

    private final PrimaryAppends appends;
    private Optional<Epoch> epoch = Optional.empty();
    private boolean isStopped;

    AppendSequence(PrimaryAppends appends) {
        this.appends = appends;
    }

    /**
     * As {@link PrimaryAppends#append}.
     *
     * @throws AppendRefusedException also if an earlier append must be repeated first
     */
    public AcceptedAppend append(Append append, long deadlineMs) {
        if (isStopped) {
            throw new AppendRefusedException(
                    AppendRefusedException.Reason.SKIPPED,
                    "An earlier append of this request has failed for now; send both again, in the same order");
        }
        try {
            AcceptedAppend accepted = appends.append(append, deadlineMs, epoch);
            epoch = Optional.of(accepted.epoch());
            return accepted;
        } catch (RuntimeException e) {
            isStopped = !isFinal(e);
            throw e;
        }
    }

    private static boolean isFinal(RuntimeException failure) {
        return failure instanceof AppendRefusedException refused
                ? refused.reason().isFinal()
                : failure instanceof EndMovedException
                        || failure instanceof StreamMovedException
                        || failure instanceof OtherLogException;
    }
}
