package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.age.AgesFile;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.PosixFiles;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.syntax.StreamName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Creates a node's data directory from a backup. The restored log is a new one: it gets a new id when a node becomes
 * its primary, because the original log may have continued. It keeps the offsets, epochs, times and keys of the
 * original. A backup does not contain the members. The erasures in the backup are applied.
 */
public final class Restore {

    /** The default limits of a node. A node accepts segments of any size. */
    static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(128 * 1024 * 1024, 0);

    private static final long FORCE_BYTES = 64L * 1024 * 1024;

    private Restore() {}

    /** Receives the contents before anything is written. */
    @FunctionalInterface
    interface Announcement {
        void of(Content content) throws IOException;
    }

    /**
     * What an archive knows beside its entries.
     *
     * @param rules its newest ones; empty if the restored entries surely have them
     */
    record Inherited(Ages ages, Optional<ArchivedRules> rules, Consumer<String> notes) {}

    /** Passes the records of a backup on, and returns its contents. */
    @FunctionalInterface
    private interface Source {
        Content readInto(Filling filling) throws IOException;
    }

    /** Like {@link #run(Path, Path, Announcement, Consumer)}, without an announcement and without progress. */
    public static Content run(Path file, Path directory) throws IOException {
        return run(file, directory, content -> {}, records -> {});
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
    static Content run(Path file, Path directory, Announcement announcement, Consumer<Records> progress)
            throws IOException {
        Content content = BackupFile.finished(file, records -> {});
        return run(directory, progress, filling -> {
            announcement.of(content);
            Content reread = BackupFile.finished(file, records -> {
                if (records.first() < content.end()) { // later records are from an interrupted transfer
                    filling.append(content, records);
                }
            });
            if (reread.end() < content.end()) {
                throw new IOException("the backup changed while it was read");
            }
            return content;
        });
    }

    /** Restores a stream, which can be read only once, and must end with a finished part. Fails as for a file. */
    static Content run(InputStream in, Path directory, Consumer<Records> progress) throws IOException {
        return run(directory, progress, filling -> {
            BackupReader[] reader = new BackupReader[1];
            reader[0] = new BackupReader(
                    in,
                    Optional.empty(),
                    records -> filling.append(reader[0].content().orElseThrow(), records),
                    OutputStream.nullOutputStream());
            return reader[0].readWhole();
        });
    }

    /** Restores the entries of an archive in {@code [from, end)}, which must have no gap. Fails as for a file. */
    static Content run(
            Archive archive, long from, long end, Inherited inherited, Path directory, Consumer<Records> progress)
            throws IOException {
        return run(directory, progress, filling -> {
            Content[] content = new Content[1];
            archive.read(Archive.Selection.between(from, end), (previousEpoch, records) -> {
                if (content[0] == null) {
                    content[0] = Content.startingWith(new Part(archive.log(), from, previousEpoch, 1));
                }
                filling.append(content[0], records);
                content[0] = content[0].with(records);
            });
            filling.ages = inherited.ages().below(end);
            return inherited
                    .rules()
                    .flatMap(newest -> copyOfRules(newest, filling, content[0]))
                    .map(copy -> {
                        inherited
                                .notes()
                                .accept("The entry at offset " + end + " is new: it has the newest rules of "
                                        + archive);
                        filling.append(content[0], copy);
                        return content[0].with(copy);
                    })
                    .orElse(content[0]);
        });
    }

    /**
     * Empty if the restored entries have the same rules. The new entry has an epoch of its own, because the original log has another
     * entry at its offset. It omits the waiting changes, whose entries may be among those that were left out.
     */
    private static Optional<Records> copyOfRules(ArchivedRules rules, Filling filling, Content content) {
        RuleBook newest = rules.book();
        if (newest.copy().equals(RuleBook.EMPTY.after(filling.rules).copy())) {
            return Optional.empty();
        }
        return Optional.of(Records.encode(
                content.end(),
                Math.max(content.lastEpoch(), rules.epoch()) + 1,
                content.lastMs(),
                List.of(RecordFormat.label("", StreamName.RULES, RecordFormat.UNKNOWN_PREVIOUS, Entry.Kind.RULES, "")),
                List.of(newest.copyInForce().message().getBytes(StandardCharsets.UTF_8))));
    }

    private static Content run(Path directory, Consumer<Records> progress, Source source) throws IOException {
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
                    + "; restore the backup into an empty directory");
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
                        .withRecords(filling.recordVersion));
        return content;
    }

    /** An empty log that receives the records of a backup. */
    private static final class Filling {

        private final SegmentedLog log;
        private final Consumer<Records> progress;

        /** What the backup knows of the records' ages. */
        private Ages ages = Ages.NONE;

        /** The restored changes of the rules. */
        private final List<Entry> rules = new ArrayList<>();

        private boolean hasBegun;
        private int recordVersion = 1;
        private long unforcedBytes;

        Filling(SegmentedLog log, Consumer<Records> progress) {
            this.log = log;
            this.progress = progress;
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
                log.force();
                unforcedBytes = 0;
            }
        }
    }

    private static IOException delete(Disk disk, IOException cause) {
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
