package io.replicatedlog.system.producers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Another program. Closing it ends its process. */
final class Program implements AutoCloseable {

    private static final int LIMIT_MINUTES = 5;

    private final ProcessBuilder builder;
    private Path printed;
    private Process process;

    Program(String... command) {
        builder = new ProcessBuilder(command).redirectErrorStream(true);
    }

    /** @param arguments options of the JVM, the main class, and its arguments */
    static Program java(String classPath, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new Program(
                Stream.concat(Stream.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    /** Compiles a Maven project, and returns its class path. */
    static String build(Path project) throws IOException {
        Path list = project.resolve("class-path");
        new Program("mvn", "-B", "-q", "compile", dependencyPlugin("build-classpath"), "-Dmdep.outputFile=" + list)
                .with("MAVEN_OPTS", "-XX:TieredStopAtLevel=1")
                .in(project)
                .output();
        return project.resolve("target/classes") + ":" + Files.readString(list).strip();
    }

    static String dependencyPlugin(String goal) {
        return "org.apache.maven.plugins:maven-dependency-plugin:"
                + System.getProperty("maven-dependency-plugin.version") + ":" + goal;
    }

    /** Copies the files of a folder of {@code src/test/programs}, so that a build leaves nothing in the sources. */
    static Path copy(String name, Path into) {
        new Program("cp", "-r", "src/test/programs/" + name, into.toString()).output();
        return into.resolve(name);
    }

    Program with(String variable, String value) {
        builder.environment().put(variable, value);
        return this;
    }

    Program in(Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    Program start() {
        try {
            printed = Files.createTempFile("program", ".txt");
            process = builder.redirectOutput(printed.toFile()).start();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What the program has printed so far. */
    String printed() {
        try {
            return Files.readString(printed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the program, which must succeed, to its end. */
    String output() {
        try (Program started = start()) {
            int status = process.onExit()
                    .orTimeout(LIMIT_MINUTES, TimeUnit.MINUTES)
                    .join()
                    .exitValue();
            assertThat(status)
                    .as("%s: %s", builder.command().get(0), started.printed())
                    .isZero();
            return started.printed();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        try {
            Files.delete(printed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
