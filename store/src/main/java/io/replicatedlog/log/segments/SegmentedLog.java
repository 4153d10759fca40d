package io.replicatedlog.log.segments;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Holds;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TooManyFilesException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.logging.Logger;
import java.util.stream.LongStream;

/**
 * A log in files: append-only segments, each named after its first offset, and read by position. The heap holds only a
 * sparse index. Files change in an order that is safe after a crash between any two steps.
 *
 * <p>After a {@link StorageException}, the log refuses appends until {@link #reopen} or {@link #repair}. After damage,
 * it refuses reads as well.
 *
 * <p>Thread-safe. There are three locks, always acquired in this order: {@link #forcing}, {@link #appending}, and the
 * lock inside the {@link #view}. Only this class acquires the first two.
 *
 * <pre>
 *                           forcing            appending          view
 * read                      -                  -                  shared
 * append                    -                  throughout         shared, briefly
 * force                     throughout         before and after   -
 * trim                      throughout         for some steps     exclusive, briefly
 * erase, for each file      at the end         before and after   exclusive, briefly
 * repair                    before and after   before and after   exclusive, briefly
 * truncate, reset, reopen   throughout         throughout         exclusive, briefly
 * </pre>
 *
 * <p>So a force that never returns blocks neither appends nor reads, and a slow append blocks no read.
 */
public final class SegmentedLog implements Log, AutoCloseable {

    /** The file that a trim must write before it can free any space. */
    public static final String START_FILE = Start.NAME;

    private static final Logger LOG = Logger.getLogger(SegmentedLog.class.getName());

    private static final String MARKER_FAILED = "Cannot write the marker of the durable offset";
    private static final String RESTORED = " was deleted or damaged under the running node, and is written again";

    /** A rewrite stops the appends only while it copies about this much. */
    private static final int LAST_COPY_BYTES = 256 * 1024;

    /** The number of times that a rewrite copies new entries without stopping the appends. */
    private static final int CATCH_UPS = 5;

    private final Disk disk;
    private final Limits limits;
    private final IntConsumer progress;
    private final Holds holds;
    private final FailureLatch failure;
    private final Queue<String> notices = new ConcurrentLinkedQueue<>();

    /**
     * Allows one force at a time; callers that arrive meanwhile share the next one. Every removal or replacement of a
     * segment needs this lock too, so that no file is closed or truncated while it is forced. Guards {@link #loss}.
     */
    private final Object forcing = new Object();

    /** The failure that refuses appends after a reopen or repair that found a loss; {@code null} if there was none. */
    private StorageException loss;

    /**
     * Allows one append at a time. Guards each change of the fields below, and of the list of segments. The volatile
     * fields are read without a lock, so that a reader never waits for a write to the disk.
     */
    private final Object appending = new Object();

    /** The segments, the start and the end, as readers see them. */
    private final ReadView view = new ReadView();

    private final DiskSpace diskSpace;

    /**
     * Stores {@link #durable}, {@link #isLossy} and whether the disk is full. The stored offset is never too high: it
     * is raised after a force, and lowered before a truncation. Forcing the marker needs no lock.
     */
    private final DurableMarker marker;

    private final ErasedMarker erased;

    private final SegmentWatch watch;
    private final KeptFiles kept;

    /** True if a process has opened these files before, and so has forced the marker. */
    private final boolean wasUsed;

    /** The committed offset for the marker. */
    private volatile LongSupplier committed = () -> 0;

    /** The greatest append boundary up to the end; at least the start. */
    private long boundary;

    /** The forced part of the log: start &le; {@code durable.end} &le; end. */
    private volatile Prefix durable = new Prefix(0, 0);

    /** True if forced entries were lost; reset by {@link #acceptLoss}. */
    private volatile boolean isLossy;

    /** The size of all records from the start to the end. */
    private volatile long sizeInBytes;

    /** The number of times that the files were reopened, repaired or reset. Failed attempts count too. */
    private volatile long incarnation;

    /** True once the log is closed for good. */
    private boolean isClosed;

    /**
     * The limits of a log in files.
     *
     * @param segmentBytes the size at which the next segment starts; a larger batch gets its own segment
     * @param reserveBytes how much disk space must remain free. When less is free, appends are refused until twice
     *     as much is free, even after a restart: otherwise a disk at its limit would accept every other append
     */
    public record Limits(int segmentBytes, long reserveBytes) {}

    /**
     * The entries below an offset.
     *
     * @param boundary the greatest append boundary up to that end, kept in memory because readers request it constantly
     */
    private record Prefix(long end, long boundary) {}

    /** Opens a log without reporting the progress. */
    public SegmentedLog(Disk disk, Limits limits) throws IOException {
        this(disk, limits, left -> {}, false);
    }

    /**
     * Opens the log on the disk, or creates an empty one. A log with damaged entries is opened, too, and
     * {@link #failure} returns the damage.
     *
     * @param progress receives the number of remaining segments before each one is opened, because there may be
     *     thousands; 0 at the end
     * @param wasUsed whether other files prove that the log was opened before
     * @throws IOException if the disk cannot be read or written; the next start can open the log
     */
    public SegmentedLog(Disk disk, Limits limits, IntConsumer progress, boolean wasUsed) throws IOException {
        this.wasUsed = wasUsed;
        this.watch = new SegmentWatch(disk, notices::add);
        this.disk = disk;
        this.limits = limits;
        this.progress = progress;
        this.failure = new FailureLatch(disk);
        this.diskSpace = new DiskSpace(disk, limits.reserveBytes());
        try {
            this.erased = new ErasedMarker(disk);
            this.marker = new DurableMarker(disk);
            open();
        } catch (NoSpaceException e) {
            throw new NoSpaceException(e.getMessage() + "; free disk space and start again", e);
        }
        this.holds = new Holds(this, this::freeBytes);
        this.kept = new KeptFiles(disk, this, 2 * limits.reserveBytes(), step -> {
            synchronized (appending) {
                step.run();
            }
        });
    }

    // State

    @Override
    public long start() {
        return view.start();
    }

    @Override
    public long end() {
        return view.end();
    }

    @Override
    public long durable() {
        return durable.end();
    }

    @Override
    public long sizeInBytes() {
        return sizeInBytes;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    @Override
    public Holds holds() {
        return holds;
    }

    @Override
    public boolean isFull() {
        try {
            return diskSpace.isFull() && (diskSpace.isShort() || diskSpace.lacksInodes());
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns whether the disk has room for further entries. Unlike {@link #isFull}, this asks the disk, and needs no failed append. */
    public boolean hasRoom() {
        return !isFull() && freeBytes() >= -limits.reserveBytes();
    }

    /** The free space above the level at which appends resume; none if the disk does not answer the query. */
    private long freeBytes() {
        try {
            return disk.usableBytes() - 2 * limits.reserveBytes();
        } catch (IOException e) {
            return 0;
        }
    }

    /** The reason why appends are refused; empty while the storage works. */
    public Optional<StorageException> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** Returns whether a directory has a file with entries. Changes no file. */
    public static boolean hasEntries(Disk disk) throws IOException {
        for (String name : disk.list()) {
            if (Segment.firstOf(name).isPresent()) {
                try (DiskFile file = disk.open(name)) {
                    if (file.size() > 0) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** The committed offset that is stored with the durable one; at most that offset. */
    public long storedCommitted() {
        return marker.committed();
    }

    /**
     * Stores this offset from now on, with each force and each {@link #inspect}. That costs no further force.
     *
     * @param offset the committed offset, a boundary of appends; must take no lock
     */
    public void storeCommitted(LongSupplier offset) {
        committed = offset;
    }

    /** Returns whether durable entries of this node were missing when the log was opened, or may have been. */
    public boolean isLossy() {
        return isLossy;
    }

    /** Returns and removes the notices about found faults and changed files, for the log file. */
    public List<String> takeNotices() {
        List<String> removed = new ArrayList<>();
        for (String next = notices.poll(); next != null; next = notices.poll()) {
            removed.add(next);
        }
        return removed;
    }

    // Appending and forcing

    @Override
    public long append(long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages) {
        synchronized (appending) {
            Records records = Records.encode(view.end(), epoch, timestamp, labels, messages);
            append(records);
            return records.first();
        }
    }

    @Override
    public void append(Records records) {
        synchronized (appending) {
            failure.check();
            if (records.first() != view.end()) {
                throw new IllegalArgumentException("Records from " + records.first() + " at end " + view.end());
            }
            if (records.isEmpty()) {
                return;
            }
            long epoch = records.epochAt(records.first());
            long last = view.epochBefore(view.end());
            if (epoch < last) {
                throw new IllegalArgumentException("Epoch " + epoch + " after " + last);
            }

            int bytes = records.sizeInBytes();
            if (!failure.query(DiskSpace.QUERY_FAILED, () -> diskSpace.take(bytes) || mayUseReserve(records))) {
                throw full();
            }
            Segments segments = view.segments();
            int used = segments.active().size();
            if (used > 0 && bytes > diskSpace.segmentBytes(limits.segmentBytes(), sizeInBytes) - used) {
                write(() -> segments.rollOrGrow(bytes));
            }
            // The log may start inside a group.
            long nextBoundary = Math.max(view.start(), records.appendBoundaryAtOrBefore(records.end()));
            write(() -> segments.active().append(records));

            sizeInBytes = sizeInBytes + bytes;
            boundary = nextBoundary;
            view.extend(records.end());
        }
    }

    /** On a full disk, it may take a change of the rules to allow the trim that frees space. */
    private boolean mayUseReserve(Records records) throws IOException {
        return LongStream.range(records.first(), records.end())
                        .anyMatch(offset -> records.kindAt(offset) == Entry.Kind.RULES)
                && diskSpace.sufficesForCopy(records.sizeInBytes());
    }

    /**
     * Runs a write. A write that fails because the disk is full leaves the log unchanged. After any other failure, the
     * log refuses appends; also if a partial write could not be removed, because the next start could take it for
     * entries.
     */
    private void write(FailureLatch.Step step) {
        try {
            step.run();
        } catch (Throwable e) {
            boolean isUndone = e.getSuppressed().length == 0;
            if (isUndone
                    && e instanceof IOException
                    && (e instanceof NoSpaceException || failure.query(DiskSpace.QUERY_FAILED, diskSpace::isShort))) {
                diskSpace.checkInodes();
                throw full();
            }
            failure.trip();
            String what = "Writing to " + view.segments().active().locate(disk) + " failed";
            StorageException failed = failure.failed(what, e);
            throw isUndone ? failed : StorageException.outcomeUnknown(what, e);
        }
    }

    /** Stores that the disk is full, and returns the refusal. The caller holds {@link #appending}. */
    private LogFullException full() {
        boolean isNew = !diskSpace.isFull();
        diskSpace.setFull(true);
        if (isNew) {
            failure.attempt("The disk is full, and the marker of that cannot be written", this::writeMarker);
        }
        return diskSpace.refusal();
    }

    /**
     * {@inheritDoc}
     *
     * <p>A failed force is never repeated for the same bytes: a system may have dropped the data that it could not
     * write, and report success for the next force.
     */
    @Override
    public long force() {
        synchronized (forcing) {
            Prefix written;
            Segments.PendingForce pending;
            synchronized (appending) {
                failure.check();
                diskSpace.queryAgain();
                written = new Prefix(view.end(), boundary);
                if (written.end() == durable.end()) {
                    failure.attempt(MARKER_FAILED, this::writeCommitted);
                    return durable.end();
                }
                pending = view.segments().pendingForce();
            }
            // Appends continue meanwhile. This force may miss their bytes, so only the next one counts them as durable.
            failure.attempt("Cannot force the log to disk", pending::force);
            synchronized (appending) {
                if (written.end() > durable.end()) {
                    durable = written;
                }
                failure.attempt(MARKER_FAILED, this::writeMarker);
            }
            // The marker may lag behind. Forcing it each time would double the forces of an append.
            if (pending.hasComplete()) {
                failure.attempt("Cannot force the marker of the durable offset to disk", marker::force);
            }
            return durable.end();
        }
    }

    /** Writes the marker, without forcing it. The caller holds {@link #appending}. */
    private void writeMarker() throws IOException {
        marker.write(note());
    }

    /** Writes the marker if the committed offset has risen. The caller holds {@link #appending}. */
    private void writeCommitted() throws IOException {
        if (committedAndDurable() > marker.committed()) {
            writeMarker();
        }
    }

    private DurableMarker.Note note() {
        return new DurableMarker.Note(durable.end(), isLossy, diskSpace.isFull(), committedAndDurable());
    }

    private long committedAndDurable() {
        return Math.min(Math.max(marker.committed(), committed.getAsLong()), durable.boundary());
    }

    // Reading

    @Override
    public Records read(long from, int maxEntries, int maxBytes) {
        if (from < 0) {
            throw new IndexOutOfBoundsException("Offsets start at 0, not at " + from);
        }
        return readFiles(from, () -> view.read(from, maxEntries, maxBytes));
    }

    @Override
    public long appendBoundaryAtOrBefore(long offset) {
        Prefix forced = durable;
        if (offset >= forced.boundary() && offset <= forced.end()) {
            return forced.boundary();
        }
        return readFiles(offset, () -> view.appendBoundaryAtOrBefore(offset));
    }

    @Override
    public OptionalLong epochAt(long offset) {
        OptionalLong epoch = view.epochAt(offset);
        checkReadable();
        return epoch;
    }

    /** Runs a read. A failed read becomes the failure of the log. */
    private <T> T readFiles(long from, ReadView.Reading<T> reading) {
        checkReadable();
        try {
            T read = reading.read();
            checkReadable(); // discards the result if the log was closed meanwhile
            return read;
        } catch (DamagedRecordException e) {
            throw failure.damaged(e);
        } catch (IOException e) {
            throw failure.failed("Reading from offset " + from + " on failed in " + disk.locate(""), e);
        }
    }

    /** @throws StorageException if entries are damaged, or no segments are open */
    private void checkReadable() {
        StorageException found = failure.get();
        if (found != null && (found.isDamage() || view.segments() == null)) {
            throw found;
        }
    }

    /**
     * Reads every segment and verifies every record. {@link #failure} returns the damage that is found.
     *
     * @param read receives the number of bytes after each read; may wait, so that other threads can read as well
     */
    public void verify(IntConsumer read) {
        Segments open = view.segments();
        if (failure.get() != null || open == null) {
            return;
        }
        for (Segment segment : open.all()) {
            if (failure.get() == null) {
                try {
                    view.verify(segment, read);
                } catch (DamagedRecordException e) {
                    failure.damaged(e);
                } catch (IOException e) {
                    failure.failed("Reading " + segment.locate(disk) + " failed", e);
                }
            }
        }
    }

    /**
     * Looks for files that another program has changed, and stores the committed offset. A small file is written again at once. A changed
     * segment becomes the {@link #failure}, which {@link #reopen} mends. Call it about once a second, from one thread at a time.
     *
     * @return whether this call has found a changed segment
     */
    public boolean inspect() {
        if (failure.get() != null) {
            return false;
        }
        try {
            if (isSuspect()) {
                checkFiles();
            }
            if (committedAndDurable() > marker.committed()) {
                synchronized (appending) {
                    failure.check();
                    failure.attempt(MARKER_FAILED, this::writeCommitted);
                }
            }
        } catch (StorageException e) {
            LOG.log(FINE, "The log has failed", e);
        }
        return watch.hasFinding();
    }

    /** Takes no lock, so appends and forces continue. */
    private boolean isSuspect() {
        Segments open = view.segments();
        try {
            return open != null
                    && (watch.suspects(open)
                            || !marker.isIntact()
                            || open.start().isLostFrom(disk));
        } catch (TooManyFilesException e) {
            return false; // the next inspection looks again
        } catch (IOException e) {
            return true;
        }
    }

    private void checkFiles() {
        synchronized (forcing) {
            synchronized (appending) {
                failure.check();
                failure.attemptOrReject("The files of the log are not in order", () -> {
                    watch.check(view.segments());
                    restoreFiles();
                });
            }
        }
    }

    /** Writes back what another program has removed, as far as this process still has it. The caller holds both locks. */
    private void restoreFiles() throws IOException {
        Segments open = view.segments();
        if (open == null) {
            return;
        }
        disk.requireOwn();
        watch.save(open);
        if (open.start().isLostFrom(disk)) {
            open.start().store(disk);
            notices.add(disk.locate(Start.NAME) + RESTORED);
        }
        if (!marker.isIntact()) {
            marker.restore(note());
            notices.add(disk.locate(DurableMarker.NAME) + RESTORED);
        }
    }

    // Truncating and resetting

    @Override
    public void truncate(long end) {
        synchronized (forcing) {
            synchronized (appending) {
                failure.check();
                if (end < view.start()) {
                    throw new IllegalArgumentException(
                            "A log that starts at offset " + view.start() + " cannot end at " + end);
                }
                if (end < view.end()) {
                    saveFrom(end);
                    failure.attempt("Cannot truncate the log", () -> removeFrom(end));
                }
            }
        }
    }

    @Override
    public void rewind(long end) {
        synchronized (forcing) {
            synchronized (appending) {
                failure.check();
                try {
                    failure.attempt("Cannot rewind the log to offset " + end, () -> {
                        if (erased.until() > end) {
                            erased.forget();
                        }
                        removeFrom(Math.clamp(end, view.start(), view.end()));
                    });
                } finally {
                    incarnation = incarnation + 1;
                }
            }
        }
    }

    /** Copies the entries from an offset to a separate file before they are removed from the log. */
    private void saveFrom(long from) {
        failure.attemptOrReject("Cannot save the end of the log before truncating it", () -> {
            Truncation truncation = view.segments().truncation(from);
            if (!diskSpace.sufficesForCopy(truncation.sizeInBytes())) {
                throw full();
            }
            try {
                notices.add(truncation.save());
            } catch (NoSpaceException e) {
                throw full();
            }
        });
    }

    /**
     * Removes the entries from an offset; durable on return. Lowers the marker first: after a crash, a marker above the
     * end would mean that forced entries were lost. The caller holds both locks.
     */
    private void removeFrom(long newEnd) throws IOException, DamagedRecordException {
        Truncation truncation = view.segments().truncation(newEnd);
        boundary = view.segments().appendBoundaryAtOrBefore(newEnd);
        if (newEnd < durable.end()) {
            durable = new Prefix(newEnd, boundary);
        }
        writeMarker();
        marker.force();
        forget(truncation, newEnd);
        truncation.apply();
        diskSpace.queryAgain();
    }

    /** Truncates in memory, so that no reader uses the part of the files that is removed next. */
    private void forget(Truncation truncation, long newEnd) {
        long removed = truncation.sizeInBytes();
        view.truncate(truncation, newEnd);
        sizeInBytes = sizeInBytes - removed;
    }

    @Override
    public void resetTo(long start, long epoch, long committed) {
        synchronized (forcing) {
            synchronized (appending) {
                failure.check();
                long uncommitted = Math.max(view.start(), committed);
                if (uncommitted < view.end()) {
                    saveFrom(uncommitted);
                }
                try {
                    failure.attempt("Cannot reset the log to offset " + start, () -> reset(new Start(start, epoch)));
                } finally {
                    incarnation = incarnation + 1;
                }
            }
        }
    }

    /**
     * Replaces all segments with an empty one. After a crash between any two steps the log has no gaps, and the marker
     * is not too high, because entries from the new start are removed before it is stored.
     */
    private void reset(Start next) throws IOException, DamagedRecordException {
        erased.forget();
        long kept = Math.max(view.start(), Math.min(next.offset(), view.end()));
        boolean isHigher = next.offset() >= view.start();
        durable = new Prefix(Math.min(durable.end(), next.offset()), Math.min(durable.boundary(), next.offset()));
        removeFrom(kept);
        if (isHigher) {
            next.store(disk);
        }
        Segments before = view.segments();
        view.close();
        before.delete();
        if (!isHigher) {
            next.store(disk);
        }
        Segments empty = new Segments(disk, next);
        empty.roll();
        boundary = next.offset();
        show(empty);
        writeMarker();
    }

    // Trimming and erasing

    @Override
    public void trim(long start) {
        synchronized (forcing) {
            failure.check();
            if (start > durable.end()) {
                throw new IllegalArgumentException(
                        "A log that is durable up to offset " + durable.end() + " cannot start at " + start);
            }
            if (start <= view.start()) {
                return;
            }
            // The start is stored first: if a crash leaves trimmed files, they are deleted when the log is opened.
            Start next = new Start(start, view.epochBefore(start));
            storeStart(next);

            Segments segments = view.segments();
            int bytesBefore = segments.bytesBefore(start);
            List<Segment> trimmed;
            synchronized (appending) {
                if (start == view.end()) {
                    replaceActive();
                }
                boundary = Math.max(boundary, start);
                durable = new Prefix(durable.end(), Math.max(durable.boundary(), start));
                trimmed = view.trim(next);
                sizeInBytes = segments.sizeInBytes(bytesBefore);
            }
            failure.attempt("Cannot delete trimmed segments", () -> segments.delete(trimmed));

            boolean shouldCompact = failure.query(DiskSpace.QUERY_FAILED, () -> shouldCompact(segments));
            synchronized (appending) {
                if (shouldCompact) {
                    failure.attempt("Cannot free the disk space of trimmed entries", () -> {
                        compact(segments);
                        segments.delete(view.trim(next));
                    });
                }
                diskSpace.queryAgain();
            }
        }
    }

    private void storeStart(Start next) {
        failure.attemptOrReject("Cannot store the start offset of the log", () -> {
            try {
                next.store(disk);
            } catch (NoSpaceException e) {
                throw new LogFullException(
                        e.getMessage() + "; the log was not trimmed, because its new start offset cannot be stored");
            }
        });
    }

    /**
     * Starts a new segment, because the active one has no remaining entries. On a small disk the active segment may
     * occupy all space, so that no append would ever complete it.
     */
    private void replaceActive() {
        failure.attempt("Cannot create a new segment in " + disk.locate(""), () -> {
            try {
                view.segments().rollIfUsed();
            } catch (NoSpaceException | TooManyFilesException e) {
                notices.add(
                        "Trimmed entries still occupy disk space: a new segment does not fit (" + e.getMessage() + ")");
            }
        });
    }

    /**
     * Returns whether the disk is full, the first segment has more trimmed than remaining bytes, and the remaining
     * bytes can be copied. A segment can only be deleted as a whole, so a few entries may occupy the space of many.
     */
    private boolean shouldCompact(Segments segments) throws IOException {
        long start = segments.start().offset();
        long trimmed = segments.bytesBefore(start);
        long kept = segments.of(start).size() - trimmed;
        return trimmed > kept && diskSpace.isShort() && diskSpace.sufficesForCopy(kept);
    }

    /**
     * Rewrites the first segment without its trimmed entries, on a full disk. That segment may be the active one, so the
     * caller holds {@link #appending}. If the disk is too full or an entry cannot be read, the segments stay as they are.
     */
    private void compact(Segments segments) throws IOException {
        long start = segments.start().offset();
        SegmentRewrite rewrite =
                new SegmentRewrite(disk, SegmentRewrite.COMPACTING, segments.of(start), start, new Erasures());
        try {
            rewrite.copy(bytes -> {});
        } catch (IOException | DamagedRecordException e) {
            rewrite.discard();
            return;
        }
        segments.add(rewrite.install(), false);
    }

    @Override
    public long[] erasures(long from, long until) {
        return view.erasures(from, until);
    }

    @Override
    public long erasedUntil() {
        return erased.until();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Rewrites one file after the other, and so needs the space for one copy.
     */
    @Override
    public ErasePlan.Result erase(ErasePlan plan) {
        long[] copied = {0};
        try {
            disk.delete(SegmentRewrite.ERASING); // of a process that was killed
            long next = view.start();
            do {
                if (!rewriteIfNeeded(next, plan, bytes -> copied[0] += bytes)) {
                    return new ErasePlan.Result(copied[0], false);
                }
                synchronized (appending) {
                    failure.check();
                    next = view.start() > next ? view.start() : view.segments().firstAfter(next);
                }
            } while (next < plan.until());
            kept.erase(Math.max(plan.until(), erased.until()), plan.pace());
            return new ErasePlan.Result(copied[0], markErased(plan));
        } catch (DamagedRecordException e) {
            reportIfDamaged(e.offset());
        } catch (IOException | IndexOutOfBoundsException | StorageException | TrimmedException e) {
            // The segment was trimmed or truncated meanwhile, or other reads and writes report the failure.
            LOG.log(FINE, "A segment is not rewritten yet", e);
        }
        return new ErasePlan.Result(copied[0], false);
    }

    /** Returns whether a file that is no segment is known to have no message that the segments have lost to an erasure or a trim. */
    public boolean isErased(String keptFile) {
        try {
            return kept.isErased(keptFile, erased.until());
        } catch (StorageException e) {
            return false;
        }
    }

    /** A rewrite reads without a lock, so a truncation can look like damage. A normal read knows the difference. */
    private void reportIfDamaged(long offset) {
        try {
            read(Math.max(offset, view.start()), 1, 1);
        } catch (StorageException | TrimmedException e) {
            LOG.log(FINE, "A segment is not rewritten before its repair", e);
        }
    }

    /**
     * Rewrites the segment of an offset if it has trimmed entries or selected messages.
     *
     * @return false if the disk is too full, or the log has changed so that the plan must be repeated
     */
    private boolean rewriteIfNeeded(long offset, ErasePlan plan, IntConsumer copied)
            throws IOException, DamagedRecordException {
        Segment old;
        SegmentRewrite rewrite;
        long changes;
        synchronized (appending) {
            failure.check();
            if (incarnation != plan.incarnation()) {
                return false;
            }
            long start = view.start();
            old = view.segments().of(Math.max(offset, start));
            if (old.end() == start && old.equals(view.segments().active())) {
                view.segments().rollIfUsed(); // the trim had no space for that
            }
            rewrite = new SegmentRewrite(disk, SegmentRewrite.ERASING, old, start, plan.erasures());
            changes = view.changes();
        }
        if (!rewrite.isNeeded(plan)) {
            return true;
        }
        if (disk.usableBytes() < 2 * limits.reserveBytes() + old.size()) {
            return false;
        }
        try {
            // Without a lock, so appends and forces continue.
            rewrite.copy(plan.pace());
            for (int i = 0; i < CATCH_UPS && rewrite.missingBytes() > LAST_COPY_BYTES; i++) {
                rewrite.copy(bytes -> {});
            }
            if (!installIfCurrent(rewrite, old, changes)) {
                return false;
            }
        } finally {
            rewrite.discard();
        }
        old.close(); // without a lock, because this frees the space of the file
        copied.accept(rewrite.sizeInBytes());
        return true;
    }

    /**
     * Replaces a segment with its copy, unless the log was truncated or the segment was removed during the copy.
     *
     * @param changes of the view before the copy
     */
    private boolean installIfCurrent(SegmentRewrite rewrite, Segment old, long changes)
            throws IOException, DamagedRecordException {
        synchronized (forcing) {
            synchronized (appending) {
                Segments segments = view.segments();
                if (failure.get() != null || view.changes() != changes || !segments.contains(old)) {
                    return false;
                }
                if (rewrite.missingBytes() > 0) {
                    rewrite.copy(bytes -> {});
                }
                failure.attemptOrReject("Cannot replace " + old.locate(disk), () -> {
                    if (rewrite.sizeInBytes() > 0) { // otherwise the next segment has the same name
                        boolean wasSealed = segments.isSealed(old);
                        Segment copy = rewrite.install();
                        view.replace(copy);
                        if (wasSealed) {
                            segments.seal(copy);
                        }
                    }
                    segments.delete(view.trim(segments.start()));
                });
                sizeInBytes = segments.sizeInBytes(segments.bytesBefore(view.start()));
                diskSpace.queryAgain();
                return true;
            }
        }
    }

    /** @return false if a repair or a reset may have brought messages back meanwhile */
    private boolean markErased(ErasePlan plan) throws IOException {
        synchronized (forcing) {
            boolean isSameLog = failure.get() == null && incarnation == plan.incarnation();
            if (isSameLog) {
                erased.raise(plan.until());
            }
            return isSameLog;
        }
    }

    // Opening and closing

    /** Opens the files for the first time. Damage becomes the failure of the log, so that it can be repaired. */
    private void open() throws IOException {
        try {
            synchronized (appending) {
                load(OptionalLong.empty());
            }
        } catch (StorageException e) {
            failure.set(e);
        } catch (DamagedRecordException e) {
            failure.damaged(e);
        } catch (IOException e) {
            closeFiles();
            throw e;
        }
    }

    /**
     * Opens the segments, makes all of their entries durable, stores the marker, and shows the segments to readers.
     *
     * @param known the offset up to which this process has forced the log, and at which a longer log is truncated;
     *     empty at the start of a process
     */
    private void load(OptionalLong known) throws IOException, DamagedRecordException {
        Optional<DurableMarker.Note> note = marker.read();
        Start start = Start.read(disk);
        OptionalLong noted = known;
        if (known.isEmpty() && note.isPresent()) {
            noted = OptionalLong.of(note.get().durable());
            diskSpace.setFull(note.get().isFull());
        }
        LocalizedNames.replace(disk, start, noted, progress, notices::add);
        Segments opened = LogRecovery.run(disk, start, noted, progress, notices::add);
        try {
            if (known.isPresent()) {
                opened.truncate(Math.max(start.offset(), known.getAsLong()));
                opened.rollIfUsed();
            }
            if (shouldCompact(opened)) {
                compact(opened);
            }
            opened.delete(opened.trim(start));
            if (opened.end() < erased.until()) {
                erased.forget(); // the lost entries may come back from a node that has not erased them yet
            }
            opened.writeAgain(noted.orElse(0));
            opened.pendingForce().force();

            boolean wasLossy = note.filter(DurableMarker.Note::isLossy).isPresent();
            isLossy = isLossy || wasLossy || noted.orElse(0) > opened.end();
            if (noted.isEmpty()
                    && (wasUsed
                            || opened.end()
                                    > 0)) { // no crash leaves that, because the marker is forced before the first
                // append
                notices.add(disk.locate(DurableMarker.NAME)
                        + " is missing or damaged, so the log may lack its newest entries");
                isLossy = true;
            }

            ReadView all = new ReadView(); // distinguishes damaged entries from trimmed ones and from disk failures
            all.show(opened);
            boundary = all.appendBoundaryAtOrBefore(opened.end());
            long stored =
                    Math.min(boundary, note.map(DurableMarker.Note::committed).orElse(0L));
            marker.write(new DurableMarker.Note(opened.end(), isLossy, diskSpace.isFull(), stored));
            marker.force();
        } catch (Throwable e) {
            opened.close();
            throw e;
        }
        show(opened);
    }

    /** Replaces the open segments with others whose entries are all forced. */
    private void show(Segments opened) throws IOException {
        Segments before = view.segments();
        durable = new Prefix(opened.end(), boundary);
        sizeInBytes = opened.sizeInBytes(opened.bytesBefore(opened.start().offset()));
        view.show(opened);
        if (before != null) {
            before.close();
        }
    }

    /** Forces all entries if the storage works, and closes the files; the disk remains open. */
    @Override
    public void close() throws IOException {
        try {
            if (failure.get() == null) {
                force();
                marker.force();
            }
        } finally {
            synchronized (forcing) {
                synchronized (appending) {
                    saveBeforeClose();
                    failure.failed("The log is closed", new IOException("the node is stopping"));
                    closeFiles();
                }
            }
        }
    }

    /** The system frees a deleted file when it is closed. */
    private void saveBeforeClose() {
        try {
            if (failure.get() == null) {
                checkFiles();
            }
        } catch (StorageException e) {
            notices.add(e.getMessage());
        }
        try {
            restoreFiles();
        } catch (IOException e) {
            notices.add("Cannot write deleted files back: " + e.getMessage());
        }
    }

    private void closeFiles() throws IOException {
        isClosed = true;
        Segments closing = view.segments();
        view.close();
        marker.close();
        if (closing != null) {
            closing.close();
        }
    }

    // Recovering from a failure

    /**
     * Reopens and checks the files after a failure. Removes entries that were not forced: the system may return them
     * although they are not on the disk. If forced entries are missing, appends are refused until {@link #acceptLoss}.
     *
     * @throws StorageException if the storage still fails
     */
    public void reopen() {
        synchronized (forcing) {
            synchronized (appending) {
                StorageException found = failure.get();
                if (found == null) {
                    return;
                }
                if (found.isDamage() || isClosed) {
                    throw found;
                }
                try {
                    failure.attempt("Cannot reopen the log in " + disk.locate(""), () -> {
                        restoreFiles();
                        hideAfterDurable();
                        load(knownEnd());
                    });
                } finally {
                    incarnation = incarnation + 1;
                }
                loss = findLoss();
                failure.set(loss);
            }
        }
    }

    /** Hides entries that were not forced from readers, because {@link #load} may remove them from the files. */
    private void hideAfterDurable() {
        if (view.segments() == null) {
            return;
        }
        try {
            Truncation truncation = view.segments().truncation(durable.end());
            forget(truncation, durable.end());
            truncation.closeRemoved();
        } catch (DamagedRecordException | IOException e) {
            view.hide(durable.end()); // The files have changed; reopening them determines how.
        }
    }

    /** The offset up to which this process has forced the log; empty if no segments are open, as after a failed reset. */
    private OptionalLong knownEnd() {
        return view.segments() == null ? OptionalLong.empty() : OptionalLong.of(durable.end());
    }

    private StorageException findLoss() {
        return isLossy
                ? StorageException.failed(
                        "The log ends at offset " + view.end(),
                        new IOException("entries that were durable are missing"))
                : null;
    }

    /**
     * Accepts appends again after a loss. The caller must have ensured that this node does not count as having the lost
     * entries.
     */
    public void acceptLoss() {
        synchronized (forcing) {
            if (isLossy) {
                failure.attempt(MARKER_FAILED, () -> {
                    synchronized (appending) {
                        isLossy = false;
                        writeMarker();
                    }
                    marker.force();
                });
                if (failure.get() == loss) {
                    failure.set(null);
                }
            }
        }
    }

    /** Returns whether the failure is a damaged segment that {@link #repair} may repair. */
    public boolean isRepairable() {
        StorageException found = failure.get();
        return found != null && found.damagedSegment().isPresent();
    }

    /**
     * Repairs a damaged segment with the entries of other nodes, and reopens the log. Until then, reads and appends are
     * refused. If no other node knows further committed entries, the log ends there.
     *
     * @param committed all entries below must exist after the repair
     * @param incomplete runs before the log is truncated, to record that entries were lost
     * @throws IOException if no other node has the damaged entries; no file was changed
     * @throws StorageException if the storage fails, or has further damage
     */
    public void repair(long committed, Runnable incomplete, RepairSource source) throws IOException {
        StorageException found = failure.get();
        if (!isRepairable()) {
            return;
        }
        long damaged = found.damagedSegment().orElseThrow();
        Repair repair;
        // Waits for a trim that started before the damage was found, because it changes files. The failure refuses
        // every later trim.
        synchronized (forcing) {
            synchronized (appending) {
                restoreFiles();
                repair = new Repair(disk, damaged, limits, this::hadEntry);
            }
        }
        try {
            // Without a lock: two nodes may repair each other, and each needs its locks to answer in readIntact.
            repair.write(committed, source);
        } catch (StorageException e) {
            failure.set(e); // earlier damage must be repaired first
            throw e;
        }
        if (repair.truncates()) {
            incomplete.run();
        }
        synchronized (forcing) {
            synchronized (appending) {
                install(repair, found);
            }
        }
    }

    /**
     * Installs the repaired segment. After a failure the damage remains the reported failure, so the repair is
     * repeated.
     */
    private void install(Repair repair, StorageException found) {
        try {
            OptionalLong known = knownEnd();
            erased.forget(); // the other node may not have erased its entries yet
            notices.add(repair.install());
            load(known);
        } catch (IOException e) {
            throw StorageException.failed("Cannot repair the log in " + disk.locate(""), e);
        } catch (DamagedRecordException e) {
            throw failure.damaged(e);
        } catch (StorageException e) {
            if (e.isDamage()) {
                failure.set(e);
            }
            throw e;
        } finally {
            incarnation = incarnation + 1;
        }
        loss = findLoss();
        if (failure.get() == found) {
            failure.set(loss); // otherwise more damage was found meanwhile
        }
    }

    @Override
    public Records readIntact(long from, long previousEpoch, int maxEntries, int maxBytes) {
        // Both locks, because this node's own repair may replace the files.
        synchronized (forcing) {
            synchronized (appending) {
                StorageException found = failure.get();
                if (found == null || !found.isDamage()) {
                    return Records.empty(from);
                }
                try {
                    return new IntactRecords(disk, this::hadEntry).read(from, previousEpoch, maxEntries, maxBytes);
                } catch (IOException | StorageException e) {
                    return Records.empty(from); // the damage remains the reported failure
                }
            }
        }
    }

    /** Checks the index, which is in memory while the log is open. */
    private boolean hadEntry(long offset, long epoch) {
        return view.epochAt(offset).equals(OptionalLong.of(epoch));
    }
}
