package io.replicatedlog.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A server that runs only to make a cache. It listens on loopback, and ends with this process at the latest. It inherits no settings,
 * so it cannot meet a user's log.
 */
public final class ScratchServer implements AutoCloseable {

    /** For a server whose life is too short for optimized code to pay off. */
    public static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    private static final long LIMIT_MINUTES = 15;
    private static final long POLL_MS = 100;
    private static final int SHOWN_LINES = 8;

    /** The server's line at the end of its start. */
    private static final String STARTED = "CWWKF0011I";

    private final Path console;
    private final Process process;

    /**
     * Starts the server.
     *
     * @param output a directory of its own
     * @param settings its whole environment
     */
    public ScratchServer(Path installation, Path output, Map<String, String> settings) throws IOException {
        if (!NodeProcess.hasShell()) {
            throw new IOException(NodeProcess.NO_SHELL);
        }
        console = Files.createDirectories(output).resolve("console.log");
        new ServerCaches(installation).restore(output);
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh", "-c", NodeProcess.SCRIPT, "replicated-log", installation.toString(), "")
                .redirectErrorStream(true)
                .redirectOutput(console.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> !"PATH".equals(name));
        environment.putAll(settings);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("WLP_OUTPUT_DIR", output.toString());
        environment.put("HTTP_HOST", "127.0.0.1");
        process = builder.start();
        process.onExit().orTimeout(LIMIT_MINUTES, TimeUnit.MINUTES).exceptionally(_ -> process.destroyForcibly());
    }

    public void awaitStart() throws IOException, InterruptedException {
        while (!console().contains(STARTED)) {
            if (process.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
                throw failure("has not started");
            }
        }
    }

    /** A graceful shutdown. */
    public void stop() throws IOException, InterruptedException {
        process.toHandle().destroy(); // Process.destroy would also close the pipe, which kills the server
        if (!NodeProcess.STOPPED.contains(process.waitFor())) {
            throw failure("has not stopped gracefully");
        }
    }

    /** For options with which Java exits by itself. */
    public void awaitSuccess() throws IOException, InterruptedException {
        if (process.waitFor() != 0) {
            throw failure("has ended with status " + process.exitValue());
        }
    }

    /** @param fact completes "A scratch node" */
    public IOException failure(String fact) throws IOException {
        List<String> lines = console().lines().toList();
        return new IOException("A scratch node " + fact + "; its last lines: "
                + String.join(" | ", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())));
    }

    private String console() throws IOException {
        return new String(Files.readAllBytes(console), UTF_8);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
