package io.replicatedlog.metrics;

import static io.replicatedlog.metrics.ReplicationMeters.described;
import static jakarta.interceptor.Interceptor.Priority.APPLICATION;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.channel.Channels;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.primary.Replication.SecondaryStatus;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.Subscriptions;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.rules.NodeRules;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.tls.CertificateWatch;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/**
 * Registers the gauges of this node's state after its start, and updates those of its secondaries when the members
 * change.
 */
@ApplicationScoped
public class StateGauges {

    private static final String SECONDARY = "secondary";

    /** The period of the check for changed members, in milliseconds. */
    private static final long MEMBERS_PERIOD_MS = 1_000;

    /** The members with gauges. Guarded by the monitor. */
    private final Set<Member> registered = new HashSet<>();

    @Inject
    private NodeRules rules;

    @Inject
    private ClientHeap heap;

    @Inject
    private NodeThreads threads;

    @Inject
    private MetricRegistry registry;

    @Inject
    private NodeConfig config;

    @Inject
    private CertificateWatch certificate;

    @Inject
    private Log log;

    @Inject
    private Storage storage;

    @Inject
    private WaitingReaders readers;

    @Inject
    private Subscriptions subscriptions;

    @Inject
    private NamedStreams streams;

    @Inject
    private CommittedOffset committed;

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private PrimaryLog primaryLog;

    @Inject
    private Replication replication;

    @Inject
    private Channels channels;

    @Inject
    private PendingAppends pending;

    @Inject
    private IdentityStore identity;

    @Inject
    private Leadership leadership;

    /** Runs after {@link io.replicatedlog.lifecycle.NodeStartup}, which stops a node with an invalid configuration. */
    void register(@Observes @Priority(APPLICATION) Startup startup) {
        gauge("replicatedlog.start", "The start offset of this node's log", log::start);
        gauge("replicatedlog.end", "The end offset of this node's log", log::end);
        gauge("replicatedlog.durable", "Everything below this offset is durable here", log::durable);
        gauge(
                "replicatedlog.committed",
                "The committed offset that this node knows: a majority has everything below it",
                committed::get);
        gauge("replicatedlog.log.bytes", "The size of this node's log", log::sizeInBytes);
        gauge("replicatedlog.disk.free.bytes", "The free space of the log's disk; NaN in memory", this::freeBytes);
        gauge("replicatedlog.scrubbed.bytes", "Bytes checked for damage since the start", storage::scrubbed);
        gauge("replicatedlog.repaired.segments", "Damaged segments repaired since the start", storage::repaired);
        gauge(
                "replicatedlog.pending.erasures",
                "Erasures whose messages may still be in this node's files",
                () -> node.erasing().pending());
        gauge(
                "replicatedlog.erased.before.offset",
                "The first pending erasure, or else the end of the log",
                () -> node.erasing().doneBefore());
        gauge(
                "replicatedlog.kept.files",
                "Files with removed entries that an operator must delete",
                () -> storage.keptFiles().size());
        gauge(
                "replicatedlog.protection.rules",
                "Protected names and prefixes",
                () -> node.rules().known().streams().protect().size());
        gauge(
                "replicatedlog.holds",
                "Names and prefixes under a legal hold",
                () -> node.rules().known().streams().holds().size());
        gauge(
                "replicatedlog.forks",
                "Restores and takeovers that this log descends from",
                () -> identity.load().lineage().forks().size());
        gauge(
                "replicatedlog.waiting.rule.changes",
                "Changes of the rules that will lift a protection or delete more",
                () -> node.rules().known().book().waiting().size());
        gauge(
                "replicatedlog.diverged",
                "1 while this node keeps committed entries that the primary lacks",
                () -> storage.divergence().cause().isPresent() ? 1 : 0);
        guard("keep", () -> node.rules().known().keep().isPresent());
        guard("create-log", config::forbidsEmptyLog);
        gauge("replicatedlog.waiting.readers", "Readers waiting for entries", readers::size);
        gauge(
                "replicatedlog.client.heap.bytes",
                "The heap that requests and responses of clients hold",
                heap.budget()::held);
        gauge(
                "replicatedlog.client.heap.shortages",
                "How often a request has found no room in that heap, and has waited or was rejected",
                heap.budget()::shortages);
        gauge("replicatedlog.subscribers", "Open event streams", subscriptions::size);
        gauge("replicatedlog.streams", "Names in the index of streams", streams::count);
        gauge(
                "replicatedlog.unsummarized.entries",
                "Committed entries without a summary, which every prefix and filter must read",
                () -> streams.summaries().missing(committed.get()));
        gauge(
                "replicatedlog.stream.index.failing",
                "1 while the index of streams or of idempotency keys cannot be saved or read",
                () -> node.hasFailingIndex() ? 1 : 0);
        gauge(
                "replicatedlog.certificate.remaining.seconds",
                "The time until this node's TLS certificate expires; NaN without TLS",
                certificate::remainingSeconds);
        registerRole();
    }

    private void registerRole() {
        gauge("replicatedlog.primary", "1 while this node is the primary", () -> primaryLog.isEstablished() ? 1 : 0);
        gauge(
                "replicatedlog.epoch",
                "The highest epoch that this node has voted in, followed or started",
                () -> identity.load().epoch());
        gauge(
                "replicatedlog.last.failover.seconds",
                "The time without a primary before this node last replaced another one; 0 if it never did",
                () -> leadership.history().lastGapMs().orElse(0) / 1000.0);
        gauge(
                "replicatedlog.stalled.seconds",
                "The time for which entries have waited at this primary without any progress; 0 for the first seconds",
                () -> leadership.stalledMs() / 1000.0);
        gauge("replicatedlog.waiting.appends", "Appends waiting for their write concern", () -> pending.size());
        gauge(
                "replicatedlog.read.only",
                "1 while appends are refused",
                () -> readOnlyMode.reason().isPresent() ? 1 : 0);
        gauge("replicatedlog.nodes", "Number of members that this node knows", this::nodes);
        gauge(
                "replicatedlog.quorum.required",
                "Number of healthy nodes that appends require",
                () -> Quorum.of(Math.max(1, nodes()), config.quorum()).required());
        gauge(
                "replicatedlog.quorum.healthy",
                "Number of nodes that follow the primary and answer heartbeats, including the primary",
                () -> 1 + replication.followers());
        gauge(
                "replicatedlog.standby",
                "1 while this node's site is a standby, or is fenced",
                () -> config.sites().isStandby(identity.load()) ? 1 : 0);
        gauge(
                "replicatedlog.standby.lag.seconds",
                "How far this standby node is behind, or else the best standby node; +Inf if unknown, NaN without another site",
                () -> node.site()
                        .state()
                        .map(state -> state.lagMs().isPresent()
                                ? state.lagMs().getAsLong() / 1000.0
                                : Double.POSITIVE_INFINITY)
                        .orElse(Double.NaN));
        registerSecondaries();
        threads.every(MEMBERS_PERIOD_MS, this::registerSecondaries);
    }

    /** Registers the gauges of new members and learners, and removes those of former ones. */
    private synchronized void registerSecondaries() {
        Member self = new Member(config.url());
        List<Member> others = members().receivers(self);
        others.stream().filter(registered::add).forEach(this::registerSecondary);
        registered.stream().filter(member -> !others.contains(member)).toList().forEach(member -> {
            registered.remove(member);
            registry.removeMatching(
                    (id, metric) -> member.toString().equals(id.getTags().get(SECONDARY)));
        });
    }

    private Members members() {
        return identity.load()
                .members()
                .filter(stored -> !config.sites().isElsewhere(stored))
                .orElseGet(() -> Members.of(config.members()));
    }

    private int nodes() {
        return members().list().size();
    }

    private void registerSecondary(Member member) {
        gauge(
                member,
                "replicatedlog.secondary.acknowledged",
                "The secondary has acknowledged everything below this offset",
                SecondaryStatus::acknowledged);
        gauge(
                member,
                "replicatedlog.secondary.lag",
                "Number of entries that the secondary lacks",
                SecondaryStatus::lag);
        gauge(
                member,
                "replicatedlog.secondary.healthy",
                "1 while the secondary answers heartbeats",
                status -> status.health() == Health.HEALTHY ? 1 : 0);
        gauge(
                member,
                "replicatedlog.secondary.channel",
                "1 while small batches to the secondary travel in a channel",
                status -> channels.isInUse(member) ? 1 : 0);
        gauge(
                member,
                "replicatedlog.secondary.other.rules",
                "1 while the secondary has other guards, expiry, retention, revoked tokens or keys",
                status -> rules.differences(member).isEmpty() ? 0 : 1);
    }

    private void guard(String setting, BooleanSupplier isOn) {
        registry.gauge(
                described("replicatedlog.guard", "1 if this node has the guard"),
                () -> isOn.getAsBoolean() ? 1 : 0,
                new Tag("setting", setting));
    }

    private double freeBytes() {
        try {
            return storage.disk().isPresent() ? storage.disk().get().usableBytes() : Double.NaN;
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        registry.gauge(described(name, description), value);
    }

    private void gauge(Member member, String name, String description, Function<SecondaryStatus, Number> value) {
        registry.gauge(
                described(name, description),
                () -> replication.status(member).map(value::apply).orElse(Double.NaN),
                new Tag(SECONDARY, member.toString()));
    }
}
