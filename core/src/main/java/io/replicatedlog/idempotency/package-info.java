/**
 * Idempotency keys, by which a repeated append is stored only once. The keys are in the entries, so they survive restarts
 * and fail-overs. {@link io.replicatedlog.idempotency.IdempotencyWindow} has those of the last entries, and
 * {@link io.replicatedlog.idempotency.KeyReader} reads them from the log.
 *
 * <p>Page: {@code docs/reference/http-api.md}.
 */
package io.replicatedlog.idempotency;
