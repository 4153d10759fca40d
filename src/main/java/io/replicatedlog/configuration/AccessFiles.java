package io.replicatedlog.configuration;

import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.Settings;
import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the files that access control depends on. The server ignores a file that it cannot read, and then runs without its
 * secret.
 */
public final class AccessFiles {

    private static final String DIRECTORIES = "VARIABLE_SOURCE_DIRS";

    private AccessFiles() {}

    /** @throws ConfigurationException unless all directories with settings, and their files, can be read */
    public static void checkVariables(Settings settings) {
        Optional<String> configured = settings.get(DIRECTORIES);
        Optional<String> byDefault = settings.get("server.config.dir")
                .map(server -> Path.of(server, "variables"))
                .filter(Files::exists)
                .map(Path::toString);
        configured.or(() -> byDefault).stream()
                .flatMap(list -> Stream.of(list.split(File.pathSeparator)))
                .filter(directory -> !directory.isEmpty())
                .forEach(directory -> checkDirectory(Path.of(directory)));
    }

    private static void checkDirectory(Path directory) {
        Path current = directory;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                current = file;
                boolean isHidden = file.getFileName().toString().startsWith(".");
                if (!isHidden && (Files.isRegularFile(file) || !Files.exists(file))) { // also a broken link
                    Files.newInputStream(file).close();
                }
            }
        } catch (IOException e) {
            throw unusable(DIRECTORIES, directory, "a directory whose files this user can read", current, e);
        }
    }

    /** The refusal of a setting because {@code file} cannot be read. */
    public static ConfigurationException unusable(String name, Path value, String allowed, Path file, Exception e) {
        String where = file.equals(value) ? "" : file.getFileName() + ": ";
        return new ConfigurationException(name, value.toString(), allowed + " (" + where + reason(e) + ")");
    }

    /** The messages of these exceptions are only a path. */
    public static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        return e instanceof NotDirectoryException ? "not a directory" : String.valueOf(e.getMessage());
    }
}
