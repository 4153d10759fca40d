package io.replicatedlog.health;

import io.replicatedlog.election.Leadership;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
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

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Override
    public HealthCheckResponse call() {
        var storage = liveness.failure(Liveness.Cause.STORAGE).or(stored.divergence()::cause);
        var role = leadership.role();
        var response = HealthCheckResponse.named(Liveness.CHECK_NAME)
                .withData("role", role.name())
                .status(storage.isEmpty());
        storage.ifPresent(why -> response.withData("reason", why));
        // As in /api/v1/cluster, a secondary that follows a primary has no mode: it forwards appends.
        if (role == Leadership.Role.PRIMARY || leadership.history().current().isEmpty()) {
            var readOnly = readOnlyMode.publicReason();
            response.withData("mode", ReadOnlyMode.name(readOnly.isPresent()));
            readOnly.ifPresent(why -> response.withData("readOnlyReason", why));
        }
        return response.build();
    }
}
