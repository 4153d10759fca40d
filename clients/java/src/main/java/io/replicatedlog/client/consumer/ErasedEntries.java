package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The copies that a handler must delete for an erasure. Store the stream, the offset and the timestamp of its entry with each copy:
 *
 * <pre>{@code
 * sql.update("DELETE FROM customers WHERE " + entry.erased().sql("stream", "log_offset", "log_time"));
 * }</pre>
 *
 * <p>The offset alone is not enough, because a restored log uses offsets again, and resent events get new ones. Immutable.
 */
public final class ErasedEntries {

    private final NameOrPrefix streams;
    private final long belowOffset;
    private final long belowTime;
    private final Set<EntryMark> kept;

    /** Present if the erasure selects one entry. */
    private final Optional<EntryMark> only;

    private ErasedEntries(
            NameOrPrefix streams, long belowOffset, long belowTime, Set<EntryMark> kept, Optional<EntryMark> only) {
        this.streams = streams;
        this.belowOffset = belowOffset;
        this.belowTime = belowTime;
        this.kept = Set.copyOf(kept);
        this.only = only;
    }

    /** Selects the entries that are below either bound. */
    static ErasedEntries below(String streams, long offset, long time) {
        return new ErasedEntries(NameOrPrefix.require(streams), offset, time, Set.of(), Optional.empty());
    }

    /** @param entry has a negative timestamp if that is unknown */
    static ErasedEntries only(String streams, EntryMark entry) {
        return new ErasedEntries(NameOrPrefix.require(streams), 0, 0, Set.of(), Optional.of(entry));
    }

    ErasedEntries except(Set<EntryMark> entries) {
        return new ErasedEntries(streams, belowOffset, belowTime, entries, only);
    }

    /** Returns the name of the selected stream, or a prefix and {@code *}. */
    public String streams() {
        return streams.start() + (streams.isPrefix() ? "*" : "");
    }

    /** Returns whether to delete the copy of the entry with these values. */
    public boolean contains(String stream, long offset, long timestamp) {
        return streams.matches(stream)
                && only.map(one -> one.offset() == offset && (one.timestamp() < 0 || one.timestamp() == timestamp))
                        .orElse(offset < belowOffset || timestamp < belowTime)
                && !kept.contains(new EntryMark(offset, timestamp));
    }

    /**
     * Returns {@link #contains} as a condition in standard SQL, for the names of a text column and two {@code bigint} columns. A row
     * whose timestamp is {@code NULL} is judged by its offset. Stream names cannot contain quotes, so the text is safe to execute.
     */
    public String sql(String stream, String offset, String timestamp) {
        Function<EntryMark, String> is = one -> offset + " = " + one.offset()
                + (one.timestamp() < 0
                        ? ""
                        : " AND (" + timestamp + " IS NULL OR " + timestamp + " = " + one.timestamp() + ")");
        String ofStreams = streams.isPrefix()
                ? " LIKE '" + streams.start().replace("_", "!_") + "%' ESCAPE '!'"
                : " = '" + streams.start() + "'";
        return "(" + stream + ofStreams + " AND ("
                + only.map(is).orElse(offset + " < " + belowOffset + " OR " + timestamp + " < " + belowTime) + ")"
                + kept.stream().map(one -> " AND NOT (" + is.apply(one) + ")").collect(Collectors.joining()) + ")";
    }

    @Override
    public String toString() {
        return sql("stream", "offset", "timestamp");
    }
}
