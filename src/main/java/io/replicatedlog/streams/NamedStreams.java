package io.replicatedlog.streams;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.Disk;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntriesReplacedException;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.TooManyReadersException;
import io.replicatedlog.runtime.WakeableTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The streams of this node's log: entries that carry the same name, in the order of the log. Only committed entries count.
 *
 * <p>Thread-safe. A reader that waits costs no thread, and is found by the name of its stream.
 */
public final class NamedStreams {

    private static final Logger LOG = Logger.getLogger(NamedStreams.class.getName());

    /** The offsets that are kept in memory before they go to a file. */
    private static final int PART_ENTRIES = 1 << 20;

    /** The entries that can be read while others wait. */
    private static final int FEW_ENTRIES = 100_000;

    /** The limits of the pages in which a whole stream is read. */
    private static final int PAGE_ENTRIES = 1_000;

    private static final int PAGE_BYTES = 256 * 1024;

    private final Log log;
    private final LongSupplier committedEnd;
    private final StreamIndex index;
    private final WakeableTask extension;
    private final int maxReaders;

    /** Guarded by the monitor, as everything below. */
    private final Map<String, List<Waiter>> waiting = new HashMap<>();

    /** Changes under the monitor; read without, because each append asks for it. */
    private volatile int size;

    private boolean isClosed;

    private record Waiter(long from, CompletableFuture<Void> future) {}

    /**
     * A part of a stream.
     *
     * @param next the offset from which the next page continues; above all entries of the stream that were examined
     */
    public record Page(List<Entry> entries, long next) {}

    /**
     * Limits of memory.
     *
     * @param streams above this number, new names are refused
     * @param readers how many readers may wait
     */
    public record Limits(int streams, int readers) {}

    /**
     * @param committedEnd the end of the committed entries of this node
     * @param logId the id of the log; empty while it is unknown
     * @param disk for the index of older entries; empty for a log in memory
     * @param executor may wait for the disk
     */
    public NamedStreams(
            Log log,
            LongSupplier committedEnd,
            Supplier<Optional<UUID>> logId,
            Optional<Disk> disk,
            Limits limits,
            Executor executor) {
        this.log = log;
        this.committedEnd = committedEnd;
        this.maxReaders = limits.readers();
        this.index = new StreamIndex(
                log, committedEnd, logId, disk, new StreamIndex.Limits(limits.streams(), PART_ENTRIES), this::arrived);
        this.extension = new WakeableTask(executor, this::follow);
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
        if (committedEnd.getAsLong() - index.end() <= FEW_ENTRIES) {
            follow();
        }
    }

    /** Calls {@link #follow} soon, on another thread. */
    public void wake() {
        extension.wake();
    }

    /** Wakes readers of streams with new entries. Call it when entries may have been committed; nearly free without readers. */
    public void moved() {
        if (size() > 0) {
            extension.wake();
        }
    }

    /**
     * Reads a stream.
     *
     * @param from the first offset
     * @param most at least 1
     * @param enoughBytes the page ends with the entry that reaches this total size of messages
     * @throws TrimmedException if the stream had entries from {@code from} on that were trimmed
     */
    public Page read(String name, long from, int most, long enoughBytes) {
        long end = index.extend();
        long start = log.start();
        requireKept(name, from);
        long[] offsets = index.between(name, Math.max(from, start), end, most);
        if (log.start() > start) {
            requireKept(name, from); // entries that were trimmed meanwhile may be missing
        }
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (long offset : offsets) {
            Records one = log.read(offset, 1, 1);
            if (one.isEmpty()) {
                return new Page(entries, offset); // the log was replaced
            }
            entries.add(one.iterator().next());
            bytes += one.messageSizeAt(offset);
            if (bytes >= enoughBytes || entries.size() == most) {
                return new Page(entries, offset + 1);
            }
        }
        return new Page(entries, Math.max(from, end));
    }

    /**
     * The offset after a number of entries of a stream; the end of the committed entries if the stream has fewer.
     *
     * @param from the first offset
     */
    public long endAfter(String name, long from, long count) {
        long end = Math.max(from, index.extend());
        if (count > end - from) {
            return end;
        }
        long next = from;
        for (long left = count; left > 0; ) {
            long[] offsets = index.between(name, next, end, (int) Math.min(left, PAGE_ENTRIES));
            if (offsets.length == 0) {
                return end;
            }
            left -= offsets.length;
            next = offsets[offsets.length - 1] + 1;
        }
        return next;
    }

    /**
     * Reads the entries of a page, and then all further ones of its stream, with one page in memory at a time.
     *
     * @param first has entries, unless it reaches {@code end}
     * @param end the offset at which to stop
     * @throws TrimmedException if the next entries were trimmed meanwhile
     * @throws EntriesReplacedException if the log was replaced meanwhile
     */
    public void readOn(String name, Page first, long end, LogPages.Reader reader) throws IOException {
        Page page = first;
        while (true) {
            for (Entry entry : page.entries()) {
                if (entry.offset() < end) {
                    reader.read(entry);
                }
            }
            if (page.next() >= end) {
                return;
            }
            Page next = read(name, page.next(), PAGE_ENTRIES, PAGE_BYTES);
            if (page.entries().isEmpty() || isReplaced(page.entries().get(0))) {
                throw new EntriesReplacedException(page.next());
            }
            page = next;
        }
    }

    /** Committed entries never change, so only another log can lack this entry above its start. */
    private boolean isReplaced(Entry entry) {
        return !log.epochAt(entry.offset()).equals(OptionalLong.of(entry.epoch())) && entry.offset() >= log.start();
    }

    /** The newest entry of a stream, or none, as a page. */
    public Page last(String name) {
        long end = index.extend();
        long last = index.last(name);
        if (!index.isKnown(name) || last < log.start()) {
            return new Page(List.of(), end);
        }
        List<Entry> entries = new ArrayList<>();
        try {
            log.read(last, 1, 1).forEach(entries::add);
        } catch (TrimmedException e) {
            return last(name); // trimmed since the check above
        }
        return new Page(entries, Math.max(end, last + 1)); // the index may have grown since
    }

    /** Checks that no entry of a stream from this offset on was trimmed. */
    private void requireKept(String name, long from) {
        if (index.mayLack(name, from)) {
            long start = log.start();
            throw new TrimmedException(from, start, log.epochBefore(start));
        }
    }

    /** Lists streams with entries, in the order of their names, after the name {@code after}. */
    public List<StreamSummary> list(String prefix, String after, int most) {
        index.extend();
        return index.list(prefix, after, most);
    }

    /**
     * Waits until a stream has an entry at or after {@code from}. Completing the future ends the wait.
     *
     * @throws TooManyReadersException if the limit of waiting readers is reached
     */
    public CompletableFuture<Void> await(String name, long from) {
        CompletableFuture<Void> future = new CompletableFuture<>();
        Waiter waiter = new Waiter(from, future);
        synchronized (this) {
            if (isClosed) {
                return CompletableFuture.completedFuture(null);
            }
            if (size >= maxReaders) {
                throw new TooManyReadersException(
                        maxReaders, "wait for entries of streams", "replicatedlog.max-readers");
            }
            waiting.computeIfAbsent(name, any -> new ArrayList<>(1)).add(waiter);
            size++;
        }
        future.whenComplete((done, failure) -> remove(name, waiter));
        if (index.isKnown(name) && index.last(name) >= from) { // arrived before this reader was registered
            future.complete(null);
        }
        moved();
        return future;
    }

    private void arrived(String name, long offset) {
        List<Waiter> served;
        synchronized (this) {
            served = waiting.getOrDefault(name, List.of()).stream()
                    .filter(waiter -> waiter.from() <= offset)
                    .toList();
        }
        served.forEach(waiter -> waiter.future().complete(null));
    }

    private synchronized void remove(String name, Waiter waiter) {
        List<Waiter> others = waiting.get(name);
        if (others != null && others.remove(waiter)) {
            size--;
            if (others.isEmpty()) {
                waiting.remove(name);
            }
        }
    }

    /** The number of waiting readers. */
    public int size() {
        return size;
    }

    /** Ends every wait, and closes the files. */
    public void close() {
        endWaits();
        index.close();
    }

    /** Ends every wait, now and from now on, because the node is stopping. */
    public void endWaits() {
        List<Waiter> all = new ArrayList<>();
        synchronized (this) {
            isClosed = true;
            waiting.values().forEach(all::addAll);
        }
        all.forEach(waiter -> waiter.future().complete(null));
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
