package io.replicatedlog.heartbeat;

import io.replicatedlog.identity.Member;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The node id behind each member's URL: one node under two URLs must not count twice. A node id belongs to the URL that
 * reported it first, until another id is reported there.
 *
 * <p>Thread-safe: guarded by its own monitor. Has one entry for each member, and one for this node.
 */
public final class NodeIds {

    private final Member self;
    private final Map<Member, UUID> ids = new HashMap<>();

    /**
     * @param self the URL of this node
     * @param own the id of this node
     */
    public NodeIds(Member self, UUID own) {
        this.self = self;
        ids.put(self, own);
    }

    /** Forgets all members except these and this node. */
    public synchronized void retain(Collection<Member> members) {
        ids.keySet().removeIf(known -> !known.equals(self) && !members.contains(known));
    }

    /**
     * Records the node id in a member's answer.
     *
     * @return the other member with the same node id; empty if the id now belongs to {@code member}
     */
    public synchronized Optional<Member> claim(Member member, UUID id) {
        Optional<Member> other = ids.entrySet().stream()
                .filter(known -> known.getValue().equals(id) && !known.getKey().equals(member))
                .map(Map.Entry::getKey)
                .findFirst();
        if (other.isEmpty()) {
            ids.put(member, id);
        }
        return other;
    }

    /**
     * Records the id that a member has reported together with its own URL, which is surer than any claim.
     *
     * @param isPrimary whether this node is one. Its claims then stand, because it has counted acknowledgements by them
     */
    public synchronized void named(Member member, UUID id, BooleanSupplier isPrimary) {
        if (!isPrimary.getAsBoolean()) {
            ids.entrySet()
                    .removeIf(known ->
                            known.getValue().equals(id) && !known.getKey().equals(self));
        }
        claim(member, id);
    }

    /** The node id in a member's last answer; empty before the first one. */
    public synchronized Optional<UUID> of(Member member) {
        return Optional.ofNullable(ids.get(member));
    }
}
