package io.replicatedlog.log;

/** The requested offset is below the start of the log, because its entry has been trimmed. */
public final class TrimmedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final long start;
    private final long previousEpoch;

    /**
     * @param start the first offset that can be read
     * @param previousEpoch of the entry before it
     */
    public TrimmedException(long offset, long start, long previousEpoch) {
        super("Offset " + offset + " has been trimmed; the log starts at offset " + start);
        this.start = start;
        this.previousEpoch = previousEpoch;
    }

    /** The first readable offset. */
    public long start() {
        return start;
    }

    /** The epoch of the entry before the start. */
    public long previousEpoch() {
        return previousEpoch;
    }
}
