package io.replicatedlog.log.segments;

import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Saves the files of segments that a repair removes from the log, for an operator. */
final class DamagedFiles {

    private static final String PREFIX = "damaged-";
    private static final int COPY_BYTES = 1024 * 1024;
    private static final int SECTOR_BYTES = 4096;

    private final Disk disk;

    DamagedFiles(Disk disk) {
        this.disk = disk;
    }

    /** The path pattern of all saved files, for a notice. */
    String locate() {
        return disk.locate(PREFIX + "…");
    }

    /** Renames the segment's file; durable on return. */
    void move(long segment) throws IOException {
        disk.rename(Segment.name(segment), name(segment).free());
    }

    /**
     * Copies the segment's file; durable on return. A complete or partial copy of an earlier, failed repair is
     * overwritten.
     */
    void copy(long segment) throws IOException {
        KeptName kept = name(segment);
        try (DiskFile file = disk.open(Segment.name(segment))) {
            boolean isStarted =
                    kept.last().isPresent() && isStarted(file, kept.last().get());
            try (DiskFile copy = disk.open(isStarted ? kept.last().get() : kept.free())) {
                long size = file.size();
                for (long position = 0; position < size; position += COPY_BYTES) {
                    copy.write(position, read(file, position, size));
                }
                copy.force();
                disk.force();
            }
        }
    }

    /** Returns whether a file is a complete or partial copy of the other. */
    private boolean isStarted(DiskFile file, String name) throws IOException {
        try (DiskFile copy = disk.open(name)) {
            long size = copy.size();
            boolean isSame = size <= file.size();
            for (long position = 0; isSame && position < size; position += COPY_BYTES) {
                isSame = read(file, position, size).equals(read(copy, position, size));
            }
            return isSame;
        }
    }

    /** Reads a part of the file; sectors that the disk cannot read are zero. */
    private static ByteBuffer read(DiskFile file, long position, long size) {
        ByteBuffer some = ByteBuffer.allocate((int) Math.min(COPY_BYTES, size - position));
        if (!isRead(file, position, some)) {
            for (int at = 0; at < some.capacity(); at += SECTOR_BYTES) {
                isRead(file, position + at, some.slice(at, Math.min(SECTOR_BYTES, some.capacity() - at)));
            }
        }
        return some.clear();
    }

    private static boolean isRead(DiskFile file, long position, ByteBuffer into) {
        try {
            file.read(position, into);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private KeptName name(long segment) throws IOException {
        String file = Segment.name(segment);
        return KeptName.of(disk, PREFIX + file.substring(0, file.lastIndexOf('.')));
    }
}
