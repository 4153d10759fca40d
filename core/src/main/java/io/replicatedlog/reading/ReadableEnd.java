package io.replicatedlog.reading;

import io.replicatedlog.log.Log;

/** The end of the entries that readers may see; never inside an append of several messages. Thread-safe. */
public record ReadableEnd(Log log, CommittedOffset committed) {

    /**
     * The offset below which readers at this level see everything.
     *
     * @throws io.replicatedlog.log.StorageException if the log cannot be read
     */
    public long end(ReadLevel level) {
        long durable = log.durable();
        return level == ReadLevel.LOCAL
                ? log.appendBoundaryAtOrBefore(durable)
                : CommittedOffset.within(log, durable, committed.get());
    }
}
