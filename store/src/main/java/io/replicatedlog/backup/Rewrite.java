package io.replicatedlog.backup;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Removes the messages of due erasures from the parts of an archive. Each affected part is replaced atomically under its own name,
 * so the archive is valid after every step, and the next run finishes an interrupted one. For one run; not thread-safe.
 */
final class Rewrite {

    private final Path directory;
    private final ArchiveWriter writer;
    private final Archive archive;
    private final Backups reports;

    /** Why parts could not be read. One such part must not keep erased messages in the others. */
    private final Map<PartFile, ArchiveException> damaged = new LinkedHashMap<>();

    /** The present time, in milliseconds since 1970. */
    @FunctionalInterface
    interface Now {
        long ms() throws IOException;
    }

    Rewrite(Path directory, ArchiveWriter writer, Archive archive, Backups reports) {
        this.directory = directory;
        this.writer = writer;
        this.archive = archive;
        this.reports = reports;
    }

    /**
     * @param age from which an erasure is due
     * @throws IOException never an {@link ArchiveException}, because a fault in an old part is no reason to stop following the log
     */
    void run(Age age, Now now) throws IOException {
        if (age.isForever() || archive.parts().stream().allMatch(part -> part.erasures() == 0)) {
            return;
        }
        try {
            CleanParts clean = CleanParts.of(directory, archive);
            long dueEnd = age.ms() == 0 ? archive.end() : dueEnd(clean.erasedBefore(), age, now.ms());
            if (dueEnd > clean.erasedBefore() || !archive.parts().stream().allMatch(clean::contains)) {
                apply(clean, dueEnd);
            }
        } catch (ArchiveException e) {
            throw new IOException("The new entries are saved, but erased messages may remain: " + e.getMessage(), e);
        }
    }

    /**
     * The offset below which all erasures are due. An erasure that is dated in the future has the time of a wrong clock, so it
     * becomes due with a later entry, and holds up no other erasure.
     */
    private long dueEnd(long from, Age age, long nowMs) throws IOException {
        long dueMs = nowMs - age.ms();
        long end = from;
        for (PartFile part : archive.parts()) {
            if (part.latestMs() <= dueMs) {
                end = Math.max(end, part.end());
            } else if (part.erasures() > 0 && part.end() > end && part.earliestMs() <= nowMs) {
                if (part.earliestMs() > dueMs) {
                    return end;
                }
                for (Entry erasure : erasuresIn(part, end)) {
                    if (erasure.timestamp() <= dueMs) {
                        end = erasure.offset() + 1;
                    } else if (erasure.timestamp() <= nowMs) {
                        return end;
                    }
                }
            }
        }
        return end;
    }

    private List<Entry> erasuresIn(PartFile part, long from) throws IOException {
        List<Entry> found = new ArrayList<>();
        archive.readErasures(part, from, part.end(), found::add);
        return found;
    }

    private void apply(CleanParts clean, long dueEnd) throws IOException {
        Erasures due = archive.erasures(0, dueEnd);
        if (due.isEmpty()) {
            return;
        }
        long from = firstNewlySelected(archive.erasures(0, clean.erasedBefore()), due);
        // A dead letter may copy a selected entry into any later part.
        List<PartFile> affected = affected(
                archive.parts().stream()
                        .filter(part -> part.end() > from || !clean.contains(part))
                        .toList(),
                due);
        replace(affected, due);
        CleanParts.store(
                writer,
                dueEnd,
                archive.parts().stream()
                        .filter(part -> !damaged.containsKey(part))
                        .toList());
        if (from < archive.start() && archive.lacksFirstParts()) {
            reports.notes()
                    .accept("Erased messages may remain in the parts before offset " + archive.start() + ", which "
                            + directory + " lacks. Copy those parts back, and the next backup rewrites them");
        }
        if (!damaged.isEmpty()) {
            throw damaged.values().iterator().next();
        }
    }

    /** Expiry repeats its selections, each time a little further. {@code Long.MAX_VALUE} if no erasure is new. */
    private static long firstNewlySelected(Erasures applied, Erasures due) {
        Map<String, Long> reached = applied.all()
                .filter(erasure -> !erasure.isOfOneEntry())
                .collect(Collectors.toMap(Erasure::streams, Erasure::before));
        return due.all()
                .mapToLong(erasure -> {
                    if (erasure.isOfOneEntry()) {
                        return applied.select(erasure.before() - 1, "") ? Long.MAX_VALUE : erasure.before() - 1;
                    }
                    long first = reached.getOrDefault(erasure.streams(), 0L);
                    return first < erasure.before() ? first : Long.MAX_VALUE;
                })
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** @param due also receives the dead letters of the entries that it selects */
    private List<PartFile> affected(List<PartFile> candidates, Erasures due) throws IOException {
        Consumer<Records> progress = reports.progress("Finding erased messages");
        List<PartFile> affected = new ArrayList<>();
        for (PartFile part : candidates) {
            AtomicBoolean isAffected = new AtomicBoolean();
            try {
                archive.read(part, (previousEpoch, records) -> {
                    progress.accept(records);
                    if (due.applyWithCopies(records) != records) {
                        isAffected.set(true);
                    }
                });
                if (isAffected.get()) {
                    affected.add(part);
                }
            } catch (ArchiveException e) {
                damaged.put(part, e);
            }
        }
        return affected;
    }

    /** The newest part goes first: after a crash, only an intact dead letter leads to the dead letters that copy it in turn. */
    private void replace(List<PartFile> affected, Erasures due) throws IOException {
        if (affected.isEmpty()) {
            return;
        }
        writer.announceReplacing(affected);
        Consumer<Records> progress = reports.progress("Rewriting");
        for (int i = affected.size() - 1; i >= 0; i--) {
            writer.replace(archive, affected.get(i), records -> {
                progress.accept(records);
                return due.apply(records);
            });
        }
        reports.notes()
                .accept("Removed erased messages from " + affected.size()
                        + (affected.size() == 1 ? " part of " : " parts of ") + directory);
    }
}
