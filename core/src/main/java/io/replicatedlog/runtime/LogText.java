package io.replicatedlog.runtime;

import java.util.regex.Pattern;

/** Makes text that a client chose fit for one line of a log file. */
public final class LogText {

    private static final int MAX_CHARS = 500;

    /** Control characters, line separators, lone surrogates, and the characters that reverse the direction of text. */
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cs}\\u202A-\\u202E\\u2066-\\u2069]");

    private LogText() {}

    public static String of(String text) {
        return CONTROL.matcher(text.substring(0, Math.min(text.length(), MAX_CHARS)))
                .replaceAll("?");
    }

    public static boolean hasControls(String text) {
        return CONTROL.matcher(text).find();
    }
}
