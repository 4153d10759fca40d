package io.replicatedlog.storage;

import io.replicatedlog.backup.Part;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.Records;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/**
 * Writes one part of a backup from a running log, page by page.
 *
 * @param shown has the log; erased messages are left out although its files may still have them
 * @param identity shows whether the log was replaced
 * @param id of that log
 * @param from the first offset, at or above the start of the log
 * @param end the offset at which to stop; everything below is committed
 */
public record BackupStream(ShownRecords shown, IdentityStore identity, UUID id, long from, long end) {

    /** Like {@link #write(OutputStream, LongConsumer)}, without reporting the progress. */
    public void write(OutputStream out) throws IOException {
        write(out, next -> {});
    }

    /**
     * Writes the part. After a failure the part has no end, which marks it as interrupted.
     *
     * @param progress receives the offset below which the log's entries are no longer needed
     * @throws IOException if the receiver is gone, or the log was replaced
     * @throws io.replicatedlog.log.TrimmedException if the log was trimmed meanwhile
     * @throws io.replicatedlog.log.StorageException if the log cannot be read
     */
    public void write(OutputStream out, LongConsumer progress) throws IOException {
        CRC32C crc = new CRC32C();
        Identity own = identity.load();
        write(new Part(id, own.lineage(), from, shown.log().epochBefore(from), own.recordVersion()).encode(), crc, out);
        for (long next = from; next < end; ) {
            Records page = shown.page(next, end, ReadLevel.COMMITTED);
            // Checked after reading, because the log may have been replaced meanwhile.
            if (page.isEmpty() || !identity.load().isOf(id)) {
                throw new IOException("Log " + id + " was replaced by another one");
            }
            next = page.end();
            progress.accept(next);
            write(page.bytes(), crc, out);
        }
        out.write(Part.end(end, crc).array());
        out.flush();
    }

    private static void write(ByteBuffer bytes, CRC32C crc, OutputStream out) throws IOException {
        crc.update(bytes.duplicate());
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        out.write(copy);
    }
}
