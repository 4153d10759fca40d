package io.replicatedlog.backup;

import io.replicatedlog.log.Records;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Prints the progress of a command: at most one line in each {@link #PERIOD}. The first period has no line, so a quick command
 * prints none. Not thread-safe.
 */
public final class ProgressLines {

    public static final Duration PERIOD = Duration.ofSeconds(5);

    private final LongSupplier nowMs;
    private final Consumer<String> lines;

    /** The earliest time of the next line. */
    private long dueMs;

    /** The size of all records that were {@linkplain #offer(String, Records) offered}. */
    private long bytes;

    public ProgressLines(Consumer<String> lines) {
        this(() -> System.nanoTime() / 1_000_000, lines);
    }

    /** @param nowMs a monotonic clock in milliseconds */
    ProgressLines(LongSupplier nowMs, Consumer<String> lines) {
        this.nowMs = nowMs;
        this.lines = lines;
        this.dueMs = nowMs.getAsLong() + PERIOD.toMillis();
    }

    /** Makes the next line due at once, for work that is known to take long. */
    public void skipWait() {
        dueMs = nowMs.getAsLong();
    }

    /** Prints the line if one is due. */
    public void offer(Supplier<String> line) {
        long now = nowMs.getAsLong();
        if (now >= dueMs) {
            dueMs = now + PERIOD.toMillis();
            lines.accept(line.get());
        }
    }

    /** Counts the records of a backup, and offers a line such as {@code Saving: 6 MiB, up to offset 2}. */
    void offer(String what, Records records) {
        bytes += records.sizeInBytes();
        offer(() -> what + ": " + bytes / (1024 * 1024) + " MiB, up to offset " + records.end());
    }
}
