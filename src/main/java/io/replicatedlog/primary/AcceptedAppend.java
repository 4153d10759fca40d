package io.replicatedlog.primary;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.primary.PendingAppends.Outcome;
import java.util.concurrent.CompletionStage;

/**
 * An append that the log has accepted, either now or with an earlier request under the same key.
 *
 * @param epoch of the primary that waits for the outcome
 * @param timestamp of its entries, in milliseconds since 1970-01-01 UTC
 * @param outcome of the wait for its write concern; {@link PendingAppends#leave} ends the wait early
 */
public record AcceptedAppend(Epoch epoch, long timestamp, CompletionStage<Outcome> outcome) {}
