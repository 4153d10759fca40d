package io.replicatedlog.election;

import io.replicatedlog.heartbeat.RecentTimes;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.time.Clock;
import java.util.Optional;

/** What the pings in both directions have shown about one other node. */
final class PeerRecord {

    private final Step step;
    private final RecentTimes trips = new RecentTimes();

    /** Its last report; {@code null} if it has rejected a ping since. */
    private NodeReport report;

    /** When it last sent a ping or a response. */
    private long heardMs = Clock.LONG_AGO;

    private long pingedMs = Clock.LONG_AGO;

    /** The last round trip of a padded ping to it, and the number of those that have failed since. */
    private long tripMs = Timing.UNKNOWN;

    private int failures;
    private boolean hasTimedOut;

    PeerRecord(Step step) {
        this.step = step;
    }

    /** The node has sent a ping. */
    void pinged(Ping ping) {
        responded(Optional.of(ping.sender()));
        pingedMs = heardMs;
        if (ping.tripMs() != Timing.UNKNOWN) {
            trips.add(heardMs, ping.tripMs());
        }
    }

    /** @param response empty if the node has rejected the ping */
    void responded(Optional<NodeReport> response) {
        report = response.orElse(null);
        heardMs = step.nowMs();
    }

    /** A padded ping has come back after this time. */
    void returned(long afterMs) {
        tripMs = afterMs;
        trips.add(step.nowMs(), afterMs);
        failures = 0;
    }

    /** A padded ping has failed. */
    void failed(boolean isTimeout) {
        hasTimedOut = isTimeout;
        tripMs = Timing.UNKNOWN;
        failures++;
    }

    /** Its last report, unless that is older than this. */
    Optional<NodeReport> report(long withinMs) {
        return Optional.ofNullable(report).filter(any -> wasHeard(withinMs));
    }

    boolean wasHeard(long withinMs) {
        return step.nowMs() - heardMs < withinMs;
    }

    /** Returns whether each of the two nodes can call the other. A primary sends batches instead of pings. */
    boolean isConnected(long withinMs) {
        return tripMs != Timing.UNKNOWN
                && (step.nowMs() - pingedMs < withinMs || report != null && report.has(NodeReport.Flag.PRIMARY));
    }

    int failures() {
        return failures;
    }

    /** Returns whether the last padded ping has timed out. */
    boolean isSilent() {
        return failures > 0 && hasTimedOut;
    }

    long tripMs() {
        return tripMs;
    }

    /** The recent round trips, whichever of the two nodes has measured them. */
    Timing trips() {
        return trips.timing(step.nowMs());
    }
}
