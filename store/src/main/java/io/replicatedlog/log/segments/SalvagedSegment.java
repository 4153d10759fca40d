package io.replicatedlog.log.segments;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.log.segments.SegmentIndex.Place;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Chooses the records of a damaged segment that has no other copy. Changes no file.
 *
 * <p>The message of a damaged record may contain bytes that look like records. So this class finds every <em>run</em> of
 * consecutive intact records, and rates it. Where two runs contradict each other, the better rating wins, and then the
 * longer run. Unlike {@link DamagedSegment}, it also keeps runs that lead to no known place, and reports them as doubtful.
 */
final class SalvagedSegment {

    private static final int PIECE_BYTES = 1024 * 1024;

    /** More than a node accepts: a greater length is damage. */
    private static final int MAX_RECORD_BYTES = 64 * 1024 * 1024;

    /** The limit of checksums that are computed for one damaged record, whose message may be full of records. */
    private static final int MAX_GUESSED_LENGTHS = 64;

    /** From the best to the worst. */
    private enum Rating {
        /** Begins or ends at a known place, or a checksum proves that the run follows a certain one. */
        CERTAIN,
        /** Begins where the length of the damaged record before it points. */
        LIKELY,
        DOUBTFUL,
        /** Lies inside a damaged record, according to that record's header. Never kept. */
        ENCLOSED
    }

    /** @param borders the start, the end, and a place about every {@link #PIECE_BYTES} between them */
    private record Run(List<Place> borders, long firstEpoch, long lastEpoch, Rating rating) {

        Place start() {
            return borders.get(0);
        }

        Place end() {
            return borders.getLast();
        }

        int bytes() {
            return end().position() - start().position();
        }

        boolean mayPrecede(Run later) {
            return end().offset() <= later.start().offset() && lastEpoch <= later.firstEpoch;
        }
    }

    private final DiskFile file;
    private final long first;
    private final long size;
    private final OptionalLong nextFirst;
    private final long durable;
    private final Optional<SegmentIndex> index;
    private final RecordWindow records;
    private final List<Run> runs = new ArrayList<>();

    /**
     * @param nextFirst the first offset of the next segment; empty if there is none
     * @param durable an offset up to which the log certainly had entries
     * @param index the content of the index file; empty if there is none
     */
    SalvagedSegment(DiskFile file, long first, OptionalLong nextFirst, long durable, Optional<byte[]> index)
            throws IOException {
        this.file = file;
        this.first = first;
        this.size = file.size();
        this.nextFirst = nextFirst;
        this.durable = durable;
        this.index = index.flatMap(bytes -> SegmentIndex.decode(bytes, first, size));
        this.records = new RecordWindow(file, size, read -> {});
    }

    /** Passes the chosen records on, in the order of their offsets. Call it once. */
    void read(DirectoryScan.Reader reader) throws IOException {
        try {
            findRuns();
        } catch (IOException expected) {
            // The rest of the file is unreadable, and the reader sees the gap.
        }
        Map<Integer, Run> kept = choose();
        for (Run run : runs) {
            boolean isKept = kept.containsKey(run.start().position());
            if (run.bytes() > 0 && (!isKept || run.rating() == Rating.DOUBTFUL)) {
                reader.doubt(run.start().offset(), run.end().offset(), isKept);
            }
            for (int i = 1; isKept && i < run.borders().size(); i++) {
                Optional<Records> piece =
                        piece(run.borders().get(i - 1), run.borders().get(i));
                if (piece.isPresent()) {
                    reader.read(piece.get());
                }
            }
        }
    }

    private void findRuns() throws IOException {
        Optional<Run> run = Optional.of(add(new Place(first, 0), Rating.CERTAIN, 0));
        Run certain = run.get();
        while (run.isPresent() && run.get().end().position() < size) {
            certain = run.get().rating() == Rating.CERTAIN ? run.get() : certain;
            run = after(run.get(), certain.end());
        }
    }

    /**
     * Adds the runs after the damage at the end of a certain or likely run, up to the next run with such a rating.
     *
     * @param certainDamage the end of the last certain run; later records have higher offsets
     */
    private Optional<Run> after(Run before, Place certainDamage) throws IOException {
        Place damaged = before.end();
        OptionalLong claimedEnd = claimedEnd(damaged);
        Optional<Place> proven =
                claimedEnd.isPresent() ? afterFlippedLength(damaged, claimedEnd.getAsLong()) : Optional.empty();
        if (proven.isPresent()) {
            return Optional.of(add(proven.get(), before.rating(), 0));
        }
        Optional<Place> byLength = records.following(damaged);
        if (byLength.isPresent()) {
            return Optional.of(add(byLength.get(), Rating.LIKELY, 0));
        }
        long claimedBytes = claimedEnd.orElse(0) - damaged.position();
        long enclosedUntil = claimedBytes <= MAX_RECORD_BYTES ? claimedEnd.orElse(0) : 0;
        SegmentIndex.Tip tip = new SegmentIndex.Tip(certainDamage.offset(), certainDamage.position());
        Optional<Place> found = records.next(tip, damaged.position() + 1L);
        for (int guesses = 0; found.isPresent(); ) {
            Place place = found.get();
            boolean isProven = place.offset() == damaged.offset() + 1
                    && guesses++ < MAX_GUESSED_LENGTHS
                    && endsAt(damaged, place.position());
            Run run = add(place, isProven ? before.rating() : Rating.DOUBTFUL, enclosedUntil);
            if (run.rating().compareTo(Rating.DOUBTFUL) < 0) {
                return Optional.of(run);
            }
            found = records.next(tip, Math.max(run.end().position(), place.position() + 1L));
        }
        return Optional.empty();
    }

    /** The position to which the length of a damaged record points; empty unless its header has the right offset. */
    private OptionalLong claimedEnd(Place damaged) {
        Optional<ByteBuffer> header =
                header(damaged.position()).filter(bytes -> RecordFormat.offset(bytes, 0) == damaged.offset());
        return header.isPresent()
                ? OptionalLong.of(
                        damaged.position() + (long) Integer.BYTES + header.get().getInt(0))
                : OptionalLong.empty();
    }

    /** The place after a record in which only one bit of the length is damaged. */
    private Optional<Place> afterFlippedLength(Place damaged, long claimedEnd) {
        long afterLength = damaged.position() + (long) Integer.BYTES;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            long end = afterLength + ((int) (claimedEnd - afterLength) ^ 1 << bit);
            boolean isBorder = end > afterLength
                    && (end == size
                            || header(end)
                                    .filter(next -> RecordFormat.offset(next, 0) == damaged.offset() + 1)
                                    .isPresent());
            if (isBorder && endsAt(damaged, end)) {
                return Optional.of(new Place(damaged.offset() + 1, (int) end));
            }
        }
        return Optional.empty();
    }

    /** Returns whether the checksum of a damaged record matches once its length points to this position. */
    private boolean endsAt(Place damaged, long end) {
        long bytes = end - damaged.position();
        Optional<ByteBuffer> record =
                bytes > MAX_RECORD_BYTES ? Optional.empty() : bytes(damaged.position(), (int) bytes);
        try {
            return record.isPresent()
                    && RecordFormat.verify(record.get().putInt(0, (int) bytes - Integer.BYTES), 0) > 0;
        } catch (CorruptRecordException e) {
            return false;
        }
    }

    /**
     * Adds the run from a place, which is empty if the record there is damaged.
     *
     * @param rating of the start
     * @param enclosedUntil the position up to which a doubtful run is enclosed
     */
    private Run add(Place start, Rating rating, long enclosedUntil) {
        List<Place> borders = new ArrayList<>(List.of(start));
        boolean isKnown = false;
        long firstEpoch = 0;
        long lastEpoch = 0;
        Place end = start;
        for (int bytes = intactBytes(end); bytes > 0; bytes = intactBytes(end)) {
            lastEpoch = records.epoch(end.position());
            firstEpoch = end.equals(start) ? lastEpoch : firstEpoch;
            if (end.position() - borders.getLast().position() >= PIECE_BYTES) {
                borders.add(end);
            }
            isKnown |= isInIndex(end);
            end = new Place(end.offset() + 1, end.position() + bytes);
        }
        borders.add(end);
        isKnown |= isInIndex(end) || isEndOfSegment(start, end);
        boolean isEnclosed = rating == Rating.DOUBTFUL && end.position() <= enclosedUntil;
        Run run = new Run(
                borders, firstEpoch, lastEpoch, isKnown ? Rating.CERTAIN : isEnclosed ? Rating.ENCLOSED : rating);
        runs.add(run);
        return run;
    }

    private boolean isInIndex(Place place) {
        return index.filter(known -> known.floor(place.offset()).equals(place)).isPresent();
    }

    /** The last file may end inside a message. So its end counts only for a run with the last durable entry. */
    private boolean isEndOfSegment(Place start, Place end) {
        return end.position() == size
                && (nextFirst.isPresent()
                        ? end.offset() == nextFirst.getAsLong()
                        : start.offset() < durable && durable <= end.offset());
    }

    /** The runs to keep, by their positions. */
    private Map<Integer, Run> choose() {
        TreeMap<Integer, Run> kept = new TreeMap<>();
        runs.stream()
                .filter(run -> run.bytes() > 0 && run.rating() != Rating.ENCLOSED)
                .filter(run ->
                        run.rating() != Rating.DOUBTFUL || run.end().offset() <= nextFirst.orElse(Long.MAX_VALUE))
                .sorted(Comparator.comparing(Run::rating).thenComparing(run -> -run.bytes()))
                .forEachOrdered(run -> {
                    Map.Entry<Integer, Run> before = kept.lowerEntry(run.start().position());
                    Map.Entry<Integer, Run> after = kept.higherEntry(run.start().position());
                    if ((before == null || before.getValue().mayPrecede(run))
                            && (after == null || run.mayPrecede(after.getValue()))) {
                        kept.put(run.start().position(), run);
                    }
                });
        return kept;
    }

    /** Empty if the records cannot be read again, or do not fit together. */
    private Optional<Records> piece(Place from, Place to) {
        Optional<ByteBuffer> bytes = bytes(from.position(), to.position() - from.position());
        try {
            return bytes.isPresent() ? Optional.of(Records.parse(from.offset(), bytes.get())) : Optional.empty();
        } catch (CorruptRecordException e) {
            return Optional.empty();
        }
    }

    /** The size of the record at a place; 0 if the record is damaged or unreadable, or the segment ends there. */
    private int intactBytes(Place place) {
        try {
            int bytes = records.verify(place.position());
            return records.offset(place.position()) == place.offset() ? bytes : 0;
        } catch (IOException | CorruptRecordException e) {
            return 0;
        }
    }

    private Optional<ByteBuffer> header(long position) {
        return bytes(position, RecordFormat.HEADER_BYTES);
    }

    /** Empty if the bytes are unreadable, or beyond the end. */
    private Optional<ByteBuffer> bytes(long position, int count) {
        if (position + count > size || count < RecordFormat.HEADER_BYTES) {
            return Optional.empty();
        }
        try {
            ByteBuffer bytes = ByteBuffer.allocate(count);
            file.read(position, bytes);
            return Optional.of(bytes.flip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
