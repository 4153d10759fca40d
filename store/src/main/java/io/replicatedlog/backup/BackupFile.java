package io.replicatedlog.backup;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Records;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * The format of a backup: a sequence of {@link Part}s, each with a header, its records as a node stores them
 * ({@code RecordFormat}), and an end. A part continues where the one before ends, so a backup is extended by appending
 * to the file. A part without an end was interrupted; the next part continues after its last whole record.
 *
 * <p>Checksums cover every byte: each record has its own, and so does each part.
 */
public final class BackupFile {

    private BackupFile() {}

    /** Receives the records of a file in order. */
    @FunctionalInterface
    public interface Reader {
        void read(Records records) throws IOException;
    }

    /**
     * The contents of a file, from its first byte to some position.
     *
     * @param log id of the entries' log
     * @param lineage of that log
     * @param start the offset of the first entry
     * @param startEpoch the epoch of the entry before the first; 0 for none
     * @param end the offset after the last entry
     * @param lastEpoch the epoch of the last entry
     * @param firstMs the time of the first entry, in milliseconds since 1970; 0 without entries
     * @param lastMs the time of the last entry
     * @param soundBytes the position in the file; all bytes before were checked
     */
    public record Content(
            UUID log,
            Lineage lineage,
            long start,
            long startEpoch,
            long end,
            long lastEpoch,
            long firstMs,
            long lastMs,
            long soundBytes) {

        static Content startingWith(Part part) {
            return new Content(
                    part.log(),
                    part.lineage(),
                    part.from(),
                    part.previousEpoch(),
                    part.from(),
                    part.previousEpoch(),
                    0,
                    0,
                    0);
        }

        public boolean isEmpty() {
            return start == end;
        }

        /** The ancestors of a log that is restored from these entries. */
        Lineage forked() {
            return lineage.forked(log, end);
        }

        /** The header of a part that continues these contents. */
        Part next(int recordVersion) {
            return new Part(log, lineage, end, lastEpoch, recordVersion);
        }

        /** @param records at least one, starting at the end */
        Content with(Records records) {
            long newEnd = records.end();
            return new Content(
                    log,
                    lineage,
                    start,
                    startEpoch,
                    newEnd,
                    records.epochAt(newEnd - 1),
                    isEmpty() ? timeOfFirst(records) : firstMs,
                    timeOfFirst(records.from(newEnd - 1)),
                    soundBytes + records.sizeInBytes());
        }

        /** Adds the header or the end of a part. */
        Content withMark(int bytes) {
            return new Content(log, lineage, start, startEpoch, end, lastEpoch, firstMs, lastMs, soundBytes + bytes);
        }

        private static long timeOfFirst(Records records) {
            return records.iterator().next().timestamp();
        }
    }

    /**
     * Reads a file and checks every byte, with little memory.
     *
     * @param reader may have received some records when this fails
     * @return the contents up to the last whole record; empty if the file ends inside the header of its first part
     * @throws DamagedBackupException if the file differs from what was written; an interrupted file is not damaged
     */
    public static Optional<Content> read(Path file, Reader reader) throws IOException {
        try (FileChannel in = FileChannel.open(file)) {
            return scan(in, reader).content();
        }
    }

    /**
     * Like {@link #read}, up to the end of the last finished part. Ignores the rest of an interrupted transfer.
     *
     * @param reader also receives records of an interrupted part: their offsets are not below the returned end
     * @throws DamagedBackupException also if no part is finished
     */
    public static Content finished(Path file, Reader reader) throws IOException {
        try (FileChannel in = FileChannel.open(file)) {
            return finished(in, reader);
        }
    }

    /** @param file at its first byte; it stays open */
    static Content finished(FileChannel file, Reader reader) throws IOException {
        BackupReader backup = scan(file, reader);
        return backup.finished()
                .orElseThrow(() -> DamagedBackupException.at(
                        backup.position(), "the first transfer was interrupted, and no part is finished"));
    }

    private static BackupReader scan(FileChannel file, Reader reader) throws IOException {
        BackupReader backup = new BackupReader(
                Channels.newInputStream(file), Optional.empty(), reader, OutputStream.nullOutputStream());
        DamagedBackupException damage;
        try {
            backup.read();
            damage = DamagedBackupException.at(backup.position(), "a record is longer than the rest of the file");
        } catch (DamagedBackupException e) {
            if (backup.content().isEmpty()) {
                throw e; // not a backup, not even an interrupted one
            }
            damage = e;
        }
        if (backup.content().isPresent() && LaterPart.isIn(file, backup)) {
            throw damage;
        }
        return backup;
    }
}
