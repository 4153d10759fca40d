package io.replicatedlog.primary;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.WakeableTask;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Makes appended entries durable on the primary's own disk, while the replicators send them to the secondaries. One
 * force runs at a time; the next one covers the entries that were appended meanwhile. Thread-safe.
 */
public final class GroupCommit {

    private final Log log;
    private final PrimaryLog primaryLog;
    private final Clock clock;
    private final BatchDelay batchDelay;
    private final Listener listener;
    private final WakeableTask forces;

    /** Receives the results of forces. Called without a lock. */
    public interface Listener {

        /** Reports a force that made this number of entries durable. The node then wakes its readers. */
        void forced(long entries, long nanos);

        /**
         * Reports a failed force.
         *
         * @return whether the storage works again
         */
        boolean failed();
    }

    /**
     * @param maxGatherNs the longest delay of a force to cover more entries, in nanoseconds
     * @param hasBacklog whether requests queue for a thread, which extends that delay
     */
    public GroupCommit(
            Log log,
            PrimaryLog primaryLog,
            Executor executor,
            Clock clock,
            long maxGatherNs,
            BooleanSupplier hasBacklog,
            Listener listener) {
        this.log = log;
        this.primaryLog = primaryLog;
        this.clock = clock;
        this.batchDelay = new BatchDelay(maxGatherNs, hasBacklog);
        this.listener = listener;
        this.forces = new WakeableTask(executor, this::force);
    }

    /** Forces, on another thread, everything that was appended so far. Call it after the appends of each request. */
    public void appended() {
        batchDelay.appended();
        wake();
    }

    void wake() {
        if (log.durable() < log.end()) {
            forces.wake();
        }
    }

    private void force() {
        try {
            while (log.durable() < log.end()) {
                forceOnce();
            }
        } catch (StorageException e) {
            if (listener.failed()) {
                wake();
            }
        }
    }

    private void forceOnce() {
        long from = log.durable();
        batchDelay.await(log.end() - from);
        long startNs = clock.nanoTime();
        primaryLog.force();
        listener.forced(log.durable() - from, clock.nanoTime() - startNs);
    }
}
