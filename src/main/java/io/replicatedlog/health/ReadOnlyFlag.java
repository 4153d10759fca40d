package io.replicatedlog.health;

import io.replicatedlog.runtime.ReadOnlyMode;
import jakarta.enterprise.context.ApplicationScoped;

/** The read-only flag of this node. The loss of a quorum sets it, and every append reads it. */
@ApplicationScoped
public class ReadOnlyFlag extends ReadOnlyMode {}
