package io.replicatedlog.client;

/**
 * A committed erasure.
 *
 * @param offset of the erasure itself, which is an entry of the stream {@code log:erasures}
 * @param timestamp the time of the erasure, in milliseconds since 1970-01-01T00:00Z
 * @param before only entries below this offset are erased
 */
public record Erased(long offset, long timestamp, long before) {}
