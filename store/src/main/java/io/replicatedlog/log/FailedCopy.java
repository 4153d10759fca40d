package io.replicatedlog.log;

import io.replicatedlog.syntax.StreamName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A consumer's record of an entry that it has set aside. The record may repeat the message, so it is erased with that entry.
 * {@code docs/internals/positions.md} has the format.
 *
 * @param offset of the record
 * @param original the offset of the entry
 * @param stream of the entry
 */
public record FailedCopy(long offset, long original, String stream) {

    private static final Pattern START = Pattern.compile(
            "\\s*\\{\\s*\"stream\"\\s*:\\s*\"([^\"]{1,200})\"\\s*,\\s*\"offset\"\\s*:\\s*([0-9]{1,18})\\s*[,}]");

    /** Cannot occur inside a string, where each quote follows a backslash. */
    private static final Pattern MESSAGE = Pattern.compile(",\\s*\"message\"\\s*:\\s*\"");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u([0-9a-fA-F]{4})|(.))");

    /** Each level reads the whole message again. */
    private static final int MAX_LEVELS = 10;

    /**
     * The entries that a record copies; none for any other entry, also for an erased record.
     *
     * <p>A consumer of {@code failed:NAME} may set a record aside in turn. Its own record then copies the first entry too. The record
     * between them may be trimmed, so its copy must tell.
     */
    public static List<FailedCopy> allOf(Entry entry) {
        List<FailedCopy> copies = new ArrayList<>();
        String text = entry.stream().startsWith(StreamName.FAILED) ? entry.message() : "";
        long below = entry.offset();
        for (Matcher start = START.matcher(text); start.lookingAt() && copies.size() < MAX_LEVELS; start.reset(text)) {
            FailedCopy copy = new FailedCopy(entry.offset(), Long.parseLong(start.group(2)), start.group(1));
            if (copy.original >= below) {
                break;
            }
            copies.add(copy);
            below = copy.original;
            text = copy.stream.startsWith(StreamName.FAILED) ? fromMessageOn(text) : "";
        }
        return copies;
    }

    /** The text of a record from its message on, without the escapes; empty if it has no message. */
    private static String fromMessageOn(String record) {
        Matcher message = MESSAGE.matcher(record);
        return message.find()
                ? ESCAPE.matcher(record.substring(message.end()))
                        .replaceAll(escape -> Matcher.quoteReplacement(unescaped(escape.group(1), escape.group(2))))
                : "";
    }

    /** A control character becomes a space: only its place between the members matters. */
    private static String unescaped(String hexDigits, String character) {
        if (hexDigits != null) {
            return Character.toString(Integer.parseInt(hexDigits, 16));
        }
        return "\"\\/".contains(character) ? character : " ";
    }
}
