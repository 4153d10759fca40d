package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Command;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** A file system in memory for one node, which a test can fill. Not thread-safe. */
public final class NodeDisk implements AutoCloseable {

    private static final String SIZE = "size=16g";
    private static final int MAX_SPARE_BYTES = 10_000_000;

    private final Path mountPoint;
    private boolean isClosed;

    private NodeDisk(Path mountPoint) {
        this.mountPoint = mountPoint;
    }

    /** Empty if the machine does not allow mounts. */
    public static Optional<NodeDisk> mount(Path mountPoint) {
        try {
            Files.createDirectories(mountPoint);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        boolean isMounted =
                Command.succeeds("mount", "-t", "tmpfs", "-o", SIZE, "replicated-log-test", mountPoint.toString());
        return isMounted ? Optional.of(new NodeDisk(mountPoint)) : Optional.empty();
    }

    public Map<String, String> environment() {
        return Map.of("REPLICATEDLOG_DATA_DIRECTORY", mountPoint.resolve("data").toString());
    }

    /** Leaves almost no free space. */
    public void fill() {
        try {
            FileStore store = Files.getFileStore(mountPoint);
            long spare = store.getBlockSize();
            boolean isFull;
            do { // The node writes meanwhile, and the disk cannot shrink below the used space.
                spare *= 2;
                isFull = resize("size=" + (store.getTotalSpace() - store.getUnallocatedSpace() + spare));
            } while (!isFull && spare < MAX_SPARE_BYTES);
            assertThat(isFull).as("the disk is full").isTrue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Shrinks the disk of a node that writes nothing now. */
    public void leaveFree(long bytes) {
        File disk = mountPoint.toFile();
        assertThat(resize("size=" + (disk.getTotalSpace() - disk.getFreeSpace() + bytes)))
                .as("the disk has shrunk")
                .isTrue();
    }

    public void heal() {
        assertThat(resize(SIZE)).as("the disk has free space again").isTrue();
    }

    private boolean resize(String size) {
        return Command.succeeds("mount", "-o", "remount," + size, mountPoint.toString());
    }

    /** A shutdown hook may call this too. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            Command.run("umount", "--lazy", mountPoint.toString());
        }
    }
}
