package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static io.replicatedlog.primary.SamplePrimary.FIRST;

import io.replicatedlog.heartbeat.Heartbeat;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.heartbeat.QuorumWatch;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.ReadOnlyMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/** A primary with two secondaries, whose answers and health the test controls. */
abstract class SampleReplication {

    static final UUID NEXT_LOG = new UUID(2, 2);
    static final long LONG_MS = 10_000;

    /** The next heartbeat is sent as soon as the last one is answered. */
    private static final int HEARTBEAT_MS = 0;

    final SamplePrimary node = new SamplePrimary(new InMemoryLog(1_000_000));
    final ManualExecutor executor = new ManualExecutor();
    final ReadOnlyMode readOnlyMode = new ReadOnlyMode();
    final List<String> events = new ArrayList<>();

    /** The unanswered heartbeats. */
    final Map<Member, CompletableFuture<Optional<Miss>>> asked = new HashMap<>();

    final FakePeer one = new FakePeer(new UUID(9, 1));
    final FakePeer two = new FakePeer(new UUID(9, 2));

    private final Heartbeats heartbeats =
            new Heartbeats(member -> () -> ask(member), HEARTBEAT_MS, node.time, this::onHeartbeat);
    private final List<LogLines> hidden = List.of(
            new LogLines(Replication.class),
            new LogLines(SecondaryReplicator.class),
            new LogLines(QuorumWatch.class),
            new LogLines(Heartbeats.class));
    final Replication replication = new Replication(
            node.primary,
            this::replicator,
            new Replication.Node(
                    new Member(SamplePrimary.URL),
                    node.ids,
                    heartbeats,
                    new QuorumWatch(OptionalInt.empty(), readOnlyMode),
                    any -> false,
                    readOnlyMode,
                    node.time,
                    node.time,
                    () -> events.add("moved"),
                    currentEpoch -> events.add("established " + currentEpoch.number()),
                    this::onFenced));

    private CompletableFuture<Optional<Miss>> ask(Member member) {
        CompletableFuture<Optional<Miss>> answer = new CompletableFuture<>();
        asked.put(member, answer);
        return answer;
    }

    private void onHeartbeat(Heartbeat heartbeat) {
        events.add(heartbeat.after() + " " + heartbeat.member().url().getHost() + ", established "
                + node.primary.isEstablished());
        replication.onHeartbeat(heartbeat);
    }

    private void onFenced(Epoch over, ReplicationRefusedException by) {
        events.add("fenced " + over.number() + " by " + by.epoch() + ", epoch "
                + node.primary.currentEpoch().isPresent());
    }

    private SecondaryReplicator replicator(Member member, SecondaryReplicator.Listener listener) {
        return node.replicator(
                member, member.equals(secondary(1)) ? one : two, executor, listener, SecondaryReplicator.Meters.NONE);
    }

    @AfterEach
    void close() {
        hidden.forEach(LogLines::close);
    }

    CompletableFuture<ReadIndex> read() {
        CompletableFuture<ReadIndex> read = node.primary.readIndex(LONG_MS).toCompletableFuture();
        replication.wake();
        executor.run();
        return read;
    }

    void start(int followersNeeded) {
        replication.start(new ElectionResult(FIRST, SamplePrimary.MEMBERS, followersNeeded, false));
        executor.run();
    }

    void answer(FakePeer peer, long end) {
        peer.answer(end);
        executor.run();
        node.answers.run();
    }

    void answerHeartbeat(int number) {
        endHeartbeat(number, Optional.empty());
    }

    void missHeartbeat(int number) {
        endHeartbeat(number, Optional.of(new Miss("no answer in time", false)));
    }

    private void endHeartbeat(int number, Optional<Miss> miss) {
        node.time.advance(0);
        asked.get(secondary(number)).complete(miss);
        executor.run();
    }
}
