package io.replicatedlog.log;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lengths of time as settings and commands have them, such as {@code 90d}. */
public final class Ages {

    private static final Pattern AGE = Pattern.compile("([0-9]{1,9})([smhd])|([0-9]{1,3})y");

    private Ages() {}

    /** Years are rounded up to whole days, so that they are never shorter than in the calendar: {@code 7y} is 2,557 days. */
    public static Optional<Duration> parse(String text) {
        Matcher age = AGE.matcher(text);
        if (!age.matches()) {
            return Optional.empty();
        }
        if (age.group(3) != null) {
            return Optional.of(Duration.ofDays((long) Math.ceil(Integer.parseInt(age.group(3)) * 365.25)));
        }
        long number = Long.parseLong(age.group(1));
        return Optional.of(
                switch (age.group(2)) {
                    case "s" -> Duration.ofSeconds(number);
                    case "m" -> Duration.ofMinutes(number);
                    case "h" -> Duration.ofHours(number);
                    default -> Duration.ofDays(number);
                });
    }

    /** A person can mean months by such an age. So it is refused where a short age deletes at once. */
    public static boolean isInMinutes(String text) {
        return text.endsWith("m") && parse(text).isPresent();
    }

    /** Like {@code 7 minutes}, for a valid age such as {@code 7m}. */
    public static String inWords(String text) {
        long number = Long.parseLong(text.substring(0, text.length() - 1));
        String unit = switch (text.charAt(text.length() - 1)) {
            case 's' -> "second";
            case 'm' -> "minute";
            case 'h' -> "hour";
            case 'd' -> "day";
            default -> "year";
        };
        return number + " " + unit + (number == 1 ? "" : "s");
    }
}
