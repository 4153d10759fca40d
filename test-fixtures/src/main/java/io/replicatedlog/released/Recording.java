package io.replicatedlog.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the files of a release's recording, and unpacks those of its {@code stored.zip} into {@code target/released}. */
final class Recording {

    private static final String FOLDER = "system-tests/released";
    private static final Set<String> PACKED = Set.of("audit", "data", "init");

    /** Tests run in the project's root, or in the folder of their module. */
    static final Path ROOT = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .filter(folder -> Files.isDirectory(folder.resolve(FOLDER)))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("No folder above the working directory contains " + FOLDER));

    private Recording() {}

    static Path file(String commit, String name) {
        Path recorded = ROOT.resolve(FOLDER).resolve(commit);
        try {
            return (PACKED.contains(name.split("/")[0]) ? unpacked(recorded.resolve("stored.zip"), commit) : recorded)
                    .resolve(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Several JVMs may do this at once, so the folder gets its name only when it is complete. */
    private static Path unpacked(Path archive, String commit) throws IOException {
        Path parent = Files.createDirectories(ROOT.resolve("target/released"));
        Path folder =
                parent.resolve(commit + "-" + Files.getLastModifiedTime(archive).toMillis());
        if (Files.notExists(folder)) {
            Path unfinished = Files.createTempDirectory(parent, "unfinished").resolve(commit);
            try (FileSystem zip = FileSystems.newFileSystem(archive)) {
                RecordedData.copyFolder(zip.getPath("/"), unfinished);
            }
            try {
                Files.move(unfinished, folder, StandardCopyOption.ATOMIC_MOVE);
                Files.delete(unfinished.getParent());
            } catch (IOException e) {
                if (Files.notExists(folder)) {
                    throw e;
                }
            }
        }
        return folder;
    }
}
