package io.replicatedlog.primary;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The streams that an append writes to, and what it expects of them.
 *
 * @param names of each message, {@code ""} for a message without a stream; empty if no message has one
 * @param expected for each of these streams, the offset from which it must not have an entry yet; {@link #EMPTY} if it must have none at all
 */
public record AppendStreams(List<String> names, Map<String, Long> expected) {

    /** Of an append without streams. */
    public static final AppendStreams NONE = new AppendStreams(List.of(), Map.of());

    /** Expects a stream without entries. */
    public static final long EMPTY = -1;

    /** The streams that are written to or expected. */
    Set<String> distinctNames() {
        Set<String> all = new HashSet<>(names);
        all.remove("");
        all.addAll(expected.keySet());
        return all;
    }
}
