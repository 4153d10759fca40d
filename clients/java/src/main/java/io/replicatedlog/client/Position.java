package io.replicatedlog.client;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The offset and epoch of the {@linkplain Bookmark#lastEntry last entry} that a reader has passed.
 *
 * @param offset the offset of the last entry read; -1 before the first entry
 * @param epoch the epoch of that entry; shows whether the log still has the entry or another one at the same offset
 */
public record Position(long offset, long epoch) {

    /** The position before the first entry. */
    public static final Position START = new Position(-1, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})@([0-9]{1,18})");

    /** @throws IllegalArgumentException if no entry can have this offset and epoch */
    public Position {
        if (epoch < 0 || offset < -1 || offset == -1 && epoch > 0) {
            throw new IllegalArgumentException("Invalid position: offset " + offset + ", epoch " + epoch);
        }
    }

    /**
     * Parses the text that {@link #toString} returns.
     *
     * @throws IllegalArgumentException if the text is not a position
     */
    public static Position parse(String text) {
        Matcher position = TEXT.matcher(text.strip());
        if (position.matches()) {
            return new Position(Long.parseLong(position.group(1)), Long.parseLong(position.group(2)));
        }
        if (text.strip().equals("start")) {
            return START;
        }
        throw new IllegalArgumentException(
                "Invalid position \"" + text + "\": expected \"start\", or an offset and epoch such as 17@3");
    }

    /** @param sent a node's {@code Log-Last-Entry}; anything else gives {@link #START} */
    static Position ofNode(String sent) {
        return TEXT.matcher(sent).matches() ? parse(sent) : START;
    }

    /** The {@code Log-Last-Entry} of an append; empty for none. */
    String asCondition() {
        return offset < 0 ? "" : toString();
    }

    Position furthest(Position other) {
        return other.offset > offset ? other : this;
    }

    /** Returns the position as text, such as {@code 17@3}; {@code start} for {@link #START}. */
    @Override
    public String toString() {
        return offset < 0 ? "start" : offset + "@" + epoch;
    }
}
