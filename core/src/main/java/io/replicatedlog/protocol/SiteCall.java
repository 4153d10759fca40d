package io.replicatedlog.protocol;

import io.replicatedlog.identity.Members;
import java.util.Optional;
import java.util.UUID;

/**
 * An exchange of {@link SiteReport}s.
 *
 * @param order of an operator's command, which the node carries out before it answers
 */
public record SiteCall(SiteReport report, Optional<Order> order) {

    /** Each order names the state that it changes, so one that arrives late or twice does nothing. */
    public sealed interface Order {}

    /** The primary appends the entry that switches the log to these members. */
    public record HandOver(UUID logId, Members next, String writer) implements Order {}

    /** A standby node makes its copy the beginning of a new log with these members. */
    public record Fork(UUID parent, Members next) implements Order {}

    /** A node saves what only its log has, and follows the log of the active site. */
    public record Rejoin(UUID logId, SiteReport active) implements Order {}
}
