package io.replicatedlog.election;

import static java.util.logging.Level.INFO;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.primary.ElectionResult;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.storage.RecoveryPermission;
import io.replicatedlog.time.RetrySeries;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells operators why this node accepts no appends during a failover: in its read-only reason, and in the log file. */
final class RecoveryReport {

    private static final int MAX_REASONS = 32;

    /** A reason is logged at its second occurrence, because most waits end with the next heartbeat. */
    private static final int LOGGED_OCCURRENCE = 2;

    private static final long WARNING_GRACE_MS = 60_000;
    private static final long MAX_WARNING_PAUSE_MS = 5 * 60_000;

    private final Step step;

    /** The occurrences of each reason since this node last had a primary or was one; the oldest reason first. Without
     * epochs, because each election has another one. */
    private final Map<String, Integer> occurrences = new LinkedHashMap<>();

    /** A node that refuses entries loses its primary with each long backoff of that primary. */
    private final RetrySeries lostPrimaryWarnings = new RetrySeries(WARNING_GRACE_MS, MAX_WARNING_PAUSE_MS);

    /** The epoch of the last such warning, until this node follows a primary again. */
    private Optional<Epoch> reportedAsLost = Optional.empty();

    /** The last election that this node has won. */
    private Optional<Won> won = Optional.empty();

    private record Won(ElectionResult result, long end) {
        String waitsFor() {
            return "recovering: waiting for " + result.followersNeeded() + " secondaries to follow epoch "
                    + result.currentEpoch().number();
        }
    }

    RecoveryReport(Step step) {
        this.step = step;
    }

    void started(boolean lacksLog) {
        if (lacksLog) {
            String why = EmptyLog.FORBIDDEN + ". " + EmptyLog.REMEDY;
            if (step.settings().sites().other().isEmpty()) {
                step.log(WARNING, "Waiting for a primary: " + why);
            } else {
                step.log(INFO, "This node has no log yet, and waits for a primary at either site");
            }
            secondary(why);
        } else {
            secondary("no heartbeat from a primary yet");
        }
    }

    /** @param why replaced if this node is neither a member nor a learner */
    void secondary(String why) {
        step.emit(
                new Effect.RejectAppends(Cause.RECOVERY, step.node().exclusion().orElse(why)));
    }

    void following(Event.Heartbeat first) {
        occurrences.clear();
        if (reportedAsLost.equals(Optional.of(first.epoch()))) {
            step.log(INFO, "The primary " + first.primary() + " is back; this node follows it again");
        }
        reportedAsLost = Optional.empty();
        secondary("this node is a secondary of " + first.primary());
    }

    void lostPrimary(long silentMs) {
        // The primary sends nothing to a removed node.
        if (step.node().exclusion().isEmpty() && lostPrimaryWarnings.tryAttempt(step.nowMs())) {
            reportedAsLost = step.node().identity().currentEpoch();
            step.log(
                    WARNING,
                    "No primary: last heartbeat from "
                            + step.node()
                                    .identity()
                                    .primary()
                                    .map(URI::toString)
                                    .orElse("the primary") + " "
                            + silentMs + " ms ago"
                            + (silentMs < step.settings().timeoutMs() ? ", and it refuses connections" : "")
                            + ofIllness(step.node().illness()));
        }
    }

    /** The end of a message; empty text for a healthy node. */
    static String ofIllness(Optional<String> illness) {
        return illness.map(why -> ". This node is unhealthy: " + why).orElse("");
    }

    void standing(long epoch) {
        step.emit(new Effect.RejectAppends(
                Cause.RECOVERY, "no primary: this node started an election in epoch " + epoch));
    }

    void waiting(String reason) {
        String why = step.node().votes().isUsedUp() ? reason + ". " + RecoveryPermission.AGAIN : reason;
        if (!step.isPrimary()) {
            step.emit(new Effect.RejectAppends(Cause.RECOVERY, "recovering: " + why));
        }
        if (occurrences.merge(why.replaceAll("epoch \\d+", "epoch"), 1, Integer::sum) == LOGGED_OCCURRENCE) {
            step.log(INFO, "Read-only, recovering: " + why);
        }
        if (occurrences.size() > MAX_REASONS) {
            occurrences.remove(occurrences.keySet().iterator().next());
        }
    }

    /** This node has won, and accepts appends once enough secondaries have its log. */
    void won(VoteTally.Win win, List<Member> voters) {
        Won now = new Won(win.electionResult(), step.storage().end());
        won = Optional.of(now);
        occurrences.clear();
        win.risk().ifPresent(why -> step.log(WARNING, "Entries may be lost: " + why));
        step.log(
                INFO,
                "Election won: " + now.result().currentEpoch() + ", from offset " + now.end() + ", votes from " + voters
                        + "; waiting for " + now.result().followersNeeded() + " secondaries to follow");
        step.emit(new Effect.RejectAppends(Cause.RECOVERY, now.waitsFor()));
    }

    /** Adds the progress of the copy, which after a restore is that of the whole log. Called at each tick of the primary. */
    void establishing(Peers peers) {
        won.filter(any -> !step.node().isEstablished()).ifPresent(now -> {
            long furthest = peers.others().stream().mapToLong(peers::held).max().orElse(0);
            if (furthest > 0) {
                step.emit(new Effect.Restate(
                        Cause.RECOVERY,
                        now.waitsFor() + "; the furthest has copied the log up to offset " + furthest + " of "
                                + now.end()));
            }
        });
    }
}
