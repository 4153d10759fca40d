package io.replicatedlog.client.cdi;

import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Map;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Shows the problems of the client and the jobs. A platform without MicroProfile Health ignores this class. */
@Readiness
@Dependent
class LogHealth implements HealthCheck {
    @Inject
    LogLifecycle lifecycle;

    @Override
    public HealthCheckResponse call() {
        Map<String, String> problems = lifecycle.problems();
        var response = HealthCheckResponse.named("replicated-log-service")
                .status(problems.isEmpty() || !lifecycle.decidesReadiness());
        problems.forEach(response::withData);
        lifecycle.counts().forEach(response::withData);
        return response.build();
    }
}
