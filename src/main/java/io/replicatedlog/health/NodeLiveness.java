package io.replicatedlog.health;

import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.rules.NodeRules;
import io.replicatedlog.runtime.Liveness;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/**
 * The liveness check, {@code /health/live}: down while {@link Liveness} has a failure. The primary's heartbeats read
 * it, with the node's id and the fingerprints of {@link NodeRules}.
 */
@org.eclipse.microprofile.health.Liveness
@ApplicationScoped
public class NodeLiveness implements HealthCheck {

    @Inject
    private NodeRules rules;

    @Inject
    private Liveness liveness;

    @Inject
    private IdentityStore identity;

    @Override
    public HealthCheckResponse call() {
        var response = HealthCheckResponse.named(Liveness.CHECK_NAME)
                .status(liveness.failure().isEmpty());
        liveness.failure().ifPresent(why -> response.withData("reason", why));
        response.withData(Liveness.NODE_ID, identity.load().node().toString());
        rules.reported().forEach(response::withData);
        return response.build();
    }
}
