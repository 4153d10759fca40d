package io.replicatedlog.reading;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.SampleStreams;
import io.replicatedlog.time.ManualTime;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The reading side of a node, on the caller's thread. */
public final class SampleReads {

    public static final int MAX_READERS = 4;

    public final CommittedOffset committed = new CommittedOffset(0);
    public final ManualTime time = new ManualTime();
    public final WaitingReaders readers;
    public final NamedStreams streams;
    public final EntrySource wholeLog;
    public final LogReads reads;

    /** Only the primary knows where the whole log ends. */
    public boolean isPrimary;

    private final Log log;

    public SampleReads(Log log) {
        ReadOnlyMode mode = new ReadOnlyMode();
        Stream.of(ReadOnlyMode.Cause.values()).forEach(mode::leave);
        this.log = log;
        readers = new WaitingReaders(MAX_READERS, new ReadableEnd(log, committed)::end, Runnable::run);
        streams = SampleStreams.of(log, readers);
        wholeLog = new WholeLog(new ShownRecords(log, readers, () -> {}), ReadLevel.LOCAL);
        reads = new LogReads(
                log,
                committed,
                new ReplacedLogDetector(log, mode, () -> isPrimary, OptionalLong::empty, () -> 0),
                time);
    }

    public CompletableFuture<Excerpt> read(EntrySource source, ReadRequest request) {
        return reads.read(source, request, Runnable::run, wait -> {}).toCompletableFuture();
    }

    /** Appends and commits one entry for each name of a stream. */
    public void commit(long epoch, String... names) {
        for (String name : names) {
            log.append(epoch, 0, RecordFormat.label("", name), List.of("m".getBytes(UTF_8)));
        }
        committed.raise(log.end());
        readers.moved();
    }
}
