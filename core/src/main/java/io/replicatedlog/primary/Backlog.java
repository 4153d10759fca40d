package io.replicatedlog.primary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Bounds the uncommitted entries in time, because every later append waits behind them. A request is admitted while they are fewer bytes
 * than the cluster has committed in the last half second, or than one batch. Otherwise it waits, and is rejected after some seconds. So the
 * limit grows with a quick cluster, and shrinks when a link or a disk turns slow.
 *
 * <p>A small request passes the large ones. If it waits for a majority, it needs no admission at all, because its client slows down by
 * itself. Otherwise it waits only for other small ones, so that it still succeeds while the secondaries are blocked.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held while a request continues.
 */
public final class Backlog {

    /** The default of {@link #minWindowBytes}. */
    public static final long BATCH_BYTES = 1 << 20;

    private static final long PATIENCE_MS = 5_000;

    /** A request is small up to this fraction of the smallest window. */
    private static final long SMALL_PER_WINDOW = 64;

    private static final long WINDOW_MS = 500;

    /** A request waits this long even with a shorter timeout, which only limits the wait for its write concern. */
    private static final long MIN_PATIENCE_MS = 500;

    /** A waiting request yields to smaller ones that arrive later, by up to this time for the size of the smallest window. */
    private static final long YIELD_MS = 4_096;

    /** It yields to none that arrives this close to the end of its patience. */
    private static final long LAST_TURN_MS = 1_000;

    private static final long LOOK_MS = 50;

    private final long minWindowBytes;
    private final PrimaryLog primary;
    private final BooleanSupplier canCommit;
    private final Scheduler scheduler;
    private final Clock clock;

    private final Queue<Ticket> waiting = new PriorityQueue<>(Comparator.comparingLong(Ticket::rank));

    /** The admitted requests that were written and are not committed, in the order of the log. */
    private final Deque<Ticket> written = new ArrayDeque<>();

    /** The commits within the window. */
    private final Deque<Commit> commits = new ArrayDeque<>();

    private Optional<Epoch> epoch = Optional.empty();

    /** Of the admitted requests that are not committed, and of the small ones among them. */
    private volatile long bytes;

    private long smallBytes;
    private long committedBytes;
    private volatile boolean isLooking;
    private volatile long rejectedMs = Clock.LONG_AGO;

    private record Commit(long atMs, long bytes) {}

    /** The admission of one request. */
    final class Ticket {
        private final long size;
        private final long sinceMs;
        private final long patienceMs;
        private final CompletableFuture<Void> admitted = new CompletableFuture<>();

        /** The end of the log after the request was written. */
        private long end;

        private Ticket(long size, long sinceMs, long patienceMs) {
            this.size = size;
            this.sinceMs = sinceMs;
            this.patienceMs = patienceMs;
        }

        private long rank() {
            return sinceMs + Math.min(patienceMs - LAST_TURN_MS, size * YIELD_MS / minWindowBytes);
        }

        /** Completes when the request may be written, perhaps on a thread that must not wait. Fails if it is rejected. */
        CompletionStage<Void> admitted() {
            return admitted;
        }

        boolean isAdmitted() {
            return admitted.isDone() && !admitted.isCompletedExceptionally();
        }

        /** Call it once after the admission, also if nothing was stored. */
        void done(boolean isStored) {
            Backlog.this.done(this, isStored);
            moved();
        }
    }

    /**
     * @param minWindowBytes may always be uncommitted
     * @param canCommit false while a majority is missing; an operator's lower quorum then lets the backlog grow
     */
    public Backlog(
            long minWindowBytes, PrimaryLog primary, BooleanSupplier canCommit, Scheduler scheduler, Clock clock) {
        this.minWindowBytes = minWindowBytes;
        this.primary = primary;
        this.canCommit = canCommit;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /** Returns whether a request of this size needs a ticket. */
    boolean counts(long size, boolean waitsForMajority) {
        return !isSmall(size) || !waitsForMajority;
    }

    private boolean isSmall(long size) {
        return size <= minWindowBytes / SMALL_PER_WINDOW;
    }

    /**
     * @param size of the request's entries, in bytes
     * @param timeoutMs of the request
     * @param mayWait asked only if the request must wait; with false it is rejected at once
     */
    Ticket enter(long size, long timeoutMs, BooleanSupplier mayWait) {
        Ticket ticket = new Ticket(size, clock.nowMs(), Math.max(MIN_PATIENCE_MS, Math.min(PATIENCE_MS, timeoutMs)));
        if (tryAdmit(ticket, false) || !canCommit.getAsBoolean() && tryAdmit(ticket, true)) {
            ticket.admitted.complete(null);
        } else if (mayWait.getAsBoolean()) {
            enqueue(ticket);
            moved();
        } else {
            reject(ticket);
        }
        return ticket;
    }

    private synchronized boolean tryAdmit(Ticket ticket, boolean isUnlimited) {
        release();
        return (waiting.isEmpty() || isSmall(ticket.size) || isUnlimited) && admit(ticket, isUnlimited);
    }

    private synchronized void enqueue(Ticket ticket) {
        waiting.add(ticket);
        if (!isLooking) {
            isLooking = true;
            scheduler.after(LOOK_MS, this::look);
        }
    }

    private boolean admit(Ticket ticket, boolean isUnlimited) {
        long window = Math.max(minWindowBytes, committedBytes);
        if (!isUnlimited && (isSmall(ticket.size) ? smallBytes : bytes) >= window) {
            return false;
        }
        count(ticket, 1);
        return true;
    }

    private void count(Ticket ticket, int sign) {
        bytes = bytes + sign * ticket.size;
        smallBytes += isSmall(ticket.size) ? sign * ticket.size : 0;
    }

    private synchronized void done(Ticket ticket, boolean isStored) {
        release();
        if (isStored && epoch.isPresent()) {
            ticket.end = primary.end();
            written.add(ticket);
        } else {
            count(ticket, -1);
        }
    }

    /** Returns whether requests wait, or did a moment ago. */
    boolean hasQueue() {
        return isLooking;
    }

    /** Returns whether requests wait, and one was rejected lately. More is offered than the cluster takes then, although no backlog grows. */
    public boolean isOverrun() {
        return isLooking && clock.nowMs() - rejectedMs < PATIENCE_MS;
    }

    /** Call it when more entries may be committed. */
    public void moved() {
        if (bytes > 0 || isLooking) {
            takeAdmitted(false).forEach(ticket -> ticket.admitted.complete(null));
        }
    }

    private synchronized List<Ticket> takeAdmitted(boolean isUnlimited) {
        release();
        List<Ticket> admitted = new ArrayList<>();
        while (!waiting.isEmpty() && admit(waiting.peek(), isUnlimited)) {
            admitted.add(waiting.remove());
        }
        return admitted;
    }

    /** Drops the requests that are committed, or whose epoch has ended. */
    private void release() {
        Optional<Epoch> now = primary.currentEpoch();
        boolean isOver = !now.equals(epoch);
        epoch = now;
        long committed = primary.committed();
        long released = 0;
        while (!written.isEmpty() && (isOver || written.peek().end <= committed)) {
            released += isOver ? 0 : written.peek().size;
            count(written.remove(), -1);
        }
        long nowMs = clock.nowMs();
        if (released > 0) {
            commits.add(new Commit(nowMs, released));
            committedBytes += released;
        }
        while (!commits.isEmpty() && nowMs - commits.peek().atMs() > WINDOW_MS) {
            committedBytes -= commits.remove().bytes();
        }
    }

    private void look() {
        takeAdmitted(!canCommit.getAsBoolean()).forEach(ticket -> ticket.admitted.complete(null));
        takeOverdue().forEach(this::reject);
    }

    private synchronized List<Ticket> takeOverdue() {
        long nowMs = clock.nowMs();
        List<Ticket> overdue = new ArrayList<>();
        waiting.removeIf(ticket -> nowMs - ticket.sinceMs >= ticket.patienceMs && overdue.add(ticket));
        isLooking = !waiting.isEmpty();
        if (isLooking) {
            scheduler.after(LOOK_MS, this::look);
        }
        return overdue;
    }

    private void reject(Ticket ticket) {
        rejectedMs = clock.nowMs();
        ticket.admitted.completeExceptionally(new RequestRefusedException(
                Reason.TOO_MANY_WAITING,
                "The nodes cannot store appends as fast as they arrive, and " + (bytes >> 10)
                        + " kB wait for a majority; try again in a moment"));
    }
}
