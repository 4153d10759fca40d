package io.replicatedlog.streams;

import io.replicatedlog.log.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file that never changes, with a checksum of each block in memory. A read of a few bytes thus detects damage that occurred after the
 * file was opened. Thread-safe.
 */
final class CheckedFile implements StreamPart.Bytes {

    private static final int BLOCK_BYTES = 2048;

    private final DiskFile file;
    private final int size;
    private final int[] checksums;

    /** @param content the intact content of the file */
    CheckedFile(DiskFile file, byte[] content) {
        this.file = file;
        this.size = content.length;
        this.checksums = new int[blocks(size)];
        for (int block = 0; block < checksums.length; block++) {
            checksums[block] = checksum(content, block);
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public ByteBuffer read(int position, int bytes) throws IOException {
        int firstBlock = position / BLOCK_BYTES;
        int endBlock = blocks(position + bytes);
        int from = firstBlock * BLOCK_BYTES;
        byte[] loaded = new byte[Math.min(size, endBlock * BLOCK_BYTES) - from];
        file.read(from, ByteBuffer.wrap(loaded));
        for (int block = firstBlock; block < endBlock; block++) {
            if (checksum(loaded, block - firstBlock) != checksums[block]) {
                throw new IOException("wrong checksum of the block at byte " + block * BLOCK_BYTES);
            }
        }
        return ByteBuffer.wrap(loaded).slice(position - from, bytes);
    }

    private static int blocks(int bytes) {
        return (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES;
    }

    private static int checksum(byte[] bytes, int block) {
        return Checksum.of(bytes, block * BLOCK_BYTES, Math.min(BLOCK_BYTES, bytes.length - block * BLOCK_BYTES));
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
