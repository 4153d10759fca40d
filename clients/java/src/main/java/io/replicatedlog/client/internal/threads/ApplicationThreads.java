package io.replicatedlog.client.internal.threads;

import java.util.concurrent.ThreadFactory;

/**
 * Creates daemon threads for the application's code, such as its connection pool. They have the context class loader of the thread that
 * created this factory, without which JDBC finds no driver in a Spring Boot jar. They inherit no thread-local value, such as a transaction
 * or a tenant. Thread-safe.
 */
public final class ApplicationThreads implements ThreadFactory {

    private final ClassLoader application = Thread.currentThread().getContextClassLoader();
    private final ThreadFactory threads;

    public ApplicationThreads(String name) {
        threads = Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .factory();
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = threads.newThread(task);
        thread.setContextClassLoader(application); // Java inherits it only together with the thread-local values
        return thread;
    }
}
