package io.replicatedlog.log.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. Thread-safe, unless writes overlap. */
public interface DiskFile extends Closeable {

    long size() throws IOException;

    /**
     * Fills the buffer from this position of the file.
     *
     * @throws java.io.EOFException if the file ends before the buffer is full
     */
    void read(long position, ByteBuffer into) throws IOException;

    /** Writes the whole buffer; the file grows as needed. */
    void write(long position, ByteBuffer from) throws IOException;

    /** Truncates the file to this size. */
    void truncate(long size) throws IOException;

    /** Makes every earlier write and truncation durable. */
    void force() throws IOException;

    /** Returns whether the name with which this file was opened still leads to it. Another program may delete or replace an open file. */
    default boolean isInPlace() throws IOException {
        return true;
    }
}
