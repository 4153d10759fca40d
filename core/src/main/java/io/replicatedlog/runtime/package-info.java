/**
 * The state of the node itself: its liveness, its read-only flag, and its refusals. Knows no other node.
 *
 * <p>Start with {@link io.replicatedlog.runtime.ReadOnlyMode}.
 */
package io.replicatedlog.runtime;
