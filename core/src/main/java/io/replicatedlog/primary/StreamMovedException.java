package io.replicatedlog.primary;

import io.replicatedlog.log.ReplicatedLogException;

/** A stream has entries that the client did not expect; nothing was stored. */
public final class StreamMovedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final String stream;
    private final long next;

    /** @param next the offset after the last entry of the stream */
    StreamMovedException(String stream, long expected, long next) {
        super(
                expected == AppendStreams.EMPTY
                        ? "Stream " + stream + " is not empty"
                        : "Stream " + stream + " has other entries than expected: the next offset is " + next + ", not "
                                + expected);
        this.stream = stream;
        this.next = next;
    }

    public String stream() {
        return stream;
    }

    /** The offset that the client may expect after reading the new entries. */
    public long next() {
        return next;
    }
}
