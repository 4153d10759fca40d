package io.replicatedlog.simulation;

import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;

/** The machine of one node: runs the threads of its process in virtual time, and has a disk, a link and a clock. */
final class Machine implements Clock, Scheduler, Executor {

    /** The wall-clock time at the start of a run. */
    private static final long START_MS = 1_000_000_000_000L;

    final String name;
    final NodeDisk disk;
    final SlowDisk slowDisk;
    final Uplink uplink;
    private final Run run;
    private long clockErrorMs;
    private OptionalLong frozenClockMs = OptionalLong.empty();
    private boolean isUp;
    private boolean isPaused;

    /** The end of the last pause. */
    private long resumedMs = -1;

    /** The number of the present process. Tasks of earlier processes never run. */
    private int incarnation;

    /** Tasks that wait until the process resumes. */
    private final List<Runnable> backlog = new ArrayList<>();

    private boolean isPoolStuck;

    /** The node's own tasks that wait for the server's pool. */
    private final List<Runnable> queued = new ArrayList<>();

    Machine(String name, Run run) {
        this.name = name;
        this.run = run;
        this.disk = new NodeDisk(this, run);
        this.slowDisk = new SlowDisk(this, run.time);
        this.uplink = new Uplink(run.time);
    }

    /** Lets the tasks of a new process run. */
    void start() {
        isUp = true;
    }

    /** Ends the process. The disk keeps all its writes, forced or not. */
    void kill() {
        isUp = false;
        isPaused = false;
        incarnation++;
        backlog.clear();
        queued.clear();
        disk.close();
        slowDisk.processEnded();
    }

    void pause() {
        isPaused = true;
    }

    /** Runs the tasks that waited, in their order and before new ones. */
    void resume() {
        resumedMs = run.time.nowMs();
        isPaused = false;
        List<Runnable> waited = List.copyOf(backlog);
        backlog.clear();
        int before = incarnation;
        waited.forEach(action -> run.time.step(() -> execute(before, action)));
    }

    /** The server's pool runs no task from now on, or runs them again. Timers and the node's own threads go on. */
    void setPoolStuck(boolean isStuck) {
        isPoolStuck = isStuck;
        List<Runnable> waited = List.copyOf(queued);
        queued.clear();
        waited.forEach(this::executeInPool);
    }

    /** Runs a task on a thread of the server's pool. */
    void executeInPool(Runnable task) {
        if (isPoolStuck) {
            queued.add(task);
        } else {
            execute(task);
        }
    }

    /** Handles a request as {@link #execute(int, Runnable)}, unless the server's pool is stuck. */
    void serve(int process, Runnable request) {
        if (!isPoolStuck) {
            execute(process, request);
        }
    }

    boolean isUp() {
        return isUp;
    }

    boolean isPaused() {
        return isPaused;
    }

    boolean wasPausedSince(long ms) {
        return resumedMs >= ms;
    }

    int incarnation() {
        return incarnation;
    }

    /** Runs an action in a process: at once, after a pause of the process, or never if the process has ended. */
    void execute(int process, Runnable action) {
        if (!isUp || incarnation != process) {
            return;
        }
        if (isPaused) {
            backlog.add(action);
            return;
        }
        try {
            action.run();
        } catch (ProcessEndedError e) {
            // The thread has ended with its process.
        }
    }

    /** Runs an action as {@link #execute(int, Runnable)}, once the disk answers. */
    void executeOnDisk(int process, Runnable action) {
        long hangsMs = disk.hangsMs();
        if (isUp && incarnation == process && hangsMs > 0) {
            run.time.after(hangsMs, () -> executeOnDisk(process, action));
        } else {
            execute(process, action);
        }
    }

    /**
     * Sometimes suspends the present task, as a thread that waits without a lock. Other tasks run meanwhile.
     *
     * @throws ProcessEndedError if the process has ended meanwhile
     */
    void suspendSometimes() {
        if (run.isHealed() || run.random.nextInt(12) > 0) {
            return;
        }
        int before = incarnation;
        run.time.runMeanwhile(run.random.nextInt(60));
        while (isPaused && incarnation == before) {
            run.time.runMeanwhile(1);
        }
        if (incarnation != before) {
            throw new ProcessEndedError();
        }
    }

    /**
     * Brings the events of the next process to the queue of its leadership. Some are held up, as on a thread that has lost its processor, so
     * that later ones overtake them, and the log and the identity change before the rules learn why.
     */
    Executor arrivals() {
        int process = incarnation;
        return arrival -> {
            if (!run.isHealed() && run.random.nextInt(6) == 0) {
                run.time.after(
                        run.random.nextInt(run.random.nextInt(10) == 0 ? 400 : 40), () -> execute(process, arrival));
            } else {
                execute(process, arrival);
            }
        };
    }

    void jumpClock(long byMs) {
        clockErrorMs += byMs;
    }

    /** Stops the wall clock at this time. */
    void freezeClock(long atMs) {
        frozenClockMs = OptionalLong.of(atMs);
    }

    @Override
    public long nanoTime() {
        return run.time.nowMs() * 1_000_000;
    }

    @Override
    public long wallClockMs() {
        return frozenClockMs.orElse(START_MS + run.time.nowMs() + clockErrorMs);
    }

    @Override
    public Runnable after(long delayMs, Runnable task) {
        int process = incarnation;
        boolean[] isCancelled = {false};
        run.time.after(
                delayMs,
                () -> execute(process, () -> {
                    if (!isCancelled[0]) {
                        task.run();
                    }
                }));
        return () -> isCancelled[0] = true;
    }

    /** Runs a task on a thread that does not wait for the disk. */
    @Override
    public void execute(Runnable task) {
        after(run.random.nextInt(2), task);
    }

    /** Runs a task on a thread that may wait for the disk. */
    void executeOnDisk(Runnable task) {
        int process = incarnation;
        long delayMs = run.random.nextInt(run.random.nextInt(20) == 0 ? 400 : 20);
        run.time.after(delayMs, () -> executeOnDisk(process, task));
    }

    @Override
    public String toString() {
        return name;
    }
}
