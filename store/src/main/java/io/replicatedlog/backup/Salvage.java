package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.segments.DirectoryScan;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Writes what is intact in a data directory as a backup. A log has no gaps, so an entry that is lost becomes one with an
 * empty message, without a key or a stream. All other entries keep their offsets. Not thread-safe.
 */
public final class Salvage {

    private final OutputStream out;
    private final CRC32C crc = new CRC32C();
    private final List<String> lost = new ArrayList<>();
    private Content content;

    /** The last entry that was written; {@code null} before the first. */
    private Entry last;

    /** @param lost a line for each range of entries that are not intact, or doubtful */
    public record Result(Content content, List<String> lost) {}

    private Salvage(OutputStream out) {
        this.out = out;
    }

    /**
     * Only reads the directory. The backup is of a new log, since its content differs from that of the old one.
     *
     * @throws IOException if the directory has no log, or cannot be read, or the backup cannot be written
     */
    public static Result run(Path directory, OutputStream backup) throws IOException {
        DirectoryScan scan = new DirectoryScan(directory);
        Salvage salvage = new Salvage(backup);
        Part part = new Part(UUID.randomUUID(), scan.start(), scan.startEpoch(), RecordFormat.VERSION);
        salvage.write(part.encode());
        salvage.content = Content.startingWith(part).withMark(Part.BEGIN_BYTES);
        long[] ends = {scan.start(), scan.start()}; // of the last whole append, and of the last intact entry
        scan.read(records -> {
            Entry newest = records.headerAt(records.end() - 1);
            ends[0] = newest.isContinued() ? newest.offset() - RecordFormat.index(newest.group()) : records.end();
            ends[1] = records.end();
        });
        long knownEnd = scan.knownEnd();
        boolean isTorn = ends[0] < ends[1] && ends[0] >= knownEnd; // by a crash, so that it was never acknowledged
        long end = Math.max(knownEnd, isTorn ? ends[0] : ends[1] + (ends[0] < ends[1] ? 1 : 0));
        scan.read(new DirectoryScan.Reader() {
            @Override
            public void read(Records records) throws IOException {
                salvage.add(records, end);
            }

            @Override
            public void doubt(long from, long until, boolean isKept) {
                salvage.lost.add("Doubtful, and " + (isKept ? "in the backup" : "left out") + ": records with "
                        + offsets(from, until) + ", which may be part of a damaged entry's message");
            }
        });
        salvage.fillBefore(new Entry(end, 0, 0, "", ""));
        if (isTorn) {
            salvage.lost.add("Left out, because its end is missing: the append at offset " + end);
        }
        backup.write(Part.end(end, salvage.crc).array());
        backup.flush();
        return new Result(salvage.content.withMark(Part.END_BYTES), List.copyOf(salvage.lost));
    }

    private void add(Records records, long end) throws IOException {
        // A lower epoch was left by an interrupted truncation.
        if (records.first() < end && records.epochAt(records.first()) >= content.lastEpoch()) {
            fillBefore(records.headerAt(records.first()));
            append(records.before(Math.min(end, records.end())));
        }
    }

    /** Replaces the lost entries before an intact one. They complete the appends of their neighbours. */
    private void fillBefore(Entry next) throws IOException {
        long from = content.end();
        if (from == next.offset()) {
            return;
        }
        lost.add("Lost, and empty in the backup: " + offsets(from, next.offset()));
        long firstOfNext = next.offset() - RecordFormat.index(next.group());
        for (long offset = from; offset < next.offset(); offset++) {
            boolean isOfNext = offset >= firstOfNext;
            int afterLast = last != null && last.isContinued() ? RecordFormat.index(last.group()) + 1 : 0;
            int index = isOfNext ? (int) (offset - firstOfNext) : afterLast;
            Entry blank = new Entry(
                    offset,
                    isOfNext ? next.epoch() : content.lastEpoch(),
                    last == null ? next.timestamp() : last.timestamp(),
                    RecordFormat.group(index, isOfNext ? index + 2 : index + 1),
                    "",
                    "");
            try {
                append(Records.parse(offset, ByteBuffer.wrap(RecordFormat.encode(blank))));
            } catch (CorruptRecordException e) {
                throw new IOException("The intact entries do not fit together at offset " + offset, e);
            }
        }
    }

    private static String offsets(long from, long end) {
        return from + 1 == end ? "offset " + from : "offsets " + from + " to " + (end - 1);
    }

    private void append(Records records) throws IOException {
        write(records.bytes());
        content = content.with(records);
        last = records.headerAt(records.end() - 1);
    }

    private void write(ByteBuffer bytes) throws IOException {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        crc.update(copy);
        out.write(copy);
    }
}
