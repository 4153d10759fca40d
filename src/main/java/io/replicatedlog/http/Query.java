package io.replicatedlog.http;

import io.replicatedlog.reading.ReadLevel;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;

/** Parses query parameters. Stateless. */
public final class Query {

    /** The largest offset, with eighteen digits. */
    public static final long MAX_OFFSET = 999_999_999_999_999_999L;

    private static final long NANOS_PER_MS = 1_000_000;

    private Query() {}

    /**
     * Parses a whole number.
     *
     * @param value {@code null} if the parameter is absent
     * @throws BadRequestProblem if the value is anything else
     */
    public static long number(String name, String value, long absent, long least, long most) {
        if (value == null) {
            return absent;
        }
        long number = value.matches("[0-9]{1,18}") ? Long.parseLong(value) : -1;
        if (number < least || number > most) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "\"" + name + "\" must be a whole number "
                            + (most == Long.MAX_VALUE ? "of at least " + least : "from " + least + " to " + most));
        }
        return number;
    }

    /**
     * Parses a required id.
     *
     * @param of what the id names, such as "a log"
     */
    public static UUID uuid(String name, String value, String of) {
        try {
            return UUID.fromString(Objects.requireNonNullElse(value, ""));
        } catch (IllegalArgumentException e) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "\"" + name + "\" must be the UUID of " + of);
        }
    }

    /** Returns whether the level is "linearizable", which shows committed entries after asking the primary. */
    public static boolean isLinearizable(String level) {
        return "linearizable".equalsIgnoreCase(level);
    }

    /** Parses the level: which entries a read returns. Without one, a read returns committed entries. */
    public static ReadLevel level(String value) {
        if (value == null) {
            return ReadLevel.COMMITTED;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "local" -> ReadLevel.LOCAL;
            case "committed", "linearizable" -> ReadLevel.COMMITTED;
            default ->
                throw new BadRequestProblem(
                        ProblemType.BAD_REQUEST, "\"level\" must be \"local\", \"committed\" or \"linearizable\"");
        };
    }

    /** A time with a zone, rounded up to milliseconds since 1970. */
    public static long timeMs(String name, String value, long otherwise) {
        try {
            // A plus sign that was not encoded arrives as a space. Python writes a zone without its colon.
            return value == null
                    ? otherwise
                    : OffsetDateTime.parse(value.replaceFirst("^(.{10}) ", "$1T")
                                    .replace(' ', '+')
                                    .replaceFirst("([+-][0-9]{2})([0-9]{2})$", "$1:$2"))
                            .plusNanos(NANOS_PER_MS - 1)
                            .toInstant()
                            .toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "\"" + name + "\" must be a time with a zone (RFC 3339), such as 2026-12-24T18:00:00Z");
        }
    }
}
