package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.CheckpointStore.Claim;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.internal.json.ClientJson;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the database of a consumer in step with its position, through restores of either.
 *
 * <p>The invariant: a database contains the work of all positions up to its checkpoint. Later work is in the {@link PositionHistory}.
 * An owner therefore handles no entry until it has compared the two and claimed the database, and it goes back if the database is
 * behind. It stores each checkpoint before its position. If that fails, the position is appended anyway, because a late checkpoint
 * only causes a needless catch-up whose entries the inbox recognises.
 *
 * <p>One thread calls {@link #reconcile}, which blocks. {@link #offer} and {@link #forget} run under the consumer's lock, and any thread
 * may ask for the {@link #tenureOf tenure}.
 */
final class CheckpointRules {

    private final Assignment assignment;
    private final boolean hasErasures;
    private final String self;
    private final PositionLog log;
    private final CheckpointStore store;
    private final Consumer<String> warnings;

    /** The last position that the instance has set out to append; {@code null} for none. */
    private volatile Offer offer;

    /** {@code null} before the first claim. */
    private volatile Tenure tenure;

    /** The last offer that needs no further checkpoint. */
    private Offer settled;

    /** What a standby saw at its last check, and the last state that it has compared. */
    private List<?> seen = List.of();

    private List<?> compared = List.of();

    /** An unbroken run of the owner. A takeover, a rewind and a replaced log each begin a new one. Compared by identity. */
    private static final class Term {
        final String logId;
        final long generation;

        Term(String logId, long generation) {
            this.logId = logId;
            this.generation = generation;
        }
    }

    private record Offer(Term term, String position, long from) {}

    /** The claim of one term, and the checkpoint with which it began. */
    record Tenure(Term term, Claim claim, Checkpoint first) {

        /** A retry has a negative generation, and always reaches the handler. */
        boolean skips(Delivery entry) {
            return entry.generation() >= 0 && first.skipped().contains(entry.offset());
        }
    }

    CheckpointRules(
            Assignment assignment,
            boolean hasErasures,
            String self,
            PositionLog log,
            CheckpointStore store,
            Consumer<String> warnings) {
        this.assignment = assignment;
        this.hasErasures = hasErasures;
        this.self = self;
        this.log = log;
        this.store = store;
        this.warnings = warnings;
    }

    /**
     * Notes a position. The caller should let {@link #reconcile} run before it appends the result.
     *
     * @param isOwner false for a takeover
     * @return the position to append
     */
    String offer(String position, Bookmark expected, boolean isOwner) {
        long generation = ClientJson.number(position, "generation");
        boolean continues = isOwner && offer != null && offer.term().generation == generation;
        String marked =
                continues && tenureIn(offer).isPresent() ? PositionHistory.marked(position, expected) : position;
        offer = new Offer(continues ? offer.term() : new Term(expected.logId(), generation), marked, expected.offset());
        return marked;
    }

    /** Notes that the log was restored or replaced. */
    void forget() {
        offer = null;
    }

    private Optional<Tenure> tenureIn(Offer current) {
        return Optional.ofNullable(tenure).filter(held -> current != null && held.term() == current.term());
    }

    /** Returns the tenure under which the handler may receive an entry; empty if it must wait for {@link #reconcile}. */
    Optional<Tenure> tenureOf(Delivery entry) {
        return tenureIn(offer)
                .filter(held -> !held.claim().isLost() && held.term().logId.equals(entry.logId()))
                .filter(held -> entry.generation() < 0 || entry.generation() == held.term().generation);
    }

    /** Stores the checkpoint that is due, or looks for a restore. Must also run while the consumer is idle, and on a standby. */
    void reconcile() {
        Offer current = offer;
        Optional<Tenure> held = tenureIn(current);
        held.filter(one -> !one.claim().isLost()).ifPresent(one -> maintain(one, current));
        if (held.isEmpty() || held.get().claim().isLost()) {
            compare(current, held.isPresent());
        }
    }

    private void maintain(Tenure held, Offer current) {
        if (current == settled || current.from() < held.first().from()) {
            held.claim().verify();
            return;
        }
        for (FeedEvent.Entry anchor : log.last().entries()) {
            if (anchor.logId().equals(current.term().logId)) {
                held.claim()
                        .store(new Checkpoint(
                                        current.position(),
                                        current.from(),
                                        markOf(anchor),
                                        held.first().skipped())
                                .toJson());
            }
        }
        settled = current;
    }

    /** @param hasLostClaim true if entries that this term has acknowledged may be missing, even beyond the newest position */
    private void compare(Offer current, boolean hasLostClaim) {
        List<FeedEvent.Entry> last = log.last().entries();
        Optional<String> stored = store.read();
        // An idle owner may be dead, so a standby compares too. It waits until the owner has had time for a late
        // checkpoint.
        List<?> before = seen;
        seen = List.of(last, stored);
        if (last.isEmpty() || !isOwn(last.get(0), current) && (!seen.equals(before) || seen.equals(compared))) {
            return;
        }
        PositionHistory history = new PositionHistory(log, assignment, stored.map(Checkpoint::parse));
        Optional<StoredPosition> position = history.newest().flatMap(this::usable);
        if (position.isEmpty()) {
            return;
        }
        FeedEvent.Entry newest = history.newest().orElseThrow();
        boolean isOwn = isOwn(newest, current);
        if (!isOwn && !last.contains(newest)) {
            return;
        }
        if (history.isBehind(position.get()) || isOwn && hasLostClaim) {
            if (log.append(
                    history.catchUp(position.get(), hasErasures), new Bookmark(newest.logId(), newest.offset() + 1))) {
                warnings.accept("goes back to offset " + history.catchUpStart(position.get())
                        + ", because its database may lack handled entries, as after a restore");
            }
        } else if (isOwn) {
            claim(current.term(), stored, history);
        } else {
            compared = seen;
        }
    }

    /** Fences the predecessor before it looks for lost entries. The old checkpoint stays until then, because it reveals a restored log. */
    private void claim(Term term, Optional<String> stored, PositionHistory history) {
        FeedEvent.Entry newest = history.newest().orElseThrow();
        Checkpoint first = new Checkpoint(newest.message(), newest.offset() + 1, markOf(newest), history.skipped());
        store.claim(stored, stored.orElseGet(first::toJson)).ifPresent(claim -> {
            requireKnownEntries(history, claim);
            claim.store(first.toJson());
            if (!claim.isLost()) {
                tenure = new Tenure(term, claim, first);
            }
        });
    }

    private Optional<StoredPosition> usable(FeedEvent.Entry entry) {
        return PositionHistory.positionIn(entry)
                .filter(position -> position.streams().equals(assignment.streams()));
    }

    private boolean isOwn(FeedEvent.Entry entry, Offer current) {
        Offer latest = offer;
        return current != null
                && latest != null
                && latest.term() == current.term()
                && entry.logId().equals(current.term().logId)
                && usable(entry)
                        .filter(position ->
                                position.owner().equals(self) && position.generation() == current.term().generation)
                        .isPresent();
    }

    /** If a restored log lacks a handled entry without an id, any new entry could be its duplicate. */
    private void requireKnownEntries(PositionHistory history, Claim claim) {
        Optional<EntryMark> lost = store.lastWithoutId(Long.MAX_VALUE).filter(history::hasLost);
        if (lost.isEmpty()) {
            return;
        }
        long firstLost = lost.get().offset();
        for (long keptBelow = 0; keptBelow < firstLost; ) {
            long middle = (keptBelow + firstLost + 1) / 2;
            lost = store.lastWithoutId(middle).filter(history::hasLost);
            if (lost.isPresent()) {
                firstLost = lost.get().offset();
            } else {
                keptBelow = middle;
            }
        }
        claim.verify(); // the entries of a successor are newer than the history, and would look lost
        if (!claim.isLost()) {
            throw new HandlerUnavailableException(
                    "the restored log lacks handled events without an id, so resent ones would be handled twice."
                            + " Rewind past any resent ones, then run: " + store.statementToForget(firstLost));
        }
    }

    private static EntryMark markOf(FeedEvent.Entry entry) {
        return new EntryMark(entry.offset(), entry.timestamp());
    }
}
