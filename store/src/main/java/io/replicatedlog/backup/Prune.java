package io.replicatedlog.backup;

import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.RuleBook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Deletes the oldest parts of an archive, but never the newest one, nor one with held entries or the last copy of the rules. The archive is valid after each step.
 */
public record Prune(Path directory, Cutoff cutoff, boolean isDryRun) {

    /** Decides about a deletion. */
    @FunctionalInterface
    public interface Consent {
        boolean isGiven(String question) throws IOException;
    }

    void run(Backups reports, Consent consent) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new ArchiveException(directory + " is not the directory of an archive");
        }
        Archive archive = Archive.open(directory);
        requireAge();
        archive.requireParts(0, note -> {}); // the new beginning would hide that parts are missing
        long keptMs = cutoff.keptMs();
        long dated = archive.parts().stream()
                .filter(part -> part.latestMs() >= keptMs || part.equals(archive.last()))
                .findFirst()
                .orElseThrow()
                .from();
        long before =
                cutoff.before(archive.start(), dated, ArchiveAges.of(archive).entries(), reports.notes());
        List<PartFile> old = archive.parts().stream()
                .takeWhile(part -> part.end() <= before && !part.equals(archive.last()))
                .toList();
        int count = old.isEmpty() ? 0 : unneeded(archive, old, reports);
        List<PartFile> kept = archive.parts().subList(count, archive.parts().size());
        List<PartFile> forked = forked(archive, count, reports);
        if (count > 0) {
            Upload.requireUploaded(archive, kept.getFirst().from());
        }
        String what = count + (count == 1 ? " part" : " parts") + " of " + directory + ", with "
                + new Gap(archive.log(), archive.start(), kept.get(0).from()).entries()
                + (forked.isEmpty() ? "" : ", and " + forked.size() + " of its other logs") + ", all from before "
                + Instant.ofEpochSecond(keptMs / 1_000 + 1);
        String rest = meaning() + ". " + oldest(kept);
        if (count == 0 && forked.isEmpty()) {
            reports.results().accept((old.isEmpty() ? "No part is that old; " : "No part may go; ") + archive.holds());
        } else if (isDryRun) {
            reports.results().accept("Would delete " + what);
        } else if (consent.isGiven(rest + ". Delete " + what + "? This cannot be undone.")) {
            try (ArchiveWriter writer = new ArchiveWriter(directory)) {
                requireAge(); // a backup may have changed the age during the question
                if (archive.parts().stream().limit(count).anyMatch(part -> Files.notExists(part.file()))) {
                    throw new ArchiveException(
                            "A backup has merged these parts meanwhile; nothing was deleted. Prune again");
                }
                Archive now = Archive.open(directory); // a backup may have brought a hold, too
                ArchivedRules rules = ArchivedRules.of(now, reports.progress("Finding holds"));
                if (!now.log().equals(archive.log())
                        || now.end() > archive.end()
                                && (unneeded(now, old.subList(0, count), reports) < count
                                        || !forked(now, count, reports).equals(forked))) {
                    throw new ArchiveException("The rules have changed meanwhile; nothing was deleted. Prune again");
                }
                rules.store(writer);
                writer.deleteFirst(Stream.concat(old.stream().limit(count), forked.stream())
                        .sorted(Comparator.comparingLong(PartFile::from))
                        .toList());
            }
            reports.results().accept("Deleted " + what);
        } else {
            throw new IOException("Not confirmed; nothing was deleted");
        }
        reports.notes().accept(rest);
    }

    /** The number of these first parts that the rules let go. */
    private int unneeded(Archive archive, List<PartFile> old, Backups reports) throws IOException {
        RuleBook rules =
                ArchivedRules.of(archive, reports.progress("Finding holds")).requireWhole();
        HeldStreams held = new HeldStreams(rules.holds());
        for (int count = 0; count < old.size(); count++) {
            PartFile part = old.get(count);
            List<Rule> holds = holdsIn(archive, part, held);
            if (!holds.isEmpty() || part.end() > rules.neededFrom()) {
                reports.notes()
                        .accept("The parts from offset " + part.from() + " on stay, because "
                                + (holds.isEmpty()
                                        ? "they have the rules of the log. Trim the log and back it up first"
                                        : "of the rule " + holds.getFirst()));
                return count;
            }
        }
        return old.size();
    }

    /**
     * The old parts that only other logs have. No node measures their ages, so they stay until the log's own entries after the fork go.
     *
     * @param count of the log's first parts that go
     */
    private List<PartFile> forked(Archive archive, int count, Backups reports) throws IOException {
        long start = archive.parts().get(count).from();
        List<Archive> others = archive.others().stream()
                .filter(other -> archive.sharedWith(other) < start)
                .toList();
        if (others.isEmpty()) {
            return List.of();
        }
        HeldStreams held = new HeldStreams(ArchivedRules.of(archive, reports.progress("Finding holds"))
                .requireWhole()
                .holds());
        Set<PartFile> old = new LinkedHashSet<>();
        for (Archive other : others) {
            for (PartFile part : other.parts()) {
                if (part.latestMs() >= cutoff.keptMs()
                        || !holdsIn(other, part, held).isEmpty()) {
                    break;
                }
                old.add(part.whole());
            }
        }
        archive.parts().forEach(part -> old.remove(part.whole()));
        return List.copyOf(old);
    }

    private static List<Rule> holdsIn(Archive archive, PartFile part, HeldStreams held) throws IOException {
        List<Rule> holds = new ArrayList<>();
        if (!held.holds().isEmpty()) {
            archive.read(
                    part.whole(),
                    (previousEpoch, records) -> held.holdIn(records).ifPresent(holds::add));
        }
        return holds;
    }

    private void requireAge() throws IOException {
        Optional<AgeFile> longer = AgeFile.of(directory, AgeFile.Kind.KEEP)
                .filter(file -> file.age().ms() > cutoff.keep().ms());
        if (longer.isPresent()) {
            throw new ArchiveException(longer.get().describe(directory) + ", and " + meaning()
                    + "; nothing was deleted. Only backup --keep changes the age of an archive");
        }
    }

    private String meaning() {
        return "--keep " + cutoff.keep().text() + " means " + cutoff.keep().inWords();
    }

    private static String oldest(List<PartFile> kept) {
        long oldestMs = kept.stream().mapToLong(PartFile::earliestMs).min().orElseThrow();
        return "The entries from offset " + kept.get(0).from() + " on stay; the oldest one is of "
                + Instant.ofEpochMilli(oldestMs);
    }
}
