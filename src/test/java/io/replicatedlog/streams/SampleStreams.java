package io.replicatedlog.streams;

import io.replicatedlog.log.Log;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.ReadableEnd;
import io.replicatedlog.reading.WaitingReaders;
import java.util.Optional;
import java.util.UUID;

/** The streams of a log in memory. */
public final class SampleStreams {

    public static final int MOST = 100;

    private SampleStreams() {}

    public static NamedStreams of(Log log, CommittedOffset committed) {
        return of(log, new WaitingReaders(MOST, new ReadableEnd(log, committed)::end, Runnable::run));
    }

    public static NamedStreams of(Log log, WaitingReaders readers) {
        return new NamedStreams(log, readers, () -> Optional.of(new UUID(1, 1)), Optional.empty(), MOST, Runnable::run);
    }
}
