/**
 * Heartbeats to the members, the health that follows from them, and the quorum.
 *
 * <p>Start with {@link io.replicatedlog.heartbeat.Quorum}. Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.heartbeat;
