package io.replicatedlog.search;

import java.util.HexFormat;
import java.util.Locale;

/** The text of a condition, which a message may spell in another way. Immutable. */
final class SearchedText {

    /** JSON inside a string of JSON is escaped twice. */
    private static final int ESCAPE_LEVELS = 2;

    private static final String SHORT_ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int HEX_DIGITS = 4;

    private final boolean ignoresCase;

    /** A search for such a text need not compose the accents of each message. */
    private final boolean isAscii;

    /** As {@link #folded}. */
    private final String wanted;

    SearchedText(String text, boolean ignoresCase) {
        this.ignoresCase = ignoresCase;
        this.isAscii = isAscii(text);
        this.wanted = folded(text);
    }

    boolean isEqualTo(String text) {
        return folded(text).equals(wanted);
    }

    /** Also looks where JSON has escaped the text. */
    boolean isIn(String message) {
        String level = message;
        for (int i = 0; !folded(level).contains(wanted); i++) {
            if (i == ESCAPE_LEVELS || level.indexOf('\\') < 0) {
                return false;
            }
            level = unescaped(level);
        }
        return true;
    }

    private String folded(String text) {
        if (!ignoresCase) {
            return isAscii ? text : Accents.composed(text);
        }
        return inOneCase(text);
    }

    /** The same for all texts that are equal if case is ignored. */
    static String inOneCase(String text) {
        String small = text.toLowerCase(Locale.ROOT);
        return isAscii(small) ? small : inOneSpelling(small);
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** Unifies accents that stand apart from their letters, the two small sigmas, the sharp s, and the small form of a dotted I. */
    private static String inOneSpelling(String small) {
        return Accents.composed(small)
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
