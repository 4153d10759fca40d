package io.replicatedlog.client.cdi;

import io.replicatedlog.client.internal.threads.ApplicationThreads;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the callbacks of a client on threads of the platform, in the context of the application: {@code java:comp},
 * class loader and configuration. The context contains no user. An application that creates its own client passes this
 * executor to the builder:
 *
 * <pre>{@code
 * LogClient.builder(nodes).executor(applicationExecutor).build();
 * }</pre>
 *
 * <p>Without Jakarta Concurrency, as on Quarkus, it has threads of its own, with only the class loader of the application.
 */
@ApplicationScoped
public class ApplicationExecutor implements Executor {

    /** Each web module of an application can announce its start. */
    private final AtomicBoolean isInitialized = new AtomicBoolean();

    /** Stays {@code null} without Jakarta Concurrency, whose classes are then missing. */
    @Resource(type = ManagedExecutorService.class)
    private Object threads;

    private volatile Executor inContext;

    /**
     * Captures the context before any request, so that it contains no user. Code that runs earlier, such as a startup EJB, has
     * created this bean in its own context, which serves until now.
     */
    void start(@Observes @Initialized(ApplicationScoped.class) Object application) {
        if (threads != null && !isInitialized.getAndSet(true)) {
            captureContext();
        }
    }

    @PostConstruct
    void open() {
        if (threads == null) {
            inContext = Executors.newCachedThreadPool(new ApplicationThreads("replicated-log-application"));
        } else {
            captureContext();
        }
    }

    private void captureContext() {
        Executor context =
                ((ManagedExecutorService) threads).getContextService().currentContextExecutor();
        inContext = task -> ((Executor) threads).execute(() -> context.execute(task));
    }

    @Override
    public void execute(Runnable task) {
        inContext.execute(task);
    }
}
