package io.replicatedlog.election;

import io.replicatedlog.identity.Members;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The time until this node asks for pre-votes. */
final class ElectionTimer {

    /** The turns of the candidates in one election time-out. A turn is long enough for a pre-vote and the next call. */
    private static final int TURNS_PER_TIMEOUT = 16;

    /** A node that lets the others go first waits so many time-outs longer. */
    private static final int TIMEOUTS_BEHIND = 3;

    /** A primary that has failed does so for this many time-outs. */
    private static final int TIMEOUTS_OF_YIELDING = 60;

    private final Step step;
    private final BooleanSupplier isCutOff;
    private final long timeoutMs;

    private long startMs;
    private long lengthMs;
    private long yieldsUntilMs = Long.MIN_VALUE;

    /** @param isCutOff whether this node's large packets reach no majority, although another node's might */
    ElectionTimer(Step step, BooleanSupplier isCutOff) {
        this.step = step;
        this.isCutOff = isCutOff;
        this.timeoutMs = step.settings().timeoutMs();
    }

    void restart(long ms) {
        lengthMs = ms;
        restartAt(step.nowMs());
    }

    void restartAt(long atMs) {
        startMs = atMs;
    }

    /**
     * The wait for this node's turn among the successors of the last primary, in the order of the members.
     *
     * <p>Three nodes with equal waits would each vote for themselves. Raft avoids that with random waits, of one to two
     * time-outs. With known turns the first candidate starts after one time-out, and usually wins before the second one starts.
     */
    long turnMs() {
        Optional<URI> primary = step.node().identity().primary();
        long place = step.node().members().map(Members::list).orElse(List.of()).stream()
                .takeWhile(member -> !member.equals(step.settings().self()))
                .filter(member -> !primary.equals(Optional.of(member.url())))
                .count();
        return place * timeoutMs / TURNS_PER_TIMEOUT;
    }

    /**
     * A node with a slow disk waits for up to half a time-out longer, so that a quick one goes first: as a candidate, it would make all
     * others wait for its fsyncs.
     */
    long leftMs() {
        long slowMs = step.storage().fsyncMs();
        long deferredMs = slowMs < timeoutMs / TURNS_PER_TIMEOUT ? 0 : Math.min(slowMs, timeoutMs / 2);
        return startMs + lengthMs + (goesLast() ? TIMEOUTS_BEHIND * timeoutMs : deferredMs) - step.nowMs();
    }

    /** This primary has made no progress. For a while it lets the others go first, even though its log is further than theirs. */
    void startYielding() {
        yieldsUntilMs = step.nowMs() + TIMEOUTS_OF_YIELDING * timeoutMs;
    }

    boolean yields() {
        return step.nowMs() < yieldsUntilMs;
    }

    /** Returns whether this node lets the others go first, because it would commit nothing as the primary. */
    boolean goesLast() {
        return yields() || !step.storage().hasRoom() || isCutOff.getAsBoolean();
    }
}
