package io.replicatedlog.protocol;

import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * A request for a pre-vote: whether a node would vote for this candidate now (Ongaro, 2014, section 9.6). The node
 * stores no vote, and no epoch is used up.
 *
 * @param candidate the node id of the candidate
 * @param url the URL of the candidate
 * @param logId the log that the candidate holds or follows; empty for none
 * @param matched as {@link LogPosition#matched}, of the candidate
 * @param end the end of the candidate's log
 * @param members the members as the candidate knows them; empty if unknown
 * @param known as {@link LogPosition#known}, of the candidate
 * @param keepalive the epoch that the caller is working on, as a candidate or as the primary. The call then asks for nothing, but
 *     keeps the node from starting an election
 */
public record PreVoteRequest(
        UUID candidate,
        URI url,
        Optional<UUID> logId,
        long matched,
        long end,
        Optional<Members> members,
        Optional<Holdings> known,
        OptionalLong keepalive) {

    /** No epoch has this number. Its keepalive has no effect, and only measures a round trip. */
    public static final long PING = 0;

    /** A request for a pre-vote. */
    public PreVoteRequest(
            UUID candidate,
            URI url,
            Optional<UUID> logId,
            long matched,
            long end,
            Optional<Members> members,
            Optional<Holdings> known) {
        this(candidate, url, logId, matched, end, members, known, OptionalLong.empty());
    }

    /** A request of a candidate that knows no acknowledged offsets. */
    public PreVoteRequest(
            UUID candidate, URI url, Optional<UUID> logId, long matched, long end, Optional<Members> members) {
        this(candidate, url, logId, matched, end, members, Optional.empty());
    }

    /** A keepalive of the same node. */
    public PreVoteRequest asKeepalive(long epoch) {
        return new PreVoteRequest(
                candidate, url, logId, matched, end, members, Optional.empty(), OptionalLong.of(epoch));
    }
}
