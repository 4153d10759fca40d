package io.replicatedlog.runtime;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The heap that requests may hold together. Each request takes a {@link Lease} before it keeps more than a few kilobytes, and waits or is
 * rejected if there is no room.
 *
 * <p>No owner starves the others: its leases together get three quarters of what the others leave. A single lease may take more, up to
 * everything, so that the largest request can run alone.
 *
 * <p>Thread-safe: guarded by its own monitor.
 */
public final class HeapBudget {

    /** A smaller body or response fits into the buffers of its connection, and needs no lease. So small requests always pass. */
    public static final long FREE_BYTES = 32 << 10;

    /** A client that stalls also blocks a thread, with its stack and its buffers outside the heap. */
    private static final long BLOCKED_BYTES = 256 << 10;

    /** Each wait blocks a thread, whose stack is outside the heap. */
    static final int MAX_WAITS = 128;

    private final long bytes;
    private final Map<String, Long> byOwner = new HashMap<>();

    /** The longest wait first. Also read without the monitor. */
    private final List<Wait> waits = new CopyOnWriteArrayList<>();

    private long held;
    private long shortages;

    private record Wait(Lease lease, long wanted, CountDownLatch granted) {}

    public HeapBudget(long bytes) {
        this.bytes = bytes;
    }

    /** The lease for a body or response of this size. */
    public static long withOverhead(long bytes) {
        return bytes <= FREE_BYTES ? 0 : bytes + BLOCKED_BYTES;
    }

    public long bytes() {
        return bytes;
    }

    /** The bytes of all leases. */
    public synchronized long held() {
        return held;
    }

    /** How often a lease could not grow at once. */
    public synchronized long shortages() {
        return shortages;
    }

    /** An empty lease. */
    public Lease lease(String owner) {
        return new Lease(owner);
    }

    private synchronized boolean resize(Lease lease, long wanted) {
        boolean shrinks = wanted < lease.own;
        if (!grant(lease, wanted)) {
            shortages++;
            return false;
        }
        if (shrinks) {
            waits.removeIf(wait -> {
                boolean isGranted = grant(wait.lease(), wait.wanted());
                if (isGranted) {
                    wait.granted().countDown();
                }
                return isGranted;
            });
        }
        return true;
    }

    private boolean grant(Lease lease, long wanted) {
        long more = lease.isClosed ? -lease.own : Math.min(wanted, bytes) - lease.own;
        long ofOwner = byOwner.getOrDefault(lease.owner, 0L);
        boolean isFair = ofOwner == lease.own || ofOwner + more <= (bytes - held + ofOwner) / 4 * 3;
        if (more > 0 && (held + more > bytes || !isFair)) {
            return false;
        }
        held += more;
        lease.own += more;
        byOwner.compute(lease.owner, (owner, before) -> ofOwner + more == 0 ? null : ofOwner + more);
        return true;
    }

    /** The part of one request. Any thread may close it; it then holds nothing, whatever it is asked for. */
    public final class Lease implements AutoCloseable {

        private final String owner;

        /** Both are changed under the budget's monitor. */
        private volatile long own;

        private volatile boolean isClosed;

        private Lease(String owner) {
            this.owner = owner;
        }

        public String owner() {
            return owner;
        }

        public long bytes() {
            return own;
        }

        /** Returns whether any lease of the same owner waits for room. */
        public boolean isOwnerWaiting() {
            return waits.stream().anyMatch(wait -> wait.lease().owner.equals(owner));
        }

        /** Sets the size, if there is room. A smaller size always fits. */
        public boolean resize(long wanted) {
            return wanted == own || HeapBudget.this.resize(this, wanted);
        }

        /** As {@link #resize(long)}, and waits for room, unless too many others wait already. */
        public boolean resize(long wanted, long waitMs) {
            if (wanted == own) {
                return true; // most requests hold nothing, and need no lock
            }
            Wait wait = new Wait(this, wanted, new CountDownLatch(1));
            synchronized (HeapBudget.this) {
                if (resize(wanted)) {
                    return true;
                }
                if (waitMs == 0 || waits.size() >= MAX_WAITS) {
                    return false;
                }
                waits.add(wait);
            }
            try {
                if (wait.granted().await(waitMs, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            synchronized (HeapBudget.this) {
                return !waits.remove(wait);
            }
        }

        @Override
        public void close() {
            isClosed = true;
            HeapBudget.this.resize(this, 0);
        }
    }
}
