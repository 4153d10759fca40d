package io.replicatedlog.streams;

import static java.util.logging.Level.FINE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads the native library of RocksDB, which must be in a file for that moment. Thread-safe. */
final class RocksLibrary {

    private static final Logger LOG = Logger.getLogger(RocksLibrary.class.getName());

    private static boolean isLoaded;

    private RocksLibrary() {}

    /** @param fallback a directory to use if the system's temporary one is read-only, or allows no programs */
    static synchronized void load(Path fallback) throws IOException {
        StringBuilder failures = new StringBuilder();
        for (Path directory : List.of(Path.of(System.getProperty("java.io.tmpdir")), fallback)) {
            try {
                if (!isLoaded) {
                    loadFrom(Files.createTempDirectory(directory, "rocksdb"));
                    isLoaded = true;
                }
                return;
            } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
                failures.append("; in ").append(directory).append(": ").append(e);
            }
        }
        throw new IOException("the native library of RocksDB cannot be loaded" + failures);
    }

    /** Deletes the file at once, so that a killed process leaves none. */
    private static void loadFrom(Path directory) throws IOException {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            RocksDB.loadLibrary();
        } finally {
            try {
                delete(directory);
            } catch (IOException e) {
                LOG.log(FINE, "This system does not delete a library that is in use", e);
            }
        }
    }

    /** Deletes a directory with its content, if it exists. */
    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
