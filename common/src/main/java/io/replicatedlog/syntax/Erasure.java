package io.replicatedlog.syntax;

import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The entries that one erasure selects. An erasure is an entry of the kind {@code ERASURE}, whose message is JSON
 * that starts in one of these two ways:
 *
 * <pre>
 * {"streams":"mail-*","before":9120
 * {"offset":9120
 * </pre>
 *
 * @param streams a name, or a prefix with {@code *}; empty for the single entry just below {@code before}
 * @param before only entries below this offset are selected
 */
public record Erasure(String streams, long before) {

    /** The stream of all erasures. Its name alone makes no entry an erasure. */
    public static final String STREAM = "log:erasures";

    private static final Pattern START =
            Pattern.compile("\\{(?:\"streams\":\"([^\"]+)\",\"before\":([0-9]{1,18})|\"offset\":([0-9]{1,18}))[,}]");

    private static final Pattern UNTIL =
            Pattern.compile("\\{\"streams\":\"[^\"]+\",\"before\":[0-9]+,\"until\":\"([^\"]+)\"");

    public static Erasure ofEntry(long offset) {
        return new Erasure("", offset + 1);
    }

    /** Returns whether a text is a name, or a prefix that is not empty. */
    public static boolean isSelection(String streams) {
        StreamPattern pattern = StreamPattern.of(streams);
        return pattern.isValid() && !pattern.start().isEmpty();
    }

    /**
     * Reads the message of an erasure. An erasure never selects an entry that follows it.
     *
     * @param offset of the erasure itself
     * @return empty if the message has another form
     */
    public static Optional<Erasure> parse(long offset, String message) {
        Matcher start = START.matcher(message);
        if (!start.lookingAt()) {
            return Optional.empty();
        }
        return start.group(1) == null
                ? Optional.of(ofEntry(Long.parseLong(start.group(3)))).filter(one -> one.before <= offset)
                : Optional.of(new Erasure(start.group(1), Math.min(offset, Long.parseLong(start.group(2)))));
    }

    /** The time by which an operator has chosen {@link #before}, from the message of an erasure; empty for none. */
    public static Optional<Instant> until(String message) {
        Matcher until = UNTIL.matcher(message);
        return until.lookingAt() ? Optional.of(Instant.parse(until.group(1))) : Optional.empty();
    }

    /** @param moreMembers JSON, each member after a comma */
    public String message(String moreMembers) {
        String selection =
                isOfOneEntry() ? "\"offset\":" + (before - 1) : "\"streams\":\"" + streams + "\",\"before\":" + before;
        return '{' + selection + moreMembers + '}';
    }

    public boolean isOfOneEntry() {
        return streams.isEmpty();
    }

    /** The selected streams; the empty name for an erasure of one entry. */
    public StreamPattern pattern() {
        return StreamPattern.of(streams);
    }

    /**
     * Returns whether this erasure selects an entry that is no erasure itself.
     *
     * @param stream of the entry; empty for none
     */
    public boolean selects(long offset, String stream) {
        if (isOfOneEntry()) {
            return offset == before - 1;
        }
        return offset < before && pattern().covers(stream);
    }
}
