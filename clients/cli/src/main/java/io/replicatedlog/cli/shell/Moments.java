package io.replicatedlog.cli.shell;

import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the value of an option for a time, as people type it.
 *
 * @param now in the local zone
 * @param notes receives the instant that was taken, unless the text leaves no doubt
 */
public record Moments(ZonedDateTime now, Consumer<String> notes) {

    /** For the description of an option. */
    public static final String FORMS =
            "2026-12-24, '2026-12-24 18:00', 2026-12-24T18:00:00Z, now, today, yesterday, or an age like 7d";

    /** A zone in digits needs a time before it. */
    private static final Pattern DAY_AND_TIME = Pattern.compile("(?<day>[+-]?\\d{4,}-\\d\\d-\\d\\d|today|yesterday)"
            + "(?:(?:t| +)(?<time>\\d\\d?:[\\d:.]+)(?: *(?:utc)?(?<offset>[+-][\\d:]+)$)?)? *(?<utc>z|utc)?");

    public static Moments of(Shell shell) {
        return new Moments(ZonedDateTime.now(localZone(shell)).truncatedTo(ChronoUnit.MILLIS), shell::note);
    }

    /** Java takes a {@code TZ} that it does not know, such as the path of a zone's file, for today's offset all year round. */
    public static ZoneId localZone(Shell shell) {
        Optional<String> variable = shell.variable("TZ");
        if (variable.isEmpty()) {
            return ZoneId.systemDefault();
        }
        String name = variable.get().replaceFirst("^:", "");
        try {
            name = name.startsWith("/") ? Path.of(name).toRealPath().toString() : name;
        } catch (IOException e) {
            // The path itself may still name the zone.
        }
        name = name.replaceFirst("^/.*/zoneinfo/(posix/)?", "");
        if (ZoneId.getAvailableZoneIds().contains(name)) {
            return ZoneId.of(name);
        }
        shell.note("TZ is no name of a zone, such as Europe/Berlin; local times are in " + ZoneId.systemDefault());
        return ZoneId.systemDefault();
    }

    /** @throws TypeConversionException if the text is no time */
    public OffsetDateTime parse(String given) {
        String text = given.strip();
        Optional<Age> age = Age.parse(text);
        if (age.isPresent()) {
            return noted(
                    text,
                    age.get().inWords() + " ago, ",
                    now.truncatedTo(ChronoUnit.SECONDS).minus(age.get().duration()));
        }
        if ("now".equalsIgnoreCase(text)) {
            return noted(text, "", now);
        }
        Matcher parts = DAY_AND_TIME.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw noTime(given);
        }
        try {
            return ofParts(text, parts);
        } catch (DateTimeException e) {
            throw noTime(given);
        }
    }

    private OffsetDateTime ofParts(String text, Matcher parts) {
        String offset = parts.group("utc") == null ? parts.group("offset") : "Z";
        if (offset == null) {
            return noted(text, "", inZone(parts, now.getZone()));
        }
        ZonedDateTime moment = inZone(parts, ZoneOffset.of(offset));
        // A person may mean an hour by 09:00-10:00. Programs write a T and seconds.
        if (offset.startsWith("-") && !text.matches("(?i).{10}T..:..:.*")) {
            noted(
                    text,
                    moment.toLocalTime() + " in the zone UTC" + offset + ", and is no range of times; here that is ",
                    moment.withZoneSameInstant(now.getZone()));
        }
        return moment.toOffsetDateTime();
    }

    /** A day begins later than at midnight where the clocks skip that hour. */
    private ZonedDateTime inZone(Matcher parts, ZoneId zone) {
        LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
        LocalDate day = switch (parts.group("day")) {
            case "today" -> today;
            case "yesterday" -> today.minusDays(1);
            default -> LocalDate.parse(parts.group("day"));
        };
        String time = parts.group("time");
        return time == null
                ? day.atStartOfDay(zone)
                : day.atTime(LocalTime.parse(time.replaceFirst("^\\d:", "0$0"))).atZone(zone);
    }

    private OffsetDateTime noted(String text, String reading, ZonedDateTime moment) {
        notes.accept(text + " means " + reading + DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(moment));
        return moment.toOffsetDateTime();
    }

    private static TypeConversionException noTime(String text) {
        return new TypeConversionException("'" + text + "' is not a time such as " + FORMS);
    }
}
