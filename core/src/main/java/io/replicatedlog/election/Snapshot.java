package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * All that the rules know about the rest of this node during one step. Immutable.
 *
 * @param nowMs on a monotonic clock
 * @param members the newest known list; {@code exclusion} says why this node is not in it
 * @param illness why this node's liveness check fails
 * @param readOnly why appends are rejected
 * @param epoch of this node as the primary
 */
record Snapshot(
        long nowMs,
        long wallClockMs,
        Identity identity,
        Optional<Members> members,
        Optional<String> exclusion,
        Optional<String> illness,
        Optional<String> readOnly,
        Storage storage,
        Batches batches,
        Votes votes,
        Optional<OwnEpoch> epoch) {

    /** @param fsyncMs of the last fsync. A primary fsyncs a large request at once, so only the time for one batch can be compared */
    record Storage(
            long end, long fsyncMs, long fsyncEndedMs, boolean hasRoom, boolean isDiverged, boolean hasFailingIndex) {}

    /**
     * What this node receives as a secondary.
     *
     * @param isArriving whether bytes of a large batch have just arrived
     * @param isStoring whether a batch is on its way into the log
     */
    record Batches(Optional<Event.Heartbeat> last, boolean isArriving, boolean isStoring, boolean isBehind) {}

    /**
     * @param sufficient the number of votes that an operator has declared sufficient, unless that permission {@code isUsedUp}
     * @param lifetimeMs as in {@link io.replicatedlog.secondary.VoteLifetime}, and so is {@code mayEarlierOneCount}
     */
    record Votes(OptionalInt sufficient, boolean isUsedUp, long lifetimeMs, boolean mayEarlierOneCount) {}

    /**
     * @param isOverrun whether appends are rejected because too much waits for a majority
     * @param isHeld whether a reader, such as a backup, holds entries of the log
     */
    record OwnEpoch(
            Epoch id,
            boolean isEstablished,
            boolean hasQuorum,
            boolean isTransferring,
            boolean isOverrun,
            boolean isHeld,
            long durable,
            long committed,
            long bytes,
            Map<Member, Secondary> secondaries) {}

    /**
     * What replication and the health checks show about a secondary.
     *
     * @param isLate whether its acknowledgement is overdue by a tick; it {@code isSilent} after an election timeout
     * @param bulkMs the time for which large batches have been in flight to it
     */
    record Secondary(long held, boolean follows, boolean isHealthy, boolean isLate, boolean isSilent, long bulkMs) {
        static final Secondary UNKNOWN = new Secondary(0, false, false, false, false, 0);
    }

    boolean isEstablished() {
        return epoch.isPresent() && epoch.get().isEstablished();
    }
}
