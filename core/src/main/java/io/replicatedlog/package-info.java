/**
 * One node of the replicated log. Start with {@link io.replicatedlog.ReplicatedLogNode}, which builds and connects its parts;
 * {@link io.replicatedlog.wiring.ReplicationBean} brings it into the server.
 */
package io.replicatedlog;
