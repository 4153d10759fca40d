package io.replicatedlog.secondary;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.Entry;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Epoch;
import io.replicatedlog.runtime.Clock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.logging.Logger;

/** Receives the calls of a primary: passes them to the {@link Replica}, counts them, and wakes readers. Thread-safe. */
public final class Receiver {

    private static final Logger LOG = Logger.getLogger(Receiver.class.getName());

    private final Replica replica;
    private final Runnable moved;
    private final Predicate<Epoch> offersToReplace;
    private final int recordVersion;
    private final Clock clock;
    private final AtomicLong calls = new AtomicLong();

    /** The time of the last call, on the monotonic clock; empty before the first. */
    private volatile OptionalLong calledAtMs = OptionalLong.empty();

    private volatile boolean hasCaughtUp;

    /**
     * @param moved run when readers may see more entries
     * @param offersToReplace whether this node offers to replace the primary of an epoch
     * @param recordVersion the highest version of records that this node agrees to
     */
    public Receiver(Replica replica, Runnable moved, Predicate<Epoch> offersToReplace, int recordVersion, Clock clock) {
        this.recordVersion = recordVersion;
        this.offersToReplace = offersToReplace;
        this.replica = replica;
        this.moved = moved;
        this.clock = clock;
    }

    /** As {@link Replica#receive(Batch)}. */
    public Acknowledgement receive(Batch batch) {
        Replica.Status before = replica.status();
        Acknowledgement acknowledgement = replica.receive(batch);
        calledAtMs = OptionalLong.of(clock.nowMs());
        calls.incrementAndGet();
        if (acknowledgement.isComplete() && acknowledgement.end() >= Math.max(batch.start(), batch.committed())) {
            hasCaughtUp = true;
        }
        moved.run();
        LOG.log(
                FINE,
                () -> "Received " + batch.records().count() + " entries from "
                        + batch.records().first() + " on; end is " + acknowledgement.end());
        if (!before.currentEpoch().equals(Optional.of(batch.currentEpoch()))) {
            LOG.info("Following primary " + batch.primary() + " in " + batch.currentEpoch() + ", from offset "
                    + before.end() + " on");
        }
        return acknowledgement.with(offersToReplace.test(batch.currentEpoch()), recordVersion);
    }

    /** As {@link Replica#receive(Optional, List)}. */
    public Acknowledgement receive(Optional<Epoch> sender, List<Entry> entries) {
        Acknowledgement acknowledgement = replica.receive(sender, entries);
        moved.run();
        return acknowledgement;
    }

    /** The time since the primary's last call, in seconds; empty before the first call to this process. */
    public OptionalLong secondsSinceCall() {
        OptionalLong then = calledAtMs;
        return then.isPresent() ? OptionalLong.of((clock.nowMs() - then.getAsLong()) / 1_000) : OptionalLong.empty();
    }

    /** Returns whether this process has once had everything that its primary had committed. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /** The number of the primary's calls that this process has answered. */
    public long calls() {
        return calls.get();
    }
}
