package io.replicatedlog.cli.shell;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The end of a command, by itself or by a signal. A command keeps this object informed of how far it has come. After a signal,
 * the command gets a limited time to finish what it has begun, and one line tells the rest. Thread-safe.
 */
public final class Ending {

    /** Ctrl-C also ends the writer of a pipe, perhaps inside a line. The signal gets this time to arrive here too. */
    public static final long SIGNAL_DELAY_MS = 200;

    /** Standard error may be a full pipe. */
    private static final Duration LINE_LIMIT = Duration.ofSeconds(1);

    private record LastStep(Runnable action, Duration limit) {}

    private enum Cause {
        COMMAND,
        SIGNAL
    }

    private final AtomicReference<Cause> cause = new AtomicReference<>();
    private volatile Supplier<String> progress = () -> "the command did not finish";
    private volatile boolean hasSucceeded;
    private volatile LastStep lastStep = new LastStep(() -> {}, LINE_LIMIT);

    /**
     * Announces the next step. Never returns after a signal.
     *
     * @param state completes the line "Stopped by a signal; …"
     */
    public void reached(String state) {
        reached(() -> state);
    }

    /** As {@link #reached(String)}, for a state that changes often. Another thread calls the supplier, which must not wait. */
    public void reached(Supplier<String> state) {
        progress = state;
        holdAfterSignal();
    }

    String progress() {
        return progress.get();
    }

    /** Sets the action that runs after a signal, on another thread. The process ends at the limit even if the action has not. */
    public void onSignal(Duration limit, Runnable action) {
        lastStep = new LastStep(action, limit);
        holdAfterSignal();
    }

    /** After a signal, the command must not begin a step that the last line may not know. The process is about to end. */
    private void holdAfterSignal() {
        while (cause.get() == Cause.SIGNAL) {
            LockSupport.park(this);
        }
    }

    /** Returns whether the command may report its own result; false after a signal. */
    public boolean claim() {
        cause.compareAndSet(null, Cause.COMMAND);
        return cause.get() == Cause.COMMAND;
    }

    /** Makes the process exit with 0 after a signal. The last step of a server calls it, because a signal is its regular end. */
    public void succeed() {
        hasSucceeded = true;
    }

    /** Runs as the shutdown hook. Unless the last step {@linkplain #succeed succeeds}, Java then exits with 128 plus the number of the signal. */
    public void stop(Consumer<String> errors) {
        if (cause.compareAndSet(null, Cause.SIGNAL)) {
            LastStep step = lastStep;
            runWithin(step.limit(), step.action());
            runWithin(LINE_LIMIT, () -> errors.accept("Stopped by a signal; " + progress()));
            if (hasSucceeded) {
                Runtime.getRuntime().halt(0);
            }
        }
    }

    private static void runWithin(Duration limit, Runnable action) {
        Thread thread = new Thread(action, "ending");
        thread.setUncaughtExceptionHandler((failed, failure) -> {}); // the progress shows what is missing
        thread.start();
        try {
            thread.join(limit.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
