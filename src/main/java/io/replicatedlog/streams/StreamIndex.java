package io.replicatedlog.streams;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.log.Disk;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.LogPages;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The offsets of all committed entries by their stream. The newest offsets are in memory; older ones are in {@link StreamPart}s, if the
 * log is in files. The names, with the first and the last offset of each, are always in memory.
 *
 * <p>Thread-safe. One thread at a time reads the log or writes a part, and holds no lock that others need meanwhile. Everything else is
 * guarded by the monitor.
 */
final class StreamIndex {

    private static final Logger LOG = Logger.getLogger(StreamIndex.class.getName());

    /** The number of bytes of records after which a part is written, so that a restart reads no more of the log again. */
    private static final long PART_BYTES = 256L << 20;

    private final Log log;
    private final LongSupplier committedEnd;
    private final Supplier<Optional<UUID>> logId;

    /** Empty for a log in memory. */
    private final Optional<StreamFiles> files;

    private final Limits limits;
    private final ObjLongConsumer<String> arrivals;

    /** Held by the thread that extends the index. */
    private final ReentrantLock extending = new ReentrantLock();

    /** Written under {@link #extending}. */
    private boolean hasFailed;

    private volatile boolean isLoaded;
    private volatile boolean isClosed;

    /** Read without a lock; changed under the monitor. */
    private final Map<String, KnownStream> streams = new ConcurrentHashMap<>();

    /** The names of all streams. Guarded by the monitor, as everything below. */
    private final TreeSet<String> names = new TreeSet<>();

    /** In the order of the log, without gaps; each one is immutable. */
    private List<StreamPart> parts = List.of();

    private volatile UUID id = new UUID(0, 0);

    /** The entries in {@code [recentFrom, end)} are in memory. */
    private long recentFrom;

    /** Written after the streams below it: the primary reads both without a lock, to check conditions. */
    private volatile long end;

    private long epoch;
    private int recentEntries;
    private long recentBytes;

    /** Trimmed entries below this offset may have been in any stream. */
    private long knownFrom;

    /** A stream that is not known has no entry above this offset. */
    private volatile long forgotten = -1;

    /** The start of the log when trimmed streams were last removed. */
    private long sweptTo;

    private static final class KnownStream {
        private final long first;
        private volatile long last;

        /** The last offset in parts that were deleted; -1 for none. */
        private long deleted = -1;

        private final Offsets recent = new Offsets();

        private KnownStream(long first) {
            this.first = first;
            this.last = first;
        }
    }

    /**
     * Limits of memory.
     *
     * @param streams the number of names above which trimmed streams are forgotten
     * @param partEntries the number of offsets after which a part is written
     */
    record Limits(int streams, int partEntries) {}

    /**
     * @param committedEnd the end of the committed entries of this node
     * @param logId the id of the log; empty while it is unknown
     * @param disk for parts; empty to keep all offsets in memory
     * @param arrivals receives each new entry of a stream, in order
     */
    StreamIndex(
            Log log,
            LongSupplier committedEnd,
            Supplier<Optional<UUID>> logId,
            Optional<Disk> disk,
            Limits limits,
            ObjLongConsumer<String> arrivals) {
        this.log = log;
        this.committedEnd = committedEnd;
        this.logId = logId;
        this.files = disk.map(directory -> new StreamFiles(directory, log));
        this.limits = limits;
        this.arrivals = arrivals;
    }

    /** All committed entries below this offset are in the index; -1 while it has entries of a log that was replaced. */
    long end() {
        boolean isReplaced = isOfReplacedLog();
        long known = end;
        return isReplaced && known > 0 ? -1 : known;
    }

    private boolean isOfReplacedLog() {
        return logId.get().filter(now -> !now.equals(id)).isPresent();
    }

    /**
     * Adds the entries that were committed since the last call; waits if another thread is doing that.
     *
     * @return {@link #end}, at least the committed end at the time of the call, unless the log was replaced meanwhile
     * @throws StorageException if the log cannot be read
     */
    long extend() {
        long wanted = committedEnd.getAsLong();
        if (isCurrent(wanted)) {
            return wanted;
        }
        extending.lock();
        try {
            return extend(wanted);
        } finally {
            extending.unlock();
        }
    }

    /** As {@link #extend}, unless another thread is doing that. */
    void tryExtend() {
        long wanted = committedEnd.getAsLong();
        if (!isCurrent(wanted) && extending.tryLock()) {
            try {
                extend(wanted);
            } finally {
                extending.unlock();
            }
        }
    }

    private long extend(long asked) {
        try {
            follow();
            long wanted = Math.min(asked, committedEnd.getAsLong()); // lower if the log was replaced meanwhile
            while (end < wanted && !isClosed) {
                Records page = LogPages.next(log, end, wanted);
                if (page.isEmpty()) {
                    break;
                }
                add(page);
                if (recentEntries >= limits.partEntries() || recentBytes >= PART_BYTES) {
                    files.ifPresent(this::writePart);
                }
            }
            return end;
        } catch (TrimmedException e) {
            return end; // the next call follows the log
        }
    }

    private synchronized boolean isCurrent(long wanted) {
        return isLoaded
                && !isOfReplacedLog()
                && end == wanted
                && epoch == log.epochBefore(end)
                && !hasTrimmed(log.start());
    }

    /** Returns whether the index has offsets that it can delete, because they are below the start of the log. */
    private boolean hasTrimmed(long start) {
        return parts.isEmpty()
                ? files.isEmpty() && start > recentFrom
                : parts.get(0).range().end() <= start;
    }

    /** Starts again if the log was replaced, and forgets what it has trimmed. */
    private void follow() {
        UUID now = logId.get().orElse(id);
        if (!isLoaded) {
            files.flatMap(stored -> stored.load(now)).ifPresentOrElse(this::open, () -> startOver(now));
            isLoaded = true;
        }
        boolean isSame = now.equals(id) && end >= log.start() && end <= log.end() && epoch == log.epochBefore(end);
        if (!isSame) {
            startOver(now);
        }
        deleteTrimmedParts();
    }

    private void startOver(UUID now) {
        List<StreamPart> old;
        synchronized (this) {
            old = parts;
            parts = List.of();
            recentFrom = log.start();
            forgotten = recentFrom - 1; // before a stream becomes unknown
            streams.clear();
            names.clear();
            end = recentFrom;
            epoch = log.epochBefore(end);
            knownFrom = end;
            sweptTo = 0;
            id = now;
            recentEntries = 0;
            recentBytes = 0;
        }
        files.ifPresent(stored -> old.forEach(stored::delete));
    }

    private void add(Records page) {
        String[] named = new String[page.count()];
        for (int i = 0; i < named.length; i++) {
            named[i] = page.streamAt(page.first() + i);
        }
        synchronized (this) {
            for (int i = 0; i < named.length; i++) {
                if (named[i] != null) {
                    add(named[i], page.first() + i);
                }
            }
            recentBytes += page.sizeInBytes();
            epoch = page.epochAt(page.end() - 1);
            end = page.end();
        }
        for (int i = 0; i < named.length; i++) {
            if (named[i] != null) {
                arrivals.accept(named[i], page.first() + i);
            }
        }
    }

    private void add(String name, long offset) {
        KnownStream stream = streams.get(name);
        if (stream == null) {
            makeRoom();
            stream = new KnownStream(offset);
            stream.deleted = forgotten; // it may have been known before
            streams.put(name, stream);
            names.add(name);
        }
        stream.last = offset;
        stream.recent.add(offset);
        recentEntries++;
    }

    private void makeRoom() {
        if (streams.size() >= limits.streams()) {
            forgetTrimmed();
        }
    }

    /** Forgets the streams whose entries are all trimmed. */
    synchronized void forgetTrimmed() {
        long start = log.start();
        if (start > sweptTo) {
            sweptTo = start;
            streams.values().removeIf(stream -> {
                boolean isTrimmed = stream.last < start;
                forgotten = isTrimmed ? Math.max(forgotten, stream.last) : forgotten;
                return isTrimmed;
            });
            names.retainAll(streams.keySet());
        }
    }

    // --- parts

    private synchronized void open(StreamFiles.Content content) {
        List<StreamPart> found = content.parts();
        StreamCatalogue catalogue = content.catalogue();
        StreamPart.Range last = found.get(found.size() - 1).range();
        parts = List.copyOf(found);
        id = last.log();
        recentFrom = last.end();
        epoch = last.epoch();
        long first = found.get(0).range().first();
        // Parts that were deleted after the catalogue was written are not in it.
        knownFrom = first == catalogue.first() ? catalogue.knownFrom() : first;
        forgotten = Math.max(catalogue.forgotten(), knownFrom - 1);
        for (StreamCatalogue.Known known : catalogue.streams()) {
            KnownStream stream = new KnownStream(known.first());
            stream.last = known.last();
            stream.deleted = known.deleted();
            streams.put(known.name(), stream);
            names.add(known.name());
        }
        end = last.end();
    }

    /** Moves the newest offsets into a file. After a failure they stay in memory, and a later call tries again. */
    private void writePart(StreamFiles stored) {
        Map<String, Offsets> recent = new HashMap<>();
        StreamPart.Range range;
        synchronized (this) {
            streams.forEach((name, stream) -> {
                if (stream.recent.count() > 0) {
                    recent.put(name, stream.recent);
                }
            });
            range = new StreamPart.Range(id, recentFrom, end, epoch);
        }
        try {
            StreamPart written = stored.write(range, recent); // only this thread changes the offsets
            synchronized (this) {
                List<StreamPart> all = new ArrayList<>(parts);
                all.add(written);
                parts = List.copyOf(all);
                recent.values().forEach(Offsets::clear);
                recentFrom = end;
            }
            stored.write(catalogue());
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.log(WARNING, "Cannot write the index of streams; it stays in memory: " + e.getMessage());
            }
            hasFailed = true;
        }
        recentEntries = 0;
        recentBytes = 0;
    }

    private synchronized StreamCatalogue catalogue() {
        List<StreamCatalogue.Known> known = new ArrayList<>(streams.size());
        streams.forEach((name, stream) ->
                known.add(new StreamCatalogue.Known(name, stream.first, stream.last, stream.deleted)));
        return new StreamCatalogue(id, parts.get(0).range().first(), recentFrom, knownFrom, forgotten, known);
    }

    private void deleteTrimmedParts() {
        long start = log.start();
        List<StreamPart> trimmed =
                parts.stream().filter(part -> part.range().end() <= start).toList();
        if (!trimmed.isEmpty()) {
            trimmed.forEach(this::rememberLast);
            synchronized (this) {
                parts = List.copyOf(parts.subList(trimmed.size(), parts.size()));
            }
            trimmed.forEach(files.orElseThrow()::delete);
        }
        if (files.isEmpty() && start > recentFrom) {
            synchronized (this) {
                streams.values().forEach(stream -> {
                    int gone = stream.recent.below(start);
                    stream.deleted = gone > 0 ? stream.recent.get(gone - 1) : stream.deleted;
                    stream.recent.removeBelow(start);
                });
                recentFrom = start;
            }
        }
    }

    private void rememberLast(StreamPart part) {
        try {
            List<StreamSummary> content = part.summaries();
            synchronized (this) {
                content.forEach(one -> {
                    KnownStream stream = streams.get(one.name());
                    if (stream != null) {
                        stream.deleted = Math.max(stream.deleted, one.last());
                    }
                });
            }
        } catch (IOException e) {
            forgetBelow(part.range().end());
        }
    }

    /** Gives up the streams of trimmed entries below this offset, whose part is damaged. */
    private synchronized void forgetBelow(long offset) {
        knownFrom = Math.max(knownFrom, offset);
    }

    /**
     * Replaces a part that could not be read with one that is built from the log. The caller holds {@link #extending}.
     *
     * @return empty if its entries are trimmed
     */
    private Optional<StreamPart> rebuild(StreamPart damaged, IOException cause) throws IOException {
        StreamPart.Range range = damaged.range();
        while (!isClosed) {
            follow();
            if (!range.log().equals(id)) {
                throw new IOException("the log was replaced", cause);
            }
            if (range.end() <= log.start()) {
                return Optional.empty();
            }
            StreamPart current = parts.stream()
                    .filter(part -> part.range().end() == range.end())
                    .findAny()
                    .orElseThrow(() -> cause);
            if (!current.equals(damaged)) {
                return Optional.of(current);
            }
            files.orElseThrow().rebuild(damaged, cause).ifPresent(rebuilt -> replace(damaged, rebuilt));
        }
        throw cause;
    }

    private synchronized void replace(StreamPart damaged, StreamPart rebuilt) {
        parts = parts.stream()
                .map(part -> part.equals(damaged) ? rebuilt : part)
                .toList();
        if (rebuilt.range().first() > damaged.range().first()) {
            forgetBelow(rebuilt.range().first());
        }
    }

    // --- questions

    /** The number of names that are known. */
    int count() {
        return streams.size();
    }

    boolean isKnown(String name) {
        return streams.containsKey(name);
    }

    /** The last entry of a stream; for a stream that is not known, an offset above which it has no entry. */
    long last(String name) {
        KnownStream stream = streams.get(name);
        return stream == null ? forgotten : stream.last;
    }

    /**
     * The offsets of a stream in {@code [from, until)}, at most {@code most}.
     *
     * @throws StorageException if they cannot be read
     */
    long[] between(String name, long from, long until, int most) {
        List<StreamPart> older;
        long[] recent;
        synchronized (this) {
            KnownStream stream = streams.get(name);
            if (stream == null || stream.last < from) {
                return new long[0];
            }
            long first = Math.max(from, stream.first);
            older = parts.stream()
                    .filter(part -> part.range().end() > first && part.range().first() < until)
                    .toList();
            recent = stream.recent.between(from, until, most);
        }
        Offsets all = new Offsets();
        for (int i = 0; i < older.size() && all.count() < most; i++) {
            for (long offset : between(older.get(i), name, from, until, most - all.count())) {
                all.add(offset);
            }
        }
        for (int i = 0; i < recent.length && all.count() < most; i++) {
            all.add(recent[i]);
        }
        return all.between(from, until, most);
    }

    private long[] between(StreamPart part, String name, long from, long until, int most) {
        try {
            return part.between(name, from, until, most);
        } catch (IOException damage) {
            extending.lock();
            try {
                Optional<StreamPart> rebuilt = rebuild(part, damage);
                return rebuilt.isPresent() ? rebuilt.get().between(name, from, until, most) : new long[0];
            } catch (IOException e) {
                throw StorageException.failed("The index of streams can be neither read nor rebuilt", e);
            } finally {
                extending.unlock();
            }
        }
    }

    /** For all entries from this offset on, it is known whether they were in a stream, also after they were trimmed. */
    synchronized long knownFrom() {
        return knownFrom;
    }

    /** Returns whether a stream may have had an entry at or after {@code from} that has been trimmed. */
    boolean mayLack(String name, long from) {
        long start = log.start();
        if (from >= start) {
            return false;
        }
        List<StreamPart> older;
        synchronized (this) {
            KnownStream stream = streams.get(name);
            if (stream == null) {
                return from <= forgotten;
            }
            if (stream.last < from) {
                return false;
            }
            if (from < knownFrom || stream.deleted >= from || stream.recent.below(start) > stream.recent.below(from)) {
                return true;
            }
            older = parts;
        }
        try {
            for (StreamPart part : older) {
                if (part.range().first() < start && part.lastBelow(name, start).orElse(-1) >= from) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            synchronized (this) {
                if (older.equals(parts)) {
                    forgetBelow(start);
                    return true;
                }
            }
            return mayLack(name, from); // a part was deleted meanwhile
        }
    }

    /** Streams with entries, in the order of their names, from the first one after {@code after} with this prefix. */
    List<StreamSummary> list(String prefix, String after, int most) {
        long start = log.start();
        List<StreamSummary> found = new ArrayList<>();
        synchronized (this) {
            String from = after.compareTo(prefix) > 0 ? after : prefix;
            for (String name : names.tailSet(from, !from.equals(after))) {
                if (!name.startsWith(prefix) || found.size() == most) {
                    break;
                }
                KnownStream stream = streams.get(name);
                if (stream.last >= start) {
                    found.add(new StreamSummary(name, stream.first, stream.last));
                }
            }
        }
        return found.stream()
                .flatMap(one -> one.first() >= start
                        ? Stream.of(one)
                        : LongStream.of(between(one.name(), start, Long.MAX_VALUE, 1))
                                .mapToObj(first -> new StreamSummary(one.name(), first, one.last())))
                .toList();
    }

    /** Closes all files. */
    void close() {
        isClosed = true;
        extending.lock();
        try {
            parts.forEach(StreamFiles::close);
        } finally {
            extending.unlock();
        }
    }
}
