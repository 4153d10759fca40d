package io.replicatedlog.cli.shell;

import io.replicatedlog.log.Ages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the value of an option for a time, as people type it.
 *
 * @param now in the local zone
 * @param notes receives the instant that was taken, unless the text has its own zone
 */
public record Moments(ZonedDateTime now, Consumer<String> notes) {

    /** For the description of an option. */
    public static final String FORMS =
            "2026-12-24, '2026-12-24 18:00', 2026-12-24T18:00:00Z, today, yesterday, or an age like 7d";

    public static Moments of(Shell shell) {
        return new Moments(ZonedDateTime.now(localZone(shell)).truncatedTo(ChronoUnit.SECONDS), shell::note);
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
        String text = given.strip().replaceFirst("^([0-9-]{10}) ", "$1T");
        try {
            if (text.matches("(?i).{10}T.*(Z|[+-][0-9:]+)")) {
                return OffsetDateTime.parse(text);
            }
            Optional<ZonedDateTime> ago = Ages.parse(text).map(now::minus);
            ZonedDateTime moment = ago.orElseGet(() -> local(text.toLowerCase(Locale.ROOT)));
            OffsetDateTime time = moment.toOffsetDateTime();
            notes.accept(given.strip() + " means " + (ago.isPresent() ? Ages.inWords(text) + " ago, " : "")
                    + DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time));
            return time;
        } catch (DateTimeException e) {
            throw new TypeConversionException("'" + given + "' is not a time such as " + FORMS);
        }
    }

    /** A day begins later than at midnight where the clocks skip that hour. */
    private ZonedDateTime local(String text) {
        if (text.matches(".{10}t.*")) {
            return LocalDateTime.parse(text).atZone(now.getZone());
        }
        LocalDate day = switch (text) {
            case "today" -> now.toLocalDate();
            case "yesterday" -> now.toLocalDate().minusDays(1);
            default -> LocalDate.parse(text);
        };
        return day.atStartOfDay(now.getZone());
    }
}
