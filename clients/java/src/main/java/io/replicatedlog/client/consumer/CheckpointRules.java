package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.CheckpointStore.Claim;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.internal.json.ClientJson;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps the database of a consumer in step with its position, through restores of either.
 *
 * <p>The invariant: a database contains the work of all positions up to its checkpoint. Later work is in the {@link PositionHistory}.
 * An owner therefore handles no entry until it has compared the two and claimed the database, and it goes back if the database is
 * behind. It stores each checkpoint before its position. If that fails, the position is appended anyway, because a late checkpoint
 * only causes a needless catch-up whose entries the inbox recognises.
 *
 * <p>One thread calls {@link #reconcile}, which blocks. {@link #beforeAppend} and {@link #forget} run under the consumer's lock, and any
 * thread may call the other methods.
 */
final class CheckpointRules {

    private final Assignment assignment;
    private final boolean hasErasures;
    private final String self;
    private final PositionLog log;
    private final CheckpointStore store;
    private final Reports reports;

    private final DatabaseConflict conflict;
    private final ErasedWork erasedWork;
    private final LostEvents lostEvents;

    /** {@code null} before the first takeover, and after the log was replaced. */
    private volatile Term term;

    /** Set from a restore or a rollback that this instance has seen until its next claim. */
    private volatile boolean hasSeenOtherLog;

    /** The last position that needs no further checkpoint. */
    private Term.Position settled;

    /** The generation of the last catch-up of this instance, until another database replies to it. */
    private long askedGeneration = Long.MAX_VALUE;

    /** What a standby saw at its last check, and the last state that it has compared. */
    private List<?> seen = List.of();

    private List<?> compared = List.of();

    /** Receives what an operator must know. */
    interface Reports {
        void warn(String text);

        /** The database may lack entries below this offset for good. The position is to record that until an operator dismisses it. */
        default void lost(Bookmark below) {}
    }

    CheckpointRules(
            Assignment assignment,
            boolean hasErasures,
            String self,
            PositionLog log,
            CheckpointStore store,
            LongSupplier clockMs,
            Reports reports) {
        this.conflict = new DatabaseConflict(clockMs);
        this.erasedWork = new ErasedWork(log, assignment.streams(), reports);
        this.lostEvents = new LostEvents(store, clockMs, reports);
        this.assignment = assignment;
        this.hasErasures = hasErasures;
        this.self = self;
        this.log = log;
        this.store = store;
        this.reports = reports;
    }

    /**
     * Notes a position. The caller should let {@link #reconcile} run before it appends the result.
     *
     * @param isOwner false for a takeover
     * @return the position to append
     */
    String beforeAppend(String position, Bookmark expected, boolean isOwner) {
        long generation = ClientJson.number(position, "generation");
        if (isOwner && term != null && term.generation == generation) {
            term.advance(position, expected);
        } else {
            term = new Term(generation, position, expected);
        }
        return term.position().json();
    }

    /** Notes that the log was restored or replaced. */
    void forget() {
        term = null;
        hasSeenOtherLog = true;
    }

    /** Returns the term in which the handler may receive an entry; empty if it must wait for {@link #reconcile}. */
    Optional<Term> termOf(Delivery entry) {
        return Optional.ofNullable(term).filter(current -> current.admits(entry));
    }

    Optional<String> conflict() {
        return conflict.report();
    }

    /** Stays empty for a handler that receives erasures, because it decides itself what outlasts them. */
    ErasedWork erasedWork() {
        return erasedWork;
    }

    LostEvents lostEvents() {
        return lostEvents;
    }

    /** Stores the checkpoint that is due, or looks for a restore. Must also run while the consumer is idle, and on a standby. */
    void reconcile(boolean isOwner) {
        Term current = term;
        if (current != null && current.holdsClaim() && maintain(current, isOwner)) {
            return;
        }
        compare(current);
    }

    /** @return false if the claim is lost, or an instance on another database has taken over without revoking it */
    private boolean maintain(Term current, boolean isOwner) {
        Term.Position due = current.position();
        if (due == settled || current.beganAfter(due)) {
            current.claim().verify();
            return current.holdsClaim() && isOwner;
        }
        for (FeedEvent.Entry anchor : log.last().entries()) {
            if (anchor.logId().equals(current.logId)) {
                current.claim()
                        .store(current.checkpointOf(due, EntryMark.of(anchor)).toJson());
            }
        }
        settled = due;
        return current.holdsClaim();
    }

    private void compare(Term current) {
        List<FeedEvent.Entry> last = log.last().entries();
        Optional<String> stored = store.read();
        // An idle owner may be dead, so a standby compares too. It waits until the owner has had time for a late
        // checkpoint.
        List<?> before = seen;
        seen = List.of(last, stored);
        if (last.isEmpty()
                || !isOwn(last.get(0), current)
                        && (!seen.equals(before) || seen.equals(compared) || conflict.silencesStandby())) {
            return;
        }
        PositionHistory history = new PositionHistory(log, assignment, stored.map(Checkpoint::parse));
        Optional<StoredPosition> position = history.newest().flatMap(this::usable);
        if (position.isEmpty()) {
            return;
        }
        FeedEvent.Entry newest = history.newest().orElseThrow();
        if (stored.isEmpty() && history.isBehind(position.get())) {
            requireNoOtherTable();
        }
        boolean isOwn = isOwn(newest, current);
        if (!isOwn && !last.contains(newest)) {
            return;
        }
        if (isOwn) {
            decideAsOwner(current, stored, history, position.get());
        } else if (history.isBehind(position.get())) {
            askAsStandby(history, position.get());
        } else {
            compared = seen;
        }
    }

    /** A new, empty table looks like a restored one, although the database still has all effects. */
    private void requireNoOtherTable() {
        store.otherTable().ifPresent(table -> {
            throw new HandlerUnavailableException("its handled events are in another inbox, " + table
                    + ". Use that one, or rename both of its tables. To handle all events again, run: replicated-log consumers delete "
                    + assignment.name());
        });
    }

    /** After a lost claim, entries that the term has acknowledged may be missing, even beyond the newest position. */
    private void decideAsOwner(
            Term current, Optional<String> stored, PositionHistory history, StoredPosition position) {
        if (current.holdsClaim()) {
            return;
        }
        boolean isReply = noteConflict(history.needlessCatchUp());
        if (isReply || history.isBehind(position) || current.hasClaimed()) {
            catchUp(history, position, isReply);
        } else {
            claim(current, stored, history);
        }
    }

    private void askAsStandby(PositionHistory history, StoredPosition position) {
        if (noteConflict(history.latestCatchUp().filter(one -> one.isReply() && one.generation() > askedGeneration))) {
            askedGeneration = Long.MAX_VALUE;
        } else {
            askedGeneration = position.generation() + 1;
            catchUp(history, position, false);
        }
    }

    /** @return true if there is a catch-up, and another database has written it */
    private boolean noteConflict(Optional<CatchUp> catchUp) {
        if (catchUp.isEmpty()) {
            return false;
        }
        String own = store.name();
        boolean isForeign = !own.equals(catchUp.get().database());
        if (isForeign) {
            reports.warn(conflict.note(own, catchUp.get().database()));
        }
        return isForeign;
    }

    private void catchUp(PositionHistory history, StoredPosition position, boolean isReply) {
        FeedEvent.Entry newest = history.newest().orElseThrow();
        String back = history.catchUp(position, hasErasures, store.name(), isReply);
        if (log.append(back, new Bookmark(newest.logId(), newest.offset() + 1)) && !isReply) {
            reports.warn("goes back to offset " + history.catchUpStart(position, false)
                    + ", because its database may lack handled entries, as after a restore");
        }
    }

    /** Fences the predecessor before it looks for lost entries. The old checkpoint stays until then, because it reveals a restored log. */
    private void claim(Term current, Optional<String> stored, PositionHistory history) {
        Checkpoint first = history.newCheckpoint();
        history.passedByNewStart().ifPresent(entry -> {
            reports.warn(
                    "began at the end of a restored log, so it has skipped the entries from offset " + entry.offset()
                            + " on. Unless they are older than the consumer, run: replicated-log consumers rewind "
                            + assignment.name() + " --to " + entry.offset());
            reports.lost(new Bookmark(entry.logId(), first.stored().next()));
        });
        store.claim(stored, stored.orElseGet(first::toJson)).ifPresent(claim -> {
            requireKnownEntries(history, claim);
            if (hasSeenOtherLog || history.mayHaveLostEntries(first.stored())) {
                lostEvents.find(history, claim);
            }
            claim.store(first.toJson());
            if (!claim.isLost()) {
                hasSeenOtherLog = term != current; // it may have seen yet another
                lostEvents.claimed();
                current.hold(claim, first);
                if (!hasErasures) {
                    erasedWork.add(history.newlyRedone());
                }
            }
        });
    }

    private Optional<StoredPosition> usable(FeedEvent.Entry entry) {
        return PositionHistory.positionIn(entry)
                .filter(position -> position.streams().equals(assignment.streams()));
    }

    private boolean isOwn(FeedEvent.Entry entry, Term current) {
        return current != null
                && term == current
                && entry.logId().equals(current.logId)
                && usable(entry)
                        .filter(position ->
                                position.owner().equals(self) && position.generation() == current.generation)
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
}
