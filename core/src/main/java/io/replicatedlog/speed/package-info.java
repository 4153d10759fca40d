/**
 * Finds the nodes that stay far slower than the others. Start with {@link io.replicatedlog.speed.NodeSpeeds}; {@code SlowPrimary} in the
 * package {@code election} acts on its findings. Page: {@code docs/concepts/replication.md}.
 */
package io.replicatedlog.speed;
