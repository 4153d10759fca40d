package io.replicatedlog.client.internal.threads;

import static java.util.logging.Level.WARNING;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.logging.Logger;

/**
 * Runs callbacks of the application on the application's executor, one task after another. A task may block. A task
 * that throws or interrupts its thread does not affect the next one. While a task waits for a {@link Stage}, another
 * thread runs the tasks behind it.
 *
 * <p>Thread-safe: guarded by its own monitor, which is free while a task runs.
 */
public final class Callbacks implements Executor {

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger("io.replicatedlog.client.Callbacks");

    /** The number of tasks after which the thread is returned to the application, which has other work for it. */
    private static final int MAX_TASKS_IN_A_ROW = 1_000;

    private final Executor application;
    private final Executor own;
    private final Deque<Runnable> tasks = new ArrayDeque<>();

    /** The thread that runs the tasks; {@code null} while there are no tasks, and until the next thread has started. */
    private volatile Thread runner;

    /** Set while a thread runs tasks, or is about to start. */
    private boolean isRunning;

    private boolean isRejectionLogged;

    /** @param own runs the tasks if the application's executor rejects them */
    public Callbacks(Executor application, Executor own) {
        this.application = application;
        this.own = own;
    }

    /**
     * Runs a task after the waiting ones. If the caller is itself a task, runs the new task at once, as part of the
     * caller.
     */
    @Override
    public void execute(Runnable task) {
        if (runner == Thread.currentThread()) {
            run(task);
        } else {
            enqueue(task);
        }
    }

    /** Runs a task after all waiting tasks. */
    public void enqueue(Runnable task) {
        add(task);
        start();
    }

    /** Queues a task without calling the executor, so the caller may hold a lock. {@link #start} must follow. */
    synchronized void add(Runnable task) {
        tasks.add(task);
    }

    /** Lets the executor run the waiting tasks, if there are any. */
    public void start() {
        synchronized (this) {
            if (isRunning || tasks.isEmpty()) {
                return;
            }
            isRunning = true;
        }
        startRunner();
    }

    /** Returns the number of tasks that have not started. */
    public synchronized int waiting() {
        return tasks.size();
    }

    /**
     * Announces that the caller will block until an answer arrives. If the caller is a task, another thread runs the
     * next tasks.
     */
    void beforeWait() {
        if (runner == Thread.currentThread()) {
            runner = null;
            startRunner();
        }
    }

    private void startRunner() {
        try {
            application.execute(this::runTasks);
        } catch (Throwable e) {
            synchronized (this) {
                if (!isRejectionLogged) {
                    isRejectionLogged = true;
                    LOG.log(
                            WARNING,
                            "The configured executor rejects callbacks; the client runs them on its own threads",
                            e);
                }
            }
            own.execute(this::runTasks);
        }
    }

    private void runTasks() {
        Thread self = Thread.currentThread();
        synchronized (this) {
            if (runner != null) {
                return; // an executor that has thrown may have started a thread all the same
            }
            runner = self;
            isRunning = true;
        }
        for (int i = 0; i < MAX_TASKS_IN_A_ROW; i++) {
            Runnable task;
            synchronized (this) {
                task = tasks.poll();
                if (task == null) {
                    runner = null;
                    isRunning = false;
                    return;
                }
            }
            run(task);
            if (runner != self) {
                return; // the task has waited for an answer, and another thread runs the next tasks
            }
        }
        runner = null;
        startRunner();
    }

    /** Runs code of the application, with an interrupt flag of its own. */
    static void run(Runnable task) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            task.run();
        } catch (Throwable e) {
            logFailure(e);
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        } else {
            Thread.interrupted();
        }
    }

    private static void logFailure(Throwable failure) {
        try {
            LOG.log(WARNING, "A callback of the application failed", failure);
        } catch (OutOfMemoryError e) {
            // The next callbacks matter more than this line.
        }
    }
}
