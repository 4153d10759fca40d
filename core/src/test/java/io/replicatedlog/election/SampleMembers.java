package io.replicatedlog.election;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.Timing;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Members, numbered from 1, and the positions of their logs. Tests examine the first one. */
final class SampleMembers {

    static final UUID LOG = new UUID(1, 1);
    static final UUID OTHER_LOG = new UUID(2, 2);

    private SampleMembers() {}

    static Member member(int number) {
        return new Member(URI.create("http://node" + number + ":8080"));
    }

    /** The node id of a member. */
    static UUID node(int number) {
        return new UUID(8, number);
    }

    /** The number of the member with this position. */
    static int number(LogPosition position) {
        return (int) position.node().getLeastSignificantBits();
    }

    /** The first list of members of a log. */
    static Members members(int count) {
        Map<Member, Optional<UUID>> ids = new LinkedHashMap<>();
        for (int number = 1; number <= count; number++) {
            ids.put(member(number), Optional.of(node(number)));
        }
        return new Members(new Members.Version(1, 0), ids);
    }

    /** The position of a new storage. */
    static LogPosition hasNoLog(int number) {
        return new LogPosition(node(number), 0, Optional.empty(), 0, 0, 0, 0, false, Optional.empty());
    }

    /**
     * The position of a complete node.
     *
     * @param matched the last epoch whose start this node's log has matched
     */
    static LogPosition holds(int number, long matched, long end) {
        return holds(LOG, number, matched, end, true);
    }

    static LogPosition holdsOf(UUID log, int number, long matched, long end) {
        return holds(log, number, matched, end, true);
    }

    /** The position of a node that may lack acknowledged entries. */
    static LogPosition isIncomplete(int number, long matched, long end) {
        return holds(LOG, number, matched, end, false);
    }

    private static LogPosition holds(UUID log, int number, long matched, long end, boolean isComplete) {
        Epoch currentEpoch = new Epoch(log, matched);
        return new LogPosition(
                node(number),
                matched,
                Optional.of(currentEpoch),
                matched,
                end,
                end == 0 ? 0 : matched,
                0,
                isComplete,
                Optional.empty());
    }

    /** The same position, but the node follows a later epoch, whose start its log has not matched. */
    static LogPosition follows(long epoch, LogPosition position) {
        return new LogPosition(
                position.node(),
                epoch,
                Optional.of(new Epoch(LOG, epoch)),
                position.matched(),
                position.end(),
                position.lastEpoch(),
                position.committed(),
                position.isComplete(),
                position.known());
    }

    /** The same position, with the offset that another node had acknowledged to the last primary. */
    static LogPosition knowsAcknowledged(int other, long end, LogPosition position) {
        return new LogPosition(
                position.node(),
                position.votedEpoch(),
                position.currentEpoch(),
                position.matched(),
                position.end(),
                position.lastEpoch(),
                position.committed(),
                position.isComplete(),
                Optional.of(new Holdings(position.currentEpoch().orElseThrow(), 0, Map.of(node(other), end))));
    }

    /** The same position, with this committed offset. */
    static LogPosition commits(long committed, LogPosition position) {
        return new LogPosition(
                position.node(),
                position.votedEpoch(),
                position.currentEpoch(),
                position.matched(),
                position.end(),
                position.lastEpoch(),
                committed,
                position.isComplete(),
                position.known());
    }

    /**
     * The stored identity of the first node when it starts an election.
     *
     * @param primary the number of the last primary
     * @param members the number of members
     */
    static Identity identity(LogPosition own, int primary, int members, long epoch) {
        boolean knowsALog = own.currentEpoch().isPresent();
        return new Identity(
                node(1),
                Optional.of(new Vote(epoch, node(1))),
                own.currentEpoch(),
                knowsALog ? Optional.of(member(primary).url()) : Optional.empty(),
                own.committed(),
                own.matched(),
                own.isComplete(),
                knowsALog ? Optional.of(members(members)) : Optional.empty(),
                1);
    }

    /** The report of a healthy secondary. */
    static NodeReport report(int number) {
        return new NodeReport(node(number), member(number).url(), Set.of(), 0, Timing.NONE, Timing.NONE, 1);
    }
}
