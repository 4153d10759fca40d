package io.replicatedlog.protocol;

import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import java.net.URI;
import java.util.Optional;
import java.util.UUID;

/**
 * A request for a vote, and for the position of the node's log. Idempotent: the same candidate gets the same vote
 * again.
 *
 * @param vote the requested vote
 * @param url the URL of the candidate
 * @param logId the log that the candidate holds or follows; empty for none
 * @param members the members as the candidate knows them; empty if unknown
 */
public record VoteRequest(Vote vote, URI url, Optional<UUID> logId, Optional<Members> members) {}
