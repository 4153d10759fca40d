package io.replicatedlog.client.cdi;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import java.util.concurrent.Executor;

/**
 * Runs the callbacks of a client on threads of the platform, in the context of the application: {@code java:comp},
 * class loader and configuration. The context contains no user. An application that creates its own client passes this
 * executor to the builder:
 *
 * <pre>{@code
 * LogClient.builder(nodes).executor(applicationExecutor).build();
 * }</pre>
 */
@ApplicationScoped
public class ApplicationExecutor implements Executor {

    @Resource
    private ManagedExecutorService threads;

    private Executor context;

    /** Creates this bean at the start of the application, so that the captured context contains no user. */
    void start(@Observes @Initialized(ApplicationScoped.class) Object application) {
        // The container creates the bean to call this method.
    }

    @PostConstruct
    void open() {
        context = threads.getContextService().currentContextExecutor();
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(() -> context.execute(task));
    }
}
