package io.replicatedlog.backup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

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

    /** {@code null} before the first write. */
    private FileChannel out;

    private boolean isNew;

    FileTail(Path file, long position) {
        this.file = file;
        this.position = position;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (out == null) {
            isNew = Files.notExists(file);
            out = FileChannel.open(file, Set.of(CREATE, WRITE), OwnerOnly.file(file));
            lock();
            out.truncate(position).position(position);
        }
        for (ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length); rest.hasRemaining(); ) {
            out.write(rest);
        }
    }

    /**
     * Locks the file, because two transfers into one file would damage it; for example, two nightly backups of which
     * the first takes long.
     */
    private void lock() throws IOException {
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
            try (FileChannel folder = FileChannel.open(file.toAbsolutePath().getParent(), READ)) {
                folder.force(true);
            }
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
