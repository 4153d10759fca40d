package io.replicatedlog.consumers;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.streams.NamedStreams;
import java.util.Optional;

/** The committed log, with the questions that consumers raise. Thread-safe; may wait for the disk. */
public record ConsumerLog(ShownRecords shown, NamedStreams streams) {

    /** The offsets of all unerased entries that a stream has from some offset to before {@code end}. */
    record Slice(long[] offsets, long end) {}

    long start() {
        return shown.log().start();
    }

    long end() {
        return shown.readers().end(ReadLevel.COMMITTED);
    }

    /** Empty for an entry that is trimmed, or not committed. */
    Optional<Entry> entry(long offset) {
        return record(offset).map(one -> one.entryAt(offset));
    }

    /** As {@link #entry}, without the message. */
    Optional<Entry> header(long offset) {
        return record(offset).map(one -> one.headerAt(offset));
    }

    private Optional<Records> record(long offset) {
        try {
            return offset < start() || offset >= end()
                    ? Optional.empty()
                    : Optional.of(shown.one(offset, ReadLevel.COMMITTED)).filter(one -> !one.isEmpty());
        } catch (TrimmedException e) {
            return Optional.empty();
        }
    }

    /** The newest entry of a stream, also if it is erased. */
    Optional<Entry> newest(String stream) {
        return streams.named(stream).withErased().newest().entries().stream().findFirst();
    }

    /** The first kept entries of a stream in a range. Reads only the index, unless some of them may be erased. */
    Slice slice(String stream, long from, long until, int most) {
        long[] offsets = streams.offsets(stream, from, until, most);
        if (offsets.length == 0 || !hasErased(stream, offsets[0])) {
            return new Slice(offsets, offsets.length < most ? until : offsets[most - 1] + 1);
        }
        try {
            EntrySource.Page page = streams.named(stream).page(offsets[0], most, LogPages.PAGE_BYTES);
            return new Slice(
                    page.entries().stream()
                            .mapToLong(Entry::offset)
                            .filter(offset -> offset < until)
                            .toArray(),
                    page.next() > offsets[0] ? Math.min(page.next(), until) : until);
        } catch (TrimmedException e) {
            return slice(stream, e.start(), until, most);
        }
    }

    boolean hasErased(String stream, long from) {
        return streams.named(stream).lacksErased(from);
    }

    /** Returns whether a trim has taken entries of a stream from an offset on, or may have. */
    boolean hasTrimmed(String stream, long from) {
        try {
            boolean isEmpty = streams.named(stream)
                    .withErased()
                    .page(from, 1, 1)
                    .entries()
                    .isEmpty();
            return isEmpty && from == 0 && start() > 0; // from 0, a stream that is forgotten reports no trim
        } catch (TrimmedException e) {
            return true;
        }
    }
}
