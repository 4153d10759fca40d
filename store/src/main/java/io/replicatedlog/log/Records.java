package io.replicatedlog.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.IntStream;

/**
 * A sequence of intact records with consecutive offsets, epochs that never decrease, and consistent groups, in
 * contiguous memory. The sequence may start and end inside a group. Immutable and thread-safe, if the source bytes are
 * not modified.
 */
public final class Records implements Iterable<Entry> {

    private final ByteBuffer bytes;
    private final int[] positions;
    private final long first;

    private Records(ByteBuffer bytes, int[] positions, long first) {
        this.bytes = bytes;
        this.positions = positions;
        this.first = first;
    }

    /**
     * Wraps records that the caller has verified; checks and copies nothing. Use {@link #parse} for all other bytes.
     *
     * @param positions of the records in {@code bytes}, in order
     */
    public static Records ofVerified(ByteBuffer bytes, int[] positions, long first) {
        return new Records(bytes, positions, first);
    }

    /** An empty sequence at {@code first}. */
    public static Records empty(long first) {
        return new Records(ByteBuffer.allocate(0), new int[0], first);
    }

    /**
     * Parses untrusted bytes. Verifies the bounds and the checksum of every record, and that each one follows the
     * record before, in its group, too.
     *
     * @param first the offset that the first record must have
     * @param bytes the records, from position to limit; not copied
     * @throws CorruptRecordException unless the bytes are complete, consecutive records from {@code first}
     */
    public static Records parse(long first, ByteBuffer bytes) throws CorruptRecordException {
        ByteBuffer records = bytes.slice();
        List<Integer> positions = new ArrayList<>();
        long epoch = 0;
        for (int position = 0; position < records.limit(); ) {
            int size = RecordFormat.verify(records, position);
            long expected = first + positions.size();
            if (expected < 0 || expected == Long.MAX_VALUE) {
                throw new CorruptRecordException("no record can have the offset " + expected);
            }
            if (RecordFormat.offset(records, position) != expected) {
                throw new CorruptRecordException(
                        "offset " + RecordFormat.offset(records, position) + " instead of " + expected);
            }
            if (RecordFormat.epoch(records, position) < epoch) {
                throw new CorruptRecordException("the epoch decreases at offset " + expected);
            }
            int before = positions.isEmpty() ? -1 : positions.getLast();
            checkGroup(records, before, position);
            epoch = RecordFormat.epoch(records, position);
            positions.add(position);
            position += size;
        }
        return new Records(
                records, positions.stream().mapToInt(Integer::intValue).toArray(), first);
    }

    /**
     * @param before the position of the preceding record; -1 if there is none: then this record may have any
     *     position in its group
     */
    private static void checkGroup(ByteBuffer records, int before, int position) throws CorruptRecordException {
        long offset = RecordFormat.offset(records, position);
        int index = RecordFormat.index(RecordFormat.group(records, position));
        boolean isPossible;
        if (before < 0) {
            isPossible = index <= offset;
        } else if (RecordFormat.isContinued(RecordFormat.group(records, before))) {
            isPossible = index == RecordFormat.index(RecordFormat.group(records, before)) + 1
                    && RecordFormat.epoch(records, position) == RecordFormat.epoch(records, before);
        } else {
            isPossible = index == 0;
        }
        if (!isPossible) {
            throw new CorruptRecordException("the record at offset " + offset + " has index " + index
                    + " in its append, which does not follow the record before");
        }
    }

    /**
     * Encodes the entries of one append.
     *
     * @param labels of the entries, as {@link RecordFormat#label}
     * @param messages UTF-8; copied
     */
    public static Records encode(long first, long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages) {
        int[] positions = new int[messages.size()];
        int size = 0;
        for (int i = 0; i < positions.length; i++) {
            positions[i] = size;
            size = Math.addExact(size, RecordFormat.size(labels.get(i), messages.get(i)));
        }
        ByteBuffer bytes = ByteBuffer.allocate(size);
        for (int i = 0; i < positions.length; i++) {
            int group = RecordFormat.group(i, positions.length);
            RecordFormat.encode(bytes, first + i, epoch, timestamp, group, labels.get(i), messages.get(i));
        }
        return new Records(bytes.flip(), positions, first);
    }

    /** Joins verified records, which must be consecutive from {@code first}. */
    static Records join(long first, List<byte[]> encoded) {
        int[] positions = new int[encoded.size()];
        int size = 0;
        for (int i = 0; i < positions.length; i++) {
            positions[i] = size;
            size = Math.addExact(size, encoded.get(i).length);
        }
        ByteBuffer bytes = ByteBuffer.allocate(size);
        encoded.forEach(bytes::put);
        return new Records(bytes.flip(), positions, first);
    }

    /** Joins consecutive sequences from {@code first}; a single one is not copied. */
    public static Records concat(long first, List<Records> runs) {
        if (runs.size() == 1) {
            return runs.get(0);
        }
        int[] positions = new int[runs.stream().mapToInt(Records::count).sum()];
        ByteBuffer bytes =
                ByteBuffer.allocate(runs.stream().mapToInt(Records::sizeInBytes).reduce(0, Math::addExact));
        int count = 0;
        for (Records run : runs) {
            for (int position : run.positions) {
                positions[count++] = bytes.position() + position;
            }
            bytes.put(run.bytes());
        }
        return new Records(bytes.flip(), positions, first);
    }

    /** The offset of the first record; of an empty sequence, its position. */
    public long first() {
        return first;
    }

    /** The offset after the last record. */
    public long end() {
        return first + positions.length;
    }

    public int count() {
        return positions.length;
    }

    public boolean isEmpty() {
        return positions.length == 0;
    }

    /** The size of all records in bytes. */
    public int sizeInBytes() {
        return bytes.limit();
    }

    /** All encoded records, read-only, from position 0 to the limit. */
    public ByteBuffer bytes() {
        return bytes.asReadOnlyBuffer();
    }

    /** The epoch of the record at {@code offset}, which must be in this sequence. */
    public long epochAt(long offset) {
        return RecordFormat.epoch(bytes, position(offset));
    }

    /**
     * The entry at {@code offset}, which must be in this sequence, with an empty message, because the message is not
     * decoded.
     */
    public Entry headerAt(long offset) {
        return RecordFormat.decodeHeader(bytes, position(offset));
    }

    /** The stream of the entry at {@code offset}, which must be in this sequence; {@code null} for none. */
    public String streamAt(long offset) {
        return RecordFormat.stream(bytes, position(offset));
    }

    /** The message of the entry at {@code offset}, which must be in this sequence. */
    public String messageAt(long offset) {
        return RecordFormat.message(bytes, position(offset));
    }

    /** As {@link Entry#writer}, for the entry at {@code offset}, which must be in this sequence. */
    public String writerAt(long offset) {
        return RecordFormat.writer(bytes, position(offset));
    }

    /** The time of the entry at {@code offset}, which must be in this sequence. */
    public long timestampAt(long offset) {
        return RecordFormat.timestamp(bytes, position(offset));
    }

    /** The kind of the entry at {@code offset}, which must be in this sequence. */
    public Entry.Kind kindAt(long offset) {
        return RecordFormat.kind(bytes, position(offset));
    }

    /** Returns whether the entry at {@code offset}, which must be in this sequence, is erased. Quicker than {@link #kindAt}. */
    public boolean isErasedAt(long offset) {
        return messageSizeAt(offset) == 0 && kindAt(offset) == Entry.Kind.ERASED;
    }

    /** As {@link Entry#isContinued}, for the entry at {@code offset}, which must be in this sequence. */
    public boolean isContinuedAt(long offset) {
        return RecordFormat.isContinued(RecordFormat.group(bytes, position(offset)));
    }

    /** The number of entries of the same append before the one at {@code offset}, which must be in this sequence. */
    public int indexAt(long offset) {
        return RecordFormat.index(RecordFormat.group(bytes, position(offset)));
    }

    /** As {@link Entry#previous}, for the entry at {@code offset}, which must be in this sequence. */
    public long previousAt(long offset) {
        return RecordFormat.previous(bytes, position(offset));
    }

    /** The entry at {@code offset}, which must be in this sequence. */
    public Entry entryAt(long offset) {
        return RecordFormat.decode(bytes, position(offset));
    }

    /** The lowest version of {@link RecordFormat} that has all these records. */
    public int version() {
        return IntStream.of(positions)
                .map(at -> RecordFormat.version(bytes, at))
                .max()
                .orElse(1);
    }

    /** The greatest boundary up to {@code offset}, which must be after the first record of this sequence. */
    public long appendBoundaryAtOrBefore(long offset) {
        return RecordFormat.appendBoundaryAtOrBefore(bytes, position(offset - 1));
    }

    /** The size in bytes of the record at {@code offset}, which must be in this sequence. */
    public int sizeAt(long offset) {
        return RecordFormat.size(bytes, position(offset));
    }

    /** The size in UTF-8 bytes of the message at {@code offset}, which must be in this sequence. */
    public int messageSizeAt(long offset) {
        return RecordFormat.messageSize(bytes, position(offset));
    }

    /** The encoded record at {@code offset}, which must be in this sequence. */
    public byte[] encodedAt(long offset) {
        int position = position(offset);
        byte[] encoded = new byte[RecordFormat.size(bytes, position)];
        bytes.get(position, encoded);
        return encoded;
    }

    /**
     * Compares with another sequence, which must have records at all of these offsets. An erased record equals its
     * original, because each node erases at its own time.
     *
     * @return the offset of the first different record, or the end
     */
    public long sameUntil(Records other) {
        ByteBuffer here = bytes();
        ByteBuffer there = other.from(first).bytes();
        int differs = here.mismatch(there);
        if (differs < 0 || differs >= here.limit()) {
            return end();
        }
        int index = Arrays.binarySearch(positions, differs);
        long offset = first + (index >= 0 ? index : -index - 2);
        while (offset < end() && isSame(offset, other)) {
            offset++;
        }
        return offset;
    }

    private boolean isSame(long offset, Records other) {
        return kindAt(offset) == Entry.Kind.ERASED || other.kindAt(offset) == Entry.Kind.ERASED
                ? headerAt(offset).erased().equals(other.headerAt(offset).erased())
                : Arrays.equals(encodedAt(offset), other.encodedAt(offset));
    }

    /** A copy of these records in which some are replaced, in the order of their offsets. */
    final class Edit {
        private final List<Records> runs = new ArrayList<>();
        private long next = first;

        void replace(Entry entry) {
            keepUntil(entry.offset());
            runs.add(new Records(ByteBuffer.wrap(RecordFormat.encode(entry)), new int[1], next++));
        }

        Records finish() {
            keepUntil(end());
            return concat(first, runs);
        }

        private void keepUntil(long offset) {
            if (next < offset) {
                runs.add(between(next, offset));
                next = offset;
            }
        }
    }

    /** The records from {@code offset}, without copying; {@code offset} must be between first and end. */
    public Records from(long offset) {
        if (offset == first) {
            return this;
        }
        if (offset == end()) {
            return empty(offset);
        }
        return between(offset, end());
    }

    /** The records before {@code offset}, without copying; {@code offset} must be between first and end. */
    public Records before(long offset) {
        return offset == end() ? this : offset == first ? empty(first) : between(first, offset);
    }

    /** At least one record. */
    private Records between(long from, long until) {
        int start = position(from);
        int stop = until == end() ? bytes.limit() : position(until);
        int skipped = (int) (from - first);
        int[] rest = new int[(int) (until - from)];
        for (int i = 0; i < rest.length; i++) {
            rest[i] = positions[skipped + i] - start;
        }
        return new Records(bytes.slice(start, stop - start), rest, from);
    }

    @Override
    public Iterator<Entry> iterator() {
        return new Iterator<>() {
            private int next;

            @Override
            public boolean hasNext() {
                return next < positions.length;
            }

            @Override
            public Entry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return RecordFormat.decode(bytes, positions[next++]);
            }
        };
    }

    private int position(long offset) {
        if (offset < first || offset >= end()) {
            throw new IndexOutOfBoundsException("Offset " + offset + " is not in [" + first + ", " + end() + ")");
        }
        return positions[(int) (offset - first)];
    }
}
