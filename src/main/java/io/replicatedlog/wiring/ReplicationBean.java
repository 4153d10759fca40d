package io.replicatedlog.wiring;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.channel.Channels;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.LastContact;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.metrics.ElectionMeters;
import io.replicatedlog.metrics.ReplicationMeters;
import io.replicatedlog.peers.HeartbeatClients;
import io.replicatedlog.peers.PeerConnections;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.primary.SecondaryReplicator;
import io.replicatedlog.process.ProcessorLoad;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.rocks.RocksStore;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rules.NodeRules;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.storage.DataDirectory;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.streams.MemoryStore;
import io.replicatedlog.streams.SortedStore;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import io.replicatedlog.tracing.Tracing;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Runs the {@link ReplicatedLogNode} of this server on the platform. It submits a task for each secondary to the
 * {@link ManagedExecutorService}. The task sends what that secondary lacks, through a MicroProfile REST client with
 * {@code @Retry} and {@code @Timeout}: {@link io.replicatedlog.peers.PeerClient} for single calls, and
 * {@link io.replicatedlog.channel.ChannelClient} for many small batches in one call.
 */
@ApplicationScoped
public class ReplicationBean {

    /** No more than what a call to another machine takes. */
    private static final long MAX_GATHER_NS = 1_000_000;

    private static final long KEYS_MS = 1_000;
    private static final long RETENTION_MS = 5_000;
    private static final long CONTACT_MS = 250;

    @Inject
    private NodeRules rules;

    @Inject
    private NodeConfig config;

    @Inject
    private Liveness liveness;

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Inject
    private NodeThreads threads;

    @Inject
    private ReplicationMeters meters;

    @Inject
    private ElectionMeters elections;

    @Inject
    private Tracing tracing;

    @Inject
    private Channels channels;

    @Resource
    private ManagedExecutorService executor;

    /** Run when another node leads than before. */
    private final List<Runnable> primaryListeners = new CopyOnWriteArrayList<>();

    /** The members for which {@link #openClients} has run. */
    private final Set<Member> opened = ConcurrentHashMap.newKeySet();

    private final LastContact lastContact = new LastContact(Clock.SYSTEM);

    private PeerConnections peers;
    private HeartbeatClients heartbeats;
    private DataDirectory directory;
    private ReplicatedLogNode node;

    @PostConstruct
    void build() {
        // Each secondary has its own tasks, so a slow one delays no other.
        Executor replicators = threads.neverRefusing(executor);
        peers = new PeerConnections(config);
        heartbeats = new HeartbeatClients(config, (member, reported) -> {
            lastContact.answered(member);
            if (rules.heard(member, reported)) { // the settings are recorded once every member is known to obey the log
                threads.execute(() -> node.ruleUpkeep().run());
            }
        });
        directory = new DataDirectory(config, threads, peers::peer);
        node = new ReplicatedLogNode(
                config,
                liveness,
                readOnlyMode,
                stores(),
                connections(),
                new ReplicatedLogNode.Runtime(
                        new ReplicatedLogNode.Threads(
                                replicators, threads.peers(), threads, threads, threads.answers(), Runnable::run),
                        threads,
                        Clock.SYSTEM,
                        new SecureRandom(), // thread-safe, and not seeded from a clock: epochs must not repeat
                        UUID::randomUUID,
                        MAX_GATHER_NS,
                        threads::hasBacklog,
                        KEYS_MS,
                        RETENTION_MS),
                tracing,
                listener());
        rules.followLog(node.rules()::revokes);
    }

    private ReplicatedLogNode.Stores stores() {
        return new ReplicatedLogNode.Stores() {
            @Override
            public Storage open(Storage.Signals signals) {
                return directory.open(signals);
            }

            @Override
            public void rewrote(int bytes) {
                directory.rewrote(bytes);
            }

            @Override
            public List<Rule> revoked() {
                return rules.revokedByFile();
            }

            @Override
            public boolean hasIdleProcessor() {
                return ProcessorLoad.hasRoom();
            }

            @Override
            public SortedStore streamIndex() {
                return config.storage()
                        .directory()
                        .<SortedStore>map(data -> new RocksStore(data, RocksStore.Use.STREAMS))
                        .orElseGet(MemoryStore::new);
            }

            @Override
            public SortedStore keyIndex() {
                return config.storage()
                        .directory()
                        .<SortedStore>map(data -> new RocksStore(data, RocksStore.Use.KEYS))
                        .orElseGet(MemoryStore::new);
            }
        };
    }

    private ReplicatedLogNode.Connections connections() {
        return new ReplicatedLogNode.Connections() {
            @Override
            public Peer peer(Member member) {
                return channels.around(member, peers.peer(member));
            }

            @Override
            public Heartbeats.Probe heartbeat(Member member, Function<UUID, Optional<Miss>> identify) {
                return heartbeats.probe(member, identify);
            }

            @Override
            public Optional<MemberRules.Report> rulesOf(Member member) {
                return rules.reportOf(member);
            }
        };
    }

    private ReplicatedLogNode.Listener listener() {
        return new ReplicatedLogNode.Listener() {
            @Override
            public SecondaryReplicator.Meters replicationTo(Member member) {
                return meters.progress(member);
            }

            @Override
            public void forced(long entries, long nanos) {
                meters.forced(entries, nanos);
            }

            @Override
            public void primaryChanged() {
                primaryListeners.forEach(Runnable::run);
                threads.execute(ReplicationBean.this::openClients);
            }

            @Override
            public void electionEnded(Leadership.Outcome outcome) {
                elections.count(outcome);
            }
        };
    }

    /**
     * Building the first REST client of a kind, and the first heartbeat between two nodes, each take a tenth of a second or more.
     * Neither must be a part of a fail-over, or of a standby site's first election.
     */
    private void openClients() {
        Identity own = node.storage().identity().load();
        List<Member> members = config.sites().isStandby(own)
                ? config.sites().own()
                : own.members().map(Members::list).orElse(List.of());
        members.stream()
                .filter(member -> !member.equals(new Member(config.url())))
                .filter(opened::add)
                .forEach(member -> threads.execute(() -> {
                    peers.peer(member);
                    heartbeats.probe(member, any -> Optional.empty()).ask();
                }));
    }

    /** Takes part in the cluster from now on; called once. */
    public void start() {
        directory.start();
        node.start();
        threads.every(CONTACT_MS, this::noteContact);
    }

    private void noteContact() {
        Optional<Members> led = node.primaryLog().members(); // empty unless this node is the primary
        if (node.getsEntries()) {
            led.ifPresentOrElse(
                    members -> lastContact.leads(
                            members.without(new Member(config.url())),
                            Quorum.of(members.list().size(), config.quorum())),
                    lastContact::follows);
        }
        if (node.site().isUpToDate()) {
            openClients();
        }
    }

    /** The time of this node's {@link LastContact} with its cluster. */
    public long lastContactMs() {
        return lastContact.timeMs();
    }

    @PreDestroy
    void stop() {
        try {
            node.stop();
        } finally {
            heartbeats.close();
            peers.close();
            directory.close();
        }
    }

    /** Runs a task whenever another node leads than before, or none. It must not wait. */
    public void whenPrimaryChanges(Runnable task) {
        primaryListeners.add(task);
    }

    @Produces
    @Singleton
    ReplicatedLogNode node() {
        return node;
    }
}
