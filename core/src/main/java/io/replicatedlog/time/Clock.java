package io.replicatedlog.time;

/** The clock of a node, passed as an argument to all code that depends on time. Thread-safe. */
public interface Clock {

    /** A value of {@link #nowMs} for what has never happened. The time since then does not overflow. */
    long LONG_AGO = Long.MIN_VALUE / 2;

    /** The system clock. */
    Clock SYSTEM = new Clock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallClockMs() {
            return System.currentTimeMillis();
        }
    };

    /** Monotonic nanoseconds; only differences are meaningful. */
    long nanoTime();

    /** Milliseconds since 1970-01-01T00:00Z, as the machine's clock shows them; may be wrong, and may jump. */
    long wallClockMs();

    /** Milliseconds on the clock of {@link #nanoTime}; used for replication, deadlines and heartbeats. */
    default long nowMs() {
        return nanoTime() / 1_000_000;
    }
}
