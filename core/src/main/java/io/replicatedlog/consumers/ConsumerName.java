package io.replicatedlog.consumers;

import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;

/** The name of a consumer, which gives the names of its two streams. */
public record ConsumerName(String text) {

    static final String POSITIONS = "consumer:";

    /** Returns whether a consumer can have this name. */
    public static boolean isValid(String text) {
        return !text.isEmpty() && StreamName.isValid(POSITIONS + text);
    }

    /** Returns whether a stream holds the positions of a consumer. */
    public static boolean isOfPositions(String stream) {
        return stream.startsWith(POSITIONS);
    }

    static ConsumerName ofPositions(String stream) {
        return new ConsumerName(stream.substring(POSITIONS.length()));
    }

    public String positions() {
        return POSITIONS + text;
    }

    public String failed() {
        return StreamName.FAILED + text;
    }

    /**
     * Returns whether this consumer receives the entries of a stream. It receives the streams of consumers only if it asks for
     * them, and never its own.
     */
    boolean reads(StreamPattern selected, String stream) {
        return selected.covers(stream) && !stream.equals(positions()) && !stream.equals(failed());
    }

    @Override
    public String toString() {
        return text;
    }
}
