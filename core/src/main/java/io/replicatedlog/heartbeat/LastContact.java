package io.replicatedlog.heartbeat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.time.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The time when this node was last in contact with its cluster. A primary notices that it has lost its quorum only after three
 * timeouts, so its contact ends with the last heartbeats that a quorum answered.
 *
 * <p>Thread-safe: guarded by its own monitor. Has one entry for each member that has ever answered.
 */
public final class LastContact {

    private final Clock clock;
    private final Map<Member, Long> answeredMs = new HashMap<>();

    /** Never decreases. */
    private long contactMs;

    public LastContact(Clock clock) {
        this.clock = clock;
        this.contactMs = clock.nowMs();
    }

    /** A member has answered a heartbeat. */
    public synchronized void answered(Member member) {
        answeredMs.put(member, clock.nowMs());
    }

    /** This node receives heartbeats from a primary. */
    public synchronized void follows() {
        contactMs = clock.nowMs();
    }

    /** This node is a primary, and believes that it has its quorum. */
    public synchronized void leads(List<Member> secondaries, Quorum quorum) {
        if (quorum.isMetWith(0)) {
            contactMs = clock.nowMs();
            return;
        }
        secondaries.stream()
                .map(answeredMs::get)
                .filter(Objects::nonNull)
                .sorted(Comparator.reverseOrder())
                .skip(quorum.required() - 2L)
                .findFirst()
                .ifPresent(oldestMs -> contactMs = Math.max(contactMs, oldestMs));
    }

    /** On the clock of {@link Clock#nowMs}. */
    public synchronized long timeMs() {
        return contactMs;
    }
}
