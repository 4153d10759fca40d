package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The nodes of another system, each with its own directory, which is deleted at the end. Not thread-safe. */
final class PeerProcesses implements AutoCloseable {

    private final Path directory;
    private final Map<Integer, Process> running = new TreeMap<>();

    PeerProcesses(String name) throws IOException {
        directory = Files.createTempDirectory(Files.createDirectories(Path.of("target").toAbsolutePath()), name);
    }

    /** The directory of a node's files. */
    Path directory(int node) throws IOException {
        return Files.createDirectories(directory.resolve("node" + node));
    }

    void start(int node, List<String> command) {
        try {
            running.put(
                    node,
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                    directory.resolve("node" + node + ".log").toFile()))
                            .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills a node with SIGKILL; does not wait. */
    void kill(int node) {
        running.get(node).destroyForcibly();
    }

    @Override
    public void close() {
        running.values().forEach(process -> process.destroyForcibly().onExit().join());
        Command.run("rm", "-r", directory.toString());
    }
}
