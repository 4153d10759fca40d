package io.replicatedlog.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files that name the parts which an {@link Upload} must change in the bucket. It changes no others, so that damage or a mistaken
 * {@code rm} never reaches the bucket. A part is listed before its change, so that no crash hides it.
 */
enum PartList {
    REWRITTEN(".rewritten"),
    MERGED(".merged");

    private final String file;

    PartList(String file) {
        this.file = file;
    }

    List<PartFile> read(Path directory) throws IOException {
        return ArchiveWriter.lines(directory.resolve(file)).stream()
                .filter(name -> name.matches("[0-9A-Za-z.-]+"))
                .flatMap(name -> PartFile.parse(directory.resolve(name)).stream())
                .toList();
    }

    void add(ArchiveWriter writer, Path directory, Collection<PartFile> parts) throws IOException {
        if (!parts.isEmpty()) {
            store(
                    writer,
                    directory,
                    Stream.concat(read(directory).stream(), parts.stream()).toList());
        }
    }

    void store(ArchiveWriter writer, Path directory, Collection<PartFile> parts) throws IOException {
        if (parts.isEmpty()) {
            Files.deleteIfExists(directory.resolve(file));
        } else {
            writer.store(
                    file, parts.stream().map(PartFile::name).distinct().sorted().toList());
        }
    }
}
