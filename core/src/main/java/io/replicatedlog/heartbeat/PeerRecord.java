package io.replicatedlog.heartbeat;

import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.time.Clock;
import java.util.Optional;

/**
 * What the pings in both directions have shown about one other node. Elections, transfers, the quorum and the status read it.
 *
 * <p>Thread-safe: guarded by its own monitor, under which it calls only the clock.
 */
public final class PeerRecord {

    private final Clock clock;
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

    public PeerRecord(Clock clock) {
        this.clock = clock;
    }

    /** The node has sent a ping. */
    public synchronized void pinged(Ping ping) {
        responded(Optional.of(ping.sender()));
        pingedMs = heardMs;
        if (ping.tripMs() != Timing.UNKNOWN) {
            trips.add(heardMs, ping.tripMs());
        }
    }

    /** @param response empty if the node has rejected the ping */
    public synchronized void responded(Optional<NodeReport> response) {
        report = response.orElse(null);
        heardMs = clock.nowMs();
    }

    /** A padded ping has come back after this time. */
    public synchronized void returned(long afterMs) {
        tripMs = afterMs;
        trips.add(clock.nowMs(), afterMs);
        failures = 0;
    }

    /** A padded ping has failed. */
    public synchronized void failed(boolean isTimeout) {
        hasTimedOut = isTimeout;
        tripMs = Timing.UNKNOWN;
        failures++;
    }

    /** Its last report, unless that is older than this. */
    public synchronized Optional<NodeReport> report(long withinMs) {
        return Optional.ofNullable(report).filter(any -> wasHeard(withinMs));
    }

    public synchronized boolean wasHeard(long withinMs) {
        return clock.nowMs() - heardMs < withinMs;
    }

    /** Returns whether each of the two nodes can call the other. A primary sends batches instead of pings. */
    public synchronized boolean isConnected(long withinMs) {
        return tripMs != Timing.UNKNOWN
                && (clock.nowMs() - pingedMs < withinMs || report != null && report.has(NodeReport.Flag.PRIMARY));
    }

    public synchronized int failures() {
        return failures;
    }

    /** Returns whether the last padded ping has timed out. */
    public synchronized boolean isSilent() {
        return failures > 0 && hasTimedOut;
    }

    public synchronized long tripMs() {
        return tripMs;
    }

    /** The recent round trips, whichever of the two nodes has measured them. */
    public synchronized Timing trips() {
        return trips.timing(clock.nowMs());
    }
}
