package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.syntax.StreamName;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates a node's data directory from a backup. The restored log is a new one: it gets a new id when a node becomes
 * its primary, because the original log may have continued. That log is its parent. It keeps the offsets, epochs, times and keys of the
 * original. A backup does not contain the members. The erasures in the backup are applied.
 */
public final class Restore {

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
        return NewDirectory.create(directory, progress, filling -> {
            announcement.of(content);
            Content reread = BackupFile.finished(file, records -> {
                if (records.first() < content.end()) { // later records are from an interrupted transfer
                    filling.append(content, records);
                }
            });
            if (reread.end() < content.end()) {
                throw new IOException("the backup changed while it was read");
            }
            filling.inherit(content.forked());
            return content;
        });
    }

    /** Restores a stream, which can be read only once, and must end with a finished part. Fails as for a file. */
    static Content run(InputStream in, Path directory, Consumer<Records> progress) throws IOException {
        return NewDirectory.create(directory, progress, filling -> {
            BackupReader[] reader = new BackupReader[1];
            reader[0] = new BackupReader(
                    in,
                    Optional.empty(),
                    records -> filling.append(reader[0].content().orElseThrow(), records),
                    OutputStream.nullOutputStream());
            Content content = reader[0].readWhole();
            filling.inherit(content.forked());
            return content;
        });
    }

    /** Restores the entries of an archive in {@code [from, end)}, which must have no gap. Fails as for a file. */
    static Content run(
            Archive archive, long from, long end, Inherited inherited, Path directory, Consumer<Records> progress)
            throws IOException {
        return NewDirectory.create(directory, progress, filling -> {
            Content[] content = new Content[1];
            archive.read(Archive.Selection.between(from, end), (previousEpoch, records) -> {
                if (content[0] == null) {
                    content[0] =
                            Content.startingWith(new Part(archive.log(), archive.lineage(), from, previousEpoch, 1));
                }
                filling.append(content[0], records);
                content[0] = content[0].with(records);
            });
            filling.inherit(content[0].forked());
            filling.inherit(inherited.ages().below(end));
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
    private static Optional<Records> copyOfRules(ArchivedRules rules, NewDirectory.Filling filling, Content content) {
        RuleBook newest = rules.book();
        if (newest.copy().equals(RuleBook.EMPTY.after(filling.rules()).copy())) {
            return Optional.empty();
        }
        return Optional.of(Records.encode(
                content.end(),
                Math.max(content.lastEpoch(), rules.epoch()) + 1,
                content.lastMs(),
                List.of(RecordFormat.label("", StreamName.RULES, RecordFormat.UNKNOWN_PREVIOUS, Entry.Kind.RULES, "")),
                List.of(newest.copyInForce().message().getBytes(StandardCharsets.UTF_8))));
    }
}
