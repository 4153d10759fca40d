package io.replicatedlog.client.cdi;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceSettings;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import org.eclipse.microprofile.config.Config;

/**
 * Produces the {@link LogClient} of an application. Creates the client from the settings, and closes the client
 * when the application stops:
 *
 * <pre>{@code
 * @Inject
 * private LogClient log;
 * }</pre>
 *
 * <p>The settings come from MicroProfile Config. {@code replicatedlog.client.nodes} is required: the URLs of the nodes,
 * separated by commas. {@code docs/reference/service-settings.md} lists the others.
 *
 * <p>An application that needs other settings produces its own client, which replaces this one:
 *
 * <pre>{@code
 * @Produces
 * @ApplicationScoped
 * @Alternative
 * @Priority(1)
 * LogClient log(ApplicationExecutor executor) {
 *     return LogClient.builder("https://n1:8443").sslContext(ssl).executor(executor).build();
 * }
 *
 * void close(@Disposes LogClient log) {
 *     log.close();
 * }
 * }</pre>
 */
@ApplicationScoped
public class LogClientProducer {

    @Inject
    private BeanManager beans;

    @Inject
    private Config config;

    @Inject
    private ApplicationExecutor executor;

    private LogClient client;

    @PostConstruct
    void open() {
        ServiceSettings settings = new ConfigValues(config).settings();
        client = ClientSettings.builder(settings)
                .executor(executor)
                .mappers(new ApplicationBeans(beans)::mapperFor)
                .build();
    }

    @PreDestroy
    void close() {
        client.close();
    }

    @Produces
    LogClient client() {
        return client;
    }
}
