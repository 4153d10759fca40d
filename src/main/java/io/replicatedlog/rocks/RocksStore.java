package io.replicatedlog.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.streams.DamagedStoreException;
import io.replicatedlog.streams.SortedStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * A store in RocksDB, in a folder of the data directory. The first write creates the folder: until then a node needs
 * neither the native library nor its memory. After a failure, the next call opens the files again.
 *
 * <p>Thread-safe: calls share a lock, which opening and closing take alone.
 */
public final class RocksStore implements SortedStore {

    /** What a store holds. */
    public enum Use {
        STREAMS("stream-index", "streams", 16),
        KEYS("key-index", "idempotency keys", 4);

        private final String folder;
        private final String what;
        private final long bufferBytes;

        Use(String folder, String what, long bufferMiB) {
            this.folder = folder;
            this.what = what;
            this.bufferBytes = bufferMiB << 20;
        }
    }

    /** The free space that writes need. With less, the index would take the last space from the log. */
    private static final long MIN_FREE_BYTES = 64L << 20;

    /** The index files of release 0.2.0. */
    private static final String FORMER_FILES = "{streams,streams.new,*.streams,*.streams.new}";

    private final Path dataDirectory;
    private final Use use;
    private final Path folder;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** {@code null} while no files are open. */
    private volatile RocksDatabase open;

    /** RocksDB's number of the last write. Files that are opened again must have that write. */
    private volatile long written;

    /** The number of the last write that is known to be durable. */
    private volatile long forced;

    private volatile boolean isClosed;

    private interface Call<T> {
        T apply(RocksDatabase database) throws RocksDBException;
    }

    public RocksStore(Path dataDirectory, Use use) {
        this.use = use;
        this.dataDirectory = dataDirectory;
        this.folder = dataDirectory.resolve(use.folder);
    }

    @Override
    public byte[] get(String key) {
        return exists() ? call(false, database -> database.db().get(key.getBytes(UTF_8))) : null;
    }

    @Override
    public NavigableMap<String, byte[]> scan(String from, String until, int most) {
        return exists() ? call(false, database -> scan(database, from, until, most)) : new TreeMap<>();
    }

    private static NavigableMap<String, byte[]> scan(RocksDatabase database, String from, String until, int most)
            throws RocksDBException {
        NavigableMap<String, byte[]> found = new TreeMap<>();
        try (RocksIterator pairs = database.db().newIterator()) {
            for (pairs.seek(from.getBytes(UTF_8)); pairs.isValid() && found.size() < most; pairs.next()) {
                String key = new String(pairs.key(), UTF_8);
                if (key.compareTo(until) >= 0) {
                    break;
                }
                found.put(key, pairs.value());
            }
            pairs.status();
        }
        return found;
    }

    @Override
    public void write(Map<String, byte[]> changes) {
        if (!hasSpace()) {
            throw failed(new IOException(
                    Files.exists(dataDirectory)
                            ? "less than " + (MIN_FREE_BYTES >> 20) + " MiB of the disk are free"
                            : "the data directory is missing"));
        }
        call(true, database -> {
            try (WriteBatch batch = new WriteBatch()) {
                for (Map.Entry<String, byte[]> change : changes.entrySet()) {
                    if (change.getValue().length == 0) {
                        batch.delete(change.getKey().getBytes(UTF_8));
                    } else {
                        batch.put(change.getKey().getBytes(UTF_8), change.getValue());
                    }
                }
                database.write(batch);
                written = database.db().getLatestSequenceNumber();
            }
            return null;
        });
    }

    @Override
    public void force() {
        long last = written;
        if (last > forced) {
            call(true, database -> {
                database.db().syncWal();
                return null;
            });
            forced = last;
        }
    }

    @Override
    public void compact() {
        File[] files = Objects.requireNonNullElse(folder.toFile().listFiles(), new File[0]);
        if (folder.toFile().getUsableSpace()
                < Stream.of(files).mapToLong(File::length).sum()) {
            return; // the copy could fill the disk; later writes free the space in small steps
        }
        call(true, database -> {
            database.compact();
            return null;
        });
    }

    @Override
    public void clear() {
        close(open);
        lock.writeLock().lock();
        try (DirectoryStream<Path> former = Files.newDirectoryStream(dataDirectory, FORMER_FILES)) {
            close(open); // a reader may have opened the files again
            // Without this file the rest is no database, so a crash cannot leave a part of the content.
            Files.deleteIfExists(folder.resolve("CURRENT"));
            RocksLibrary.delete(folder);
            written = 0;
            forced = 0;
            for (Path file : former) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw failed(e);
        } finally {
            lock.writeLock().unlock();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        close(open);
    }

    private boolean exists() {
        return open != null || written > 0 || Files.exists(folder);
    }

    private boolean hasSpace() {
        return dataDirectory.toFile().getUsableSpace() >= MIN_FREE_BYTES;
    }

    private <T> T call(boolean writes, Call<T> call) {
        RocksDatabase database = acquire(writes);
        try {
            try {
                return call.apply(database);
            } finally {
                lock.readLock().unlock();
            }
        } catch (RocksDBException e) {
            close(database); // RocksDB refuses all writes after a failure
            throw failure(e);
        }
    }

    /** Returns the open database, with the shared lock. */
    private RocksDatabase acquire(boolean writes) {
        lock.readLock().lock();
        if (serves(writes)) {
            return open;
        }
        lock.readLock().unlock();
        lock.writeLock().lock();
        try {
            if (!serves(writes)) {
                close(open);
                open = open(writes || hasSpace());
            }
            lock.readLock().lock();
            return open;
        } finally {
            lock.writeLock().unlock();
        }
    }

    private boolean serves(boolean writes) {
        return open != null && (open.isWritable() || !writes);
    }

    private RocksDatabase open(boolean isWritable) {
        if (isClosed) {
            throw failed(new IOException("the node is stopping"));
        }
        try {
            RocksDatabase database =
                    Files.exists(folder) ? RocksDatabase.open(folder, use.bufferBytes, false, isWritable) : create();
            if (database.db().getLatestSequenceNumber() < written) {
                database.close();
                throw new DamagedStoreException("the files lack the last writes");
            }
            return database;
        } catch (IOException e) {
            throw failed(e);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    /** Leaves no folder after a failure, which would count as a damaged store. */
    private RocksDatabase create() throws IOException {
        try {
            return RocksDatabase.open(Files.createDirectories(folder), use.bufferBytes, true, true);
        } catch (IOException | RocksDBException e) {
            RocksLibrary.delete(folder);
            throw new IOException(e.getMessage(), e);
        }
    }

    private void close(RocksDatabase database) {
        if (database == null) {
            return;
        }
        database.cancelCompaction(); // which has the shared lock
        lock.writeLock().lock();
        try {
            if (database.equals(open)) {
                open = null;
                database.close();
            }
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Only an error of the system may pass, unless it is about a missing or unreadable file. */
    private RuntimeException failure(RocksDBException e) {
        Status.Code code =
                e.getStatus() == null ? Status.Code.IOError : e.getStatus().getCode();
        boolean isDamage = switch (code) {
            case Corruption, NotFound, NotSupported, InvalidArgument -> true;
            default -> String.valueOf(e.getMessage()).matches("(?s).*(No such file|While pread.*Input/output error).*");
        };
        return isDamage ? new DamagedStoreException(e.getMessage()) : failed(new IOException(e.getMessage(), e));
    }

    private StorageException failed(IOException cause) {
        return StorageException.failed("Cannot use the index of " + use.what + " in " + folder, cause);
    }
}
