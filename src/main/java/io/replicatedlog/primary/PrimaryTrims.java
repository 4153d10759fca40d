package io.replicatedlog.primary;

import io.replicatedlog.log.Log;
import java.util.concurrent.locks.Lock;

/** Trims the log on the primary. Thread-safe: holds the lock that keeps another epoch from starting. */
public final class PrimaryTrims {

    private final PrimaryLog primary;
    private final Log log;
    private final Commitment commitment;
    private final StreamTails tails;
    private final Lock changing;

    PrimaryTrims(PrimaryLog primary, Log log, Commitment commitment, StreamTails tails, Lock changing) {
        this.primary = primary;
        this.log = log;
        this.commitment = commitment;
        this.tails = tails;
        this.changing = changing;
    }

    /**
     * Trims everything below an offset. This is durable here on return; each later batch sends the new start to the
     * secondaries.
     *
     * @param before the new start; at or below the present start, nothing is trimmed
     * @return the start of the log
     * @throws NotCommittedException if the offset is above the committed one; nothing was trimmed
     * @throws AppendRefusedException if no epoch is established; nothing was trimmed
     * @throws io.replicatedlog.log.LogFullException if the disk has no space to store the new start; nothing was
     *     trimmed
     * @throws io.replicatedlog.log.StorageException if that failed
     */
    public long trim(long before) {
        changing.lock();
        try {
            primary.requireEstablished();
            long committed = commitment.offset(); // never falls, also under the next primary
            if (before > committed) {
                throw new NotCommittedException(committed, "be trimmed up to offset " + before);
            }
            tails.beforeTrim();
            log.trim(before);
            return log.start();
        } finally {
            changing.unlock();
        }
    }
}
