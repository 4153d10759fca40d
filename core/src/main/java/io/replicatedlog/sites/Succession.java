package io.replicatedlog.sites;

import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.protocol.SiteReport.Grade;

/** What a node does when it hears of another node's log and members. It decides from the two reports alone. */
record Succession(Sites sites) {

    enum Step {
        NONE,
        /** A standby node stores the newer list of the active site. */
        UPDATE_MEMBERS,
        /** The node enters the later turn of its log, or takes its first log. */
        ENTER_TURN,
        /** The node stops being a member, and keeps its entries. */
        FENCE,
        /** The node saves its entries beyond the fork, if it has any, and takes the other log. */
        FOLLOW_FORK
    }

    /** For a node that has stored no members yet. Its own site gives it the log by replication, which also finds out whether its disk was lost. */
    Step ofEmptyNode(Copy theirs) {
        return sites.isOther(theirs.members())
                        && !sites.isOwn(theirs.members())
                        && theirs.members().hasHadPrimary()
                ? Step.ENTER_TURN
                : Step.NONE;
    }

    /** @param hasPrimary whether this node follows a primary, or is one */
    Step of(Copy own, boolean hasPrimary, SiteReport report) {
        Copy theirs = report.copy().orElseThrow();
        if (own.logId().equals(theirs.logId())) {
            return inOneLog(own.members(), theirs.members());
        }
        if (own.sharedWith(theirs).isEmpty() || !outranks(theirs, own, hasPrimary)) {
            return Step.NONE;
        }
        // An operator decides about entries that only the old site has. The new one needs each of its nodes.
        boolean isBeyondFork = own.end() > own.sharedWith(theirs).getAsLong();
        if (report.isMember() && (!isBeyondFork || sites.isOwn(theirs.members()))) {
            return Step.FOLLOW_FORK;
        }
        return sites.isElsewhere(own.members())
                        || sites.isOwn(theirs.members()) && theirs.members().turn() == 0
                ? Step.NONE
                : Step.FENCE;
    }

    private Step inOneLog(Members own, Members theirs) {
        if (theirs.turn() > own.turn()) {
            return Step.ENTER_TURN;
        }
        return sites.isElsewhere(own) && sites.isElsewhere(theirs) && theirs.isNewerThan(own)
                ? Step.UPDATE_MEMBERS
                : Step.NONE;
    }

    /** A fork counts once it has had a primary. Otherwise an abandoned takeover would end the active site whenever its node returns. */
    private boolean outranks(Copy theirs, Copy own, boolean hasPrimary) {
        Members list = theirs.members();
        boolean isOfSource = sites.isElsewhere(own.members()) && sites.isOther(list);
        if (theirs.lineage().forkFrom(own.logId()).isPresent()) {
            // A restored log is in turn 0 again. It may be a drill, and so never fences its parent.
            return list.hasHadPrimary() && (list.turn() > 0 || isOfSource);
        }
        if (!theirs.isAtLeast(Grade.PRIMARY)) {
            return false;
        }
        if (own.lineage()
                .forkFrom(theirs.logId())
                .isPresent()) { // another command was quicker than this node's takeover
            // A primary from before the turn that the fork has succeeded may be deposed or fenced.
            int succeeded = own.members().turn() - (own.members().isFenced() ? 3 : 2);
            return sites.isOwn(list) && !own.members().hasHadPrimary() && list.turn() >= succeeded;
        }
        // Both logs are forks. A majority of one site follows only one of them.
        return sites.isOwn(list)
                ? list.turn() > 0 && !hasPrimary
                : isOfSource || list.turn() > own.members().turn();
    }
}
