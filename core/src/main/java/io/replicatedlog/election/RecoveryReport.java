package io.replicatedlog.election;

import io.replicatedlog.primary.ElectionResult;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.storage.RecoveryPermission;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Logger;

/**
 * Reports why this node still waits for a primary: in its read-only reason and, once for each reason, in the log file.
 * Thread-safe: guarded by its own monitor.
 */
final class RecoveryReport {

    private static final Logger LOG = Logger.getLogger(RecoveryReport.class.getName());

    private static final int MAX_REASONS = 32;

    /** A reason is logged at its second occurrence, because most waits end with the next heartbeat. */
    private static final int LOGGED_OCCURRENCE = 2;

    private final PrimaryLog primaryLog;
    private final ReadOnlyMode readOnlyMode;
    private final RecoveryPermission permission;

    /** The occurrences of each reason since this node last had a primary or was one; the oldest reason first. Without
     * epochs, because each election has another one. */
    private final Map<String, Integer> occurrences = new LinkedHashMap<>();

    /** The last election that this node has won. */
    private volatile Optional<Won> won = Optional.empty();

    private record Won(ElectionResult result, long end) {
        String waitsFor() {
            return "recovering: waiting for " + result.followersNeeded() + " secondaries to follow epoch "
                    + result.currentEpoch().number();
        }
    }

    RecoveryReport(PrimaryLog primaryLog, ReadOnlyMode readOnlyMode, RecoveryPermission permission) {
        this.primaryLog = primaryLog;
        this.readOnlyMode = readOnlyMode;
        this.permission = permission;
    }

    void waiting(String reason) {
        String why = permission.isUsed() ? reason + ". " + RecoveryPermission.AGAIN : reason;
        boolean isLogged = count(why.replaceAll("epoch \\d+", "epoch")) == LOGGED_OCCURRENCE;
        if (primaryLog.currentEpoch().isEmpty()) {
            readOnlyMode.enter(Cause.RECOVERY, "recovering: " + why);
        }
        if (isLogged) {
            LOG.info("Read-only, recovering: " + why);
        }
    }

    /**
     * This node has won, and accepts appends once enough secondaries have its log.
     *
     * @param end of the log, where the epoch starts
     */
    void won(ElectionResult result, long end) {
        Won now = new Won(result, end);
        won = Optional.of(now);
        readOnlyMode.enter(Cause.RECOVERY, now.waitsFor());
    }

    /** Adds the progress of the copy, which after a restore is that of the whole log. Called at each tick of the primary. */
    void establishing() {
        won.filter(any -> !primaryLog.isEstablished()).ifPresent(now -> {
            long furthest = now.result().members().list().stream()
                    .mapToLong(primaryLog::held)
                    .max()
                    .orElse(0);
            if (furthest > 0) {
                readOnlyMode.restate(
                        Cause.RECOVERY,
                        now.waitsFor() + "; the furthest has copied the log up to offset " + furthest + " of "
                                + now.end());
            }
        });
    }

    private synchronized int count(String why) {
        int count = occurrences.merge(why, 1, Integer::sum);
        if (occurrences.size() > MAX_REASONS) {
            occurrences.remove(occurrences.keySet().iterator().next());
        }
        return count;
    }

    /** This node has a primary, or is one. */
    synchronized void reset() {
        occurrences.clear();
    }
}
