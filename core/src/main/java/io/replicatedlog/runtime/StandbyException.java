package io.replicatedlog.runtime;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.log.ReplicatedLogException;
import java.util.List;
import java.util.Optional;

/** A request needs the primary, which is at another site. It has changed nothing. */
public final class StandbyException extends ReplicatedLogException {

    private static final long serialVersionUID = 1L;

    private final transient List<Member> active;

    private StandbyException(String state, List<Member> active) {
        super("This site is " + state
                + ", and serves reads only up to the level committed. Send this request to the other site: " + active);
        this.active = active;
    }

    /** Empty at the active site. */
    public static Optional<StandbyException> at(Identity node, Sites sites) {
        return node.members()
                .filter(sites::isElsewhere)
                .map(members ->
                        new StandbyException(members.isFenced() ? "fenced" : "a standby", activeOf(members, sites)));
    }

    /** @throws StandbyException unless the node is at the active site */
    public static void requireActive(Identity node, Sites sites) {
        at(node, sites).ifPresent(elsewhere -> {
            throw elsewhere;
        });
    }

    private static List<Member> activeOf(Members members, Sites sites) {
        return members.list().isEmpty() ? sites.other() : members.list();
    }

    /** The nodes to ask. */
    public List<Member> active() {
        return active;
    }
}
