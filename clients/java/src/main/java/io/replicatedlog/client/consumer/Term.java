package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.consumer.CheckpointStore.Claim;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;

/**
 * An unbroken run of one owner. A takeover, a rewind, a catch-up and a replaced log each begin a new term.
 *
 * <p>The invariant: a term claims the database at most once, and its entries reach the handler only while it holds that claim. So an
 * entry that was acknowledged before the database lost it never counts towards a later checkpoint. Compared by identity. Thread-safe.
 */
final class Term {

    final String logId;
    final long generation;

    private volatile Position position;

    /** The checkpoint with which the claim began. Written before {@link #claim}. */
    private volatile Checkpoint first;

    /** {@code null} until the database is claimed. */
    private volatile Claim claim;

    /** A position that the owner has set out to append, and the offset from which it expects no other one. */
    record Position(String json, long from) {}

    Term(long generation, String position, Bookmark expected) {
        this.logId = expected.logId();
        this.generation = generation;
        this.position = new Position(position, expected.offset());
    }

    void advance(String json, Bookmark expected) {
        position = new Position(hasClaimed() ? PositionHistory.marked(json, expected) : json, expected.offset());
    }

    Position position() {
        return position;
    }

    void hold(Claim granted, Checkpoint checkpoint) {
        first = checkpoint;
        claim = granted;
    }

    boolean hasClaimed() {
        return claim != null;
    }

    boolean holdsClaim() {
        return hasClaimed() && !claim.isLost();
    }

    Claim claim() {
        return claim;
    }

    boolean beganAfter(Position older) {
        return older.from() < first.from();
    }

    Checkpoint checkpointOf(Position due, EntryMark anchor) {
        return new Checkpoint(due.json(), due.from(), first.log(), anchor, first.skipped(), first.redone());
    }

    /** A retry has a negative generation, and belongs to any term. The log that counts is the one from which the entry was read. */
    boolean admits(Delivery entry) {
        return holdsClaim()
                && logId.equals(((Attempt) entry).entry().logId())
                && (entry.generation() < 0 || entry.generation() == generation);
    }

    boolean skips(Delivery entry) {
        return entry.generation() >= 0 && first.skipped().contains(entry.offset());
    }
}
