package io.replicatedlog.backup;

import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Deletes the oldest parts of an archive, but never the newest one. The archive is valid after each step.
 *
 * @param keep parts with a younger entry stay; not {@code forever}
 * @param nowMs in milliseconds since 1970
 */
public record Prune(Path directory, Age keep, long nowMs, boolean isDryRun) {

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
        long keptMs = nowMs - keep.ms();
        List<PartFile> kept = archive.parts().stream()
                .dropWhile(part -> part.latestMs() < keptMs && !part.equals(archive.last()))
                .toList();
        int count = archive.parts().size() - kept.size();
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
                writer.deleteFirst(archive, count);
            }
            reports.results().accept("Deleted " + what);
        } else {
            throw new IOException("Not confirmed; nothing was deleted");
        }
        reports.notes().accept(rest);
    }

    private void requireAge() throws IOException {
        Optional<AgeFile> longer =
                AgeFile.of(directory).filter(file -> file.age().ms() > keep.ms());
        if (longer.isPresent()) {
            throw new ArchiveException(longer.get().describe(directory) + ", and " + meaning()
                    + "; nothing was deleted. Only backup --keep changes the age of an archive");
        }
    }

    private String meaning() {
        return "--keep " + keep.text() + " means " + keep.inWords();
    }

    private static String oldest(List<PartFile> kept) {
        long oldestMs = kept.stream().mapToLong(PartFile::earliestMs).min().orElseThrow();
        return "The entries from offset " + kept.get(0).from() + " on stay; the oldest one is of "
                + Instant.ofEpochMilli(oldestMs);
    }
}
