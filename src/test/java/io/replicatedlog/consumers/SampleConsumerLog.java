package io.replicatedlog.consumers;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.reading.SampleReads;
import io.replicatedlog.reading.ShownRecords;
import java.util.List;

/** A log in memory with the real index, whose entries are committed at once. */
public final class SampleConsumerLog {

    public final InMemoryLog stored = new InMemoryLog(1 << 30);

    private final SampleReads node = new SampleReads(stored);

    public final ConsumerLog log = new ConsumerLog(new ShownRecords(stored, node.readers, () -> {}), node.streams);

    /** An entry of the stream of erasures is one. @return the offset */
    public long append(String stream, String message, long timestamp) {
        long offset = stored.end();
        Entry.Kind kind = Erasure.STREAM.equals(stream) ? Entry.Kind.ERASURE : Entry.Kind.MESSAGE;
        stored.append(SampleRecords.records(List.of(
                new Entry(offset, 0, timestamp, 0, "", stream, RecordFormat.UNKNOWN_PREVIOUS, message, kind, ""))));
        node.committed.raise(stored.end());
        return offset;
    }

    /** The entry at offset N has the time N s. */
    public long append(String stream, String message) {
        return append(stream, message, stored.end() * 1_000);
    }

    public void erase(long offset) {
        append(Erasure.STREAM, Erasure.ofEntry(offset).message(""));
    }
}
