package io.replicatedlog.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Brings an archive's folder in a bucket up to date. New files go first, and no step waits for another unless it deletes, so the bucket has
 * a valid archive at every moment. For one run; not thread-safe.
 */
final class Upload {

    /** Names the folder in the bucket. It is inside the archive, so an archive that takes its place gets a folder of its own. */
    private static final String FOLDER = ".folder";

    /** Has the day on which the ages were last uploaded. A versioned bucket keeps each upload of them. */
    private static final String AGES_UPLOADED = ".ages-uploaded";

    /** Has the offset below which the bucket has got all parts. */
    private static final String UPLOADED = ".uploaded";

    private final Path directory;
    private final ArchiveWriter writer;
    private final Consumer<String> notes;
    private final Rclone bucket;

    /** @param remote a path of rclone, below which the archive gets its folder */
    Upload(Path directory, String remote, ArchiveWriter writer, Consumer<String> notes) throws IOException {
        this.directory = directory;
        this.writer = writer;
        this.notes = notes;
        if (!hasFolder(directory)) {
            writer.store(writer.state(UPLOADED), List.of("0"));
            writer.store(FOLDER, List.of(PartFile.time(System.currentTimeMillis())));
        }
        String folder = ArchiveWriter.lines(directory.resolve(FOLDER)).getFirst();
        bucket = new Rclone(directory, remote + (remote.endsWith("/") ? "" : "/") + folder + "/");
    }

    /** Returns whether the archive has ever been uploaded. */
    static boolean hasFolder(Path directory) throws IOException {
        return !ArchiveWriter.lines(directory.resolve(FOLDER)).isEmpty();
    }

    /** @throws ArchiveException if the bucket may lack entries below this offset, so that their deletion would leave a gap there */
    static void requireUploaded(Archive archive, long end) throws IOException {
        for (String line : ArchiveWriter.lines(archive.state(UPLOADED))) {
            if (Long.parseLong(line) < end) {
                throw new ArchiveException(
                        "The entries from offset " + line + " on are not uploaded yet; nothing was deleted."
                                + " Run backup --upload first. If you have stopped uploading, delete "
                                + archive.state(UPLOADED));
            }
        }
    }

    /** The parts of the log with which an archive continues await their upload too. */
    static void passOn(Archive former, UUID next, ArchiveWriter writer) throws IOException {
        String name = former.logs().stateName(next, UPLOADED);
        if (Files.exists(former.state(UPLOADED))
                && Files.notExists(former.path().resolve(name))) {
            writer.store(name, List.of("0"));
        }
    }

    private void noteUploaded() throws IOException {
        List<String> end =
                List.of(Long.toString(writer.archive().map(Archive::end).orElse(0L)));
        if (!ArchiveWriter.lines(directory.resolve(writer.state(UPLOADED))).equals(end)) {
            writer.store(writer.state(UPLOADED), end);
        }
    }

    /** @return whether the bucket has all parts */
    boolean run(BackupRun run) throws IOException {
        List<PartFile> rewritten = PartList.REWRITTEN.read(directory);
        List<String> names = rewritten.stream()
                .filter(part -> Files.exists(part.file()))
                .map(PartFile::name)
                .toList();
        boolean hasNew = run.attempt(() -> bucket.add(names));
        boolean hasRewritten = run.attempt(() -> bucket.overwrite(names));
        if (hasNew && hasRewritten) {
            run.attempt(this::noteUploaded);
        }
        if (hasNew) {
            uploadAges();
        }
        if (hasRewritten) {
            run.attempt(() -> {
                bucket.deleteOldVersions(names);
                finishRewritten(rewritten);
            });
        }
        if (hasNew && hasRewritten) {
            run.attempt(this::deleteMerged);
        }
        return hasNew && hasRewritten;
    }

    /** A part that was moved away before its upload still has its erased messages in the bucket. */
    private void finishRewritten(List<PartFile> rewritten) throws IOException {
        Optional<Archive> lacking = writer.archive().filter(Archive::lacksFirstParts);
        List<PartFile> absent = rewritten.stream()
                .filter(part ->
                        lacking.filter(archive -> part.from() < archive.start()).isPresent())
                .toList();
        PartList.REWRITTEN.store(writer, directory, absent);
        if (!absent.isEmpty()) {
            throw new IOException("Erased messages remain in " + bucket + ", because "
                    + absent.getFirst().file() + " was deleted before its upload. Download the missing parts, and the"
                    + " next backup rewrites them");
        }
    }

    private void deleteMerged() throws IOException {
        List<PartFile> parts = ArchivedLogs.in(directory).parts();
        List<PartFile> listed = PartList.MERGED.read(directory);
        List<PartFile> replaced = listed.stream()
                .filter(merged ->
                        Files.notExists(merged.file()) && parts.stream().anyMatch(part -> part.contains(merged)))
                .toList();
        bucket.delete(replaced.stream()
                .flatMap(part -> Stream.of(part.file(), Summary.listOf(part.file())))
                .map(file -> file.getFileName().toString())
                .toList());
        bucket.deleteOldVersions(replaced.stream().map(PartFile::name).toList());
        PartList.MERGED.store(writer, directory, List.of());
    }

    /** Older ages only delay deletions after a download, so a bucket that overwrites nothing is no failure. */
    private void uploadAges() throws IOException {
        String ages = writer.state(ArchiveAges.FILE);
        List<String> today = List.of(LocalDate.now(ZoneOffset.UTC).toString());
        if (Files.exists(directory.resolve(ages))
                && !ArchiveWriter.lines(directory.resolve(AGES_UPLOADED)).equals(today)) {
            try {
                bucket.overwrite(List.of(ages));
                writer.store(AGES_UPLOADED, today);
            } catch (IOException e) {
                notes.accept("The bucket lacks the newest measured ages: " + Backups.explain(e));
            }
        }
    }
}
