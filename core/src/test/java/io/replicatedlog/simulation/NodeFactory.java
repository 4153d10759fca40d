package io.replicatedlog.simulation;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Log;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.storage.PeerCopies;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.streams.FaultyStore;
import io.replicatedlog.streams.IndexLimits;
import io.replicatedlog.streams.SortedStore;
import io.replicatedlog.summaries.SummaryLimits;
import io.replicatedlog.tracing.Tracing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Creates the {@link ReplicatedLogNode} of a node, and connects it with the simulated machine and network. */
final class NodeFactory {

    private static final IndexLimits INDEX = new IndexLimits(4, 50, Long.MAX_VALUE, 5, 200);

    final FaultyStore streamIndex = new FaultyStore();
    final FaultyStore keyIndex = new FaultyStore();

    /** Settings of a directed test, which override the drawn ones. */
    final Map<String, Object> given = new HashMap<>();

    /** The outcomes of the elections that this node has started. */
    final List<Leadership.Outcome> elections = new ArrayList<>();

    private final Node node;
    private final Cluster cluster;
    private final Run run;
    private boolean isRecoveryPermitted;

    NodeFactory(Node node, Cluster cluster, Run run) {
        this.node = node;
        this.cluster = cluster;
        this.run = run;
    }

    void permitRecovery() {
        isRecoveryPermitted = true;
    }

    /** @throws ProcessEndedError if the disk fails */
    ReplicatedLogNode create() {
        Machine machine = node.machine;
        return new ReplicatedLogNode(
                config(),
                new Liveness(),
                new ReadOnlyMode(),
                stores(),
                connections(),
                new ReplicatedLogNode.Runtime(
                        new ReplicatedLogNode.Threads(
                                machine::executeInPool,
                                machine,
                                machine,
                                machine::executeOnDisk,
                                Runnable::run,
                                machine.arrivals()),
                        machine,
                        machine,
                        run.kind == Kind.EQUAL_EPOCHS ? new EqualEpochSteps(run.random) : run.random,
                        () -> new UUID(0, run.random.nextLong()),
                        0,
                        () -> false,
                        run.pace.keysMs(),
                        run.pace.retentionMs()),
                Tracing.none(),
                new ReplicatedLogNode.Listener() {
                    @Override
                    public void electionEnded(Leadership.Outcome outcome) {
                        elections.add(outcome);
                    }
                });
    }

    /** Draws the settings. Some of them change with each start. */
    private NodeConfig config() {
        Map<String, Object> settings = new HashMap<>();
        settings.put("replicatedlog.advertised-url", node.member.url());
        if (cluster.founders().contains(node)) {
            settings.put(
                    "replicatedlog.nodes",
                    cluster.founders().stream()
                            .map(founder -> founder.member.url().toString())
                            .collect(Collectors.joining(",")));
        } else {
            settings.put("APP_MODE", "SECONDARY");
        }
        settings.put("replicatedlog.storage", run.kind.isInMemory() ? "memory" : "file");
        settings.put("replicatedlog.election-timeout-ms", run.pace.electionTimeoutMs());
        settings.put("REQUEST_TIMEOUT_MILLISECONDS", run.pace.callTimeoutMs());
        settings.put("HEALTHCHECK_PERIOD_MILLISECOND", run.pace.heartbeatMs());
        settings.put("replicatedlog.max-batch-entries", 8);
        settings.put("replicatedlog.max-batch-bytes", 300 + run.random.nextInt(700));
        settings.put("replicatedlog.max-held-back-entries", run.random.nextInt(20));
        settings.put("replicatedlog.backoff-base-ms", run.pace.backoffBaseMs());
        settings.put("replicatedlog.backoff-cap-ms", run.pace.backoffCapMs());
        settings.put("replicatedlog.idempotency-entries", 3); // so low that most retries need the store
        settings.put("replicatedlog.idempotency-ms", Integer.MAX_VALUE);
        settings.put("replicatedlog.erase-period-ms", run.kind.erases() ? 100 + run.random.nextInt(1_500) : 60_000);
        if (run.kind == Kind.SHARED) {
            settings.put("replicatedlog.max-waiting-appends", 3);
        }
        if (isRecoveryPermitted) {
            settings.put("replicatedlog.recovery-answers", 0);
        }
        cluster.retention.bytes().ifPresent(bytes -> settings.put("replicatedlog.retention-bytes", bytes));
        cluster.retention.ms().ifPresent(ms -> settings.put("replicatedlog.retention", ms / 1_000 + "s"));
        settings.putAll(given);
        return new NodeConfigReader(
                        name -> Optional.ofNullable(settings.get(name)).map(Object::toString), 1 << 30, type -> false)
                .read();
    }

    /** The state of an index after a crash. */
    private static void harm(FaultyStore index, int fate, int lostWrites) {
        switch (fate) {
            case 0 -> index.clear();
            case 1 -> index.damage();
            default -> index.loseLastWrites(lostWrites);
        }
    }

    /** Lets other tasks run while the node writes as a secondary or a candidate. */
    private ReplicatedLogNode.Stores stores() {
        return new ReplicatedLogNode.Stores() {
            @Override
            public Storage open(Storage.Signals signals) {
                return node.disk.open(PeerCopies.of(() -> peersForRepair(), 1_000), signals);
            }

            @Override
            public SortedStore streamIndex() {
                int fate = run.random.nextInt(8);
                int lostWrites = fate > 1 ? run.random.nextInt(3) : 0;
                harm(streamIndex, fate, lostWrites);
                harm(keyIndex, 7 - fate, 2 * lostWrites);
                return streamIndex;
            }

            @Override
            public SortedStore keyIndex() {
                return keyIndex;
            }

            @Override
            public IndexLimits indexLimits() {
                return INDEX;
            }

            @Override
            public long backlogBytes() {
                return PacedCluster.MEGABYTE;
            }

            @Override
            public SummaryLimits summaryLimits() {
                return new SummaryLimits(3, 4, 1_000);
            }

            @Override
            public void rewrote(int bytes) {
                node.machine.suspendSometimes();
            }

            @Override
            public Log received(Log log) {
                return new InterruptedLog(log, node);
            }

            @Override
            public Log led(Log log) {
                return new SlowLog(log, node);
            }

            @Override
            public IdentityStore voted(IdentityStore identity) {
                return new SlowIdentity(identity, node, true) {
                    @Override
                    public Identity update(UnaryOperator<Identity> change) {
                        suspendUnlessLocked();
                        Identity changed = super.update(before -> {
                            Identity after = change.apply(before);
                            node.replicationInvariants.checkStoredVote(before, after);
                            return after;
                        });
                        suspendUnlessLocked();
                        return changed;
                    }
                };
            }

            @Override
            public IdentityStore led(IdentityStore identity) {
                return new SlowIdentity(identity, node, false);
            }
        };
    }

    /** Suspends a thread that writes the identity, unless it holds the lock under which the epoch changes. */
    private void suspendUnlessLocked() {
        if (!Thread.holdsLock(node.process().replica())) {
            node.machine.suspendSometimes();
        }
    }

    private ReplicatedLogNode.Connections connections() {
        return new ReplicatedLogNode.Connections() {
            @Override
            public Peer peer(Member to) {
                return remote(to);
            }

            @Override
            public Heartbeats.Probe heartbeat(Member to, Function<UUID, Optional<Miss>> identify) {
                return remote(to).heartbeats(identify);
            }

            @Override
            public Optional<MemberRules.Report> rulesOf(Member to) {
                return cluster.reportsOfRules.apply(node, cluster.node(to));
            }
        };
    }

    private RemoteNode remote(Member to) {
        return new RemoteNode(node, cluster.node(to), cluster, run);
    }

    private List<Peer> peersForRepair() {
        return cluster.nodes.stream()
                .filter(other -> other != node && other.isUp())
                .map(this::peerForRepair)
                .toList();
    }

    /** Returns a peer that answers at once: a repair waits for the answer, and a run has only one thread. */
    private Peer peerForRepair(Node called) {
        return new RemoteNode(node, called, cluster, run) {
            @Override
            <T> CompletionStage<T> call(Supplier<T> effect, boolean needsDisk, Wire.Sizes<T> sizes) {
                return CompletableFuture.completedFuture(effect.get());
            }
        };
    }
}
