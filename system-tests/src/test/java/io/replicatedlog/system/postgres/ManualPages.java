package io.replicatedlog.system.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Takes recipes and grants from the pages on PostgreSQL, so that a test fails when a page is wrong. */
final class ManualPages {
    private ManualPages() {}

    /** The first block of code in a language. */
    static String block(String language) throws IOException {
        return Files.readString(Path.of("docs/develop/postgresql.md"))
                .split("```" + language + "\n")[1]
                .split("```")[0];
    }

    /** The lines of the page on upgrades that migrate the tables. */
    static List<String> migrations() throws IOException {
        return Files.readAllLines(Path.of("CHANGELOG.md")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("replicated-log ") && line.contains("--print-migration"))
                .toList();
    }

    /** The grants in a row of the table of roles, for a role. */
    static String grants(String who, String role) throws IOException {
        String row = Files.readAllLines(Path.of("docs/operate/outbox-and-mirror.md")).stream()
                .filter(line -> line.startsWith("| " + who + " |"))
                .findFirst()
                .orElseThrow();
        return Pattern.compile("`(GRANT [^`]*)`")
                .matcher(row)
                .results()
                .map(grant -> grant.group(1) + " TO " + role + ";")
                .collect(Collectors.joining());
    }
}
