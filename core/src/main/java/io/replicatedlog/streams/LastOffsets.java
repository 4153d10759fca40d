package io.replicatedlog.streams;

import java.util.Map;

/**
 * The last committed entry of some streams, as the index has them.
 *
 * @param end the offsets are exact for the entries below it, and may include later ones; -1 if the index could not be asked
 * @param streams the number of all names in the index, at that end
 * @param byName without the streams that are unknown
 */
public record LastOffsets(long end, long streams, Map<String, Long> byName) {

    public static final LastOffsets UNKNOWN = new LastOffsets(-1, 0, Map.of());
}
