package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import java.util.List;
import java.util.Optional;

/**
 * The database of one consumer instance, in which its handler records each entry. The inbox of {@code replicated-log-postgres} implements
 * it; applications do not.
 *
 * <p>A checkpoint is a JSON text. It certifies that the database contains the work up to a position, so an old checkpoint reveals a
 * restore. One thread calls these methods. They block, and throw a {@link HandlerUnavailableException} if the database fails.
 */
public interface CheckpointStore {

    /** Returns the stored checkpoint. */
    Optional<String> read();

    /**
     * Stores a checkpoint, and revokes all earlier claims.
     *
     * @param expected the result of {@link #read}
     * @return empty if the stored checkpoint has changed since
     */
    Optional<Claim> claim(Optional<String> expected, String checkpoint);

    /** Returns the last handled entry below an offset that had no event id. */
    Optional<EntryMark> lastWithoutId(long below);

    /** Returns the statement with which an operator forgets the entries without an event id from an offset on. */
    String statementToForget(long from);

    /**
     * Returns the first entries, by offset, with which events that have an id last reached the consumer. It may read all handled events.
     *
     * @param after only entries with a higher offset and no lower timestamp count
     */
    default List<EntryMark> entriesWithId(EntryMark after, int limit) {
        return List.of();
    }

    /** Describes the {@linkplain Claim#noteLost lost} events that have not returned, and how to dismiss them; empty if there are none. */
    default Optional<String> lostEvents() {
        return Optional.empty();
    }

    /** Returns a name that tells this database from any other, also from a copy. It may change when the server restarts. */
    default String name() {
        return "";
    }

    /** Returns another table of the same database in which this consumer has a checkpoint, as after a changed setting. */
    default Optional<String> otherTable() {
        return Optional.empty();
    }

    /** Returns how many duplicates this instance has dropped. Does not block. Any thread may call this method. */
    default long duplicates() {
        return 0;
    }

    /** Returns, for each of these entries, the one with which its event first reached the handler. The handler's thread calls this method. */
    default List<EntryMark> firstDeliveries(List<FeedEvent.Entry> entries) {
        return entries.stream().map(EntryMark::of).toList();
    }

    /** Identifies an entry. A restore keeps both values, and a new entry at the same offset has another timestamp. */
    record EntryMark(long offset, long timestamp) {
        public static EntryMark of(FeedEvent.Entry entry) {
            return new EntryMark(entry.offset(), entry.timestamp());
        }
    }

    /** The exclusive right to record entries. It is lost for good once it is revoked, or the database lacks any of its work. */
    interface Claim {

        /** Returns the entry as the handler receives it, tied to this claim. Any thread may call this method. */
        Delivery admit(Delivery entry);

        /** Stores a checkpoint if the database contains all that was committed under this claim. Otherwise the claim is lost. */
        void store(String checkpoint);

        /** Makes the same check as {@link #store}, and changes nothing. */
        void verify();

        /** Records the events of all {@link #entriesWithId} after this one as lost, unless the claim is revoked. May be repeated. */
        default void noteLost(EntryMark after) {}

        /** Does not block. Any thread may call this method. */
        boolean isLost();
    }
}
