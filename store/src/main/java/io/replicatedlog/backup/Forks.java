package io.replicatedlog.backup;

import io.replicatedlog.log.Erasures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Tells an operator about the logs of an archive that restores have forked. */
final class Forks {

    /** A parent that runs beside a drill is backed up again within this time. */
    private static final long SETTLED_MS = Duration.ofDays(1).toMillis();

    private Forks() {}

    /** The other logs that have entries which this one lacks. */
    private static List<Archive> diverged(Archive archive) {
        return archive.others().stream()
                .filter(other -> other.end() > archive.sharedWith(other))
                .toList();
    }

    /** A line for each log that has entries which this one lacks. */
    static void report(Archive archive, Consumer<String> notes) {
        for (Archive other : diverged(archive)) {
            Gap own = new Gap(other.log(), Math.max(archive.sharedWith(other), other.start()), other.end());
            notes.accept(archive + " also keeps " + own.entries() + " of log " + other.log() + ", which log "
                    + archive.log() + " lacks. To read, copy or restore them, add --log-id " + other.log());
        }
    }

    /** A log that was restored from an older backup may have messages which its parent's later erasures have removed from the parts. */
    static void reportBlank(Archive archive, Consumer<String> notes) throws IOException {
        try {
            Erasures later = new Erasures();
            for (Archive other : diverged(archive)) {
                OptionalLong fork = archive.lineage().forkFrom(other.log());
                if (fork.isPresent()) {
                    other.erasures(fork.getAsLong()).all().forEach(later::add);
                }
            }
            long blank = later.isEmpty() ? 0 : countBlank(archive, later);
            if (blank > 0) {
                notes.accept(archive + " lacks " + blank + (blank == 1 ? " message" : " messages")
                        + " that a parent of the log has erased after the fork. Repeat those erasures, or if the log"
                        + " shall keep the messages, back it up into a new archive");
            }
        } catch (ArchiveException e) {
            notes.accept("Run check on the archive: " + e.getMessage());
        }
    }

    private static long countBlank(Archive archive, Erasures later) throws IOException {
        Erasures own = archive.erasures(0);
        long[] blank = {0};
        long fork = archive.lineage().forks().getLast().offset();
        archive.read(
                Archive.Selection.between(0, fork),
                (previousEpoch, records) -> blank[0] += ArchiveSection.blankIn(records, own, later));
        return blank[0];
    }

    /** @throws ArchiveException if the log that was backed up last may be a drill, whose restore would lose the entries of another one */
    static void requireClear(Archive latest) throws ArchiveException {
        boolean isSettled = latest.logs()
                .changeTo(latest.log())
                .filter(change -> latest.last().latestMs() - change.sinceMs() > SETTLED_MS)
                .isPresent();
        if (!isSettled && !diverged(latest).isEmpty()) {
            throw new ArchiveException(
                    latest
                            + " has logs with different entries, as after a drill or a partial restore; "
                            + choices(latest)
                            + ". The erasures of the other logs are repeated; leave out those of a drill with --undo and its id");
        }
    }

    static String choices(Archive latest) {
        return "choose " + choice(latest) + ", which was backed up last"
                + latest.others().stream().map(other -> ", or " + choice(other)).collect(Collectors.joining());
    }

    private static String choice(Archive archive) {
        String origin = archive.lineage().isEmpty()
                ? ""
                : ", restored at offset " + archive.lineage().forks().getLast().offset();
        return "--log-id " + archive.log() + " (to before offset " + archive.end() + origin + ")";
    }
}
