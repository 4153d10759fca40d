/**
 * The thread pools of a node, and the tasks that run on them.
 *
 * <p>Start with {@link io.replicatedlog.threads.NodeThreads}. Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.threads;
