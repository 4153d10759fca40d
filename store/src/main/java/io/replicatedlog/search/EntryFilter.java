package io.replicatedlog.search;

import io.replicatedlog.log.Records;
import io.replicatedlog.log.StreamName;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Selects entries by a value in their JSON, by a text, or by their writer. All conditions must hold. An erased entry has neither a
 * message nor a writer, so no condition holds for it. Immutable.
 */
public final class EntryFilter {

    public static final EntryFilter NONE = of(List.of(), List.of(), Optional.empty(), false);

    /** The limit of values, and of texts. */
    public static final int MAX_CONDITIONS = 16;

    /** JSON inside a string of JSON is escaped twice. */
    private static final int ESCAPE_LEVELS = 2;

    private static final String SHORT_ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int HEX_DIGITS = 4;

    private final List<String> paths;

    /** The value for each path, as {@link #folded}. */
    private final List<String> values;

    /** The texts that a message must have, as {@link #folded}. The values are among them, so that most messages need no parsing. */
    private final List<String> texts;

    private final Optional<String> writer;
    private final boolean ignoresCase;
    private final boolean hidesPositions;

    private EntryFilter(
            List<String> paths,
            List<String> values,
            List<String> texts,
            Optional<String> writer,
            boolean ignoresCase,
            boolean hidesPositions) {
        this.ignoresCase = ignoresCase;
        this.paths = paths;
        this.values = values.stream().map(this::folded).toList();
        this.texts = texts.stream().map(this::folded).toList();
        this.writer = writer;
        this.hidesPositions = hidesPositions;
    }

    /**
     * @param where conditions such as {@code customer.id=17}
     * @param ignoresCase applies to values and texts
     * @throws IllegalArgumentException for a malformed condition. The message has an example, and never repeats the condition
     */
    public static EntryFilter of(List<String> where, List<String> contains, Optional<String> by, boolean ignoresCase) {
        require(
                Math.max(where.size(), contains.size()) <= MAX_CONDITIONS,
                "A filter can have \"where\" and \"contains\" up to " + MAX_CONDITIONS + " times each");
        require(!contains.contains(""), "\"contains\" needs a text, such as ada@example.org");
        require(!by.equals(Optional.of("")), "\"by\" needs the name in a writer's token, such as payments");
        List<String> paths = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (String condition : where) {
            int sign = condition.indexOf('=');
            require(
                    sign >= 0 && JsonValues.isPath(condition.substring(0, sign)),
                    "\"where\" must be a path, an equals sign and a value, such as type=refunded or customer.id=17;"
                            + " there is no other comparison, and a path into an array has no brackets");
            paths.add(condition.substring(0, sign));
            values.add(condition.substring(sign + 1));
        }
        List<String> texts = new ArrayList<>(contains);
        texts.addAll(values);
        require(
                !(where.toString() + contains + by).contains("\uFFFD"),
                "The filter is not in UTF-8; in a URL, write \u00e9 as %C3%A9");
        return new EntryFilter(paths, values, texts, by, ignoresCase, false);
    }

    private static void require(boolean condition, String cause) {
        if (!condition) {
            throw new IllegalArgumentException(cause);
        }
    }

    /** This filter, which also leaves out the entries in which consumers store their positions. */
    public EntryFilter withoutPositions() {
        return new EntryFilter(paths, values, texts, writer, ignoresCase, true);
    }

    /** Returns whether there is a condition on messages or writers. */
    public boolean isSearch() {
        return !texts.isEmpty() || writer.isPresent();
    }

    /** Returns whether every entry matches. */
    public boolean isEmpty() {
        return !isSearch() && !hidesPositions;
    }

    /** Tests the entry at an offset, which must be in the records. */
    public boolean matches(Records records, long offset) {
        return (texts.isEmpty() || matches(records.messageAt(offset)))
                && (writer.isEmpty() || writer.get().equals(records.writerAt(offset)))
                && !(hidesPositions && isPosition(records.streamAt(offset)));
    }

    private static boolean isPosition(String stream) {
        return stream != null && stream.startsWith(StreamName.POSITIONS);
    }

    private boolean matches(String message) {
        for (String text : texts) {
            if (!has(message, text)) {
                return false;
            }
        }
        return paths.isEmpty() || hasValues(message);
    }

    private boolean has(String message, String text) {
        String level = message;
        for (int i = 0; !folded(level).contains(text); i++) {
            if (i == ESCAPE_LEVELS || level.indexOf('\\') < 0) {
                return false;
            }
            level = unescaped(level);
        }
        return true;
    }

    private boolean hasValues(String message) {
        int held = 0; // a bit for each condition
        for (JsonValues.Value value : JsonValues.at(paths, message)) {
            if (value.member().isEmpty() && folded(value.text()).equals(values.get(value.wanted()))) {
                held |= 1 << value.wanted();
            }
        }
        return Integer.bitCount(held) == paths.size();
    }

    private String folded(String text) {
        if (!ignoresCase) {
            return text;
        }
        String small = text.toLowerCase(Locale.ROOT);
        for (int i = 0; i < small.length(); i++) {
            if (small.charAt(i) > 0x7f) {
                return inOneSpelling(small);
            }
        }
        return small;
    }

    /** Unifies accents that stand apart from their letters, the two small sigmas, the sharp s, and the small form of a dotted I. */
    private static String inOneSpelling(String small) {
        return Normalizer.normalize(small, Normalizer.Form.NFC)
                .replace('\u03c2', '\u03c3')
                .replace("\u00df", "ss")
                .replace("i\u0307", "i");
    }

    /** Replaces the escapes of JSON in any text. Another backslash stays. */
    private static String unescaped(String text) {
        StringBuilder plain = new StringBuilder(text.length());
        int done = 0;
        for (int at = text.indexOf('\\'); at >= 0 && at + 1 < text.length(); at = text.indexOf('\\', done)) {
            plain.append(text, done, at);
            int known = SHORT_ESCAPES.indexOf(text.charAt(at + 1));
            done = at + 2;
            if (known >= 0) {
                plain.append(ESCAPED.charAt(known));
            } else if (text.charAt(at + 1) == 'u' && isHex(text, done)) {
                plain.append((char) HexFormat.fromHexDigits(text, done, done + HEX_DIGITS));
                done += HEX_DIGITS;
            } else {
                plain.append(text, at, done);
            }
        }
        return plain.append(text, done, text.length()).toString();
    }

    private static boolean isHex(String text, int from) {
        for (int i = from; i < from + HEX_DIGITS; i++) {
            if (i >= text.length() || !HexFormat.isHexDigit(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }
}
