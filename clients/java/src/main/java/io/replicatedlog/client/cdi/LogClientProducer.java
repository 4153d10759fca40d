package io.replicatedlog.client.cdi;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;

/**
 * Produces the {@link LogClient} of an application. Creates the client at the first injection, and closes the client
 * when the application stops:
 *
 * <pre>{@code
 * @Inject
 * private LogClient log;
 * }</pre>
 *
 * <p>The settings come from MicroProfile Config. {@code replicatedlog.client.nodes} is required: the URLs of the nodes,
 * separated by commas. {@code replicatedlog.client.token}, {@code replicatedlog.client.timeout-ms} and
 * {@code replicatedlog.client.answer-timeout-ms} are optional.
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

    private static final String PREFIX = "replicatedlog.client.";

    @Inject
    private Config config;

    @Inject
    private ApplicationExecutor executor;

    private LogClient client;

    @PostConstruct
    void open() {
        LogClientBuilder builder = LogClient.builder(readSecret("nodes", name -> config.getValue(name, String[].class)))
                .executor(executor);
        if (readSecret("token", name -> config.getOptionalValue(name, String.class))
                .isPresent()) {
            // Read for each request: the application may renew the token.
            builder.token(() -> config.getValue(PREFIX + "token", String.class));
        }
        setDuration("timeout-ms", builder::timeout);
        setDuration("answer-timeout-ms", builder::answerTimeout);
        client = builder.build();
    }

    /** Reads a property that may contain a secret. Drops the exceptions of the configuration, which quote parts of the value. */
    private static <T> T readSecret(String property, Function<String, T> reader) {
        String name = PREFIX + property;
        try {
            return reader.apply(name);
        } catch (NoSuchElementException e) {
            throw new NoSuchElementException(name + " is not set, or has an expression ${...} without a value");
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "Cannot read " + name + ": " + e.getClass().getName());
        }
    }

    private void setDuration(String property, Function<Duration, LogClientBuilder> setting) {
        config.getOptionalValue(PREFIX + property, Long.class)
                .map(Duration::ofMillis)
                .ifPresent(setting::apply);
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
