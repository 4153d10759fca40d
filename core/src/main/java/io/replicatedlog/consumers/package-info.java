/**
 * The server's knowledge of consumers. The primary reads their positions, says what each one is stuck on, and carries out the
 * changes of operators. The instances run in the clients.
 *
 * <p>Start with {@link io.replicatedlog.consumers.ConsumerSurvey} and {@link io.replicatedlog.consumers.PositionChanges}. Page:
 * {@code docs/internals/positions.md}.
 */
package io.replicatedlog.consumers;
