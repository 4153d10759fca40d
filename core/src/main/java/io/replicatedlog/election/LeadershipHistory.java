package io.replicatedlog.election;

import io.replicatedlog.identity.Member;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The last {@value #MAX_CHANGES} changes of the primary that this node has seen since its process started. Immutable.
 *
 * @param changes the newest first
 * @param lastGapMs the time without a primary before this node last replaced another one; empty if it never did
 */
public record LeadershipHistory(List<Change> changes, OptionalLong lastGapMs) {

    static final LeadershipHistory NONE = new LeadershipHistory(List.of(), OptionalLong.empty());

    private static final int MAX_CHANGES = 20;

    /**
     * A change of the primary.
     *
     * @param atMs in milliseconds since 1970-01-01T00:00Z, by this node's clock
     * @param epoch the epoch of the new primary; without one, the highest epoch that this node knew
     * @param primary the new primary; empty if there was none from then on
     */
    public record Change(long atMs, long epoch, Optional<Member> primary) {}

    boolean isChangedBy(Change now) {
        return current()
                .map(last -> !last.primary().equals(now.primary()) || last.epoch() != now.epoch())
                .orElse(now.primary().isPresent());
    }

    LeadershipHistory with(Change change) {
        return new LeadershipHistory(
                Stream.concat(Stream.of(change), changes.stream())
                        .limit(MAX_CHANGES)
                        .toList(),
                lastGapMs);
    }

    /** @param gapMs the time without a primary before this node became it; empty if no earlier primary is known */
    LeadershipHistory establishedAfter(OptionalLong gapMs) {
        return gapMs.isPresent() ? new LeadershipHistory(changes, gapMs) : this;
    }

    /** The change that made the current primary; empty if there is none. */
    public Optional<Change> current() {
        return changes.isEmpty() || changes.getFirst().primary().isEmpty()
                ? Optional.empty()
                : Optional.of(changes.getFirst());
    }
}
