package io.replicatedlog.backup;

import io.replicatedlog.log.Records;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Prints how far a backup or a restore has come, every few seconds. Not thread-safe. */
final class ProgressLines implements Consumer<Records> {

    private static final long PERIOD_MS = 5_000;

    private final String what;
    private final LongSupplier nowMs;
    private final Consumer<String> lines;
    private long printedMs;
    private long bytes;

    /**
     * @param what the beginning of each line
     * @param nowMs a clock in milliseconds
     */
    ProgressLines(String what, LongSupplier nowMs, Consumer<String> lines) {
        this.what = what;
        this.nowMs = nowMs;
        this.lines = lines;
        this.printedMs = nowMs.getAsLong();
    }

    @Override
    public void accept(Records records) {
        bytes += records.sizeInBytes();
        if (nowMs.getAsLong() - printedMs >= PERIOD_MS) {
            printedMs = nowMs.getAsLong();
            lines.accept(what + ": " + bytes / (1024 * 1024) + " MiB, up to offset " + records.end());
        }
    }
}
