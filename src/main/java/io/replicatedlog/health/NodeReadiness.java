package io.replicatedlog.health;

import io.replicatedlog.election.Leadership;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.storage.Storage;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** The readiness check, {@code /health/ready}: up once the node is configured, unless its storage has failed or diverged. */
@Readiness
@ApplicationScoped
public class NodeReadiness implements HealthCheck {

    @Inject
    private Leadership leadership;

    @Inject
    private Liveness liveness;

    @Inject
    private Storage stored;

    @Override
    public HealthCheckResponse call() {
        var storage = liveness.failure(Liveness.Cause.STORAGE).or(stored.divergence()::cause);
        var response = HealthCheckResponse.named(Liveness.CHECK_NAME)
                .withData("role", leadership.role().name())
                .status(storage.isEmpty());
        storage.ifPresent(why -> response.withData("reason", why));
        return response.build();
    }
}
