package io.replicatedlog.syntax;

/**
 * The name of a stream, or a prefix with {@code *} behind it, as in roles, erasures, guards and consumers.
 *
 * @param start the name, or the prefix without its {@code *}
 */
public record StreamPattern(String start, boolean isPrefix) {

    /** Does not check the text; {@link #isValid} does. */
    public static StreamPattern of(String text) {
        return text.endsWith("*") ? ofPrefix(text.substring(0, text.length() - 1)) : ofName(text);
    }

    public static StreamPattern ofName(String name) {
        return new StreamPattern(name, false);
    }

    public static StreamPattern ofPrefix(String prefix) {
        return new StreamPattern(prefix, true);
    }

    public boolean isValid() {
        return isPrefix ? StreamName.isPrefix(start) : StreamName.isValid(start);
    }

    /**
     * Returns whether a plain read of this pattern shows a stream.
     *
     * @param stream empty for an entry without a stream, which no valid pattern matches
     */
    public boolean matches(String stream) {
        return isPrefix ? !stream.isEmpty() && stream.startsWith(start) : stream.equals(start);
    }

    /**
     * Returns whether a role, an erasure, a guard or a consumer with this pattern applies to a stream. A prefix covers the streams
     * of consumers only if it starts as they do, so {@code c*} erases no position.
     */
    public boolean covers(String stream) {
        return matches(stream) && isSameKind(stream);
    }

    /** Returns whether this pattern covers all streams that another one covers. */
    public boolean includes(StreamPattern other) {
        return other.isPrefix
                ? isPrefix && other.start.startsWith(start) && isSameKind(other.start)
                : covers(other.start);
    }

    /** Returns whether both patterns cover some stream. */
    public boolean overlaps(StreamPattern other) {
        return includes(other) || other.includes(this);
    }

    private boolean isSameKind(String text) {
        return StreamName.isOfConsumer(text) == StreamName.isOfConsumer(start);
    }

    /** The text that {@link #of} reads. Entries, the index and fingerprints store it. */
    @Override
    public String toString() {
        return isPrefix ? start + '*' : start;
    }
}
