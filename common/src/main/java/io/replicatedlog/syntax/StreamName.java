package io.replicatedlog.syntax;

import java.util.List;

/** The allowed names of streams. The names {@code .} and {@code ..} disappear from URLs. */
public final class StreamName {

    /** What a name may be, to complete a sentence. */
    public static final String ALLOWED = "1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :, but not . or ..";

    /** The start of the name of the stream in which a consumer stores its position. */
    public static final String POSITIONS = "consumer:";

    /** The start of the name of the stream in which a consumer sets entries aside. */
    public static final String FAILED = "failed:";

    /** The stream in which the primary records trims, if the log has a minimum age. */
    public static final String TRIMS = "log:trims";

    /** The stream in which the primary records the rules of the log, and their changes. */
    public static final String RULES = "log:rules";

    /** The starts of the names of a consumer's streams. */
    public static final List<String> OF_CONSUMERS = List.of(POSITIONS, FAILED);

    private static final int MAX_CHARS = 200;

    private StreamName() {}

    public static boolean isValid(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c > '~' || !Character.isLetterOrDigit(c) && "-_.~:".indexOf(c) < 0) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= MAX_CHARS && !".".equals(name) && !"..".equals(name);
    }

    /** Returns whether a name can start with this text. */
    public static boolean isPrefix(String text) {
        return isValid(text) || text.matches("\\.{0,2}");
    }

    /** Returns whether a name or a prefix starts as the streams of consumers do. */
    public static boolean isOfConsumer(String text) {
        return text.startsWith(OF_CONSUMERS.get(0)) || text.startsWith(OF_CONSUMERS.get(1));
    }
}
