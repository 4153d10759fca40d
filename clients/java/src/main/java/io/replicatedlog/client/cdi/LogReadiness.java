package io.replicatedlog.client.cdi;

import io.replicatedlog.client.LogClient;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;

/**
 * A health check that is down while appends fail. Its data has the number of failed entries of each consumer. Uses only the state of the client, and sends no request. For
 * applications that cannot work without the log:
 *
 * <pre>{@code
 * @Produces
 * @Readiness
 * HealthCheck log(LogClient log) {
 *     return new LogReadiness(log);
 * }
 * }</pre>
 */
public final class LogReadiness implements HealthCheck {

    private final LogClient log;

    public LogReadiness(LogClient log) {
        this.log = log;
    }

    @Override
    public HealthCheckResponse call() {
        Optional<String> failure = log.failure();
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("replicated-log").status(failure.isEmpty());
        failure.ifPresent(why -> response.withData("failure", why));
        log.failedEntries().forEach((consumer, count) -> response.withData("failed:" + consumer, count));
        return response.build();
    }
}
