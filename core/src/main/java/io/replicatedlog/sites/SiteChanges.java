package io.replicatedlog.sites;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.rulebook.RulesEntry;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;

/**
 * Stores each change of this node's site. Every method may wait for the disk.
 *
 * <p>Thread-safe: a change is made under the monitor of the replica, and only if the node still has the log and the members for which it
 * was decided.
 */
record SiteChanges(SiteParts parts, Runnable changed) {

    private static final Logger LOG = Logger.getLogger(SiteChanges.class.getName());

    /** Does what follows from the report of another node. */
    void hear(SiteReport report, Supplier<SiteReport> ownReport) {
        Identity before = parts.identity();
        Succession succession = new Succession(parts.sites());
        report.copy().ifPresent(theirs -> {
            Succession.Step step = ownReport
                    .get()
                    .copy()
                    .map(own -> succession.of(own, parts.leadership().hasPrimary(), report))
                    .orElseGet(
                            () -> before.members().isEmpty() && (parts.log().end() == 0 || before.isOf(theirs.logId()))
                                    ? succession.ofEmptyNode(theirs)
                                    : Succession.Step.NONE);
            switch (step) {
                case NONE -> {}
                case UPDATE_MEMBERS ->
                    parts.storage()
                            .identity()
                            .update(now -> isStill(before, now) ? now.changed(theirs.members()) : now);
                case ENTER_TURN -> turn(before, () -> enter(theirs.logId(), theirs.lineage(), theirs.members()));
                case FENCE -> fence(before);
                case FOLLOW_FORK -> turn(before, () -> follow(theirs));
            }
        });
    }

    /** Looks for a switch at the end of the committed entries. */
    void followSwitch() {
        Identity own = parts.identity();
        own.logId()
                .flatMap(logId -> RulesEntry.Switch.before(parts.committedEnd(), parts.log(), logId))
                .map(entry -> Members.parse(entry.members()))
                .ifPresent(next -> {
                    if (next.turn() > own.turn()) {
                        turn(own, () -> enter(own.logId().orElseThrow(), own.lineage(), next));
                    }
                    becomeWhole(own.logId().orElseThrow(), next.turn());
                });
    }

    /** An incomplete node may have replaced one with entries of this turn. */
    private void becomeWhole(UUID logId, int turn) {
        Predicate<Identity> isDue = own -> own.isOf(logId)
                && own.turn() == turn
                && !parts.sites().isStandby(own)
                && own.isComplete()
                && own.matched() == 0;
        if (isDue.test(parts.identity())) {
            parts.storage().storeCommitted();
            parts.storage().identity().update(own -> isDue.test(own) ? own.whole() : own);
            parts.leadership().turned();
        }
    }

    /** Ends this site's turn at this node, if the site is the active one. */
    void fence() {
        Identity own = parts.identity();
        if (own.members().isPresent() && !parts.sites().isStandby(own)) {
            fence(own);
        }
    }

    private void fence(Identity own) {
        turn(
                own,
                () -> enter(
                        own.logId().orElseThrow(),
                        own.lineage(),
                        own.members().orElseThrow().fenced()));
    }

    /** Begins a new log with this node's committed entries. */
    void fork(SiteCall.Fork order) {
        Identity own = parts.identity();
        if (own.isOf(order.parent()) && order.next().turn() > own.turn() && !own.hasMatchedInTurn()) {
            turn(own, () -> {
                parts.log().force();
                long end = parts.committedEnd();
                new ForkedEntries(parts).removeFrom(end, false);
                Lineage lineage = own.lineage().forked(order.parent(), end);
                UUID logId = parts.environment().logIds().get();
                store(now -> now.turned(logId, lineage, order.next(), false)
                        .committed(end)
                        .whole());
                LOG.warning(
                        "Takeover: log " + logId + " continues log " + order.parent() + " from offset " + end + " on");
            });
        }
    }

    /** Follows the log of another node, unless this node may be part of a working cluster. */
    void rejoin(SiteCall.Rejoin order) {
        Identity own = parts.identity();
        Copy theirs = order.active().copy().orElseThrow();
        boolean isRelated = own.lineage()
                .sharedWith(order.logId(), theirs.lineage(), theirs.logId())
                .isPresent();
        if (own.isOf(order.logId()) && !own.isOf(theirs.logId()) && isRelated && !own.hasMatchedInTurn()) {
            turn(own, () -> follow(theirs));
        }
    }

    /** A standby node that has trimmed more than the new log would delete those entries at the next switch. */
    private void follow(Copy theirs) {
        Identity own = parts.identity();
        long fork = own.lineage()
                .sharedWith(own.logId().orElseThrow(), theirs.lineage(), theirs.logId())
                .orElseThrow();
        boolean lacksEntries =
                parts.log().start() > theirs.start() && !parts.sites().isOwn(theirs.members());
        new ForkedEntries(parts).removeFrom(fork, lacksEntries);
        enter(theirs.logId(), theirs.lineage(), theirs.members());
    }

    private void enter(UUID logId, Lineage lineage, Members members) {
        boolean isStandby = !parts.sites().isOwn(members);
        store(own -> own.turned(logId, lineage, members, isStandby));
        if (members.isFenced()) {
            LOG.warning("This site is fenced: it accepts no more appends to log " + logId);
        } else {
            LOG.info("This site is " + (isStandby ? "a standby of " : "active, with the members ") + members.list()
                    + "; log " + logId);
        }
    }

    private void store(UnaryOperator<Identity> change) {
        parts.ages().store(); // they are read again under a new id
        parts.storage().storeCommitted();
        parts.storage().identity().update(change);
    }

    private void turn(Identity before, Runnable change) {
        if (parts.replica().turn(now -> isStill(before, now), change)) {
            parts.leadership().turned();
            changed.run();
        }
    }

    private static boolean isStill(Identity before, Identity now) {
        return now.logId().equals(before.logId())
                && now.members().equals(before.members())
                && now.matched() == before.matched();
    }
}
