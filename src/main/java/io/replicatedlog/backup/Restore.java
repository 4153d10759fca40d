package io.replicatedlog.backup;

import io.replicatedlog.log.DirectoryDisk;
import io.replicatedlog.log.Disk;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.SegmentedLog;
import io.replicatedlog.storage.Identity;
import io.replicatedlog.storage.IdentityFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Creates a node's data directory from a backup. The restored log is a new one: it gets a new id when a node becomes
 * its primary, because the original log may have continued. It keeps the offsets, epochs, times and keys of the
 * original. A backup does not contain the members.
 */
public final class Restore {

    /** The default limits of a node. A node accepts segments of any size. */
    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(128 * 1024 * 1024, 0);

    private static final long FORCE_BYTES = 64L * 1024 * 1024;

    private Restore() {}

    /** Receives the contents before anything is written. */
    @FunctionalInterface
    public interface Announcement {
        void of(BackupFile.Content content) throws IOException;
    }

    /** Like {@link #run(Path, Path, Announcement)}, without an announcement. */
    public static BackupFile.Content run(Path file, Path directory) throws IOException {
        return run(file, directory, content -> {});
    }

    /**
     * Checks the whole file, then restores it up to its last finished part. The identity is written last; without it, a
     * node refuses the directory.
     *
     * @param directory empty or missing
     * @return the contents that were restored
     * @throws DamagedBackupException if the file is damaged, or no part of it is finished; nothing was stored
     * @throws IOException if the file cannot be read, or the directory is not empty or cannot be written; everything
     *     that was stored is deleted again
     */
    public static BackupFile.Content run(Path file, Path directory, Announcement announcement) throws IOException {
        BackupFile.Content content = BackupFile.finished(file, records -> {});
        try (Disk disk = new DirectoryDisk(directory)) {
            requireEmpty(disk);
            announcement.of(content);
            try {
                fill(disk, file, content);
            } catch (ReplicatedLogException e) {
                throw delete(disk, new IOException(e.getMessage(), e));
            } catch (IOException e) {
                throw delete(disk, e);
            }
        }
        return content;
    }

    private static void requireEmpty(Disk disk) throws IOException {
        List<String> files =
                disk.list().stream().filter(name -> !isIgnored(name)).toList();
        if (!files.isEmpty()) {
            throw new IOException(disk.locate("") + " is not empty: it has " + files.get(0)
                    + (files.size() > 1 ? " and " + (files.size() - 1) + " more" : "")
                    + "; restore the backup into an empty directory");
        }
    }

    private static boolean isIgnored(String name) {
        return DirectoryDisk.isLock(name) || name.equals("lost+found"); // a new ext4 file system has this directory
    }

    private static void fill(Disk disk, Path file, BackupFile.Content content) throws IOException {
        int[] recordVersion = {1};
        try (SegmentedLog log = new SegmentedLog(disk, LIMITS)) {
            log.failure().ifPresent(failure -> {
                throw failure;
            });
            log.resetTo(content.start(), content.startEpoch(), content.start());
            long[] unforced = {0};
            ProgressLines progress = ProgressLines.of("Restoring");
            BackupFile.finished(file, records -> {
                if (records.first() >= content.end()) {
                    return; // from an interrupted transfer
                }
                log.append(records);
                recordVersion[0] = Math.max(recordVersion[0], records.version());
                progress.accept(records);
                unforced[0] += records.sizeInBytes();
                if (unforced[0] >= FORCE_BYTES) {
                    log.force();
                    unforced[0] = 0;
                }
            });
            log.force();
        }
        IdentityFile.create(
                disk,
                Identity.restored(UUID.randomUUID(), content.end(), content.lastEpoch())
                        .withRecords(recordVersion[0]));
    }

    private static IOException delete(Disk disk, IOException cause) {
        try {
            for (String name : disk.list()) {
                if (!isIgnored(name)) {
                    disk.delete(name);
                }
            }
            disk.force();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return cause;
    }
}
