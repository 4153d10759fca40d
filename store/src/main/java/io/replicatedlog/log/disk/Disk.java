package io.replicatedlog.log.disk;

import io.replicatedlog.log.NoSpaceException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The directory of one node, with all file operations that its storage needs. Data that was written but not forced may
 * be lost or torn if the machine stops, in any order and page by page. Forced data is durable.
 *
 * <p>Thread-safe. Every method may throw an {@link IOException}, or a {@link NoSpaceException} if the disk is full; the
 * effect of a failed call is unknown.
 */
public interface Disk extends AutoCloseable {

    /** The names of all files. */
    List<String> list() throws IOException;

    /**
     * Opens a file for reading and writing, and creates it if it is missing. The name of the file is durable after
     * {@link #force}.
     */
    DiskFile open(String name) throws IOException;

    /** The content of a small file; empty if the file does not exist. */
    Optional<byte[]> read(String name) throws IOException;

    /**
     * Creates or replaces a small file atomically: after a crash the old or the new content is there; durable on
     * return.
     */
    void replace(String name, byte[] content) throws IOException;

    /** Renames a file atomically, replacing any file with the new name; durable on return if the file's content is. */
    void rename(String name, String to) throws IOException;

    /** Renames a file and opens it. A disk with limited descriptors opens it first, so that a shortage leaves the names unchanged. */
    default DiskFile openAs(String name, String to) throws IOException {
        rename(name, to);
        return open(to);
    }

    /** Deletes a file if it exists; durable after {@link #force}. */
    void delete(String name) throws IOException;

    /** Makes the names of all files durable: creations, deletions and renames. */
    void force() throws IOException;

    /** The free space in bytes. */
    long usableBytes() throws IOException;

    /** The path of this file, or of the directory for {@code ""}, for an operator. */
    String locate(String name);

    /**
     * Makes sure that the directory still belongs to this process.
     *
     * @throws IOException if the directory was moved, deleted or replaced
     */
    default void requireOwn() throws IOException {}

    /** Releases the directory to other processes. */
    @Override
    void close() throws IOException;
}
