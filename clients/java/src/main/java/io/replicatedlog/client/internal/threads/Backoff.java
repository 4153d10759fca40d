package io.replicatedlog.client.internal.threads;

/** A delay that doubles up to a limit. The JDK has no exponential backoff, and the client takes no library for one line. */
public record Backoff(long firstMs, long lastMs) {

    /** @param doublings 0 for the first delay */
    public long ms(int doublings) {
        return (long) Math.min(lastMs, Math.scalb((double) firstMs, doublings));
    }
}
