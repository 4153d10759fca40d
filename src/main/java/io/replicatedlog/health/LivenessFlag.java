package io.replicatedlog.health;

import io.replicatedlog.runtime.Liveness;
import jakarta.enterprise.context.ApplicationScoped;

/** The liveness of this node, which {@link NodeLiveness} reports. */
@ApplicationScoped
public class LivenessFlag extends Liveness {}
