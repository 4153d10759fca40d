package io.replicatedlog.backup;

import static java.util.stream.Collectors.joining;

import io.replicatedlog.age.AgeReading;
import io.replicatedlog.age.Ages;
import io.replicatedlog.identity.CheckedText;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * How old an archive's entries are, and how long ago its erasures arrived. A command ends too soon to measure that, so these ages grow
 * by the difference between two {@link AgeReading}s of one node process. Immutable.
 *
 * <p>The file {@code .ages} is a {@link CheckedText} of paragraphs: the version and the log with the ages of the entries, and then each
 * reading with the ages of the arrivals. Without an intact one, counting starts again.
 */
public final class ArchiveAges {

    public static final ArchiveAges NONE = new ArchiveAges(Ages.NONE, List.of());

    static final String FILE = ".ages";

    /** Enough for a load balancer that spreads the backups over all nodes. */
    private static final int PROCESSES = 7;

    /** At the time of the first of the readings. */
    private final Ages entries;

    /** The last one of each process, the newest first. */
    private final List<Reading> readings;

    private record Reading(UUID process, long uptimeMs, Ages arrivals) {

        static Reading parse(String text) {
            String[] lines = (text + "\n").split("\n", 2);
            String[] head = lines[0].split(" ");
            return new Reading(UUID.fromString(head[0]), Long.parseLong(head[1]), Ages.parse(lines[1].strip()));
        }

        String text() {
            return process + " " + uptimeMs + "\n" + arrivals.text();
        }
    }

    private ArchiveAges(Ages entries, List<Reading> readings) {
        this.entries = entries;
        this.readings = readings;
    }

    /**
     * The ages at the time of a reading.
     *
     * @param node of the archive's log, and taken after the archive had all entries below the end
     * @param erasuresEnd no erasure of the archive is at or after this offset
     */
    public ArchiveAges after(AgeReading node, long end, long erasuresEnd) {
        Ages ofEntries = entries;
        Ages arrivals = arrivals();
        for (Reading earlier : readings) {
            if (earlier.process.equals(node.process())) {
                long elapsedMs = node.uptimeMs() - earlier.uptimeMs;
                if (elapsedMs < 0) {
                    return this; // the next reading would count that time twice
                }
                arrivals = arrivals.merged(earlier.arrivals.after(elapsedMs));
                ofEntries = earlier.equals(readings.getFirst()) ? entries.after(elapsedMs) : entries;
            }
        }
        Stream<Reading> others = readings.stream().filter(earlier -> !earlier.process.equals(node.process()));
        return new ArchiveAges(
                ofEntries.merged(node.ages().below(end)).seen(end),
                Stream.concat(
                                Stream.of(new Reading(node.process(), node.uptimeMs(), arrivals.seen(erasuresEnd))),
                                others)
                        .limit(PROCESSES)
                        .toList());
    }

    /** Adds the ages of entries that were copied. They are of another moment, so no later reading may continue them. */
    ArchiveAges withEntriesOf(ArchiveAges source, Archive copy) {
        return after(new AgeReading(copy.log(), source.entries, UUID.randomUUID(), 0), copy.end(), 0);
    }

    public Ages entries() {
        return entries;
    }

    /** For each erasure, the time since it arrived in the archive. */
    public Ages arrivals() {
        return readings.isEmpty() ? Ages.NONE : readings.getFirst().arrivals;
    }

    /** The stored ages of the offsets that the archive has reached. None for a backup file. */
    static ArchiveAges of(Archive archive) throws IOException {
        Optional<ArchivedLogs.State> state = archive.logs().state(archive.log(), FILE);
        if (state.isEmpty()) {
            return NONE;
        }
        String head = head(state.get().log());
        return CheckedText.decode(Files.readAllBytes(state.get().file()))
                .filter(all -> all.startsWith(head))
                .map(all -> parse(all.substring(head.length()))
                        .below(Math.min(archive.end(), state.get().before())))
                .orElse(NONE);
    }

    void store(ArchiveWriter writer, UUID log) throws IOException {
        writer.store(writer.state(FILE), CheckedText.encode(head(log) + text()));
    }

    private static String head(UUID log) {
        return "1 " + log + "\n";
    }

    private ArchiveAges below(long end) {
        return new ArchiveAges(
                entries.below(end),
                readings.stream()
                        .map(reading -> new Reading(reading.process, reading.uptimeMs, reading.arrivals.below(end)))
                        .toList());
    }

    private String text() {
        return entries.text()
                + readings.stream().map(reading -> "\n" + reading.text()).collect(joining());
    }

    private static ArchiveAges parse(String text) {
        List<String> paragraphs = List.of(text.split("\n\n"));
        return new ArchiveAges(
                Ages.parse(paragraphs.getFirst()),
                paragraphs.stream().skip(1).map(Reading::parse).toList());
    }
}
