package io.replicatedlog.simulation;

import io.replicatedlog.log.Log;

/**
 * Makes the tasks of a machine wait for their fsyncs. A write takes effect at the end of the wait, and all other tasks run meanwhile,
 * except those that need the monitor of the replica while the waiting task holds it.
 */
final class SlowDisk {

    /** A small file is replaced with an fsync of the file and one of its directory. */
    static final int FSYNCS_OF_IDENTITY = 2;

    private static final long LOOK_MS = 10;

    private final Machine machine;
    private final VirtualTime time;
    private long fsyncMs;

    /** 0 if the time of an fsync does not depend on its bytes. */
    private long bytesPerSecond;

    /** Set while a sleeping task holds the replica's monitor. */
    private boolean isLocked;

    private long lockedUntilMs;

    SlowDisk(Machine machine, VirtualTime time) {
        this.machine = machine;
        this.time = time;
    }

    /** Sets the time of each fsync until further notice; 0 for a quick disk. Needs {@link VirtualTime#allowSleep}. */
    void setFsyncMs(long ms) {
        fsyncMs = ms;
    }

    /** Lets each fsync of the log take longer with its bytes, until further notice; 0 ends that. */
    void limit(long rate) {
        bytesPerSecond = rate;
    }

    boolean isSlow() {
        return fsyncMs > 0 || bytesPerSecond > 0;
    }

    /** Waits as {@link #fsync(int, Object)}, for the entries of a log that are not durable. */
    void fsync(Log log, Object replica) {
        long bytes = bytesPerSecond == 0
                ? 0
                : log.read(log.durable(), Integer.MAX_VALUE, Integer.MAX_VALUE).sizeInBytes();
        await(fsyncMs + bytes * 1_000 / Math.max(1, bytesPerSecond), replica);
    }

    void processEnded() {
        isLocked = false;
    }

    /**
     * Waits for fsyncs, and for the end of a hang.
     *
     * @throws ProcessEndedError if the process has ended meanwhile
     */
    void fsync(int count, Object replica) {
        await(count * fsyncMs, replica);
    }

    private void await(long writeMs, Object replica) {
        long durationMs = writeMs + machine.disk.hangsMs();
        if (durationMs == 0 || !time.maySleep()) {
            return;
        }
        boolean locks = Thread.holdsLock(replica);
        if (locks) {
            isLocked = true;
            lockedUntilMs = time.nowMs() + durationMs;
        }
        sleep(durationMs, replica);
        isLocked &= !locks;
    }

    /** Holds back a task that has just entered the replica's monitor, while a sleeping task owns that monitor. */
    void awaitMonitor(Object replica) {
        while (isLocked && Thread.holdsLock(replica)) {
            sleep(lockedUntilMs > time.nowMs() ? lockedUntilMs - time.nowMs() : LOOK_MS, replica);
        }
    }

    private void sleep(long durationMs, Object replica) {
        int process = machine.incarnation();
        time.sleep(durationMs, replica);
        while (machine.isPaused() && machine.incarnation() == process) {
            time.sleep(LOOK_MS, replica);
        }
        if (machine.incarnation() != process) {
            throw new ProcessEndedError();
        }
    }
}
