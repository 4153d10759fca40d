/**
 * Idempotency keys, by which a retried append is stored only once. The keys are in the entries, so they survive restarts and failovers.
 * Every node derives an index of the committed ones, and the primary adds those that it has just appended.
 *
 * <p>Start with {@link io.replicatedlog.idempotency.UsedKeys}. Page: {@code docs/reference/http-api.md}.
 */
package io.replicatedlog.idempotency;
