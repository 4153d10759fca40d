package io.replicatedlog.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Logs each change in the result of {@code /api/v1/ready}. In the image it also writes that result to a file, because the health
 * check has no HTTP client that speaks TLS. Not thread-safe.
 */
final class ReadinessReport {

    static final long PERIOD_MS = 500;

    private static final String READY = "ready";
    private static final Logger LOG = Logger.getLogger(ReadinessReport.class.getName());

    private final Supplier<Optional<String>> obstacle;
    private final Supplier<String> roleAndMembers;
    private final Optional<Path> file;

    private String logged = "";
    private String written = "";

    /** @param file receives the word "ready", or the obstacle */
    ReadinessReport(Supplier<Optional<String>> obstacle, Supplier<String> roleAndMembers, Optional<Path> file) {
        this.obstacle = obstacle;
        this.roleAndMembers = roleAndMembers;
        this.file = file;
    }

    void update() {
        String state = obstacle.get().orElse(READY);
        if (READY.equals(state) != READY.equals(logged)) {
            LOG.info(
                    READY.equals(state)
                            ? "Node is ready: " + roleAndMembers.get()
                            : "Node is no longer ready: " + state);
        }
        file.filter(any -> !state.equals(written)).ifPresent(path -> write(path, state));
        logged = state;
    }

    /** A full disk leaves the file empty, which means "not ready". The next update tries again. */
    private void write(Path path, String state) {
        try {
            Files.writeString(path, state + "\n");
            written = state;
        } catch (IOException e) {
            written = "";
            if (!state.equals(logged)) {
                LOG.warning("The container's health check fails until " + path + " is writable: " + e);
            }
        }
    }
}
