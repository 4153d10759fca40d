package io.replicatedlog.log.segments;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds and reads the intact records of a damaged segment. Changes no file.
 *
 * <p>The message of a damaged record may contain bytes that look like a record. So a record after damage is accepted
 * only if the records from there lead to a known place: a place in the index file, or the end of the segment. Further
 * damage on the way is accepted only if the length of each damaged record leads to the next record.
 */
final class DamagedSegment {

    private final DiskFile file;
    private final long first;
    private final long size;
    private final OptionalLong nextFirst;
    private final Optional<SegmentIndex> index;
    private final RecordWindow records;

    /**
     * @param first the first offset of the segment
     * @param nextFirst the first offset of the next segment; empty if there is none
     * @param index the content of the index file; empty if there is none
     */
    DamagedSegment(DiskFile file, long first, OptionalLong nextFirst, Optional<byte[]> index) throws IOException {
        this.file = file;
        this.first = first;
        this.size = file.size();
        this.nextFirst = nextFirst;
        this.index = index.flatMap(bytes -> SegmentIndex.decode(bytes, first, size));
        this.records = new RecordWindow(file, size, read -> {});
    }

    /**
     * Reads intact records from an offset up to the next damaged record; returns none if the first record is damaged or
     * missing.
     *
     * @param maxEntries as for {@link Log#read}
     * @param maxBytes as for {@link Log#read}
     */
    Records read(long from, int maxEntries, int maxBytes) throws IOException {
        Optional<SegmentIndex.Place> place =
                Optional.of(index.map(known -> known.floor(from)).orElse(new SegmentIndex.Place(first, 0)));
        while (place.isPresent() && place.get().offset() < from) {
            place = after(place.get());
        }
        return place.isPresent() && place.get().offset() == from
                ? read(place.get(), maxEntries, maxBytes)
                : Records.empty(from);
    }

    private Records read(SegmentIndex.Place from, int maxEntries, int maxBytes) throws IOException {
        SegmentIndex.Place end = from;
        int bytes = intactBytes(end);
        while (bytes > 0
                && end.offset() - from.offset() < maxEntries
                && (end == from || end.position() + bytes - from.position() <= maxBytes)) {
            end = skip(end, bytes);
            bytes = intactBytes(end);
        }
        ByteBuffer read = ByteBuffer.allocate(end.position() - from.position());
        file.read(from.position(), read);
        try {
            return Records.parse(from.offset(), read.flip());
        } catch (CorruptRecordException e) {
            throw new IOException("intact records do not follow each other: " + e.getMessage(), e);
        }
    }

    /** The place after an intact record; after a damaged one, the place of the next accepted record. */
    private Optional<SegmentIndex.Place> after(SegmentIndex.Place place) throws IOException {
        int bytes = intactBytes(place);
        if (bytes > 0) {
            return Optional.of(skip(place, bytes));
        }
        Optional<SegmentIndex.Place> next = records.following(place);
        if (next.isPresent() && leadsToKnownPlace(next.get())) {
            return next;
        }
        SegmentIndex.Tip damaged = new SegmentIndex.Tip(place.offset(), place.position());
        Optional<SegmentIndex.Place> found = records.next(damaged);
        while (found.isPresent()) {
            SegmentIndex.Place end = endOfIntact(found.get());
            if (isKnown(end)) {
                return found;
            }
            found = records.next(damaged, end.position());
        }
        return Optional.empty();
    }

    /** Returns whether the lengths of all records from a place, damaged or not, lead to a known place. */
    private boolean leadsToKnownPlace(SegmentIndex.Place from) throws IOException {
        Optional<SegmentIndex.Place> end = Optional.of(from);
        while (end.isPresent() && !isKnown(end.get())) {
            int bytes = intactBytes(end.get());
            end = bytes > 0 ? Optional.of(skip(end.get(), bytes)) : records.following(end.get());
        }
        return end.isPresent();
    }

    /** The place to which intact records lead: the next known place, or damage. */
    private SegmentIndex.Place endOfIntact(SegmentIndex.Place from) throws IOException {
        SegmentIndex.Place end = from;
        for (int bytes = intactBytes(end); bytes > 0 && !isKnown(end); bytes = intactBytes(end)) {
            end = skip(end, bytes);
        }
        return end;
    }

    private boolean isKnown(SegmentIndex.Place place) {
        if (place.position() == size) {
            return nextFirst.isEmpty() || nextFirst.getAsLong() == place.offset();
        }
        return index.filter(known -> known.floor(place.offset()).equals(place)).isPresent();
    }

    private static SegmentIndex.Place skip(SegmentIndex.Place place, int bytes) {
        return new SegmentIndex.Place(place.offset() + 1, place.position() + bytes);
    }

    /** The size of the record at a place; 0 if the record is damaged, or the segment ends there. */
    private int intactBytes(SegmentIndex.Place place) throws IOException {
        try {
            int bytes = records.verify(place.position());
            return records.offset(place.position()) == place.offset() ? bytes : 0;
        } catch (RecordWindow.UnreadableException | CorruptRecordException e) {
            return 0;
        }
    }
}
