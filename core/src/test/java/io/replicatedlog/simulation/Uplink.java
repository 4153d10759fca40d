package io.replicatedlog.simulation;

import java.util.function.BooleanSupplier;

/** The bandwidth of a machine. Its messages share the link packet by packet, as TCP connections do. */
final class Uplink {

    /** The time that one message has the link before the next one gets its turn. A small message waits that long for each large one. */
    private static final long TURN_MS = 50;

    private final VirtualTime time;

    /** 0 for no limit. */
    private long bytesPerSecond;

    private long busyUntilMs;

    Uplink(VirtualTime time) {
        this.time = time;
    }

    /** Limits the link until further notice; 0 removes the limit. */
    void limit(long rate) {
        bytesPerSecond = rate;
    }

    /**
     * Sends a message.
     *
     * @param isWanted {@code false} drops the rest of the message
     * @param sent runs once the last byte has left; at once without a limit
     */
    void send(long bytes, BooleanSupplier isWanted, Runnable sent) {
        if (bytesPerSecond == 0 || bytes == 0) {
            sent.run();
            return;
        }
        long part = Math.min(bytes, Math.max(1, bytesPerSecond * TURN_MS / 1_000));
        busyUntilMs = Math.max(busyUntilMs, time.nowMs()) + part * 1_000 / bytesPerSecond;
        time.after(busyUntilMs - time.nowMs(), () -> {
            if (isWanted.getAsBoolean()) {
                send(bytes - part, isWanted, sent);
            }
        });
    }
}
