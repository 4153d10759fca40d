package io.replicatedlog.protocol;

/**
 * How long one activity has taken in the last ten seconds, in milliseconds.
 *
 * @param usualMs the median; {@link #UNKNOWN} without a measurement
 * @param lastingMs the lower quartile; {@link #UNKNOWN} unless the measurements cover most of that time. When all nodes slow down at
 *     once, it rises later than the median, and afterwards it falls earlier. So no node seems slower than the others meanwhile
 */
public record Timing(long usualMs, long lastingMs) {

    public static final long UNKNOWN = -1;

    public static final Timing NONE = new Timing(UNKNOWN, UNKNOWN);
}
