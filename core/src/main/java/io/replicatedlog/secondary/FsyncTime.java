package io.replicatedlog.secondary;

import io.replicatedlog.log.Log;
import io.replicatedlog.time.Clock;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Measures how long this node's fsyncs take, in any role. Thread-safe: of concurrent fsyncs, the first one counts as running. */
public final class FsyncTime {

    /** The identity is replaced with an fsync of its file, and one of the directory. */
    private static final int FSYNCS_OF_IDENTITY = 2;

    private final Log log;
    private final Clock clock;
    private final AtomicReference<Running> running = new AtomicReference<>();

    private volatile Fsync last = new Fsync(0, 0, Clock.LONG_AGO);

    /** The size of the log at the end of the last fsync. */
    private volatile long sizeBefore;

    /** @param bytes by which the log has grown since the fsync before */
    public record Fsync(long ms, long bytes, long endedMs) {}

    private record Running(long sinceMs, int fsyncs, long bytes) {}

    FsyncTime(Log log, Clock clock) {
        this.log = log;
        this.clock = clock;
        this.sizeBefore = log.sizeInBytes();
    }

    /**
     * Forces the log. A force that has nothing to write says nothing about the disk.
     *
     * @param writtenEnd of the batch, which does not wait for later ones if an fsync has covered it already
     */
    void force(boolean hasEntries, long writtenEnd) {
        long durable = log.durable();
        if (hasEntries && durable >= writtenEnd && durable < log.end()) {
            return;
        }
        if (!hasEntries || durable >= log.end()) {
            log.force();
        } else {
            time(1, log::force);
        }
    }

    /** Stores a change of the identity. */
    <T> T ofIdentity(Supplier<T> update) {
        return time(FSYNCS_OF_IDENTITY, update);
    }

    private <T> T time(int fsyncs, Supplier<T> write) {
        Running own = new Running(clock.nowMs(), fsyncs, log.sizeInBytes() - sizeBefore);
        running.compareAndSet(null, own);
        try {
            T result = write.get();
            took((clock.nowMs() - own.sinceMs()) / fsyncs);
            return result;
        } finally {
            running.compareAndSet(own, null);
        }
    }

    /** An fsync has just ended after this time. */
    public void took(long ms) {
        long size = log.sizeInBytes();
        last = new Fsync(ms, size - sizeBefore, clock.nowMs());
        sizeBefore = size;
    }

    /** The last fsync, or the running one if it is longer already. */
    public Fsync last() {
        Running now = running.get();
        Fsync ended = last;
        long ms = now == null ? 0 : (clock.nowMs() - now.sinceMs()) / now.fsyncs();
        return ms > ended.ms() ? new Fsync(ms, now.bytes(), clock.nowMs()) : ended;
    }
}
