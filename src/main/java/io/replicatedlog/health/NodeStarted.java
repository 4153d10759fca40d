package io.replicatedlog.health;

import io.replicatedlog.election.Leadership;
import io.replicatedlog.runtime.Liveness;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Startup;

/**
 * The startup check, {@code /health/started}: up from the start on. Kubernetes restarts a node for which it fails, and
 * a restart repairs no disk.
 */
@Startup
@ApplicationScoped
public class NodeStarted implements HealthCheck {

    @Inject
    private Leadership leadership;

    @Override
    public HealthCheckResponse call() {
        return HealthCheckResponse.named(Liveness.CHECK_NAME)
                .withData("role", leadership.role().name())
                .up()
                .build();
    }
}
