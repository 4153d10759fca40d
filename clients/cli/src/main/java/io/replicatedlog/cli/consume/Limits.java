package io.replicatedlog.cli.consume;

import java.time.Duration;
import java.util.Set;

/**
 * What the command line says about failures of a handler.
 *
 * @param time the limit of one attempt
 * @param attempts after which an entry is set aside
 * @param waitOn the statuses that mean an unavailable handler
 */
public record Limits(Duration time, int attempts, Set<Integer> waitOn) {}
