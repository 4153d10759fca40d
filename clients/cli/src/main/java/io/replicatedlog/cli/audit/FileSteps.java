package io.replicatedlog.cli.audit;

import static java.nio.file.StandardOpenOption.WRITE;

import io.replicatedlog.log.disk.PosixFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** The single steps that change the files of the evidence. Tests override them to fail at each one. Thread-safe. */
class FileSteps {

    void write(Path file, byte[] content) throws IOException {
        Files.write(file, content);
    }

    void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    void createDirectories(Path directory) throws IOException {
        Files.createDirectories(directory);
    }

    /** Makes the content of a file durable, or the names in a directory. */
    void force(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            PosixFiles.forceDirectory(path);
        } else {
            try (FileChannel channel = FileChannel.open(path, WRITE)) {
                channel.force(true);
            }
        }
    }

    void delete(Path path) throws IOException {
        Files.deleteIfExists(path);
    }

    /** Adds the file to a failure that does not name one, such as a full disk. */
    static IOException named(Path file, IOException failure) {
        return failure instanceof FileSystemException
                ? failure
                : new IOException(file + ": " + failure.getMessage(), failure);
    }
}
