package io.replicatedlog.settings;

import io.replicatedlog.identity.Sites;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The validated, immutable configuration of this node. Created by {@link NodeConfigReader}.
 *
 * @param url where other nodes and clients reach this node
 * @param isUrlConfigured whether a setting names that URL. Otherwise it is a guess, and the others may know this node by another one
 * @param members all nodes, including this one, in the configured order; empty if this node receives the list from
 *     the node that creates the log
 * @param sites this node's site, and the one whose standby it is, or that is its standby
 * @param createsLog whether this node creates the log if no node has one
 * @param forbidsEmptyLog whether a new log must begin with restored entries: {@value #NO_NEW_LOG}
 * @param failover which nodes may become primary
 * @param replacesSlowPrimary whether a primary that stays far slower than its secondaries transfers its leadership, with automatic failover
 * @param electionTimeoutMs the shortest time without a heartbeat after which this node starts an election, in
 *     milliseconds
 * @param quorum how many nodes must be reachable for appends to be accepted; empty for a majority
 * @param defaultWriteConcern for appends that name none, as configured
 * @param requestTimeoutMs the time-out of one replicate or heartbeat call, in milliseconds
 * @param heartbeatPeriodMs between two heartbeats to one secondary, in milliseconds
 * @param storage where the log is stored
 * @param recoveryAnswers how many votes of other nodes suffice to become primary, if an operator has set a number
 * @param access TLS and authentication
 * @param usesChannels whether small batches may travel in long calls between nodes
 * @param testingApi whether {@code /api/test} exists
 * @param keepsInvalidEvents whether ingest stores broken and oversized events, unless a request says otherwise
 * @param bounds the limits of what is stored, sent and accepted
 */
public record NodeConfig(
        URI url,
        boolean isUrlConfigured,
        List<URI> members,
        Sites sites,
        boolean createsLog,
        boolean forbidsEmptyLog,
        Failover failover,
        boolean replacesSlowPrimary,
        int electionTimeoutMs,
        OptionalInt quorum,
        String defaultWriteConcern,
        int requestTimeoutMs,
        int heartbeatPeriodMs,
        StorageConfig storage,
        OptionalInt recoveryAnswers,
        Access access,
        boolean usesChannels,
        boolean testingApi,
        boolean keepsInvalidEvents,
        Bounds bounds) {

    /** The setting behind {@link #forbidsEmptyLog}, for a message. */
    public static final String NO_NEW_LOG = "replicatedlog.create-log=false";

    /**
     * The largest message that any configuration allows. Nodes copy and repair entries up to this size, whatever their
     * own limit is now: it may have been higher when the entries were appended. The runtime's REST client sends no body
     * above 50 MB.
     */
    public static final int MAX_MESSAGE_BYTES = 32 * 1024 * 1024;

    /**
     * TLS and authentication.
     *
     * @param tls whether this node listens with TLS
     * @param clientAuthentication whether clients must authenticate
     * @param isLocalOnly whether only this machine may call the node, because nobody has decided how clients authenticate
     * @param clusterSecret the token of calls between nodes; empty if these calls are not authenticated
     * @param roles where the roles of authenticated clients come from
     * @param revokedFile lists revoked names and token ids
     */
    public record Access(
            boolean tls,
            boolean clientAuthentication,
            boolean isLocalOnly,
            Optional<ClusterSecret> clusterSecret,
            RoleSettings roles,
            Optional<Path> revokedFile) {}

    /**
     * The limits of what is stored, sent and accepted.
     *
     * @param maxMessageBytes of one new message in UTF-8; stored messages may be larger
     * @param maxRequestBytes of the body of a client's request
     * @param maxWaitingAppends how many appends may wait at the same time, counted separately for each write
     *     concern above 1, so that appends that wait for a node that is down do not block the others
     * @param maxForwarded how many appends this node may forward to the primary at the same time
     * @param maxWaitMs how long an append waits for its write concern, in milliseconds
     * @param maxBatchEntries of one replicate call
     * @param maxBatchBytes of one replicate call; a single larger entry is sent alone
     * @param maxHeldBackEntries how many out-of-order entries a secondary buffers
     * @param maxHeldBackBytes how many bytes of out-of-order entries a secondary buffers
     * @param backoffBaseMs the upper bound of the first delay after a failure, in milliseconds
     * @param backoffCapMs the upper bound of every delay after a failure, in milliseconds
     * @param idleProbeMs how long replication to a secondary may be idle before the primary asks for its offset, in
     *     milliseconds; below half of the election time-out
     * @param idempotencyEntries how many idempotency keys gather on the heap before they are written to their index
     * @param idempotencyMs how long an idempotency key is remembered, in milliseconds
     * @param maxReaders how many readers may wait for entries at the same time
     * @param maxReadWaitMs how long one request may wait for entries, in milliseconds
     * @param maxSubscribers how many event streams may be open at the same time
     * @param maxStreams how many named streams the log may have
     * @param maxConnections how many connections the server accepts at the same time
     */
    public record Bounds(
            int maxMessageBytes,
            int maxRequestBytes,
            int maxWaitingAppends,
            int maxForwarded,
            int maxWaitMs,
            int maxBatchEntries,
            int maxBatchBytes,
            int maxHeldBackEntries,
            int maxHeldBackBytes,
            int backoffBaseMs,
            int backoffCapMs,
            int idleProbeMs,
            int idempotencyEntries,
            int idempotencyMs,
            int maxReaders,
            int maxReadWaitMs,
            int maxSubscribers,
            int maxStreams,
            int maxConnections) {}

    /** Which nodes may become primary. */
    public enum Failover {
        /** Any node that wins an election. */
        AUTOMATIC,
        /** The node that creates the log, automatically; any other node only by an operator's command. */
        MANUAL,
        /** Always the node that creates the log: with a log in memory, nodes forget their votes. */
        NONE
    }

    /** Returns whether the cluster has no other node. */
    public boolean isAlone() {
        return members.size() == 1;
    }
}
