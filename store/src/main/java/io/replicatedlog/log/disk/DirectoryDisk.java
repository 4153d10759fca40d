package io.replicatedlog.log.disk;

import static io.replicatedlog.log.disk.FileErrors.explained;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.replicatedlog.log.NoSpaceException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A directory of the operating system, protected from other processes by a lock on the file {@value #LOCK}. The message
 * of each {@link IOException} names the fault and the file; a full disk causes a {@link NoSpaceException}.
 */
public final class DirectoryDisk implements Disk {

    private static final String LOCK = "lock";

    /** The suffix of a file that will replace another. */
    private static final String NEW = ".new";

    private final Path directory;
    private final FileStore store;
    private final Optional<Object> directoryKey;
    private final FileAttribute<?>[] ofNewFiles;
    private final SpareFiles spares;

    /**
     * The directory itself; {@code null} on Windows. It stays open, so that the fsync after a rename needs no free descriptor.
     * Unlike a {@link FileChannel}, this kind of channel survives an interrupt.
     */
    private final AsynchronousFileChannel names;

    /** Both are guarded by the monitor. */
    private FileChannel lock;

    private Optional<Object> lockKey;

    /**
     * Creates the directory if it is missing, and locks it.
     *
     * @param ofNewFiles such as their permissions
     * @throws IOException if the directory cannot be created or written, or another process uses it; the message
     *     names the reason
     */
    public DirectoryDisk(Path directory, FileAttribute<?>... ofNewFiles) throws IOException {
        this.ofNewFiles = ofNewFiles.clone();
        this.directory = directory.toAbsolutePath().normalize();
        this.spares = new SpareFiles(this.directory, ofNewFiles);
        boolean made = Files.notExists(this.directory);
        explained(this.directory, () -> Files.createDirectories(this.directory));
        this.store = explained(this.directory, () -> Files.getFileStore(this.directory));
        takeLock();
        try {
            this.directoryKey = keyOf(this.directory);
            if (made) {
                forceDirectory(this.directory.getParent());
            }
            this.names = PosixFiles.isPosix(this.directory)
                    ? explained(this.directory, () -> AsynchronousFileChannel.open(this.directory))
                    : null;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns whether a file is the lock, which exists in every directory that a node has used. */
    public static boolean isLock(String name) {
        return name.equals(LOCK);
    }

    /** Reserves inodes, so that {@link #replace} works for these files after other programs have taken the last ones. */
    public void reserveInodesFor(String... files) {
        spares.keepFor(Set.of(files));
    }

    private void takeLock() throws IOException {
        Path file = directory.resolve(LOCK);
        FileChannel opened;
        try {
            opened = FileChannel.open(file, Set.of(CREATE, WRITE), ofNewFiles);
        } catch (AccessDeniedException e) {
            throw FileErrors.ofAnotherUser(directory, e);
        } catch (IOException e) {
            throw FileErrors.explain(file, e);
        }
        try {
            if (!tryLock(opened)) {
                throw new IOException("another process uses the directory " + directory);
            }
            lockKey = keyOf(file);
        } catch (IOException e) {
            opened.close();
            throw e;
        }
        lock = opened;
    }

    private static boolean tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false; // this process itself holds the lock
        }
    }

    /** The system's id of the file that a path leads to; empty if there is no such file. */
    private static Optional<Object> keyOf(Path file) throws IOException {
        return explained(file, () -> {
            try {
                return Optional.of(Objects.requireNonNullElse(
                        Files.readAttributes(file, BasicFileAttributes.class).fileKey(), file));
            } catch (NoSuchFileException e) {
                return Optional.empty();
            }
        });
    }

    /** Takes the lock again if its file was deleted. */
    @Override
    public synchronized void requireOwn() throws IOException {
        if (!lock.isOpen() || keyOf(directory.resolve(LOCK)).equals(lockKey)) {
            return;
        }
        if (!keyOf(directory).equals(directoryKey)) {
            throw new IOException(
                    directory
                            + " was moved, deleted or replaced under the running node. Put the directory back, or restart the node, which the"
                            + " other nodes then refill. If no other node has the log, first save it from this one with backup --level committed");
        }
        FileChannel deleted = lock;
        takeLock();
        deleted.close();
    }

    @Override
    public List<String> list() throws IOException {
        return explained(directory, () -> {
            try (Stream<Path> files = Files.list(directory)) {
                return files.map(file -> file.getFileName().toString()).toList();
            }
        });
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new ChannelFile(directory.resolve(name), ofNewFiles);
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        Path file = directory.resolve(name);
        return explained(file, () -> {
            try {
                return Optional.of(Files.readAllBytes(file));
            } catch (NoSuchFileException e) {
                return Optional.empty();
            }
        });
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
        Path written = directory.resolve(name + NEW);
        explained(written, () -> Files.deleteIfExists(written));
        try (DiskFile file = create(written, name)) {
            file.write(0, ByteBuffer.wrap(content));
            file.force();
            explained(written, () -> Files.move(written, directory.resolve(name), ATOMIC_MOVE));
        } catch (IOException e) {
            deleteTemporary(written, e);
            throw e;
        } finally {
            spares.refill();
        }
        force();
    }

    private DiskFile create(Path temporary, String replaced) throws IOException {
        try {
            return new ChannelFile(temporary, ofNewFiles);
        } catch (NoSpaceException e) {
            if (explained(temporary, () -> spares.lend(replaced, temporary))) {
                return new ChannelFile(temporary, ofNewFiles);
            }
            throw e;
        }
    }

    /** Deletes the temporary file, which would occupy space on a full disk. */
    private static void deleteTemporary(Path written, IOException cause) {
        try {
            Files.deleteIfExists(written);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    @Override
    public void rename(String name, String to) throws IOException {
        explained(
                directory.resolve(name), () -> Files.move(directory.resolve(name), directory.resolve(to), ATOMIC_MOVE));
        force();
    }

    @Override
    public DiskFile openAs(String name, String to) throws IOException {
        explained(
                directory.resolve(name),
                () -> Files.size(directory.resolve(name))); // opening would create a missing file
        DiskFile file = new ChannelFile(directory.resolve(name), directory.resolve(to));
        try {
            rename(name, to);
            return file;
        } catch (Throwable e) {
            file.close();
            throw e;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        explained(directory.resolve(name), () -> Files.deleteIfExists(directory.resolve(name)));
        spares.refill();
    }

    @Override
    public void force() throws IOException {
        if (names != null) {
            explained(directory, () -> names.force(true));
        }
    }

    @Override
    public long usableBytes() throws IOException {
        return explained(directory, store::getUsableSpace);
    }

    @Override
    public String locate(String name) {
        return directory.resolve(name).toString();
    }

    @Override
    public synchronized void close() throws IOException {
        try (names) {
            lock.close();
        }
    }

    private static void forceDirectory(Path directory) throws IOException {
        explained(directory, () -> PosixFiles.forceDirectory(directory));
    }

    /**
     * A file that is accessed through a channel. An interrupt closes the channel for all threads: reads and writes can
     * be repeated, so they reopen the channel and restore the interrupt. A force must not be repeated, and fails.
     */
    private static final class ChannelFile implements DiskFile {

        /**
         * The limit of one transfer: the JDK keeps a buffer of the largest transfer outside the heap, for each thread.
         */
        private static final int PIECE_BYTES = 256 * 1024;

        private final Path path;
        private final Optional<Object> key;
        private volatile FileChannel channel;
        private boolean closed;

        private interface Access {
            void on(FileChannel channel) throws IOException;
        }

        ChannelFile(Path path, FileAttribute<?>... ifNew) throws IOException {
            this(path, path, ifNew);
        }

        /** @param renamed the path that the file has from its first use on */
        ChannelFile(Path path, Path renamed, FileAttribute<?>... ifNew) throws IOException {
            this.path = renamed;
            this.channel = explained(path, () -> FileChannel.open(path, Set.of(CREATE, READ, WRITE), ifNew));
            try {
                this.key = keyOf(path);
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }

        @Override
        public boolean isInPlace() throws IOException {
            return key.isPresent() && key.equals(keyOf(path));
        }

        @Override
        public long size() throws IOException {
            long[] size = {0};
            access(open -> size[0] = open.size());
            return size[0];
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            int start = into.position();
            access(open -> {
                into.position(start);
                while (into.hasRemaining()) {
                    ByteBuffer piece = into.slice(into.position(), Math.min(into.remaining(), PIECE_BYTES));
                    int read = open.read(piece, position + into.position() - start);
                    if (read < 0) {
                        throw new EOFException(path + " ends before " + (position + into.limit() - start));
                    }
                    into.position(into.position() + read);
                }
            });
        }

        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            int start = from.position();
            access(open -> {
                from.position(start);
                while (from.hasRemaining()) {
                    ByteBuffer piece = from.slice(from.position(), Math.min(from.remaining(), PIECE_BYTES));
                    from.position(from.position() + open.write(piece, position + from.position() - start));
                }
            });
        }

        @Override
        public void truncate(long size) throws IOException {
            access(open -> open.truncate(size));
        }

        @Override
        public void force() throws IOException {
            explained(path, () -> channel.force(false));
        }

        @Override
        public synchronized void close() throws IOException {
            closed = true;
            channel.close();
        }

        private void access(Access access) throws IOException {
            explained(path, () -> accessRepeatedly(access));
        }

        private void accessRepeatedly(Access access) throws IOException {
            boolean interrupted = false;
            try {
                while (true) {
                    FileChannel open = channel;
                    try {
                        access.on(open);
                        return;
                    } catch (ClosedByInterruptException e) {
                        interrupted = Thread.interrupted();
                        reopen(open);
                    } catch (java.nio.channels.ClosedChannelException e) {
                        reopen(open); // another thread's interrupt closed the channel
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private synchronized void reopen(FileChannel broken) throws IOException {
            if (closed) {
                throw new IOException(path + " has been closed");
            }
            if (channel == broken) {
                channel = FileChannel.open(path, READ, WRITE);
            }
        }
    }
}
