package io.replicatedlog.log.segments;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.log.segments.RemovedMessages.Point;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Takes the {@link RemovedMessages} out of the files that a log has kept for an operator. A file is replaced with a copy that is already
 * on disk, so a crash leaves the old file or the new one. Progress is not stored: a new process reads each file once.
 *
 * <p>One thread at a time may call {@link #erase}, and any thread {@link #isErased}.
 */
final class KeptFiles {

    private static final Logger LOG = Logger.getLogger(KeptFiles.class.getName());

    /** The number is the offset of the first record. */
    private static final Pattern NAME = Pattern.compile("(?:cut|damaged|other)-0*([0-9]{1,18})(?:-.*)?\\.log");

    private static final int COPY_BYTES = 1024 * 1024;

    private final Disk disk;
    private final Log log;
    private final long reserveBytes;
    private final Exclusion exclusion;
    private final Map<String, Checked> checked = new ConcurrentHashMap<>();

    /** Runs a step while the log writes to no kept file. */
    @FunctionalInterface
    interface Exclusion {
        void run(Step step) throws IOException;
    }

    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    @FunctionalInterface
    private interface Sink {
        void write(byte[] record) throws IOException;
    }

    /**
     * @param until the erasures below this offset are applied to the file
     * @param oldest the lowest offset and epoch of what a trim could still remove
     */
    private record Checked(long size, long incarnation, long until, Point oldest) {}

    private record Scan(boolean hasRemoved, Point oldest) {}

    /** @param reserveBytes the free space that a copy must leave */
    KeptFiles(Disk disk, Log log, long reserveBytes, Exclusion exclusion) {
        this.disk = disk;
        this.log = log;
        this.reserveBytes = reserveBytes;
        this.exclusion = exclusion;
    }

    /** Returns whether the trims, and the erasures below an offset, are applied to a file. */
    boolean isErased(String name, long until) {
        Checked last = checked.get(name);
        return last != null
                && last.incarnation() == log.incarnation()
                && last.until() >= until
                && !last.oldest().isBefore(Point.startOf(log));
    }

    /** Applies the trims, and the erasures below an offset. A file that fails is left for the next call. */
    void erase(long until, IntConsumer pace) throws IOException {
        List<String> names = disk.list();
        checked.keySet().retainAll(names);
        for (String name : names) {
            Matcher kept = NAME.matcher(name);
            try {
                if (kept.matches()) {
                    erase(name, Long.parseLong(kept.group(1)), until, pace);
                }
            } catch (IOException e) {
                LOG.log(FINE, "A kept file is not rewritten yet", e);
                disk.delete(SegmentRewrite.ERASING);
            }
        }
    }

    private void erase(String name, long first, long until, IntConsumer pace) throws IOException {
        long incarnation = log.incarnation();
        try (DiskFile file = disk.open(name)) {
            long size = file.size();
            checked.computeIfPresent(
                    name, (any, last) -> last.size() == size && last.incarnation() == incarnation ? last : null);
            if (isErased(name, until)) {
                return;
            }
            long from = checked.containsKey(name) ? checked.get(name).until() : 0;
            Content content =
                    new Content(file, size, first, new RemovedMessages(log, Math.min(from, until), until), pace);
            Scan scan = content.scan(record -> {});
            long newSize = scan.hasRemoved() ? replace(name, content) : size;
            checked.put(name, new Checked(newSize, incarnation, until, scan.oldest()));
        }
    }

    /** Returns the new size. */
    private long replace(String name, Content content) throws IOException {
        if (disk.usableBytes() < reserveBytes + content.size()) {
            throw new IOException("no space for a copy of " + name);
        }
        long size;
        try (DiskFile copy = disk.open(SegmentRewrite.ERASING)) {
            ByteArrayOutputStream pending = new ByteArrayOutputStream();
            content.scan(record -> {
                pending.write(record);
                if (pending.size() >= COPY_BYTES) {
                    flush(pending, copy);
                }
            });
            flush(pending, copy);
            size = copy.size();
        }
        exclusion.run(() -> {
            if (content.file().size() != content.size() || !content.file().isInPlace()) {
                throw new IOException(name + " has changed meanwhile");
            }
            disk.rename(SegmentRewrite.ERASING, name);
        });
        return size;
    }

    private static void flush(ByteArrayOutputStream pending, DiskFile copy) throws IOException {
        copy.write(copy.size(), ByteBuffer.wrap(pending.toByteArray()));
        copy.force();
        pending.reset();
    }

    private record Content(DiskFile file, long size, long first, RemovedMessages removed, IntConsumer pace) {

        /** Passes on the intact records, without the removed messages. */
        Scan scan(Sink sink) throws IOException {
            RecordWindow window = new RecordWindow(file, size, pace);
            boolean hasRemoved = false;
            Point oldest = new Point(Long.MAX_VALUE, Long.MAX_VALUE);
            Point next = new Point(first, 0);
            for (long position = 0; position < size; ) {
                try {
                    int bytes = window.verify(position);
                    Entry entry = window.entry(position);
                    boolean isMessage = entry.kind() == Entry.Kind.MESSAGE;
                    boolean isRemoved = isMessage && removed.includes(entry);
                    sink.write(RecordFormat.encode(isRemoved ? entry.erased() : entry));
                    hasRemoved |= isRemoved;
                    oldest = isMessage && !isRemoved ? lowest(oldest, entry.offset(), entry.epoch()) : oldest;
                    next = new Point(entry.offset() + 1, entry.epoch());
                    position += bytes;
                } catch (CorruptRecordException | RecordWindow.UnreadableException e) {
                    boolean isRemoved = removed.mayInclude(next);
                    hasRemoved |= isRemoved;
                    oldest = isRemoved ? oldest : lowest(oldest, next.offset(), next.epoch());
                    Optional<SegmentIndex.Place> intact =
                            window.next(new SegmentIndex.Tip(next.offset(), (int) position));
                    position = intact.isPresent() ? intact.get().position() : size;
                }
            }
            return new Scan(hasRemoved, oldest);
        }

        private static Point lowest(Point point, long offset, long epoch) {
            return new Point(Math.min(point.offset(), offset), Math.min(point.epoch(), epoch));
        }
    }
}
