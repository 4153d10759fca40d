package io.replicatedlog.protocol;

import io.replicatedlog.identity.Epoch;

/**
 * The request of a primary that a secondary takes over.
 *
 * @param over the epoch of that primary
 * @param isForSlowness whether the primary is far slower than the others. The successor then checks whether the transfer has helped
 */
public record Handover(Epoch over, boolean isForSlowness) {}
