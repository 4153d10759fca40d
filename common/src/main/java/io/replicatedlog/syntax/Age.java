package io.replicatedlog.syntax;

import java.time.Duration;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A length of time in a setting or a command, such as {@code 90d}. Months and years have the most days that they can have in the
 * calendar, so a rule never deletes sooner than a person means.
 *
 * @param text as the operator wrote it
 * @param ms {@code Long.MAX_VALUE} for {@link #FOREVER}
 */
public record Age(String text, long ms) {

    public static final Age FOREVER = new Age("forever", Long.MAX_VALUE);

    private static final String FORM = "a number and a unit, like 10s, 12h, 90d, 2w, 6mo or 7y";
    private static final Pattern VALID = Pattern.compile("[0-9]{1,9}[smhd]|[0-9]{1,4}(w|mo)|[0-9]{1,3}y");

    /** The time from one leap year to the next. */
    private static final int CYCLE_MONTHS = 48;

    private static final int CYCLE_DAYS = 1_461;

    /** Empty unless the text is a number and a unit. */
    public static Optional<Age> parse(String text) {
        if (!VALID.matcher(text).matches()) {
            return Optional.empty();
        }
        long number = number(text);
        Duration length = switch (unit(text)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            case "w" -> Duration.ofDays(7 * number);
            case "mo" -> longestMonths(number);
            default -> longestMonths(12 * number);
        };
        return Optional.of(new Age(text, length.toMillis()));
    }

    public static Optional<Age> parseOrForever(String text) {
        return FOREVER.text.equals(text) ? Optional.of(FOREVER) : parse(text);
    }

    /** @throws IllegalArgumentException unless the text is a number and a unit */
    public static Age of(String text) {
        return parse(text).orElseThrow(() -> new IllegalArgumentException("an age must be " + FORM));
    }

    /** @throws IllegalArgumentException unless the text is {@code forever}, or a number and a unit */
    public static Age ofOrForever(String text) {
        return parseOrForever(text)
                .orElseThrow(() -> new IllegalArgumentException("an age must be forever, or " + FORM));
    }

    private static Duration longestMonths(long months) {
        long restDays = IntStream.range(0, CYCLE_MONTHS)
                .mapToObj(LocalDate.EPOCH::plusMonths)
                .mapToLong(first -> ChronoUnit.DAYS.between(first, first.plusMonths(months % CYCLE_MONTHS)))
                .max()
                .orElseThrow();
        return Duration.ofDays(months / CYCLE_MONTHS * CYCLE_DAYS + restDays);
    }

    private static long number(String text) {
        return Long.parseLong(text.replaceFirst("[a-z]+", ""));
    }

    private static String unit(String text) {
        return text.replaceFirst("[0-9]+", "");
    }

    public Duration duration() {
        return Duration.ofMillis(ms);
    }

    public boolean isForever() {
        return ms == FOREVER.ms;
    }

    /** Why this age must not decide a deletion: by {@code m}, a person might mean months. Empty for other units. */
    public Optional<String> ambiguity() {
        return "m".equals(unit(text))
                ? Optional.of("m means minutes; write " + number(text) + "mo for months, or "
                        + duration().toSeconds() + "s")
                : Optional.empty();
    }

    /**
     * Returns this age, for a rule that deletes.
     *
     * @throws IllegalArgumentException if it has an {@link #ambiguity}
     */
    public Age unambiguous() {
        ambiguity().ifPresent(advice -> {
            throw new IllegalArgumentException(advice);
        });
        return this;
    }

    /** Like {@code 7 minutes}, or {@code forever}. */
    public String inWords() {
        if (isForever()) {
            return text;
        }
        String word = switch (unit(text)) {
            case "s" -> "second";
            case "m" -> "minute";
            case "h" -> "hour";
            case "d" -> "day";
            case "w" -> "week";
            case "mo" -> "month";
            default -> "year";
        };
        return number(text) + " " + word + (number(text) == 1 ? "" : "s");
    }

    @Override
    public String toString() {
        return text;
    }
}
