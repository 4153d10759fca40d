package io.replicatedlog.client.consumer;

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
    private static final Pattern STREAM = Pattern.compile("(?!\\.{1,2}$)[A-Za-z0-9_.~:-]{1,200}");
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9_.~:-]{0,200}\\*");

    /** @throws IllegalArgumentException if the name or the streams are invalid */
    Assignment {
        positionStream(name);
        if (!isSelection(streams)) {
            requireStream(streams);
        }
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

    static boolean isSelection(String streams) {
        return isStream(streams) || PREFIX.matcher(streams).matches();
    }

    static boolean isStream(String stream) {
        return STREAM.matcher(stream).matches();
    }

    /** @throws IllegalArgumentException if the log does not accept the name of a stream */
    static void requireStream(String stream) {
        if (!isStream(stream)) {
            throw new IllegalArgumentException("Invalid name of a stream \"" + stream
                    + "\": expected 1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :, but not . or .."
                    + (stream.contains("*") ? "; only a prefix has a *, as its last character" : ""));
        }
    }

    String positionStream() {
        return POSITIONS + name;
    }

    String failedStream() {
        return FAILED + name;
    }

    /** Returns whether the handler receives the entries of a stream. */
    boolean reads(String stream) {
        boolean isSelected = streams.endsWith("*")
                ? stream.startsWith(streams.substring(0, streams.length() - 1))
                : stream.equals(streams);
        return isSelected && !skips(stream);
    }

    /** Returns whether the consumer ignores a stream of its feed. Otherwise each position would cause another one. */
    boolean skips(String stream) {
        return skips(stream, POSITIONS) || skips(stream, FAILED);
    }

    private boolean skips(String stream, String kind) {
        return stream.startsWith(kind) && (!streams.startsWith(kind) || stream.equals(kind + name));
    }
}
