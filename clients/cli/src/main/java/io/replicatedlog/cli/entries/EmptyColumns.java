package io.replicatedlog.cli.entries;

import io.replicatedlog.log.Entry;
import io.replicatedlog.search.EntryColumns;
import java.util.List;
import java.util.Optional;

/** Finds the fields for which no entry of a read has a value, as after a typing error. Thread-safe. */
public final class EmptyColumns {

    private List<String> empty;
    private boolean hasMessages;

    EmptyColumns(List<String> fields) {
        this.empty = fields;
    }

    public synchronized void add(Entry entry) {
        if (!empty.isEmpty() && entry.kind() == Entry.Kind.MESSAGE) {
            hasMessages = true;
            empty = EntryColumns.emptyFields(empty, entry.message());
        }
    }

    /** Returns a note about the entries so far, at most once. */
    public synchronized Optional<String> takeNote() {
        if (!hasMessages || empty.isEmpty()) {
            return Optional.empty();
        }
        String names = String.join(", ", empty);
        empty = List.of();
        return Optional.of("None of these entries has a value for " + names
                + "; to see the names in the messages, leave out --fields");
    }
}
