package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Quorum;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The number of nodes, the primary included, that must hold an entry before its client is answered.
 *
 * @param nodes from 1 to the number of members
 * @param isMajority whether to wait for a majority, also if the members change during the wait
 */
public record WriteQuorum(int nodes, boolean isMajority) {

    /** Nine digits cannot overflow, and no cluster has a billion nodes. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /** Waits for this number of nodes, also if the members change. */
    public WriteQuorum(int nodes) {
        this(nodes, false);
    }

    /** @param members the present number of members */
    public static WriteQuorum majority(int members) {
        return new WriteQuorum(Quorum.majority(members), true);
    }

    /**
     * Parses a configured write concern: a whole number from 1 to {@code configured}, or a name.
     *
     * @param configured the number of configured nodes
     * @return empty for any other text
     */
    public static Optional<WriteQuorum> parse(String text, int configured) {
        return NUMBER.matcher(text).matches() ? of(Integer.parseInt(text), configured) : named(text, configured);
    }

    /** {@code majority} or {@code all} of the configured nodes; empty for any other name. */
    public static Optional<WriteQuorum> named(String name, int configured) {
        return switch (name) {
            case "majority" -> Optional.of(majority(configured));
            case "all" -> Optional.of(new WriteQuorum(configured));
            default -> Optional.empty();
        };
    }

    /** Empty if {@code nodes} is below 1 or above the number of configured nodes. */
    public static Optional<WriteQuorum> of(long nodes, int configured) {
        return nodes >= 1 && nodes <= configured ? Optional.of(new WriteQuorum((int) nodes)) : Optional.empty();
    }
}
