package io.replicatedlog.streams;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.Disk;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.WakeableTask;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The streams of this node's log: entries that carry the same name, in the order of the log. Only committed entries count.
 *
 * <p>Keeps their index up to date. Thread-safe.
 */
public final class NamedStreams {

    private static final Logger LOG = Logger.getLogger(NamedStreams.class.getName());

    /** The offsets that are kept in memory before they go to a file. */
    private static final int PART_ENTRIES = 1 << 20;

    /** The entries that can be read while others wait. */
    private static final int FEW_ENTRIES = 100_000;

    private final Log log;
    private final StreamIndex index;
    private final WaitingReaders readers;
    private final Runnable extendIndex;

    /**
     * @param readers where readers of streams wait; knows the end of the committed entries
     * @param logId the id of the log; empty while it is unknown
     * @param disk for the index of older entries; empty for a log in memory
     * @param maxStreams above this number, new names are refused
     * @param executor may wait for the disk
     */
    public NamedStreams(
            Log log,
            WaitingReaders readers,
            Supplier<Optional<UUID>> logId,
            Optional<Disk> disk,
            int maxStreams,
            Executor executor) {
        this.log = log;
        this.readers = readers;
        this.index = new StreamIndex(
                log,
                () -> readers.end(ReadLevel.COMMITTED),
                logId,
                disk,
                new StreamIndex.Limits(maxStreams, PART_ENTRIES),
                (name, offset) -> readers.reached(name, offset + 1));
        this.extendIndex = new WakeableTask(executor, this::follow)::wake;
    }

    /**
     * Reads the names of new committed entries, unless another thread is doing that. Call it regularly, so that little is left when
     * somebody asks.
     */
    public void follow() {
        try {
            index.tryExtend();
        } catch (StorageException e) {
            LOG.log(
                    FINE,
                    "The streams of new entries are not known yet; the node reports the failure of its storage",
                    e);
        }
    }

    /**
     * As {@link #follow}, if that takes a moment only. Call it before entries are trimmed: otherwise a reader of a quiet stream could not be
     * told later that it has missed nothing.
     */
    public void beforeTrim() {
        if (readers.end(ReadLevel.COMMITTED) - index.end() <= FEW_ENTRIES) {
            follow();
        }
    }

    /** Calls {@link #follow} soon, on another thread. */
    public void wake() {
        extendIndex.run();
    }

    /** One stream, to read or follow it. An unknown stream is empty. */
    public EntrySource named(String name) {
        return new NamedStream(name, log, index, readers, extendIndex);
    }

    /** Lists streams with entries, in the order of their names, after the name {@code after}. */
    public List<StreamSummary> list(String prefix, String after, int most) {
        index.extend();
        return index.list(prefix, after, most);
    }

    /** Closes the files. */
    public void close() {
        index.close();
    }

    // --- for the primary

    /** As {@link #follow}, but waits for another thread that is doing that, and reports a failure of the storage. */
    public void catchUp() {
        index.extend();
    }

    /** All committed entries below this offset are known by their streams; -1 while the streams are those of a replaced log. */
    public long knownEnd() {
        return index.end();
    }

    /** The last committed entry of a stream that is known; for an unknown stream, an offset above which it has no entry. */
    public long lastKnown(String name) {
        return index.last(name);
    }

    public boolean isKnown(String name) {
        return index.isKnown(name);
    }

    /** Forgets the names of streams whose entries are all trimmed. */
    public void forgetTrimmed() {
        index.forgetTrimmed();
    }

    /** The number of names that are kept in memory. */
    public int count() {
        return index.count();
    }
}
