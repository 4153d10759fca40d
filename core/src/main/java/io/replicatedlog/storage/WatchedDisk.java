package io.replicatedlog.storage;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.time.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures how long the disk keeps callers waiting, because a hanging disk reports no error. Whatever the disk throws
 * reaches the caller as an {@link IOException}. Thread-safe; adds no waiting of its own.
 */
final class WatchedDisk implements Disk {

    private final Disk disk;
    private final Clock clock;
    private final Set<Wait> waits = ConcurrentHashMap.newKeySet();

    /** Compared by identity, because several waits may start at the same time. */
    private static final class Wait {
        private final long sinceMs;

        private Wait(long sinceMs) {
            this.sinceMs = sinceMs;
        }
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    private interface Action {
        void run() throws IOException;
    }

    WatchedDisk(Disk disk, Clock clock) {
        this.disk = disk;
        this.clock = clock;
    }

    /** The duration of the oldest running disk call, in milliseconds; 0 if none is running. */
    long waitingMs() {
        long now = clock.nowMs();
        return waits.stream().mapToLong(wait -> now - wait.sinceMs).max().orElse(0);
    }

    private <T> T watch(Call<T> call) throws IOException {
        Wait wait = new Wait(clock.nowMs());
        waits.add(wait);
        try {
            return call.run();
        } catch (RuntimeException | Error e) {
            BrokenClasses.check(e);
            throw new IOException(e);
        } finally {
            waits.remove(wait);
        }
    }

    private void watch(Action action) throws IOException {
        watch(() -> {
            action.run();
            return null;
        });
    }

    @Override
    public List<String> list() throws IOException {
        return watch(disk::list);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        DiskFile file = watch(() -> disk.open(name));
        return new WatchedFile(file);
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        return watch(() -> disk.read(name));
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
        watch(() -> disk.replace(name, content));
    }

    @Override
    public void rename(String name, String to) throws IOException {
        watch(() -> disk.rename(name, to));
    }

    @Override
    public DiskFile openAs(String name, String to) throws IOException {
        return new WatchedFile(watch(() -> disk.openAs(name, to)));
    }

    @Override
    public void delete(String name) throws IOException {
        watch(() -> disk.delete(name));
    }

    @Override
    public void force() throws IOException {
        watch(disk::force);
    }

    @Override
    public long usableBytes() throws IOException {
        return watch(disk::usableBytes);
    }

    @Override
    public String locate(String name) {
        return disk.locate(name);
    }

    @Override
    public void requireOwn() throws IOException {
        watch(disk::requireOwn);
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }

    private final class WatchedFile implements DiskFile {
        private final DiskFile file;

        private WatchedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public long size() throws IOException {
            return watch(file::size);
        }

        @Override
        public boolean isInPlace() throws IOException {
            return watch(file::isInPlace);
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            watch(() -> file.read(position, into));
        }

        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            watch(() -> file.write(position, from));
        }

        @Override
        public void truncate(long size) throws IOException {
            watch(() -> file.truncate(size));
        }

        @Override
        public void force() throws IOException {
            watch(file::force);
        }

        @Override
        public void close() throws IOException {
            watch(file::close);
        }
    }
}
