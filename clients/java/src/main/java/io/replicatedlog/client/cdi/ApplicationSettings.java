package io.replicatedlog.client.cdi;

import io.replicatedlog.client.service.ServiceSettings;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.interceptor.Interceptor;
import org.eclipse.microprofile.config.Config;

/** Shares the settings between the injected inboxes and outboxes, and reports those without effect. Applications do not need this bean. */
@ApplicationScoped
public class ApplicationSettings {
    @Inject
    Config config;

    private ConfigValues values;
    private ServiceSettings settings;

    @PostConstruct
    void open() {
        values = new ConfigValues(config);
        settings = values.settings();
    }

    /** Returns the settings below {@code replicatedlog.}. */
    public ServiceSettings all() {
        return settings;
    }

    /** Runs first, because it may explain why startup fails. */
    void checkExpressions(@Observes @Priority(Interceptor.Priority.LIBRARY_BEFORE) Startup event) {
        values.warnOfUnresolvedExpressions();
    }

    /** Runs after the application has started its consumers. */
    void checkConsumers(@Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) Startup event) {
        settings.group("consumer").warnOfUnknown();
    }
}
