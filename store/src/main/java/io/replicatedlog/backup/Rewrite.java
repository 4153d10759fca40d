package io.replicatedlog.backup;

import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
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
 * so the archive is valid after every step, and the next run finishes an interrupted one. Messages of {@link HeldStreams} stay. For one run;
 * not thread-safe.
 *
 * <p>Only the erasures of the log that is backed up change its entries. They also reach its {@link ForkedParts}.
 */
final class Rewrite {

    private final Path directory;
    private final ArchiveWriter writer;
    private final Archive archive;
    private final Backups reports;

    /** Why parts could not be read. Unless it may have a hold, such a part keeps no erased messages in the others. */
    private final Map<PartFile, ArchiveException> damaged = new LinkedHashMap<>();

    /** {@code null} until they are read. */
    private HeldStreams held;

    /** The entries of a log from an offset on. */
    private record Scope(Archive log, long from) {}

    @FunctionalInterface
    private interface Due {
        Erasures erasures() throws IOException;
    }

    Rewrite(Path directory, ArchiveWriter writer, Archive archive, Backups reports) {
        this.directory = directory;
        this.writer = writer;
        this.archive = archive;
        this.reports = reports;
    }

    /**
     * @param dueEnd the erasures below this offset are due
     * @throws IOException never an {@link ArchiveException}, because a fault in an old part is no reason to stop following the log
     */
    void run(long dueEnd) throws IOException {
        try {
            if (HeldStreams.areListedIn(archive)) {
                held(); // a hold may have been lifted
            }
            AppliedErasures applied = AppliedErasures.of(archive);
            Erasures due = archive.erasures(0, dueEnd);
            boolean reachesAbsentParts = applied.waitsOutside(archive) && dueEnd > applied.waitingFrom()
                    || archive.lacksFirstParts()
                            && firstNewlySelected(archive.erasures(0, applied.before()), due) < archive.start();
            if (!due.isEmpty()) {
                apply(due, dueEnd);
            }
            AppliedErasures now = applied.until(reachesAbsentParts || !damaged.isEmpty() ? 0 : dueEnd, archive);
            if (!now.equals(applied)) {
                now.store(writer);
            }
            for (Archive other : archive.others()) {
                apply(new ForkedParts(archive, other), dueEnd);
            }
            if (!damaged.isEmpty()) {
                throw damaged.values().iterator().next();
            }
            if (reachesAbsentParts) {
                archive.requireParts(0, note -> {});
            }
        } catch (ArchiveException e) {
            throw new IOException("The new entries are saved, but erased messages may remain: " + e.getMessage(), e);
        }
    }

    private void apply(Erasures due, long dueEnd) throws IOException {
        CleanParts clean = CleanParts.of(archive);
        if (dueEnd <= clean.erasedBefore() && archive.parts().stream().allMatch(clean::contains)) {
            return;
        }
        long from = firstNewlySelected(archive.erasures(0, clean.erasedBefore()), due);
        // A dead letter may copy a selected entry into any later part.
        List<PartFile> candidates = archive.parts().stream()
                .filter(part -> part.end() > from || !clean.contains(part))
                .toList();
        remove(new Scope(archive, 0), candidates, due, () -> archive.erasures(0, dueEnd));
        CleanParts.store(
                writer,
                dueEnd,
                archive.parts().stream()
                        .filter(part -> !damaged.containsKey(part))
                        .toList());
    }

    private void apply(ForkedParts forked, long dueEnd) throws IOException {
        if (!forked.isClean(dueEnd)) {
            Scope scope = new Scope(forked.other(), forked.from());
            if (remove(scope, forked.parts(), forked.due(dueEnd), () -> forked.due(dueEnd)) && damaged.isEmpty()) {
                forked.storeClean(writer, dueEnd);
            }
        }
    }

    /**
     * @param again the same erasures, without the dead letters that the search has added to them
     * @return false if holds may have kept messages
     */
    private boolean remove(Scope scope, List<PartFile> candidates, Erasures due, Due again) throws IOException {
        List<PartFile> affected = due.isEmpty() ? List.of() : affected(scope, candidates, due);
        if (affected.isEmpty() || held().holds().isEmpty()) {
            replace(scope, affected, due);
            return true;
        }
        Erasures unheld = again.erasures().sparing(held()::has);
        replace(scope, affected(scope, affected, unheld), unheld);
        reports.notes().accept(directory + " keeps the erased messages of held streams until their holds are lifted");
        return false;
    }

    /** Reads the holds once. Most runs remove nothing, and need not know them. */
    private HeldStreams held() throws IOException {
        if (held == null) {
            ArchivedRules rules = ArchivedRules.of(archive, reports.progress("Finding holds"));
            held = new HeldStreams(rules.requireWhole().holds());
            rules.store(writer);
            if (held.lackListed(archive)) {
                CleanParts.store(writer, 0, List.of());
                new AppliedErasures(0, AppliedErasures.of(archive).waitingFrom()).store(writer);
            }
            held.list(writer, archive);
        }
        return held;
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
    private List<PartFile> affected(Scope scope, List<PartFile> candidates, Erasures due) throws IOException {
        Consumer<Records> progress = reports.progress("Finding erased messages");
        List<PartFile> affected = new ArrayList<>();
        for (PartFile part : candidates) {
            AtomicBoolean isAffected = new AtomicBoolean();
            try {
                scope.log.read(part, scope.from, part.end(), (previousEpoch, records) -> {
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
    private void replace(Scope scope, List<PartFile> affected, Erasures due) throws IOException {
        if (affected.isEmpty()) {
            return;
        }
        PartList.REWRITTEN.add(writer, directory, affected);
        Consumer<Records> progress = reports.progress("Rewriting");
        for (int i = affected.size() - 1; i >= 0; i--) {
            writer.replace(scope.log, affected.get(i), scope.from, records -> {
                progress.accept(records);
                return due.apply(records);
            });
        }
        reports.notes()
                .accept("Removed erased messages from " + affected.size()
                        + (affected.size() == 1 ? " part of " : " parts of ") + directory);
    }
}
