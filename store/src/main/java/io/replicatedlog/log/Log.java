package io.replicatedlog.log;

import io.replicatedlog.syntax.Erasure;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The ordered entries of one node, with the offsets {@code [start, end)}: without gaps, and with epochs that never
 * decrease. The start is 0 until entries are trimmed.
 *
 * <p>The entries of one append are a group. The log may end inside a group, because a group can be larger than one
 * replicate call. Entries are committed, copied by a new primary and shown to readers only up to a group boundary,
 * {@link #appendBoundaryAtOrBefore}. The log may also start inside a group.
 *
 * <p>Thread-safe. Appends are serialized; any number of threads read at the same time and see only complete entries. An
 * entry is immutable until it is truncated or erased.
 */
public interface Log {

    /**
     * The first readable offset; all entries below are trimmed. At most {@link #durable}. Only {@link #resetTo} can
     * lower the start.
     */
    long start();

    /** The offset that the next entry will get. */
    long end();

    /**
     * The durable offset: all entries below are as durable as the storage can make them; at most {@link #end}. Only
     * these entries are acknowledged and shown to readers, up to a group boundary.
     */
    long durable();

    /**
     * The greatest group boundary up to {@code offset} and the end. The start and all offsets below it count as
     * boundaries. A log in files reads one record, except for the durable offset, so the caller must not hold a lock
     * that must not wait for the disk.
     *
     * @param offset from 0
     * @throws StorageException if that record cannot be read, or is damaged
     */
    long appendBoundaryAtOrBefore(long offset);

    /** The size in bytes of all records from the start to the end. Constant time. */
    long sizeInBytes();

    /** Returns whether the disk has refused an append, and still has too little free space. May query the disk. */
    default boolean isFull() {
        return false;
    }

    /**
     * The number of times that the storage was reopened or reset. Entries that were appended before the last time and
     * not forced may be lost.
     */
    long incarnation();

    /**
     * The epoch of the entry at {@code offset}, which may be the last one before the start; empty if there is no such
     * entry.
     */
    OptionalLong epochAt(long offset);

    /** The epoch of the entry before {@code offset}; 0 if there is none, or its epoch is unknown. */
    default long epochBefore(long offset) {
        return epochAt(offset - 1).orElse(0);
    }

    /**
     * An upper bound for the common prefix with another log, whose entry before {@code limit} has the epoch
     * {@code epoch}. The result is the largest offset up to {@code limit} whose preceding entry has that epoch or an
     * earlier one; the start if there is none; the limit itself if it is below the start. Two logs step back in turn,
     * each with the epoch that the other returned, until their epochs agree; each step skips a whole epoch.
     */
    default long stepBack(long limit, long epoch) {
        long low = Math.min(start(), limit);
        for (long high = Math.min(limit, end()); low < high; ) {
            long middle = (low + high + 1) >>> 1;
            if (epochAt(middle - 1).orElse(Long.MAX_VALUE) <= epoch) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /**
     * Appends entries at the end, all of them or none, and assigns their offsets. The offsets of the primary decide
     * the order of all entries.
     *
     * @param epoch of the primary; not below the epoch of the last entry
     * @param timestamp milliseconds since 1970
     * @param labels of the entries, as {@link RecordFormat#label}
     * @param messages UTF-8, at least one; as many as labels
     * @return the offset of the first entry; the others follow it
     * @throws LogFullException if there is too little free space; the log is unchanged
     * @throws StorageException if the storage has failed; no offset was assigned, and the log is unchanged unless
     *     {@link StorageException#isOutcomeUnknown} is true
     * @throws IllegalArgumentException if the epoch decreases
     */
    long append(long epoch, long timestamp, List<byte[]> labels, List<byte[]> messages);

    /**
     * Appends entries with the same label, as {@link #append(long, long, List, List)}.
     *
     * @param label empty for none
     */
    default long append(long epoch, long timestamp, byte[] label, List<byte[]> messages) {
        return append(epoch, timestamp, Collections.nCopies(messages.size(), label), messages);
    }

    /**
     * Appends records that another node encoded, unchanged: all of them or none.
     *
     * @throws LogFullException if there is too little free space; the log is unchanged
     * @throws StorageException if the storage has failed; the log is unchanged unless
     *     {@link StorageException#isOutcomeUnknown} is true
     * @throws IllegalArgumentException if the records do not start at the end, or the epoch decreases
     */
    void append(Records records);

    /**
     * Makes all entries durable that were appended before this call, and returns {@link #durable}. Concurrent calls
     * share one force.
     *
     * @throws StorageException if the force failed: entries that were not durable before may or may not survive a
     *     restart
     */
    long force();

    /**
     * Reads entries from {@code from}, as many as the limits allow, but at least one if there is one, whatever its
     * size.
     *
     * @param from the first offset, from 0; at or after the end the result is empty
     * @param maxEntries at least 1
     * @param maxBytes of encoded records; at least 1
     * @throws TrimmedException if {@code from} is below the start
     * @throws StorageException if the entries cannot be read, or are damaged
     */
    Records read(long from, int maxEntries, int maxBytes);

    /**
     * Reads intact entries of a damaged log, which {@link #read} refuses. Only for other nodes that repair their own
     * log.
     *
     * @param from the first offset, from 0
     * @param previousEpoch the epoch of the caller's preceding entry; 0 if there is none
     * @param maxEntries as for {@link #read}
     * @param maxBytes as for {@link #read}
     * @return entries up to the next damaged one; none if the log is not damaged, if the first entry is damaged or
     *     trimmed, or if it is not known to follow an entry of that epoch
     */
    Records readIntact(long from, long previousEpoch, int maxEntries, int maxBytes);

    /**
     * Truncates the log: removes every entry from {@code end}. Persistent storage keeps the removed entries in a
     * separate file.
     *
     * @param end from the start; at or after the end, the log is unchanged
     * @throws IllegalArgumentException if {@code end} is below the start; the log is unchanged
     * @throws LogFullException if there is too little free space for the separate file; the log is unchanged
     * @throws StorageException if the truncation failed; the log may be partly truncated
     */
    void truncate(long end);

    /**
     * As {@link #truncate}, for entries that may be committed and that the caller has saved. Starts a new {@link #incarnation}.
     *
     * @throws StorageException if that failed; the log may be partly truncated
     */
    void rewind(long end);

    /**
     * Trims the log: removes every entry below {@code start}; durable on return. Storage in files frees the space of
     * files that have no other entries.
     *
     * @param start at most the durable offset; at or below the current start, the log is unchanged
     * @throws IllegalArgumentException if {@code start} is above the durable offset; the log is unchanged
     * @throws LogFullException if there is too little free space to store the new start; the log is unchanged
     * @throws StorageException if the trim failed; the log may have the old or the new start
     */
    void trim(long start);

    /** The offsets of the erasures and the changes of rules in {@code [from, until)}, in order. Does not wait for the disk. */
    long[] erasures(long from, long until);

    /** The erasure at an offset; empty if that entry is gone, or is no erasure. */
    default Optional<Erasure> erasureAt(long offset) {
        return entryAt(offset, Entry.Kind.ERASURE).flatMap(Entry::asErasure);
    }

    /** The entry at an offset; empty if it is gone, or of another kind. */
    default Optional<Entry> entryAt(long offset, Entry.Kind kind) {
        try {
            Records one = read(offset, 1, 1);
            return one.isEmpty() || one.kindAt(offset) != kind ? Optional.empty() : Optional.of(one.entryAt(offset));
        } catch (TrimmedException e) {
            return Optional.empty();
        }
    }

    /** Every erasure below this offset is applied to the stored records. Falls if records may have come back, as in a repair. */
    long erasedUntil();

    /**
     * Removes erased and trimmed messages from the storage, while appends and reads continue. A crash at any moment
     * loses no other entry. One thread at a time may call this.
     */
    ErasePlan.Result erase(ErasePlan plan);

    /** The readers that ask for trims to be delayed. {@link #trim} itself ignores them. */
    Holds holds();

    /**
     * Removes every entry, and resets the log to {@code start}; durable on return. A reader that continues at its
     * offset may find a different entry there. After a crash the log is unchanged, shorter, or empty with the old or
     * the new start.
     *
     * @param epoch of the entry before {@code start}; 0 if there is none
     * @param committed entries from this offset are kept in a separate file if possible, because no other node may
     *     have them
     * @throws LogFullException if there is too little free space for that file; the log is unchanged
     * @throws StorageException if the reset failed
     */
    void resetTo(long start, long epoch, long committed);

    /** Removes every entry, and resets the log to offset 0. */
    default void clear() {
        resetTo(0, 0, Long.MAX_VALUE);
    }
}
