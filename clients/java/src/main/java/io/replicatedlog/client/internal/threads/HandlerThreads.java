package io.replicatedlog.client.internal.threads;

import static java.util.logging.Level.WARNING;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;

/** Runs the handler of a consumer on the application's executor, and never on the calling thread. Thread-safe. */
public final class HandlerThreads implements Executor {

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger("io.replicatedlog.client.Callbacks");

    private final Executor application;
    private final Executor own;
    private final AtomicBoolean isRejectionLogged = new AtomicBoolean();

    /** @param application {@code null} to use the client's own threads */
    public HandlerThreads(Executor application, Executor own) {
        this.application = application;
        this.own = own;
    }

    /** The application's executor is called on a thread of the client, because it may block or run the task itself. */
    @Override
    public void execute(Runnable task) {
        own.execute(application == null ? task : () -> handOver(task));
    }

    private void handOver(Runnable task) {
        try {
            application.execute(task);
        } catch (Throwable e) {
            if (!isRejectionLogged.getAndSet(true)) {
                LOG.log(WARNING, "The configured executor rejects a handler; the client runs it on its own threads", e);
            }
            task.run();
        }
    }

    /** Returns whether Java is shutting down, or the application's executor accepts no tasks. */
    public boolean isStopping() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread()); // throws during a shutdown
            if (application != null) {
                application.execute(() -> {});
            }
            return false;
        } catch (RuntimeException e) {
            return true;
        }
    }
}
