package io.replicatedlog.election;

import io.replicatedlog.heartbeat.RecentTimes;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.speed.NodeSpeeds;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The primary's round trips under a load of large batches. Pings queue behind those on any link, and then say nothing. But if the batches
 * are slow while the backlog keeps growing, or appends are rejected to keep it from that, this link cannot carry the load, and another one may. Their time then counts instead.
 */
final class LinkLoad {

    /** A client that outruns quicker batches has not met a thin link. */
    private static final long SLOW_BATCH_MS = 500;

    /** {@link RecentTimes} would count a longer time for earlier seconds too. */
    private static final long MAX_SAMPLE_MS = 999;

    private static final long LONG_WAIT_MS = 6_000;

    /** A backlog does not grow if nothing was appended for this long, as after one burst. */
    private static final long PAUSE_MS = 3_000;

    private static final int MAX_TICKS = 1_000;

    private final Step step;
    private final Peers peers;

    /** The share of ticks with large batches in flight, in percent. */
    private final RecentTimes bulk = new RecentTimes();

    private final RecentTimes overrun = new RecentTimes();

    /** The last tick whose entries a majority has acknowledged, and the later ones at which the log had grown. */
    private Tick held;

    private final Deque<Tick> waiting = new ArrayDeque<>();

    private long lastEnd;
    private long appendedMs;

    /** Also while only rejections keep the backlog from growing. */
    private boolean isGrowing;

    private record Tick(long atMs, long end, long bytes, long backlogBytes) {}

    LinkLoad(Step step, Peers peers) {
        this.step = step;
        this.peers = peers;
        this.held = new Tick(0, step.storage().end(), step.epoch().bytes(), 0);
    }

    /** @param isMoving whether the acknowledged offset has moved lately. Behind one large message, a backlog grows on any link */
    void sample(long acknowledged, boolean isMoving) {
        long nowMs = step.nowMs();
        long batchMs = NodeSpeeds.quickest(
                peers.majority() - 1,
                peers.others().stream().filter(peers::responds).mapToLong(this::onLinkMs));
        bulk.add(
                nowMs,
                peers.receivers().stream()
                                .anyMatch(other -> peers.secondary(other).bulkMs() > 0)
                        ? 100
                        : 0);
        isGrowing = isGrowing(nowMs, acknowledged) || step.epoch().isOverrun();
        overrun.add(nowMs, isGrowing && isMoving && batchMs >= SLOW_BATCH_MS ? Math.min(batchMs, MAX_SAMPLE_MS) : 0);
    }

    private long onLinkMs(Member secondary) {
        return Math.max(
                0,
                peers.secondary(secondary).bulkMs()
                        - 2 * peers.report(secondary).map(NodeReport::fsyncMs).orElse(0L));
    }

    /** Returns whether the backlog is a tenth larger than when its oldest entry was appended, or after a long wait no smaller. */
    private boolean isGrowing(long nowMs, long acknowledged) {
        while (!waiting.isEmpty() && waiting.getFirst().end() <= acknowledged) {
            held = waiting.removeFirst();
        }
        long end = step.storage().end();
        appendedMs = end > lastEnd ? nowMs : appendedMs;
        lastEnd = end;
        long bytes = step.epoch().bytes();
        Tick oldest = waiting.isEmpty() ? new Tick(nowMs, end, bytes, Long.MAX_VALUE) : waiting.getFirst();
        long partBytes = (oldest.bytes() - held.bytes())
                * Math.max(0, acknowledged - held.end())
                / Math.max(1, oldest.end() - held.end());
        long backlog = bytes - held.bytes() - partBytes;
        if (end > (waiting.isEmpty() ? held : waiting.getLast()).end() && waiting.size() < MAX_TICKS) {
            waiting.addLast(new Tick(nowMs, end, bytes, backlog));
        }
        return nowMs - appendedMs < PAUSE_MS
                && (nowMs - oldest.atMs() < LONG_WAIT_MS ? 0.9 : 1.1) * backlog > oldest.backlogBytes();
    }

    /** Returns whether an entry has waited long for a majority, and the backlog does not shrink. */
    boolean isFarBehind() {
        return isGrowing
                && !waiting.isEmpty()
                && step.nowMs() - waiting.getFirst().atMs() >= LONG_WAIT_MS;
    }

    /** The times that count as the round trips to a secondary. */
    Timing trips(Member secondary) {
        return bulk.timing(step.nowMs()).usualMs() > 0
                ? overrun.timing(step.nowMs())
                : peers.of(secondary).trips();
    }
}
