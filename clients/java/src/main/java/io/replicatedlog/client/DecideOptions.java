package io.replicatedlog.client;

import java.util.HashMap;
import java.util.Map;

/** Options of {@link LogClient#decide}. Immutable; each method returns new options. */
public final class DecideOptions {

    private final Map<String, Long> starts;
    private final boolean acceptsErased;

    /** Creates the default options: each stream is read whole, and must have lost no entry. */
    public DecideOptions() {
        this(Map.of(), false);
    }

    private DecideOptions(Map<String, Long> starts, boolean acceptsErased) {
        this.starts = starts;
        this.acceptsErased = acceptsErased;
    }

    /**
     * Reads a stream from an offset on, such as that of its newest snapshot.
     *
     * @throws IllegalArgumentException if the offset is negative
     */
    public DecideOptions startAt(String stream, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("Invalid offset: expected 0 or more, not " + offset);
        }
        Map<String, Long> all = new HashMap<>(starts);
        all.put(stream, offset);
        return new DecideOptions(Map.copyOf(all), acceptsErased);
    }

    /** Leaves erased entries out, in place of a refusal. */
    public DecideOptions acceptErased() {
        return new DecideOptions(starts, true);
    }

    Map<String, Long> starts() {
        return starts;
    }

    boolean acceptsErased() {
        return acceptsErased;
    }
}
