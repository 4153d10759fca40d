package io.replicatedlog.cli.entries;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Locale;

/**
 * Reads the {@code timestamp} of an imported line as milliseconds since 1970. It accepts ISO 8601, also as databases write it. A {@code
 * DateTimeFormatter} would take as long as all other work on the line. The message of a rejection completes a sentence about the text.
 */
final class TimeText {

    /** A time in March 1973. Every time in seconds is lower. */
    private static final long MIN_NUMBER_MS = 100_000_000_000L;

    private static final String NO_TIME = "is neither milliseconds since 1970 nor a time like 2024-12-24T18:00:00Z";

    private final String text;
    private int at;

    private TimeText(String text) {
        this.text = text;
    }

    /** @throws IllegalArgumentException if the number is likely to be in seconds */
    static long ofNumber(String number) {
        long ms = (long) Double.parseDouble(number); // SQL gives a fraction
        if (ms < MIN_NUMBER_MS) {
            throw new IllegalArgumentException("is too low for milliseconds since 1970; multiply seconds by 1000");
        }
        return ms;
    }

    /** @throws IllegalArgumentException unless the text is a time from 1970 on with a zone, or a whole number */
    static long ofString(String text) {
        if (text.indexOf('-') < 0 && text.matches("[0-9]+")) {
            return ofNumber(text);
        }
        try {
            long ms = new TimeText(text).read();
            if (ms < 0) {
                throw new IllegalArgumentException("is before 1970");
            }
            return ms;
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(NO_TIME, e);
        }
    }

    private long read() {
        LocalDate day = LocalDate.of(digits(4), after("-"), after("-"));
        int hour = after("Tt ");
        int minute = after(":");
        int second = skips(":") ? digits(2) : 0;
        int ms = 0;
        if (skips(".")) {
            for (int weight = 100; hasDigit(); weight /= 10) {
                ms += weight * digits(1);
            }
        }
        skips(" ");
        if (at == text.length()) {
            throw new IllegalArgumentException("has no zone; add Z for UTC, or an offset like +01:00");
        }
        ZoneOffset zone = ZoneOffset.of(text.substring(at).toUpperCase(Locale.ROOT));
        return 1000 * day.atTime(hour, minute, second).toEpochSecond(zone) + ms;
    }

    /** Reads one of the separators, and two digits. */
    private int after(String separators) {
        if (!skips(separators)) {
            throw new IllegalArgumentException(NO_TIME);
        }
        return digits(2);
    }

    private boolean skips(String separators) {
        boolean isThere = at < text.length() && separators.indexOf(text.charAt(at)) >= 0;
        at += isThere ? 1 : 0;
        return isThere;
    }

    private int digits(int count) {
        int value = 0;
        for (int i = 0; i < count; i++) {
            if (!hasDigit()) {
                throw new IllegalArgumentException(NO_TIME);
            }
            value = 10 * value + text.charAt(at++) - '0';
        }
        return value;
    }

    private boolean hasDigit() {
        return at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9';
    }
}
