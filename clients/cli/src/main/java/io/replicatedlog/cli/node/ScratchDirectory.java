package io.replicatedlog.cli.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A private temporary directory, which {@link #close} deletes with all its content. */
public final class ScratchDirectory implements AutoCloseable {

    private final Path path;

    public ScratchDirectory() throws IOException {
        path = Files.createTempDirectory("replicated-log-scratch");
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        if (Files.exists(path)) {
            ServerCaches.empty(path);
            Files.delete(path);
        }
    }
}
