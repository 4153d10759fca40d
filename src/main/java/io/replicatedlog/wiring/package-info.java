/** Runs the replicated log of the module {@code core} on the platform. Start with {@link io.replicatedlog.wiring.ReplicationBean}. */
package io.replicatedlog.wiring;
