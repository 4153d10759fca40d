package io.replicatedlog.cli.shell;

import java.util.List;
import java.util.Optional;

/** On Windows, Java itself expands wildcards. A command would then take the matching file names for streams. */
public final class ExpandedPrefix {

    private ExpandedPrefix() {}

    /** Returns a prefix such as {@code order-*} that was on Java's command line, but is missing from the arguments. */
    public static Optional<String> find(String... arguments) {
        List<String> received = List.of(String.join(" ", arguments).split(" "));
        for (String word : System.getProperty("sun.java.command", "").split(" ")) {
            if (word.endsWith("*") && !received.contains(word) && word.matches("[\\w.~-]*\\*")) {
                return Optional.of(word);
            }
        }
        return Optional.empty();
    }
}
