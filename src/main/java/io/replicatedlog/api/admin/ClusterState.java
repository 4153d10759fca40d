package io.replicatedlog.api.admin;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Caller;
import io.replicatedlog.api.ForkDocument;
import io.replicatedlog.api.admin.ClusterDocuments.BackupDocument;
import io.replicatedlog.api.admin.ClusterDocuments.CallerDocument;
import io.replicatedlog.api.admin.ClusterDocuments.ChangeDocument;
import io.replicatedlog.api.admin.ClusterDocuments.MemberChangeDocument;
import io.replicatedlog.api.admin.ClusterDocuments.PrimaryDocument;
import io.replicatedlog.api.admin.ClusterDocuments.QuorumDocument;
import io.replicatedlog.api.admin.ClusterDocuments.RetentionDocument;
import io.replicatedlog.api.admin.ClusterDocuments.SecondaryDocument;
import io.replicatedlog.api.admin.ClusterDocuments.SecondaryOfPrimary;
import io.replicatedlog.api.admin.ClusterDocuments.SlowNodeDocument;
import io.replicatedlog.api.admin.ClusterDocuments.StorageDocument;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.election.LeadershipHistory;
import io.replicatedlog.election.MemberChanges;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Log;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.process.ProductVersion;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rules.NodeRules;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.storage.Storage;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** What {@code /api/v1/cluster} answers, from this node's local state only. */
@ApplicationScoped
class ClusterState {

    @Inject
    private NodeRules rules;

    @Inject
    private NodeConfig config;

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private PrimaryLog log;

    @Inject
    private Replication replication;

    @Inject
    private PendingAppends pending;

    @Inject
    private NodeIds ids;

    @Inject
    private Replica replica;

    @Inject
    private Leadership leadership;

    @Inject
    private Storage storage;

    @Inject
    private CommittedOffset committed;

    @Inject
    private Log stored;

    @Inject
    private IdentityStore identity;

    /** Reads the role once: clients tell by it which fields to expect, and an election can change it at any moment. */
    Object current(Caller caller) {
        Leadership.Role role = leadership.role();
        return role == Leadership.Role.PRIMARY ? primary(caller) : secondary(role, caller);
    }

    private PrimaryDocument primary(Caller caller) {
        Optional<ChangeDocument> leading = leading();
        Optional<Epoch> currentEpoch =
                log.currentEpoch().or(() -> identity.load().currentEpoch());
        int nodes = log.memberCount();
        VisibleRules visible = rulesFor(caller);
        List<ForkDocument> forks = ForkDocument.of(identity.load().lineage());
        return new PrimaryDocument(
                Leadership.Role.PRIMARY.name(),
                config.url(),
                identity.load().node().toString(),
                ProductVersion.TEXT,
                mode(),
                readOnlyMode.reason().orElse(null),
                currentEpoch.map(current -> current.logId().toString()).orElse(null),
                forks.isEmpty() ? null : forks,
                currentEpoch.map(Epoch::number).orElse(0L),
                leading.map(ChangeDocument::primary).orElse(null),
                leading.map(ChangeDocument::at).orElse(null),
                changes(),
                stored.start(),
                log.end(),
                committed.get(),
                nodes,
                urls(members().list()),
                urls(members().learners().keySet()),
                log.members().isPresent() && !log.areMembersInstalled(),
                memberChanges(),
                new QuorumDocument(Quorum.of(nodes, config.quorum()).required(), 1 + replication.followers()),
                pending.size(),
                Optional.of(leadership.stalledMs() / 1_000)
                        .filter(seconds -> seconds > 0)
                        .orElse(null),
                node.hasFailingIndex() ? Boolean.TRUE : null,
                storage(),
                visible.protect(),
                visible.expire(),
                visible.filtered(),
                retention(visible.all()),
                visible.all().keep().map(Rule::limit).orElse(null),
                visible.summary(node.ruleUpkeep().waiting(visible.all().book())),
                !config.forbidsEmptyLog(),
                node.site().state().map(SiteDocuments::of).orElse(null),
                leadership.risk().orElse(null),
                replication.status().stream().map(this::document).toList(),
                slowNodes(),
                document(caller));
    }

    /** {@code null} if no member is slow. */
    private List<SlowNodeDocument> slowNodes() {
        return Optional.of(leadership.slowNodes().stream()
                        .map(slow -> new SlowNodeDocument(
                                slow.member().url(), slow.cause().label(), slow.ms(), slow.usualMs()))
                        .toList())
                .filter(nodes -> !nodes.isEmpty())
                .orElse(null);
    }

    private VisibleRules rulesFor(Caller caller) {
        return new VisibleRules(node.rules().committed(), caller.rights());
    }

    /** {@code null} without retention. */
    private static RetentionDocument retention(Policy policy) {
        OptionalLong bytes = policy.retention(Rule.Kind.RETENTION_BYTES);
        OptionalLong ms = policy.retention(Rule.Kind.RETENTION);
        return bytes.isPresent() || ms.isPresent() ? new RetentionDocument(boxed(bytes), boxed(ms)) : null;
    }

    /** {@code null} without client authentication. */
    private CallerDocument document(Caller caller) {
        return config.access().clientAuthentication()
                ? new CallerDocument(
                        caller.name(),
                        caller.roles().stream().sorted().toList(),
                        Instant.ofEpochMilli(caller.expiresMs()).toString())
                : null;
    }

    /** The members that this node knows; the configured ones until it has received a list. */
    private Members members() {
        return identity.load().members().orElseGet(() -> Members.of(config.members()));
    }

    private static List<URI> urls(Collection<Member> members) {
        return members.stream().map(Member::url).toList();
    }

    private List<MemberChangeDocument> memberChanges() {
        return leadership.memberChanges().changes().stream()
                .map(change -> new MemberChangeDocument(
                        Instant.ofEpochMilli(change.atMs()).toString(),
                        change.node().url(),
                        change.standing().toString()))
                .toList();
    }

    private Optional<ChangeDocument> leading() {
        return leadership.history().current().map(ClusterState::document);
    }

    private List<ChangeDocument> changes() {
        return leadership.history().changes().stream()
                .map(ClusterState::document)
                .toList();
    }

    private static ChangeDocument document(LeadershipHistory.Change change) {
        return new ChangeDocument(
                Instant.ofEpochMilli(change.atMs()).toString(),
                change.epoch(),
                change.primary().map(Member::url).orElse(null));
    }

    private SecondaryOfPrimary document(Replication.SecondaryStatus status) {
        return new SecondaryOfPrimary(
                status.member().url(),
                ids.of(status.member()).map(UUID::toString).orElse(null),
                MemberChanges.standing(members(), status.member()).toString(),
                status.health().name(),
                status.acknowledged(),
                status.lag(),
                boxed(status.remainingSeconds()),
                status.progress().state().name(),
                status.progress().failures(),
                status.lastMiss().orElse(status.progress().lastError()),
                replication
                        .unhealthySince(status.member())
                        .map(Instant::toString)
                        .orElse(null),
                Optional.of(rules.differences(status.member()))
                        .filter(kinds -> !kinds.isEmpty())
                        .orElse(null),
                status.isDiverged() ? Boolean.TRUE : null);
    }

    private static Long boxed(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }

    private String mode() {
        return ReadOnlyMode.name(readOnlyMode.reason().isPresent());
    }

    private SecondaryDocument secondary(Leadership.Role role, Caller caller) {
        Replica.Status status = replica.status();
        Identity known = identity.load();
        Optional<ChangeDocument> leading = leading();
        boolean isLed = leading.isPresent();
        VisibleRules visible = rulesFor(caller);
        return new SecondaryDocument(
                role.name(),
                config.url(),
                known.node().toString(),
                ProductVersion.TEXT,
                isLed ? null : mode(),
                isLed
                        ? null
                        : StandbyException.at(known, config.sites())
                                .map(Throwable::getMessage)
                                .or(readOnlyMode::reason)
                                .orElse(null),
                leading.map(ChangeDocument::primary).orElse(null),
                leading.map(ChangeDocument::at).orElse(null),
                changes(),
                urls(members().list()),
                urls(members().learners().keySet()),
                known.members()
                        .filter(members -> !config.sites().isElsewhere(members))
                        .map(members -> MemberChanges.standing(members, new Member(config.url()))
                                .toString())
                        .orElse(null),
                memberChanges(),
                boxed(replica.secondsSinceCall()),
                status.currentEpoch()
                        .map(currentEpoch -> currentEpoch.logId().toString())
                        .orElse(null),
                known.lineage().isEmpty() ? null : ForkDocument.of(known.lineage()),
                status.currentEpoch().map(Epoch::number).orElse(null),
                stored.start(),
                status.end(),
                boxed(status.lag()),
                status.committed(),
                status.buffered(),
                storage(),
                visible.protect(),
                visible.expire(),
                visible.filtered(),
                retention(visible.all()),
                visible.all().keep().map(Rule::limit).orElse(null),
                visible.summary(node.ruleUpkeep().waiting(visible.all().book())),
                !config.forbidsEmptyLog(),
                node.site().state().map(SiteDocuments::of).orElse(null),
                document(caller));
    }

    private StorageDocument storage() {
        String kind = config.storage().directory().isPresent() ? "file" : "memory";
        Storage.Erasing erasing = node.erasing();
        return new StorageDocument(
                kind,
                stored.durable(),
                storage.failure().orElse(null),
                stored.isFull() ? Boolean.TRUE : null,
                erasing.pending(),
                erasing.doneBefore(),
                storage.keptFiles(),
                storage.unerasedFiles(),
                config.storage()
                        .directory()
                        .filter(any -> !storage.keptFiles().isEmpty())
                        .map(Path::toString)
                        .orElse(null),
                storage.lastBackup()
                        .map(backup -> new BackupDocument(
                                Instant.ofEpochMilli(backup.atMs()).toString(), backup.before()))
                        .orElse(null),
                storage.divergence().cause().orElse(null));
    }
}
