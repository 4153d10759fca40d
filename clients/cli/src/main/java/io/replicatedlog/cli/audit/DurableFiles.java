package io.replicatedlog.cli.audit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Replaces files below a directory, each one atomically. Several threads write, because a file system forces many files
 * together in about the time of one. Only one thread may call the methods. After a failure, only {@link #close} is allowed.
 */
final class DurableFiles implements AutoCloseable {

    private static final int WRITERS = 16;
    private static final int MAX_PENDING_FILES = 256;

    private final Path root;
    private final FileSteps steps;
    private final ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
    private final Queue<CompletableFuture<Void>> pending = new ArrayDeque<>();

    /** The directories above each new file: a killed process may have created any of them without forcing its name. */
    private final Set<Path> unforced = new HashSet<>();

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    DurableFiles(Path root, FileSteps steps) {
        this.root = root.toAbsolutePath();
        this.steps = steps;
    }

    /** Starts to write a file. A failure is thrown by a later call, at the latest by {@link #force}. */
    void put(String name, byte[] content) {
        Path file = root.resolve(name);
        Path directory = file.getParent();
        if (!unforced.contains(directory) && !Files.isDirectory(directory)) {
            run(directory, () -> steps.createDirectories(directory));
        }
        for (Path above = directory; above != null && above.startsWith(root); above = above.getParent()) {
            unforced.add(above);
        }
        if (pending.size() == MAX_PENDING_FILES) {
            pending.remove().join();
        }
        pending.add(CompletableFuture.runAsync(() -> run(file, () -> replace(file, content)), writers));
    }

    private void replace(Path file, byte[] content) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        try {
            steps.write(draft, content);
            steps.rename(draft, file);
        } catch (IOException e) {
            steps.delete(draft);
            throw e;
        }
    }

    /** Returns when all files and their names are durable. */
    void force() {
        while (!pending.isEmpty()) {
            pending.remove().join();
        }
        unforced.forEach(directory -> run(directory, () -> steps.force(directory)));
        unforced.clear();
    }

    /** Deletes a directory and its files, if it exists. */
    void deleteDirectory(String name) {
        Path directory = root.resolve(name);
        if (Files.isDirectory(directory)) {
            run(directory, () -> {
                try (Stream<Path> files = Files.list(directory)) {
                    for (Path file : files.toList()) {
                        steps.delete(file);
                    }
                }
                steps.delete(directory);
            });
        }
    }

    private static void run(Path path, Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(FileSteps.named(path, e));
        }
    }

    /** Waits for the writers, so that none is left when the next seal gets the lock. */
    @Override
    public void close() {
        pending.forEach(file -> file.exceptionally(failure -> null).join());
        writers.shutdown();
    }
}
