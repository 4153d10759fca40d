package io.replicatedlog.runtime;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the files that access control depends on. The server ignores a file that it cannot read, and then runs without its
 * secret, or refuses every token.
 */
public final class AccessFiles {

    private static final String DIRECTORIES = "VARIABLE_SOURCE_DIRS";
    private static final String KEY = "MP_JWT_VERIFY_PUBLICKEY_LOCATION";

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

    /** @throws ConfigurationException unless there is a key for tokens; a key at a URL may become available later */
    public static void checkTokenKey(Settings settings) {
        Optional<String> location = settings.get("mp.jwt.verify.publickey.location");
        if (location.isEmpty() && settings.get("mp.jwt.verify.publickey").isEmpty()) {
            throw new ConfigurationException(KEY, "", "a file or URL with the issuer's public key");
        }
        location.filter(text -> !text.matches("(?i)https?://.*")).ifPresent(AccessFiles::checkKeyFile);
    }

    private static void checkKeyFile(String location) {
        String allowed = "a file or URL with the issuer's public key";
        Path file;
        try {
            file = Path.of(location.startsWith("file:") ? URI.create(location).getSchemeSpecificPart() : location);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(KEY, location, allowed);
        }
        try {
            String key = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
            if (key.isEmpty()) {
                throw new IOException("the file is empty");
            }
            boolean isPem = key.contains("PUBLIC KEY-----") || key.contains("CERTIFICATE-----");
            boolean isBase64 = !key.contains("-----") && key.matches("[\\w\\s+/=-]+");
            if (!isPem && !isBase64 && !key.contains("\"kty\"")) {
                throw new IOException("the file has no public key as PEM or JWK");
            }
        } catch (IOException e) {
            throw unusable(KEY, file, allowed, file, e);
        }
    }

    /** The refusal of a setting because {@code file} cannot be read. */
    public static ConfigurationException unusable(String name, Path value, String allowed, Path file, Exception e) {
        String where = file.equals(value) ? "" : file.getFileName() + ": ";
        return new ConfigurationException(name, value.toString(), allowed + " (" + where + reason(e) + ")");
    }

    /** The messages of these exceptions are only a path. */
    private static String reason(Exception e) {
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        return e instanceof NotDirectoryException ? "not a directory" : String.valueOf(e.getMessage());
    }
}
