package io.replicatedlog.client.internal.streams;

import java.util.regex.Pattern;

/**
 * The name of a stream, or a prefix with {@code *} behind it.
 *
 * @param start the name, or the prefix without its {@code *}
 */
public record NameOrPrefix(String start, boolean isPrefix) {

    private static final Pattern START = Pattern.compile("[A-Za-z0-9_.~:-]{0,200}");

    /** Does not check the text. */
    public static NameOrPrefix of(String text) {
        return text.endsWith("*")
                ? new NameOrPrefix(text.substring(0, text.length() - 1), true)
                : new NameOrPrefix(text, false);
    }

    /** @throws IllegalArgumentException if the text is neither a name nor a prefix */
    public static NameOrPrefix require(String text) {
        NameOrPrefix streams = of(text);
        if (!streams.isValid()) {
            throw invalid(text);
        }
        return streams;
    }

    /** Returns whether the log accepts the name of a stream. */
    public static boolean isName(String name) {
        return START.matcher(name).matches() && !name.isEmpty() && !".".equals(name) && !"..".equals(name);
    }

    /** @throws IllegalArgumentException if the log does not accept the name of a stream */
    public static String requireName(String name) {
        if (!isName(name)) {
            throw invalid(name);
        }
        return name;
    }

    private static IllegalArgumentException invalid(String name) {
        return new IllegalArgumentException("Invalid name of a stream \"" + name
                + "\": expected 1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :, but not . or .."
                + (name.contains("*") ? "; only a prefix has a *, as its last character" : ""));
    }

    public boolean isValid() {
        return isPrefix ? START.matcher(start).matches() : isName(start);
    }

    public boolean matches(String stream) {
        return isPrefix ? stream.startsWith(start) : stream.equals(start);
    }
}
