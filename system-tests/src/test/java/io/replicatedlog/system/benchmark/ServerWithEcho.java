package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** Copies the server of the build, and adds {@code EchoResource} to its application. */
public final class ServerWithEcho {

    private static final Path BUILT = Path.of("target", "liberty", "wlp", "usr", "servers", "replicated-log");
    private static final Path USER_DIRECTORY = Path.of("target", "echo", "usr");

    private ServerWithEcho() {}

    /** Replaces the copy. @return the {@code WLP_USER_DIR} with which a node runs this server */
    public static Path userDirectory() {
        Path server = USER_DIRECTORY.resolve("servers").resolve("replicated-log");
        try {
            copy(BUILT, server);
            addEcho(server.resolve("apps").resolve("replicated-log.war"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return USER_DIRECTORY.toAbsolutePath();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void addEcho(Path war) {
        String script = """
        cd target/echo && rm -rf WEB-INF && jar xf "$0" WEB-INF/classes/io WEB-INF/lib/replicated-log-core.jar
        javac -proc:none -cp "WEB-INF/classes:WEB-INF/lib/*:$1" -d WEB-INF/classes ../../src/test/java/io/replicatedlog/api/append/EchoResource.java
        jar uf "$0" WEB-INF/classes/io/replicatedlog/api/append/EchoResource*.class
        """;
        new Program("bash", "-ec", script, war.toAbsolutePath().toString(), System.getProperty("java.class.path"))
                .output();
    }
}
