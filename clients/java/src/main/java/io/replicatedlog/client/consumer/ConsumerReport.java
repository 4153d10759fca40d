package io.replicatedlog.client.consumer;

import java.util.Optional;

/**
 * The status of a consumer, with what an operator must attend to.
 *
 * @param failed the entries that were set aside, and are neither retried nor dismissed. For positions that lack this number, the
 *     count ends at 10,000
 * @param isRetrying true from a {@linkplain Consumers#retry(String) retry} until an instance has delivered those entries
 * @param invalid why the consumer has no valid position
 */
public record ConsumerReport(ConsumerStatus status, long failed, boolean isRetrying, Optional<String> invalid) {}
