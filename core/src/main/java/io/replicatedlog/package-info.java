/**
 * One node of the replicated log. Start with {@link io.replicatedlog.ReplicatedLogNode}, which builds and connects its parts;
 * the server's {@code ReplicationBean} runs it on the platform. {@code core/README.md} has a reading path.
 */
package io.replicatedlog;
