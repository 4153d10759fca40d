/**
 * OpenTelemetry tracing of appends: a trace continues in the calls that carry its entries to the secondaries.
 *
 * <p>Start with {@link io.replicatedlog.tracing.Tracing}; {@link io.replicatedlog.tracing.TracedAppends} finds the
 * appends of a call. Page: {@code docs/operate/monitoring.md}.
 */
package io.replicatedlog.tracing;
