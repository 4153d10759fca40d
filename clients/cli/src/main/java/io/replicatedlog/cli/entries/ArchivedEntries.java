package io.replicatedlog.cli.entries;

import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.ForkedErasures;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.Records;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.syntax.StreamPattern;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Shows the entries of a backup as a node would: by stream, time and filter, and without erased messages. Not thread-safe. */
public final class ArchivedEntries {

    private final Optional<StreamPattern> streams;
    private final Archive.Selection selection;
    private final EntryFilter filter;
    private final Consumer<Entry> receiver;
    private boolean lacksErased;

    /** @param streams a name, or a prefix and {@code *}; empty for the whole log */
    public ArchivedEntries(
            Optional<String> streams, Archive.Selection selection, EntryFilter filter, Consumer<Entry> receiver) {
        this.streams = streams.map(StreamPattern::of);
        this.selection = selection;
        this.filter = filter;
        this.receiver = receiver;
    }

    /**
     * Fails before the first entry if a part is missing that could have entries of the selection, or their erasures.
     *
     * @param begin runs after these checks
     */
    public void read(Archive archive, Consumer<String> notes, Runnable begin) throws IOException {
        long from = archive.relevantFrom(selection);
        archive.requireParts(from, notes);
        if (from < archive.start() && (from > 0 || selection.sinceMs() > Long.MIN_VALUE)) {
            notes.accept(archive + " starts at offset " + archive.start() + "; it lacks older entries");
        }
        Erasures erasures = archive.erasures(from);
        ForkedErasures.addLatest(archive, erasures);
        begin.run();
        archive.read(selection, (previousEpoch, records) -> show(erasures.applyWithCopies(records)));
    }

    private void show(Records records) {
        for (long offset = records.first(); offset < records.end(); offset++) {
            long timestamp = records.timestampAt(offset);
            if (timestamp < selection.sinceMs()
                    || timestamp >= selection.untilMs()
                    || streams.isPresent()
                            && !streams.get().matches(Objects.requireNonNullElse(records.streamAt(offset), ""))) {
                continue;
            }
            if ((streams.isPresent() || filter.isSearch()) && records.isErasedAt(offset)) {
                lacksErased = true;
            } else if (filter.matches(records, offset)) {
                receiver.accept(records.entryAt(offset));
            }
        }
    }

    /** Returns whether erased entries were left out. */
    public boolean lacksErased() {
        return lacksErased;
    }
}
