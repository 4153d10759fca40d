package io.replicatedlog.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the oldest parts of an archive, but never the newest one. The archive is valid after each step.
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
        List<PartFile> kept = archive.parts().stream()
                .dropWhile(part -> part.end() <= before && !part.equals(archive.last()))
                .toList();
        int count = archive.parts().size() - kept.size();
        if (count > 0) {
            Upload.requireUploaded(directory, kept.getFirst().from());
        }
        String what = count + (count == 1 ? " part" : " parts") + " of " + directory + ", with "
                + new Gap(archive.log(), archive.start(), kept.get(0).from()).entries() + ", all from before "
                + Instant.ofEpochSecond(keptMs / 1_000 + 1);
        String rest = meaning() + ". " + oldest(kept);
        if (count == 0) {
            reports.results().accept("No part is that old; " + archive.holds());
        } else if (isDryRun) {
            reports.results().accept("Would delete " + what);
        } else if (consent.isGiven(rest + ". Delete " + what + "? This cannot be undone.")) {
            try (ArchiveWriter writer = new ArchiveWriter(directory)) {
                requireAge(); // a backup may have changed the age during the question
                if (archive.parts().stream().limit(count).anyMatch(part -> Files.notExists(part.file()))) {
                    throw new ArchiveException(
                            "A backup has merged these parts meanwhile; nothing was deleted. Prune again");
                }
                writer.deleteFirst(archive, count);
            }
            reports.results().accept("Deleted " + what);
        } else {
            throw new IOException("Not confirmed; nothing was deleted");
        }
        reports.notes().accept(rest);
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
