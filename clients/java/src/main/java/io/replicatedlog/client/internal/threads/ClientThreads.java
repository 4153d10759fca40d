package io.replicatedlog.client.internal.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The client's own threads, which end when idle. Never rejects a task: if no thread is available, the task runs on the
 * thread of the caller. The number of threads has no limit, so a task that blocks delays no other task. Thread-safe.
 */
public final class ClientThreads implements Executor {

    private static final int IDLE_S = 10;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_S, TimeUnit.SECONDS, new SynchronousQueue<>(), ClientThreads::daemon);

    static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "replicated-log-client");
        thread.setDaemon(true);
        thread.setContextClassLoader(ClientThreads.class.getClassLoader()); // not the one of the creating thread
        return thread;
    }

    /** Starts a task that does little but wait, on a virtual thread that inherits nothing from the caller. */
    public static Thread startVirtual(Runnable task) {
        Thread thread = Thread.ofVirtual()
                .name("replicated-log-request")
                .inheritInheritableThreadLocals(false)
                .unstarted(task);
        thread.setContextClassLoader(ClientThreads.class.getClassLoader());
        thread.start();
        return thread;
    }

    /** Stops idle threads at once, and the other threads when they become idle. */
    public void close() {
        threads.shutdown();
    }

    @Override
    public void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError e) { // no thread is available, or the client is closed
            task.run();
        }
    }
}
