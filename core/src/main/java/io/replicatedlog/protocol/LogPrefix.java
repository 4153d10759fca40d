package io.replicatedlog.protocol;

import java.util.UUID;

/**
 * Names the entries below an offset. Two nodes that agree on the epoch of the last one have the same entries.
 *
 * @param epoch of the entry before the end
 */
public record LogPrefix(UUID logId, long end, long epoch) {}
