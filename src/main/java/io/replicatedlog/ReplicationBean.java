package io.replicatedlog;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.election.ElectionMeters;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.election.LinearizableReads;
import io.replicatedlog.heartbeat.HeartbeatClients;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.primary.ReplicationMeters;
import io.replicatedlog.primary.SecondaryReplicator;
import io.replicatedlog.protocol.CertificateWatch;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.PeerConnections;
import io.replicatedlog.protocol.TlsStores;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.Subscriptions;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.runtime.ExitHook;
import io.replicatedlog.runtime.ExitThreads;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.NodeConfig;
import io.replicatedlog.runtime.NodeConfig.Failover;
import io.replicatedlog.runtime.NodeThreads;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.Settings;
import io.replicatedlog.secondary.Receiver;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.storage.DataDirectory;
import io.replicatedlog.storage.IdentityStore;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.tracing.Tracing;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.eclipse.microprofile.config.Config;

/**
 * Owns the {@link ReplicatedLogNode} of this server: gives it the server's threads and MicroProfile REST clients, and lets other beans
 * inject its parts.
 */
@ApplicationScoped
public class ReplicationBean {

    /** Enough threads that a few clients with blocked sockets do not delay the others. */
    private static final int ANSWERING_THREADS = 16;

    /** No more than what a call to another machine takes. */
    private static final long MAX_GATHER_NS = 1_000_000;

    private static final long KEYS_MS = 1_000;
    private static final long RETENTION_MS = 5_000;

    /** The server does not wait much longer for requests that are under way. */
    private static final long HAND_OVER_LIMIT_MS = 10_000;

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

    @Resource
    private ManagedThreadFactory threadFactory;

    /** Run when another node leads than before. */
    private final List<Runnable> primaryListeners = new CopyOnWriteArrayList<>();

    /** Clients that wait are answered here. */
    private ExecutorService answers;

    private PeerConnections peers;
    private HeartbeatClients heartbeats;
    private DataDirectory directory;
    private ReplicatedLogNode node;
    private ExitHook atExit;
    private ExitHook beforeExit;

    @PostConstruct
    void build() {
        answers = Executors.newFixedThreadPool(ANSWERING_THREADS, threadFactory);
        peers = new PeerConnections(config);
        heartbeats = new HeartbeatClients(config);
        directory = new DataDirectory(config, threads, peers::peer);
        node = new ReplicatedLogNode(
                config,
                liveness,
                readOnlyMode,
                directory::open,
                connections(),
                new ReplicatedLogNode.Runtime(
                        threads,
                        threads,
                        this::answer,
                        threads,
                        Clock.SYSTEM,
                        RandomGenerator.getDefault(),
                        UUID::randomUUID,
                        MAX_GATHER_NS,
                        KEYS_MS,
                        RETENTION_MS),
                tracing,
                listener());
        atExit = new ExitHook("answer-waiting-readers", () -> {
            node.readers().close();
            node.streams().endWaits();
        });
    }

    private ReplicatedLogNode.Connections connections() {
        return new ReplicatedLogNode.Connections() {
            @Override
            public Peer peer(Member member) {
                return peers.peer(member);
            }

            @Override
            public Heartbeats.Probe heartbeat(Member member) {
                return heartbeats.probe(member);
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
            }

            @Override
            public void electionEnded(boolean isWon) {
                elections.count(isWon);
            }
        };
    }

    /**
     * Clients are answered on threads of their own: replication does not wait for sockets of clients. Nor are they the server's
     * threads: Open Liberty 26.0.0.5 breaks a few answers in 100,000 on those, with {@code SRVE8504W}.
     */
    private void answer(Runnable completions) {
        try {
            answers.execute(completions);
        } catch (RejectedExecutionException e) {
            completions.run();
        } catch (OutOfMemoryError e) { // no thread can be started, but these clients must still be answered
            threads.execute(completions);
        }
    }

    /** Takes part in the cluster from now on; called once. */
    void start() {
        directory.start();
        node.start();
        beforeExit = new ExitHook("hand-over", this::stopLeading);
    }

    /** As the process is told to end, and before its requests are waited for. */
    private void stopLeading() {
        if (config.failover() == Failover.AUTOMATIC) {
            try (ExitThreads exit = new ExitThreads()) {
                node.leadership()
                        .transferLeadershipOnStop(exit, exit)
                        .toCompletableFuture()
                        .get(HAND_OVER_LIMIT_MS, MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                System.out.println("Leadership transfer failed: " + e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        int waiting = node.primaryLog().close();
        System.out.println("Stopping; " + waiting + " waiting appends answered with outcome-unknown");
    }

    @PreDestroy
    void stop() {
        atExit.remove();
        if (beforeExit != null) {
            beforeExit.remove();
        }
        try {
            node.stop();
        } finally {
            answers.shutdown();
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
    Storage storage() {
        return node.storage();
    }

    @Produces
    @Singleton
    Log log() {
        return node.storage().log();
    }

    @Produces
    @Singleton
    IdentityStore identity() {
        return node.storage().identity();
    }

    @Produces
    @Singleton
    CommittedOffset committed() {
        return node.storage().committed();
    }

    @Produces
    @Singleton
    ReplicatedLogNode node() {
        return node;
    }

    @Produces
    @Singleton
    PrimaryLog primaryLog() {
        return node.primaryLog();
    }

    @Produces
    @Singleton
    PendingAppends pending() {
        return node.pending();
    }

    @Produces
    @Singleton
    Replication replication() {
        return node.replication();
    }

    @Produces
    @Singleton
    NodeIds ids() {
        return node.ids();
    }

    @Produces
    @Singleton
    Heartbeats heartbeats() {
        return node.heartbeats();
    }

    @Produces
    @Singleton
    Receiver receiver() {
        return node.receiver();
    }

    @Produces
    @Singleton
    Replica replica() {
        return node.replica();
    }

    @Produces
    @Singleton
    Leadership leadership() {
        return node.leadership();
    }

    @Produces
    @Singleton
    LinearizableReads reads() {
        return node.reads();
    }

    @Produces
    @Singleton
    NamedStreams streams() {
        return node.streams();
    }

    @Produces
    @Singleton
    WaitingReaders readers() {
        return node.readers();
    }

    @Produces
    @Singleton
    Subscriptions subscriptions() {
        return new Subscriptions(config.bounds().maxSubscribers());
    }

    @Produces
    @Singleton
    CertificateWatch certificate(Config settings) {
        CertificateWatch watch =
                new CertificateWatch(new TlsStores(Settings.of(settings))::certificateEnds, Instant::now);
        if (config.access().tls()) {
            watch.check();
            threads.every(CertificateWatch.PERIOD_MS, watch::check);
        }
        return watch;
    }
}
