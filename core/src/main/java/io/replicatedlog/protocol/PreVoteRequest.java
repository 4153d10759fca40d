package io.replicatedlog.protocol;

import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import java.net.URI;
import java.util.Optional;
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
 */
public record PreVoteRequest(
        UUID candidate,
        URI url,
        Optional<UUID> logId,
        long matched,
        long end,
        Optional<Members> members,
        Optional<Holdings> known) {

    /** A request of a candidate that knows no acknowledged offsets. */
    public PreVoteRequest(
            UUID candidate, URI url, Optional<UUID> logId, long matched, long end, Optional<Members> members) {
        this(candidate, url, logId, matched, end, members, Optional.empty());
    }
}
