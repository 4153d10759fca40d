package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Reads the parts of a backup from a stream and checks every byte, with little memory. Not thread-safe. */
final class BackupReader {

    /** The maximum size of records that are checked and passed on together. */
    private static final int RUN_BYTES = 1024 * 1024;

    /** More than a node accepts: a greater length is damage, and is not allocated. */
    private static final int MAX_RECORD_BYTES = 64 * 1024 * 1024;

    private static final int BUFFER_BYTES = 64 * 1024;

    private final DataInputStream in;
    private final BackupFile.Reader reader;
    private final OutputStream copy;

    /** Everything that was checked; {@code null} before the first part. */
    private Content content;

    /** The {@link #content} at the last end of a part in this stream; {@code null} before the first. */
    private Content finished;

    private boolean isInPart;
    private CRC32C crc = new CRC32C();

    /** The expected end of the present part; {@code null} until it is needed. */
    private ByteBuffer end;

    /** Records after {@link #content}, each intact, whose order must still be checked. */
    private ByteBuffer run = ByteBuffer.allocate(RUN_BYTES);

    /**
     * @param before the contents that this stream continues; empty for a new backup
     * @param reader of the records
     * @param copy receives exactly the bytes that were checked. It is flushed before each end of a part, so a copy that
     *     is durable when flushed never has an end without everything before it.
     */
    BackupReader(InputStream in, Optional<Content> before, BackupFile.Reader reader, OutputStream copy) {
        this.in = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
        this.content = before.orElse(null);
        this.reader = reader;
        this.copy = copy;
    }

    /**
     * Reads to the end of the stream, which may be inside a part.
     *
     * @throws DamagedBackupException at the first byte that differs from what was written
     */
    void read() throws IOException {
        try {
            while (true) {
                next(in.readInt());
            }
        } catch (EOFException e) {
            check();
        }
    }

    /**
     * Like {@link #read}, for a stream that must not have been cut short.
     *
     * @throws DamagedBackupException also if the stream ends inside a part
     */
    Content readWhole() throws IOException {
        read();
        if (finished == null || isInPart) {
            throw DamagedBackupException.at(position(), "the transfer was interrupted, and its part is not finished");
        }
        return finished;
    }

    /** Everything that was checked; empty before the first part. */
    Optional<Content> content() {
        return Optional.ofNullable(content);
    }

    /** The contents up to the last end of a part in this stream; empty before the first. */
    Optional<Content> finished() {
        return Optional.ofNullable(finished);
    }

    /** The number of bytes that were checked. */
    long position() {
        return content().map(Content::soundBytes).orElse(0L);
    }

    /** The end that the present part must have here. Completes the checksum, so no more records can follow. */
    ByteBuffer expectedEnd() {
        if (end == null) {
            end = Part.end(content.end(), crc);
        }
        return end.duplicate();
    }

    private void next(int number) throws IOException {
        if (number > 0 && isInPart) {
            gather(number);
            return;
        }
        check();
        if (Part.isBeginning(number)) {
            begin(Part.read(number, in, position()));
        } else if (number == Part.END && isInPart) {
            end(load(number, Part.END_BYTES));
        } else {
            throw DamagedBackupException.at(position(), "there is neither a record nor a part");
        }
    }

    private void begin(Part next) throws IOException {
        ByteBuffer bytes = next.encode();
        if (content == null) {
            content = Content.startingWith(next);
        }
        Part expected = content.next(next.recordVersion());
        if (!next.equals(expected)) {
            throw DamagedBackupException.at(
                    position(),
                    "a part of log " + next.log() + " starts at offset " + next.from() + " after epoch "
                            + next.previousEpoch() + "; expected log " + expected.log() + " at offset "
                            + expected.from() + " after epoch " + expected.previousEpoch());
        }
        isInPart = true;
        end = null;
        crc = new CRC32C();
        crc.update(bytes.duplicate());
        copy.write(bytes.array());
        content = content.withMark(bytes.limit());
    }

    private void end(ByteBuffer bytes) throws IOException {
        if (!expectedEnd().equals(bytes)) {
            throw DamagedBackupException.at(position(), "the end of a part does not match the part");
        }
        copy.flush();
        copy.write(bytes.array());
        content = content.withMark(Part.END_BYTES);
        isInPart = false;
        finished = content;
    }

    private void gather(int length) throws IOException {
        if (length > MAX_RECORD_BYTES) {
            check();
            throw DamagedBackupException.at(position(), "a record has an impossible length: " + length);
        }
        int bytes = Integer.BYTES + length;
        ByteBuffer record = load(length, bytes);
        if (bytes > run.remaining()) {
            check();
        }
        if (bytes > run.remaining()) {
            run = ByteBuffer.allocate(bytes);
        }
        try {
            RecordFormat.verify(record, 0);
        } catch (CorruptRecordException e) {
            check();
            throw DamagedBackupException.at(position(), e.getMessage());
        }
        run.put(record);
    }

    /** Checks the order of the buffered records, and passes them on. */
    private void check() throws IOException {
        run.flip();
        if (run.hasRemaining()) {
            Records records = parse(run);
            crc.update(run.duplicate());
            reader.read(records);
            copy.write(run.array(), 0, run.limit());
            content = content.with(records);
        }
        run.clear();
    }

    private Records parse(ByteBuffer bytes) throws DamagedBackupException {
        try {
            Records records = Records.parse(content.end(), bytes.duplicate());
            if (records.epochAt(content.end()) >= content.lastEpoch()) {
                return records;
            }
        } catch (CorruptRecordException e) {
            throw DamagedBackupException.at(position(), "or after it, " + e.getMessage());
        }
        throw DamagedBackupException.at(position(), "the epoch is lower than before");
    }

    /** @param number the first four of these bytes, already read */
    private ByteBuffer load(int number, int bytes) throws IOException {
        ByteBuffer loaded = ByteBuffer.allocate(bytes).putInt(number);
        in.readFully(loaded.array(), Integer.BYTES, bytes - Integer.BYTES);
        return loaded.rewind();
    }
}
