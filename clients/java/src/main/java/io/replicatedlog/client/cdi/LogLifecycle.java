package io.replicatedlog.client.cdi;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Shutdown;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** Checks the settings and starts the jobs after the application's start-up code. Stops jobs and consumers while their database is open. */
@ApplicationScoped
class LogLifecycle {
    @Inject
    Config config;

    @Inject
    BeanManager container;

    @Inject
    Instance<LogClient> client;

    private volatile ServiceJobs jobs;
    private volatile boolean decidesReadiness;

    /** Empty unless the settings name nodes. */
    private volatile Optional<LogClient> log = Optional.empty();

    void start(@Observes @Priority(Interceptor.Priority.LIBRARY_AFTER) Startup event) {
        ServiceSettings settings = new ConfigValues(config).settings();
        ApplicationBeans beans = new ApplicationBeans(container);
        jobs = new ServiceJobs(settings, beans::pool);
        decidesReadiness = settings.isOn("health.readiness", false);
        settings.group("health").refuseUnknown();
        if (ClientSettings.hasNodes(settings)) {
            log = client.isResolvable() ? Optional.of(client.get()) : Optional.empty();
        }
        jobs.start();
    }

    /** Runs after the connector has stopped its channels. */
    void stop(@Observes @Priority(Interceptor.Priority.LIBRARY_AFTER + 1) Shutdown event) {
        usedClient().ifPresent(LogClient::closeConsumers);
        if (jobs != null) {
            jobs.stop();
        }
    }

    Map<String, String> problems() {
        return jobs == null ? Map.of() : usedClient().map(jobs::problemsWith).orElse(Map.of());
    }

    Map<String, String> counts() {
        return usedClient().map(ServiceJobs::countsOf).orElse(Map.of());
    }

    /** An application's own client needs no setting, and its producer may not work before the first use. */
    private Optional<LogClient> usedClient() {
        return log.or(() -> new ApplicationBeans(container).existing(LogClient.class));
    }

    boolean decidesReadiness() {
        return decidesReadiness;
    }
}
