package io.replicatedlog.log.segments;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Overwrites damaged records below the start of the log with records without a message. A segment is read record by
 * record from the last place in its index, so damage before the start would hide the entries after it. A crash in the
 * middle of a write leaves damage in the same place and changes no other record.
 */
final class BlankRecords {

    private static final byte[] NO_KEY = {};

    private final DiskFile file;
    private final SegmentIndex index;
    private final SegmentIndex known;

    /**
     * @param index of the intact records before the damage; the blank records are added to it
     * @param known an index whose places must be valid afterwards; may be the same
     */
    BlankRecords(DiskFile file, SegmentIndex index, SegmentIndex known) {
        this.file = file;
        this.index = index;
        this.known = known;
    }

    /** Fills the file from the end of the index to the next intact record. */
    void write(SegmentIndex.Place next) throws IOException {
        Deque<SegmentIndex.Place> places = new ArrayDeque<>();
        long from = index.tip().end();
        for (SegmentIndex.Place place = next; place.offset() > from; place = known.floor(place.offset() - 1)) {
            places.push(place);
        }
        for (SegmentIndex.Place place : places) {
            fillUntil(place);
        }
    }

    /**
     * Divides the space equally: the damaged records fitted in it, so no blank record is larger than the largest of
     * them.
     */
    private void fillUntil(SegmentIndex.Place place) throws IOException {
        for (long left = place.offset() - index.tip().end(); left > 0; left--) {
            SegmentIndex.Tip tip = index.tip();
            int bytes = (int) ((place.position() - tip.size()) / left);
            ByteBuffer record = ByteBuffer.allocate(bytes);
            byte[] message = new byte[bytes - RecordFormat.HEADER_BYTES];
            RecordFormat.encode(record, tip.end(), index.lastEpoch(), 0, 0, NO_KEY, message);
            file.write(tip.size(), record.flip());
            index.add(bytes, index.lastEpoch(), Entry.Kind.MESSAGE);
        }
    }
}
