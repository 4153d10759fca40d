package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import java.time.Duration;
import java.util.function.LongConsumer;

/** Shows on a terminal how many entries are done: at once if there are many, and then every few seconds. Not thread-safe. */
final class EntryProgress implements LongConsumer {

    private static final long PERIOD_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long MANY_ENTRIES = 10_000;

    private final Shell shell;
    private final String what;
    private final long total;
    private long dueNanos;

    EntryProgress(Shell shell, String what, long total) {
        this.shell = shell;
        this.what = what;
        this.total = total;
        this.dueNanos = System.nanoTime() + (total > MANY_ENTRIES ? 0 : PERIOD_NANOS);
    }

    @Override
    public void accept(long done) {
        if (System.nanoTime() - dueNanos >= 0) {
            dueNanos = System.nanoTime() + PERIOD_NANOS;
            shell.progress(what + ": " + Words.count(done) + " of " + Words.count(total) + " entries");
        }
    }
}
