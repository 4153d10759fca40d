package io.replicatedlog.streams;

import io.replicatedlog.log.Log;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.ReadableEnd;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.time.ManualTime;
import java.util.Optional;
import java.util.UUID;

/** The streams of a log, with an index in memory. */
public final class SampleStreams {

    public static final int MOST = 100;

    private SampleStreams() {}

    public static NamedStreams of(Log log, CommittedOffset committed) {
        return of(log, committed, IndexLimits.DEFAULT);
    }

    public static NamedStreams of(Log log, CommittedOffset committed, IndexLimits limits) {
        return of(
                log,
                new WaitingReaders(MOST, new ReadableEnd(log, committed)::end, Runnable::run),
                new MemoryStore(),
                limits);
    }

    public static NamedStreams of(Log log, WaitingReaders readers) {
        return of(log, readers, new MemoryStore());
    }

    static NamedStreams of(Log log, WaitingReaders readers, SortedStore store) {
        return of(log, readers, store, IndexLimits.DEFAULT);
    }

    private static NamedStreams of(Log log, WaitingReaders readers, SortedStore store, IndexLimits limits) {
        return new NamedStreams(
                new NamedStreams.Source(
                        new ShownRecords(log, readers, () -> {}), () -> Optional.of(new UUID(1, 1)), () -> true),
                store,
                limits,
                new ManualTime(),
                Runnable::run);
    }
}
