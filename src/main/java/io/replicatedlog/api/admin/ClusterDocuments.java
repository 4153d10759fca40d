package io.replicatedlog.api.admin;

import io.replicatedlog.api.ForkDocument;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import java.net.URI;
import java.util.List;

/** The JSON documents of {@code /api/v1/cluster}. */
public final class ClusterDocuments {

    private ClusterDocuments() {}

    /** The state of the cluster on the primary. */
    @JsonbPropertyOrder({
        "role",
        "url",
        "nodeId",
        "version",
        "mode",
        "readOnlyReason",
        "logId",
        "forks",
        "epoch",
        "primary",
        "primarySince",
        "leadership",
        "start",
        "end",
        "committed",
        "nodes",
        "members",
        "learners",
        "membersChanging",
        "membership",
        "quorum",
        "waitingAppends",
        "stalledSeconds",
        "indexFails",
        "storage",
        "protect",
        "expire",
        "rulesFiltered",
        "retention",
        "keep",
        "rules",
        "createLog",
        "site",
        "mayBeLost",
        "secondaries",
        "slowNodes",
        "caller"
    })
    public record PrimaryDocument(
            String role,
            URI url,
            String nodeId,
            String version,
            String mode,
            String readOnlyReason,
            String logId,
            List<ForkDocument> forks,
            long epoch,
            URI primary,
            String primarySince,
            List<ChangeDocument> leadership,
            long start,
            long end,
            long committed,
            int nodes,
            List<URI> members,
            List<URI> learners,
            boolean membersChanging,
            List<MemberChangeDocument> membership,
            QuorumDocument quorum,
            int waitingAppends,
            Long stalledSeconds,
            Boolean indexFails,
            StorageDocument storage,
            List<String> protect,
            List<String> expire,
            Boolean rulesFiltered,
            RetentionDocument retention,
            String keep,
            RulesDocuments.SummaryDocument rules,
            Boolean createLog,
            SiteDocuments.StateDocument site,
            String mayBeLost,
            List<SecondaryOfPrimary> secondaries,
            List<SlowNodeDocument> slowNodes,
            CallerDocument caller) {}

    /** The limits of retention; {@code null} for one that is not set. */
    @JsonbPropertyOrder({"bytes", "ms"})
    public record RetentionDocument(Long bytes, Long ms) {}

    /** The token of the request. */
    @JsonbPropertyOrder({"name", "roles", "expires"})
    public record CallerDocument(String name, List<String> roles, String expires) {}

    /** A change of the primary; {@code null} if the cluster had none from then on. */
    @JsonbPropertyOrder({"at", "epoch", "primary"})
    public record ChangeDocument(String at, long epoch, URI primary) {}

    /** A change of a node's state: it became a learner or a member, or was removed. */
    @JsonbPropertyOrder({"at", "url", "state"})
    public record MemberChangeDocument(String at, URI url, String state) {}

    /** The storage of a node. */
    @JsonbPropertyOrder({
        "kind",
        "durable",
        "failure",
        "full",
        "pendingErasures",
        "erasedBefore",
        "keptFiles",
        "unerasedFiles",
        "keptIn",
        "lastBackup",
        "diverged"
    })
    public record StorageDocument(
            String kind,
            long durable,
            String failure,
            Boolean full,
            Integer pendingErasures,
            Long erasedBefore,
            List<String> keptFiles,
            List<String> unerasedFiles,
            String keptIn,
            BackupDocument lastBackup,
            String diverged) {}

    /** The last complete backup that a node has sent. */
    @JsonbPropertyOrder({"at", "before"})
    public record BackupDocument(String at, long before) {}

    /** The number of healthy nodes, and the number that appends require. */
    @JsonbPropertyOrder({"required", "healthy"})
    public record QuorumDocument(int required, int healthy) {}

    /** A secondary, as the primary sees it. */
    @JsonbPropertyOrder({
        "url",
        "nodeId",
        "state",
        "health",
        "acknowledged",
        "lag",
        "remainingSeconds",
        "lane",
        "failedCalls",
        "lastError",
        "unhealthySince",
        "otherRules",
        "diverged"
    })
    public record SecondaryOfPrimary(
            URI url,
            String nodeId,
            String state,
            String health,
            long acknowledged,
            long lag,
            Long remainingSeconds,
            String lane,
            int failedCalls,
            String lastError,
            String unhealthySince,
            List<String> otherRules,
            Boolean diverged) {}

    /** A member that stays far slower than the others. */
    @JsonbPropertyOrder({"url", "cause", "ms", "usualMs"})
    public record SlowNodeDocument(URI url, String cause, long ms, long usualMs) {}

    /** The state of the cluster on a secondary. */
    @JsonbPropertyOrder({
        "role",
        "url",
        "nodeId",
        "version",
        "mode",
        "readOnlyReason",
        "primary",
        "primarySince",
        "leadership",
        "members",
        "learners",
        "state",
        "membership",
        "secondsSinceCall",
        "logId",
        "forks",
        "epoch",
        "start",
        "end",
        "lag",
        "committed",
        "heldBack",
        "storage",
        "protect",
        "expire",
        "rulesFiltered",
        "retention",
        "keep",
        "rules",
        "createLog",
        "site",
        "caller"
    })
    public record SecondaryDocument(
            String role,
            URI url,
            String nodeId,
            String version,
            String mode,
            String readOnlyReason,
            URI primary,
            String primarySince,
            List<ChangeDocument> leadership,
            List<URI> members,
            List<URI> learners,
            String state,
            List<MemberChangeDocument> membership,
            Long secondsSinceCall,
            String logId,
            List<ForkDocument> forks,
            Long epoch,
            long start,
            long end,
            Long lag,
            long committed,
            int heldBack,
            StorageDocument storage,
            List<String> protect,
            List<String> expire,
            Boolean rulesFiltered,
            RetentionDocument retention,
            String keep,
            RulesDocuments.SummaryDocument rules,
            Boolean createLog,
            SiteDocuments.StateDocument site,
            CallerDocument caller) {}
}
