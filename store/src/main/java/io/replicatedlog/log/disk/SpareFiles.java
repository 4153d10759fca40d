package io.replicatedlog.log.disk;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.logging.Level.FINE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Set;
import java.util.logging.Logger;
import java.util.stream.IntStream;

/** Empty files that hold inodes for the replacement of some other files. Thread-safe. */
final class SpareFiles {

    private static final Logger LOG = Logger.getLogger(SpareFiles.class.getName());

    /** A replacement frees the inode of the old file, but another program may take it first. */
    private static final int COUNT = 4;

    private final List<Path> spares;
    private final FileAttribute<?>[] attributes;

    private volatile Set<String> borrowers = Set.of();
    private volatile boolean areMissing;

    SpareFiles(Path directory, FileAttribute<?>... attributes) {
        this.spares = IntStream.range(0, COUNT)
                .mapToObj(number -> directory.resolve("spare-" + number))
                .toList();
        this.attributes = attributes.clone();
    }

    void keepFor(Set<String> names) {
        borrowers = Set.copyOf(names);
        areMissing = true;
        refill();
    }

    /** Moves a spare file to a path, and returns false if there is none for the file of this name. */
    synchronized boolean lend(String name, Path to) throws IOException {
        for (Path spare : spares) {
            if (borrowers.contains(name) && Files.exists(spare)) {
                areMissing = true;
                Files.move(spare, to, ATOMIC_MOVE);
                return true;
            }
        }
        return false;
    }

    /** Call it whenever an inode may have become free. */
    void refill() {
        if (areMissing) {
            createMissing();
        }
    }

    private synchronized void createMissing() {
        try {
            for (Path spare : spares) {
                if (Files.notExists(spare)) {
                    Files.createFile(spare, attributes);
                }
            }
            areMissing = false;
        } catch (IOException e) {
            LOG.log(FINE, "Cannot create a spare file", e);
        }
    }
}
