package io.replicatedlog.backup;

import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An empty file {@code TIME-AGE.keep}, which records the age of an {@link Archive}. A locked bucket can neither change nor delete
 * a file. So each change adds a file, and the one with the latest time counts.
 *
 * @param sinceMs the time of the change, in whole seconds
 */
record AgeFile(long sinceMs, Age age) {

    private static final Pattern NAME = Pattern.compile(PartFile.TIME + "-([0-9a-z]+)\\.keep");

    /** The file that counts; of two with the same time, the one with the longer age. Empty for a backup file. */
    static Optional<AgeFile> of(Path archive) throws IOException {
        if (!Files.isDirectory(archive)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(archive)) {
            return files.flatMap(file -> parse(file).stream())
                    .max(Comparator.comparingLong(AgeFile::sinceMs).thenComparingLong(file -> file.age.ms()));
        }
    }

    /** Empty for a file with another name. */
    static Optional<AgeFile> parse(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        try {
            return name.matches()
                    ? Age.parseOrForever(name.group(2)).map(age -> new AgeFile(PartFile.ms(name.group(1)), age))
                    : Optional.empty();
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** A file that replaces the present one, also if the clock is behind. */
    static AgeFile after(Optional<AgeFile> present, Age age, long nowMs) {
        long earliestMs = present.map(file -> file.sinceMs + 1_000).orElse(0L);
        return new AgeFile(Math.max(earliestMs, nowMs / 1_000 * 1_000), age);
    }

    String fileName() {
        return PartFile.time(sinceMs) + "-" + age.text() + ".keep";
    }

    /** A line for the operator. */
    String describe(Path archive) {
        return archive + " keeps its entries " + duration();
    }

    /** Like {@code for 7 years}. */
    String duration() {
        return (age.isForever() ? "" : "for ") + age.inWords();
    }
}
