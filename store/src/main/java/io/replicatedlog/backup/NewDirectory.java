package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.age.AgesFile;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.PosixFiles;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Writes the data directory of the first node of a new log. */
final class NewDirectory {

    /** The default limits of a node. A node accepts segments of any size. */
    static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(128 * 1024 * 1024, 0);

    private static final long FORCE_BYTES = 64L * 1024 * 1024;

    private NewDirectory() {}

    /** Passes the records of a backup on, and returns its contents. */
    @FunctionalInterface
    interface Source {
        Content readInto(Filling filling) throws IOException;
    }

    /**
     * The identity is written last; without it, a node refuses the directory.
     *
     * @param directory empty or missing
     * @throws IOException if the source fails, or the directory is not empty or cannot be written; everything that was stored is deleted
     *     again
     */
    static Content create(Path directory, Consumer<Records> progress, Source source) throws IOException {
        PosixFiles.createPrivateDirectory(directory);
        requireEmpty(directory); // before the lock, which is a new file
        try (Disk disk = new OwnFiles(new DirectoryDisk(directory, PosixFiles.ownerOnly(directory)))) {
            requireEmpty(directory);
            try {
                return fill(disk, progress, source);
            } catch (ReplicatedLogException e) {
                throw delete(disk, new IOException(e.getMessage(), e));
            } catch (IOException e) {
                throw delete(disk, e);
            } catch (RuntimeException e) {
                throw delete(disk, e);
            } finally {
                PosixFiles.giveFilesToOwnerOf(directory);
            }
        }
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException(directory + " is not a directory");
        }
        List<String> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.map(file -> file.getFileName().toString())
                    .filter(name -> !isIgnored(name))
                    .toList();
        }
        if (!files.isEmpty()) {
            throw new IOException(directory.toAbsolutePath().normalize() + " is not empty: it has " + files.get(0)
                    + (files.size() > 1 ? " and " + (files.size() - 1) + " more" : "")
                    + "; a new log needs an empty directory");
        }
    }

    private static boolean isIgnored(String name) {
        return DirectoryDisk.isLock(name) || name.equals("lost+found"); // a new ext4 file system has this directory
    }

    private static Content fill(Disk disk, Consumer<Records> progress, Source source) throws IOException {
        Content content;
        Filling filling;
        try (SegmentedLog log = new SegmentedLog(disk, LIMITS)) {
            log.failure().ifPresent(failure -> {
                throw failure;
            });
            filling = new Filling(log, progress);
            content = source.readInto(filling);
            filling.begin(content);
            log.force();
            Ages ages = filling.ages.below(content.end());
            if (ages.end() > content.start()) {
                disk.replace(
                        AgesFile.NAME,
                        CheckedText.encode(new AgesFile(content.log(), log.epochBefore(ages.end()), ages).text()));
            }
            if (!log.erase(ErasePlan.ofAll(log)).isComplete()) {
                throw new IOException(
                        "Cannot apply the erasures of the backup: the disk needs room for one more file of the log");
            }
        }
        IdentityFile.create(
                disk,
                Identity.restored(UUID.randomUUID(), content.end(), content.lastEpoch())
                        .withRecords(filling.recordVersion)
                        .descending(filling.lineage));
        return content;
    }

    /** An empty log that receives the records of a backup or an import. */
    static final class Filling {

        private final SegmentedLog log;
        private final Consumer<Records> progress;

        /** What the backup knows of the records' ages. */
        private Ages ages = Ages.NONE;

        /** The restored changes of the rules. */
        private final List<Entry> rules = new ArrayList<>();

        private Lineage lineage = Lineage.NONE;
        private boolean hasBegun;
        private int recordVersion = 1;
        private long unforcedBytes;

        Filling(SegmentedLog log, Consumer<Records> progress) {
            this.log = log;
            this.progress = progress;
        }

        void inherit(Ages measured) {
            ages = measured;
        }

        /** Sets the ancestors of the new log. */
        void inherit(Lineage ancestors) {
            lineage = ancestors;
        }

        List<Entry> rules() {
            return rules;
        }

        /** Moves the start of the log to that of the backup, once. */
        void begin(Content content) {
            if (!hasBegun) {
                log.resetTo(content.start(), content.startEpoch(), content.start());
                hasBegun = true;
            }
        }

        void append(Content content, Records records) {
            begin(content);
            log.append(records);
            LongStream.of(log.erasures(records.first(), records.end()))
                    .filter(offset -> records.kindAt(offset) == Entry.Kind.RULES)
                    .mapToObj(records::entryAt)
                    .forEach(rules::add);
            recordVersion = Math.max(recordVersion, records.version());
            progress.accept(records);
            unforcedBytes += records.sizeInBytes();
            if (unforcedBytes >= FORCE_BYTES) {
                force();
            }
        }

        void force() {
            log.force();
            unforcedBytes = 0;
        }
    }

    private static <T extends Exception> T delete(Disk disk, T cause) {
        try {
            for (String name : disk.list()) {
                disk.delete(name);
            }
            disk.force();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return cause;
    }
}
