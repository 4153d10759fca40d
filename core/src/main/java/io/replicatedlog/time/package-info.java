/**
 * The clock and the scheduler that a node is given, and the pauses and estimates that are built on them.
 *
 * <p>Start with {@link io.replicatedlog.time.Clock}.
 */
package io.replicatedlog.time;
