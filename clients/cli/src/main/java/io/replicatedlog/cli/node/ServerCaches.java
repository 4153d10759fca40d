package io.replicatedlog.cli.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The server's work area, in which it caches its features and its configuration. The caches shorten a start,
 * but the server does not notice when they are outdated. So they are kept only from an orderly stop to a start of the
 * same program with the same features.
 */
final class ServerCaches {

    private final Path workarea;

    /** Exists only while no server uses the caches, so a kill at any moment leaves none. */
    private final Path seal;

    private final String content;

    /**
     * @param output the server's output directory, which no other server uses
     * @param version differs for each build of the server
     */
    ServerCaches(Path output, String version, Map<String, String> environment) {
        workarea = output.resolve("replicated-log/workarea");
        seal = output.resolve("caches-of");
        content = String.join(
                "\n",
                version,
                System.getProperty("java.home") + " " + Runtime.version(),
                "TLS=" + environment.get("TLS"),
                "TELEMETRY=" + environment.get("TELEMETRY"),
                "CORS=" + !environment.getOrDefault("CORS_ALLOWED_ORIGINS", "").isEmpty(),
                "");
    }

    /** Deletes the caches unless they suit this start. */
    void prepare() throws IOException {
        boolean suit =
                Files.exists(seal) && Arrays.equals(Files.readAllBytes(seal), content.getBytes(StandardCharsets.UTF_8));
        Files.deleteIfExists(seal);
        if (!suit && Files.exists(workarea)) {
            try (Stream<Path> files = Files.walk(workarea)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Marks the caches as complete, after the server has stopped in order. */
    void keep() {
        try {
            Files.writeString(seal, content);
        } catch (IOException e) {
            System.err.println("The next start will be slower: cannot write " + seal);
        }
    }
}
