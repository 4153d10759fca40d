package io.replicatedlog.backup;

import static java.time.ZoneOffset.UTC;

import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file of an {@link Archive}: a backup of a range of offsets. Its name has all that a search needs, so an archive has no index
 * that would have to change. A {@link Rewrite} keeps the name.
 *
 * <pre>FROM-END-EARLIEST-LATEST-eERASURES-LOG.part</pre>
 *
 * @param earliestMs no entry is older; in the name in whole seconds, as {@code latestMs}
 * @param erasures the number of entries that are erasures
 */
record PartFile(Path file, UUID log, long from, long end, long earliestMs, long latestMs, long erasures) {

    static final String OFFSETS = "(0[0-9]{18})-(0[0-9]{18})";
    static final String LOG = "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})";
    static final String TIME = "([0-9]{8}T[0-9]{6}Z)";

    private static final Pattern NAME =
            Pattern.compile(OFFSETS + "-" + TIME + "-" + TIME + "-e([0-9]{1,18})-" + LOG + "\\.part");
    private static final DateTimeFormatter TIMES =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(UTC);

    /** The last second of the year 9999. A name shows a later time as this one. */
    private static final long LAST_MS = 253_402_300_799_000L;

    /** Returns the path of a new part. */
    static Path in(Path directory, UUID log, long from, long end, Summary summary) {
        return directory.resolve(offsets(from, end) + "-" + time(summary.earliestMs()) + "-" + time(summary.latestMs())
                + "-e" + summary.erasures().size() + "-" + log + ".part");
    }

    static String offsets(long from, long end) {
        return String.format(Locale.ROOT, "%019d-%019d", from, end);
    }

    static String time(long ms) {
        return TIMES.format(Instant.ofEpochMilli(Math.max(0, Math.min(ms, LAST_MS))));
    }

    /** Empty for a file with another name. */
    static Optional<PartFile> parse(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        try {
            return name.matches()
                    ? Optional.of(new PartFile(
                            file,
                            UUID.fromString(name.group(6)),
                            Long.parseLong(name.group(1)),
                            Long.parseLong(name.group(2)),
                            ms(name.group(3)),
                            ms(name.group(4)) + 999,
                            Long.parseLong(name.group(5))))
                    : Optional.empty();
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    String name() {
        return file.getFileName().toString();
    }

    /** This part without the entries from an offset on, which a restored log lacks. */
    PartFile before(long fork) {
        return fork < end ? new PartFile(file, log, from, fork, earliestMs, latestMs, erasures) : this;
    }

    /** Undoes {@link #before}. */
    PartFile whole() {
        return parse(file).filter(whole -> whole.end > end).orElse(this);
    }

    /** Returns whether this part has all entries of the other. */
    boolean contains(PartFile other) {
        return log.equals(other.log) && from <= other.from && other.end <= end;
    }

    static long ms(String time) {
        return TIMES.parse(time, Instant::from).toEpochMilli();
    }
}
