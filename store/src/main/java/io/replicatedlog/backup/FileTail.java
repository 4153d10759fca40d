package io.replicatedlog.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.replicatedlog.log.disk.PosixFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Replaces everything in a file from a position on. The first write opens or creates the file; until then it stays
 * unchanged. Flushing makes the content and the name of the file durable. Not thread-safe.
 */
final class FileTail extends OutputStream {

    private final Path file;
    private final long position;
    private final long size;

    /** {@code null} before the first write. */
    private FileChannel out;

    private boolean isNew;

    private boolean isChanged;

    /** @param size of the file when the caller examined it; 0 if it was missing. With another size, the first write fails */
    FileTail(Path file, long position, long size) {
        this.file = file;
        this.position = position;
        this.size = size;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (out == null) {
            isNew = Files.notExists(file);
            out = FileChannel.open(file, Set.of(CREATE, WRITE), PosixFiles.ownerOnly(file));
            lock(out, file);
            if (out.size() != size) {
                throw new IOException("Another process has written to " + file + " meanwhile; it is left as it is");
            }
            isChanged = true;
            out.truncate(position).position(position);
        }
        for (ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length); rest.hasRemaining(); ) {
            out.write(rest);
        }
    }

    /** Deletes the file if this stream has written to it. */
    void discard() throws IOException {
        if (isChanged) {
            Files.deleteIfExists(file);
        }
    }

    /**
     * Locks the file, because two transfers into one file would damage it; for example, two nightly backups of which
     * the first takes long.
     */
    static void lock(FileChannel out, Path file) throws IOException {
        boolean isLocked;
        try {
            isLocked = out.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            isLocked = false; // this process itself holds the lock
        } catch (IOException e) {
            isLocked = true; // some network file systems have no locks
        }
        if (!isLocked) {
            throw new IOException("Another backup is being written to " + file);
        }
    }

    @Override
    public void flush() throws IOException {
        if (out == null) {
            return;
        }
        out.force(true);
        if (isNew) {
            PosixFiles.forceDirectory(file.toAbsolutePath().getParent());
            isNew = false;
        }
    }

    @Override
    public void close() throws IOException {
        if (out != null) {
            out.close();
        }
    }
}
