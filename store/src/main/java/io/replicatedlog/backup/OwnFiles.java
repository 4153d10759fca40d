package io.replicatedlog.backup;

import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A view of a directory that lists only the files that were written through it. So a failed restore deletes no file that
 * another process has put there meanwhile. Thread-safe.
 */
final class OwnFiles implements Disk {

    private final Disk disk;
    private final Set<String> written = ConcurrentHashMap.newKeySet();

    OwnFiles(Disk disk) {
        this.disk = disk;
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list().stream().filter(written::contains).toList();
    }

    @Override
    public DiskFile open(String name) throws IOException {
        written.add(name);
        return disk.open(name);
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        return disk.read(name);
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
        written.add(name);
        disk.replace(name, content);
    }

    @Override
    public void rename(String name, String to) throws IOException {
        written.add(to);
        disk.rename(name, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void force() throws IOException {
        disk.force();
    }

    @Override
    public long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    @Override
    public String locate(String name) {
        return disk.locate(name);
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
