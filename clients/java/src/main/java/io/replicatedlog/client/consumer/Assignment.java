package io.replicatedlog.client.consumer;

import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.util.regex.Pattern;

/**
 * The name of a consumer, and what it reads. The server selects unread entries by the same rule.
 *
 * @param streams the name of a stream, or a prefix and an asterisk
 */
record Assignment(String name, String streams) {

    static final String POSITIONS = "consumer:";
    private static final String FAILED = "failed:";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.~:-]{1,191}");

    /** @throws IllegalArgumentException if the name or the streams are invalid */
    Assignment {
        positionStream(name);
        NameOrPrefix.require(streams);
        if (streams.equals(POSITIONS + name) || streams.equals(FAILED + name)) {
            throw new IllegalArgumentException("Consumer " + name + " cannot read its own stream " + streams);
        }
    }

    /** @throws IllegalArgumentException if no consumer can have this name */
    static String positionStream(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("Invalid name of a consumer \"" + name
                    + "\": expected 1 to 191 of the characters A-Z a-z 0-9 - _ . ~ :");
        }
        return POSITIONS + name;
    }

    String positionStream() {
        return POSITIONS + name;
    }

    String failedStream() {
        return FAILED + name;
    }

    /** Returns whether the handler receives the entries of a stream. */
    boolean reads(String stream) {
        return NameOrPrefix.of(streams).matches(stream) && !skips(stream);
    }

    /** Returns whether the consumer ignores a stream of its feed. Otherwise each position would cause another one. */
    boolean skips(String stream) {
        return skips(stream, POSITIONS) || skips(stream, FAILED);
    }

    private boolean skips(String stream, String kind) {
        return stream.startsWith(kind) && (!streams.startsWith(kind) || stream.equals(kind + name));
    }
}
