package io.replicatedlog.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Finds the data directory that a configured path means. */
final class DataPlace {

    static final String PROPERTY = "replicatedlog.data-directory";

    private static final Logger LOG = Logger.getLogger(DataPlace.class.getName());

    private DataPlace() {}

    /**
     * A relative path starts at the directory of the command. A log that is already stored under that path in the working
     * directory of the server stays in use.
     *
     * @throws ConfigurationException if the server or its launcher would delete the directory
     */
    static Path of(Path configured, Settings settings) {
        Path earlier = configured.toAbsolutePath().normalize();
        Path directory = settings.get("COMMAND_DIRECTORY")
                .map(command -> Path.of(command).resolve(configured).normalize())
                .orElse(earlier);
        // A directory that cannot be searched may hold a log too.
        if (!directory.equals(earlier) && Files.isDirectory(earlier) && !Files.notExists(earlier.resolve("identity"))) {
            LOG.warning(PROPERTY + " means " + directory + ", but the node uses its existing log in " + earlier
                    + "; set that path, or move the log while the node is stopped");
            directory = earlier;
        }
        Optional<Path> deleted = deleted(settings).filter(directory::startsWith).findFirst();
        if (deleted.isPresent()) {
            throw new ConfigurationException(
                    PROPERTY,
                    directory.toString(),
                    "a directory outside of " + deleted.get() + ", which the server deletes");
        }
        return directory;
    }

    /** The server's caches, and the files that {@code java -jar} unpacks unless it was given a directory for them. */
    private static Stream<Path> deleted(Settings settings) {
        Optional<Path> caches = settings.get("server.output.dir").map(output -> Path.of(output, "workarea"));
        Optional<Path> unpacked = settings.get("UNPACKED_DIRECTORY")
                .filter(directory -> settings.get("WLP_JAR_EXTRACT_DIR").isEmpty())
                .map(Path::of);
        return Stream.concat(caches.stream(), unpacked.stream()).map(Path::normalize);
    }
}
