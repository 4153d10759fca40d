package io.replicatedlog.summaries;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.TooManyFilesException;
import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.logging.Logger;

/** The files of the sections in the data directory. Knows each one that may exist, so that none outlives an erasure. Not thread-safe. */
public final class SectionFiles {

    private static final Logger LOG = Logger.getLogger(SectionFiles.class.getName());

    private static final String ERASED = "summaries-erased";

    private final Disk disk;
    private final long reserveBytes;
    private final Set<String> names = new HashSet<>();

    /** @param reserveBytes the free space that a new file must leave */
    public SectionFiles(Disk disk, long reserveBytes) {
        this.disk = disk;
        this.reserveBytes = reserveBytes;
    }

    /**
     * The files with an intact header, in order. There are none if the log has applied an erasure that they have missed, as while the node
     * ran a release without summaries.
     *
     * @param erasedUntil of the log
     */
    List<SectionFile> list(long erasedUntil) throws IOException {
        disk.list().stream().filter(SectionFile.NAME.asMatchPredicate()).forEach(names::add);
        long noted = disk.read(ERASED)
                .filter(bytes -> bytes.length == Long.BYTES)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong())
                .orElse(0L);
        if (noted < erasedUntil) {
            retain(List.of());
        }
        if (noted != erasedUntil) {
            noteErased(erasedUntil);
        }
        List<SectionFile> found = new ArrayList<>();
        for (String name : names.stream().sorted().toList()) {
            try {
                SectionFile file = SectionFile.open(disk, name);
                if (name.equals(SectionFile.nameOf(file.first()))) {
                    found.add(file);
                }
            } catch (TooManyFilesException e) {
                throw e;
            } catch (IOException e) {
                LOG.log(FINE, e, () -> name + " is built again");
            }
        }
        return found;
    }

    /** Notes that no file lacks an erasure below this offset. After a failure, the next start builds them again. */
    void noteErased(long until) {
        try {
            disk.replace(ERASED, ByteBuffer.allocate(Long.BYTES).putLong(until).array());
        } catch (IOException e) {
            LOG.log(FINE, "Cannot note the erasures of the summaries", e);
        }
    }

    /** Creates or replaces a file; durable on return. */
    SectionFile write(SectionFormat format, List<Block> blocks) throws IOException {
        byte[] content = format.encode(blocks);
        if (disk.usableBytes() < reserveBytes + content.length) {
            throw new IOException("the disk is too full");
        }
        String name = SectionFile.nameOf(format.first());
        names.add(name);
        disk.replace(name, content);
        return new SectionFile(disk, name, format, content.length);
    }

    /** Deletes the files of all other sections; durable on return, and needs no free space. */
    void retain(Collection<Section> sections) throws IOException {
        Set<String> others = new HashSet<>(names);
        for (Section section : sections) {
            if (section instanceof SectionFile file) {
                others.remove(file.name());
            }
        }
        if (!others.isEmpty()) {
            for (String name : others) {
                disk.delete(name);
            }
            disk.force();
            names.removeAll(others);
        }
    }
}
