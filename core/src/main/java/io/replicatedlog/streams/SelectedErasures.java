package io.replicatedlog.streams;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import java.util.Optional;

/**
 * The erasures that select entries of some streams. Each is narrowed to these streams, and loses its reason and its writer. So a
 * reader learns nothing about other streams.
 */
public record SelectedErasures(StreamPattern streams, ShownRecords shown) {

    /** Empty unless the log has such an erasure at this offset. */
    public Optional<Entry> at(long offset) {
        return entryAt(offset)
                .flatMap(entry -> entry.asErasure()
                        .flatMap(this::narrowed)
                        .map(erasure -> new Entry(
                                offset,
                                entry.epoch(),
                                entry.timestamp(),
                                entry.group(),
                                "",
                                entry.stream(),
                                entry.previous(),
                                erasure.message(""),
                                Entry.Kind.ERASURE,
                                "")));
    }

    /** The log no longer knows the stream of a trimmed entry, so every reader gets its erasure. */
    private Optional<Erasure> narrowed(Erasure erasure) {
        if (erasure.isOfOneEntry()) {
            return Optional.of(erasure)
                    .filter(one -> entryAt(one.before() - 1)
                            .map(entry -> streams.covers(entry.stream()))
                            .orElse(true));
        }
        if (streams.includes(erasure.pattern())) {
            return Optional.of(erasure);
        }
        return erasure.pattern().includes(streams)
                ? Optional.of(new Erasure(streams.toString(), erasure.before()))
                : Optional.empty();
    }

    /** Empty for a trimmed entry. */
    private Optional<Entry> entryAt(long offset) {
        try {
            Records one = shown.one(offset, ReadLevel.COMMITTED);
            return one.isEmpty() ? Optional.empty() : Optional.of(one.entryAt(offset));
        } catch (TrimmedException e) {
            return Optional.empty();
        }
    }
}
