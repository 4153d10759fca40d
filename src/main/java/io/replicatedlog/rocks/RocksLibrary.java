package io.replicatedlog.rocks;

import static java.util.logging.Level.FINE;

import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads the native library of RocksDB, which must be in a file for that moment. Each attempt writes that file, so failures
 * are remembered. Thread-safe.
 */
final class RocksLibrary {

    private static final Logger LOG = Logger.getLogger(RocksLibrary.class.getName());

    private static final long MAX_PAUSE_MS = 30 * 60_000;

    static final RocksLibrary OF_PROCESS = new RocksLibrary(RocksLibrary::unpackAndLoad, Clock.SYSTEM);

    private final Loader loader;
    private final RetryPause pause;

    /** The last failure in each directory. */
    private final Map<Path, Throwable> failures = new LinkedHashMap<>();

    private boolean isLoaded;

    /** Loads the library from a new file below a directory. */
    interface Loader {
        void loadFrom(Path directory) throws IOException;
    }

    RocksLibrary(Loader loader, Clock clock) {
        this.loader = loader;
        this.pause = new RetryPause(clock, 0, MAX_PAUSE_MS);
    }

    /**
     * Tries the system's temporary directory, then the server's own. A directory from which the system has refused the
     * library is not tried again; one that could not be written is, after a pause.
     *
     * @param fallback the last directory to try
     */
    synchronized void load(Path fallback) throws IOException {
        if (!isLoaded && pause.isOver()) {
            isLoaded = Stream.concat(
                            Stream.of("java.io.tmpdir", "server.output.dir")
                                    .map(System::getProperty)
                                    .filter(Objects::nonNull)
                                    .map(Path::of),
                            Stream.of(fallback))
                    .filter(directory -> !(failures.get(directory) instanceof UnsatisfiedLinkError))
                    .anyMatch(this::loadsFrom);
            if (!isLoaded) {
                pause.failed();
            }
        }
        if (!isLoaded) {
            throw new IOException(
                    "the native library of RocksDB cannot be loaded; it needs a writable directory that is"
                            + " not mounted noexec, and then a restart. Tried: " + failures);
        }
    }

    private boolean loadsFrom(Path directory) {
        try {
            loader.loadFrom(directory);
            return true;
        } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
            failures.put(directory, e);
            return false;
        }
    }

    /** Deletes the file at once, so that a killed process leaves none. */
    private static void unpackAndLoad(Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, "rocksdb");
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
