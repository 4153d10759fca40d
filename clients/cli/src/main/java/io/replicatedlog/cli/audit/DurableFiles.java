package io.replicatedlog.cli.audit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Replaces files below a directory, each one atomically. It stores one batch of files in the background while the caller makes
 * the next. Only one thread may call the methods. After a failure, only {@link #close} is allowed.
 */
final class DurableFiles implements AutoCloseable {

    private static final int THREADS = 16;
    private static final int BATCH_BYTES = 4 * 1024 * 1024;

    private final Path root;
    private final FileSteps steps;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);

    private List<NewFile> batch = new ArrayList<>();
    private long batchBytes;

    /** The previous batch. */
    private CompletableFuture<Void> stored = CompletableFuture.completedFuture(null);

    /** The directories above each new file: a killed process may have created any of them without forcing its name. */
    private final Set<Path> unforced = new HashSet<>();

    private record NewFile(Path path, byte[] content) {

        Path draft() {
            return path.resolveSibling(path.getFileName() + ".new");
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    DurableFiles(Path root, FileSteps steps) {
        this.root = root.toAbsolutePath();
        this.steps = steps;
    }

    /** Adds a file to the batch. A failure is thrown by a later call, at the latest by {@link #force}. */
    void put(String name, byte[] content) {
        Path file = root.resolve(name);
        Path directory = file.getParent();
        if (!unforced.contains(directory) && !Files.isDirectory(directory)) {
            run(directory, () -> steps.createDirectories(directory));
        }
        for (Path above = directory; above != null && above.startsWith(root); above = above.getParent()) {
            unforced.add(above);
        }
        batch.add(new NewFile(file, content));
        batchBytes += content.length;
        if (batchBytes >= BATCH_BYTES) {
            startBatch();
        }
    }

    private void startBatch() {
        stored.join();
        List<NewFile> files = batch;
        stored = CompletableFuture.runAsync(() -> store(files), threads);
        batch = new ArrayList<>();
        batchBytes = 0;
    }

    /** Files that are all written first, and then forced at the same time, share the writes of their directory or journal. */
    private void store(List<NewFile> files) {
        try {
            files.forEach(file -> run(file.path(), () -> steps.write(file.draft(), file.content())));
            CompletableFuture.allOf(files.stream()
                            .map(file -> CompletableFuture.runAsync(
                                    () -> run(file.path(), () -> steps.force(file.draft())), threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            files.forEach(file -> run(file.path(), () -> steps.rename(file.draft(), file.path())));
        } catch (RuntimeException e) {
            deleteDrafts(files, e);
            throw e;
        }
    }

    private void deleteDrafts(List<NewFile> files, RuntimeException cause) {
        try {
            for (NewFile file : files) {
                steps.delete(file.draft());
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    /** Returns when all files and their names are durable. */
    void force() {
        startBatch();
        stored.join();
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

    /** Waits for the batch in the background, so that nothing is written when the next seal has the lock. */
    @Override
    public void close() {
        stored.exceptionally(failure -> null).join();
        threads.shutdown();
    }
}
