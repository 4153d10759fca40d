/**
 * The server's knowledge of consumers. The primary reads their positions, and appends a trimmed position again.
 *
 * <p>Start with {@link io.replicatedlog.consumers.ConsumerWatch}. Page: {@code docs/positions.md}.
 */
package io.replicatedlog.consumers;
