package io.replicatedlog.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the server's lines for the journal of systemd: with a priority, and without the time, the thread and the class. The server's
 * own log file keeps the whole lines. Not thread-safe.
 */
final class Journal {

    private static final Pattern LINE = Pattern.compile("\\[\\d{4}-[^]]+] \\p{XDigit}{8} \\S+ +([A-Z]) (.*)");

    /** The priority of the last line, which its further lines keep. */
    private int priority = 6;

    /** Returns whether the output goes to the journal, in a format that the operator has not chosen. */
    static boolean isOutput(Map<String, String> environment) {
        if (!environment.containsKey("JOURNAL_STREAM")
                || !environment.getOrDefault("LOG_FORMAT", "").isEmpty()) {
            return false;
        }
        try {
            Map<String, Object> output = Files.readAttributes(Path.of("/proc/self/fd/1"), "unix:dev,ino");
            return environment.get("JOURNAL_STREAM").equals(output.get("dev") + ":" + output.get("ino"));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns when the server has ended. */
    void copy(Process server) {
        PrintStream journal = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
        try (BufferedReader lines = server.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                rewrite(line).ifPresent(journal::println);
            }
        } catch (IOException e) {
            journal.println("<4>Cannot read the output of the server: " + e.getMessage());
        }
    }

    /** Empty for a blank line. */
    Optional<String> rewrite(String line) {
        Matcher parts = LINE.matcher(line);
        String text = line;
        if (parts.matches()) {
            text = parts.group(2);
            priority = switch (parts.group(1)) {
                case "E", "F" -> 3;
                case "W", "R" -> 4;
                default -> 6;
            };
        }
        return text.isBlank() ? Optional.empty() : Optional.of("<" + priority + ">" + text);
    }
}
