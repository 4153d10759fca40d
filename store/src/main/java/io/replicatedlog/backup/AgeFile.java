package io.replicatedlog.backup;

import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An empty file {@code TIME-AGE.keep} or {@code TIME-AGE.erase}, which records a setting of an {@link Archive}. A locked bucket can
 * neither change nor delete a file. So each change adds a file, and the one with the latest time counts.
 *
 * @param sinceMs the time of the change, in whole seconds
 */
record AgeFile(Kind kind, long sinceMs, Age age) {

    private static final Pattern NAME = Pattern.compile(PartFile.TIME + "-([0-9a-z]+)\\.(keep|erase)");

    /** The settings, named like the extensions of their files. */
    enum Kind {
        /** How long the bytes of erased messages stay. */
        ERASE,
        /** The age below which no prune deletes an entry. */
        KEEP
    }

    /** The file that counts; of two with the same time, the one with the longer age. Empty for a backup file. */
    static Optional<AgeFile> of(Path archive, Kind kind) throws IOException {
        if (!Files.isDirectory(archive)) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(archive)) {
            return files.flatMap(file -> parse(file).stream())
                    .filter(file -> file.kind == kind)
                    .max(Comparator.comparingLong(AgeFile::sinceMs).thenComparingLong(file -> file.age.ms()));
        }
    }

    /** Empty for a file with another name. */
    static Optional<AgeFile> parse(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        Kind kind = Kind.valueOf(name.group(3).toUpperCase(Locale.ROOT));
        try {
            return Age.parseOrForever(name.group(2)).map(age -> new AgeFile(kind, PartFile.ms(name.group(1)), age));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** This file with a time that replaces the present one, also if the clock is behind. */
    AgeFile after(Optional<AgeFile> present) {
        long earliestMs = present.map(file -> file.sinceMs + 1_000).orElse(0L);
        return new AgeFile(kind, Math.max(earliestMs, sinceMs / 1_000 * 1_000), age);
    }

    String fileName() {
        return PartFile.time(sinceMs) + "-" + age.text() + "." + kind.name().toLowerCase(Locale.ROOT);
    }

    /** A line for the operator. */
    String describe(Path archive) {
        return archive + " keeps " + what();
    }

    /** Like {@code its entries for 7 years}. */
    String what() {
        String kept = kind == Kind.KEEP ? "its entries" : "erased messages";
        return kept + (age.isForever() ? " " : " for ") + age.inWords();
    }
}
