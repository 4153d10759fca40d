package io.replicatedlog.backup;

import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.rulebook.RulesEntry;
import io.replicatedlog.rulebook.RulesFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Finds the newest rules of an archive. The file {@code .rules} spares later searches the parts that were read. Not thread-safe.
 */
final class ArchivedRules {

    private static final String FILE = ".rules";

    private final Archive archive;
    private final List<Entry> unread = new ArrayList<>();

    private RuleBook book = RuleBook.EMPTY;
    private long end;
    private long epoch;

    /** Of the last part that is missing or damaged; {@code null} for none, or if a later entry repeats the rules. */
    private ArchiveException damage;

    private ArchivedRules(Archive archive) {
        this.archive = archive;
    }

    /** Reads the parts that the file does not cover. */
    static ArchivedRules of(Archive archive, Consumer<Records> progress) throws IOException {
        ArchivedRules rules = new ArchivedRules(archive);
        stored(archive).ifPresent(file -> {
            rules.book = file.book();
            rules.end = file.end();
            rules.epoch = file.epoch();
        });
        for (PartFile part : archive.parts()) {
            if (part.end() > rules.end) {
                rules.read(part, progress);
            }
        }
        return rules;
    }

    static boolean isStoredIn(Archive archive) {
        return archive.logs().state(archive.log(), FILE).isPresent();
    }

    private static Optional<RulesFile> stored(Archive archive) throws IOException {
        Optional<ArchivedLogs.State> state = archive.logs().state(archive.log(), FILE);
        return state.isPresent()
                ? CheckedText.decode(Files.readAllBytes(state.get().file()))
                        .flatMap(RulesFile::parse)
                        .filter(rules -> rules.logId().equals(state.get().log())
                                && rules.end()
                                        <= Math.min(archive.end(), state.get().before()))
                : Optional.empty();
    }

    private void read(PartFile part, Consumer<Records> progress) throws IOException {
        try {
            if (part.from() > end) {
                archive.requireParts(end, part.from(), note -> {});
            }
        } catch (ArchiveException e) {
            damage = e;
        }
        if (part.from() > end && damage == null) {
            // The entries of an accepted gap may have removed all rules, and then no copy follows.
            book = RuleBook.EMPTY;
        }
        try {
            archive.read(part, (previousEpoch, records) -> {
                progress.accept(records);
                LongStream.range(Math.max(end, records.first()), records.end())
                        .filter(offset -> records.kindAt(offset) == Entry.Kind.RULES)
                        .mapToObj(records::entryAt)
                        .forEach(unread::add);
                epoch = records.epochAt(records.end() - 1);
            });
            if (unread.stream().anyMatch(entry -> RulesEntry.parse(entry.message()) instanceof RulesEntry.Copy)) {
                damage = null;
            }
        } catch (ArchiveException e) {
            damage = e;
        }
        book = book.after(unread);
        unread.clear();
        end = part.end();
    }

    /** The rules as far as the parts could be read. */
    RuleBook book() {
        return book;
    }

    /** The highest epoch that was read. */
    long epoch() {
        return epoch;
    }

    /** Why a change of the rules may be missing from the {@link #book}. */
    Optional<ArchiveException> damage() {
        return Optional.ofNullable(damage);
    }

    /** @throws ArchiveException if a missing or damaged part may have a hold */
    RuleBook requireWhole() throws ArchiveException {
        if (damage != null) {
            throw damage;
        }
        return book;
    }

    /** Does nothing after damage, because the part may be replaced by a good copy. */
    void store(ArchiveWriter writer) throws IOException {
        store(writer, end);
    }

    /** @param before the end of the archive that receives the file */
    void store(ArchiveWriter writer, long before) throws IOException {
        if (damage == null) {
            writer.store(
                    writer.state(FILE), CheckedText.encode(new RulesFile(archive.log(), before, epoch, book).text()));
        }
    }
}
