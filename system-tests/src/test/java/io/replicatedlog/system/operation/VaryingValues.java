package io.replicatedlog.system.operation;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The values in documented output that differ from run to run. */
final class VaryingValues {

    /** The first kind that fits wins. None may contain a capturing group. */
    private static final List<String> KINDS = List.of(
            "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", // UUID
            "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(?:\\.\\d+)?Z", // ISO time
            "\\d{8}T\\d{6}Z", // ISO time in a file name
            "\\d{13}", // timestamp
            "\\d{16}", // epoch
            "\\p{XDigit}{64}", // SHA-256
            "[A-Za-z0-9+/]{43}=", // SHA-256 in Base64
            "process \\d+",
            "\\w+(?=\\.public\\.outbox on server)", // database
            "\\d{19}", // a PostgreSQL server
            "w\":2,\"acks\":[23]", // the third node may have acknowledged too
            "[\\w.-]+/\\d+/\\p{XDigit}{12}", // a consumer's owner, with its process id
            "(?:[a-z][a-z0-9.-]*|\\d+(?:\\.\\d+){3}):\\d{4,5}"); // host and port

    private static final Pattern VALUE =
            Pattern.compile(KINDS.stream().collect(joining(")|(", "(?<!\\w)(?:(", "))(?!\\w)")));

    private VaryingValues() {}

    /** A regular expression for this text, in which each such value matches any other of its kind. */
    static String pattern(String documented) {
        StringBuilder pattern = new StringBuilder();
        Matcher value = VALUE.matcher(documented);
        int end = 0;
        while (value.find()) {
            int kind = 0;
            while (value.group(kind + 1) == null) {
                kind++;
            }
            pattern.append(Pattern.quote(documented.substring(end, value.start())))
                    .append(KINDS.get(kind));
            end = value.end();
        }
        return pattern.append(Pattern.quote(documented.substring(end))).toString();
    }
}
