package io.replicatedlog.erasure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.storage.PeerCopies;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.ManualTime;
import io.replicatedlog.tracing.Tracing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** The base of tests with one node that has files, in virtual time. */
public abstract class LoneNode {

    static final ErasureRequests.Cause CAUSE = new ErasureRequests.Cause("request \"4711\"", "alice");

    protected final Map<String, String> settings =
            new HashMap<>(Map.of("replicatedlog.nodes", "http://a:1", "replicatedlog.advertised-url", "http://a:1"));
    protected ManualTime time;
    protected volatile ReplicatedLogNode node;

    /** The disk for the next start. */
    protected abstract Disk disk() throws IOException;

    protected void start() {
        build();
        node.start();
        time.advance(5_000);
        assertThat(node.primaryLog().isEstablished()).isTrue();
    }

    /** A new process on the same disk. The tasks of the earlier one never run again. */
    void build() {
        long wallClockMs = time == null ? 1_000_000_000_000L : time.wallClockMs();
        time = new ManualTime();
        time.setWallClock(wallClockMs);
        NodeConfig config =
                new NodeConfigReader(name -> Optional.ofNullable(settings.get(name)), 1 << 30, type -> false).read();
        Executor later = task -> time.after(0, task);
        node = new ReplicatedLogNode(
                config,
                new Liveness(),
                new ReadOnlyMode(),
                signals -> open(config, signals),
                new ReplicatedLogNode.Connections() {
                    @Override
                    public Peer peer(Member member) {
                        throw new IllegalStateException("There is no other node");
                    }

                    @Override
                    public Heartbeats.Probe heartbeat(Member member) {
                        throw new IllegalStateException("There is no other node");
                    }
                },
                new ReplicatedLogNode.Runtime(
                        new ReplicatedLogNode.Threads(later, later, later, Runnable::run),
                        time,
                        time,
                        new Random(1),
                        UUID::randomUUID,
                        0,
                        () -> false,
                        1_000,
                        5_000),
                Tracing.none(),
                new ReplicatedLogNode.Listener() {});
    }

    private Storage open(NodeConfig config, Storage.Signals signals) {
        Storage.Bounds bounds =
                new Storage.Bounds(new SegmentedLog.Limits(config.storage().segmentBytes(), 0), 5_000);
        try {
            return Storage.inFiles(
                    disk(), bounds, new UUID(2, 2), PeerCopies.of(List::of, 1), signals, time, left -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    protected long append(String stream, String message) {
        return append(stream, message, Map.of());
    }

    /** The message is also the key. */
    long append(String stream, String message, Map<String, Long> expected) {
        return append(message, List.of(stream), List.of(message), expected);
    }

    /** @return the offset of the last entry */
    long append(String key, List<String> streams, List<String> messages, Map<String, Long> expected) {
        Append append = new Append(
                key,
                OptionalLong.empty(),
                messages.stream().map(message -> message.getBytes(UTF_8)).toList(),
                new AppendStreams(streams, expected),
                new WriteQuorum(1),
                Set.of(),
                Optional.empty(),
                SpanContext.getInvalid(),
                "shop",
                Entry.Kind.MESSAGE);
        return finish(node.intake().append(append, OptionalInt.empty()).outcome())
                .offset();
    }

    protected <T> T finish(CompletionStage<T> stage) {
        time.advance(0);
        assertThat(stage).isCompleted();
        return stage.toCompletableFuture().join();
    }

    protected List<String> messages(String stream) {
        return entries(node.streams().named(stream)).stream()
                .map(Entry::message)
                .toList();
    }

    protected static List<Entry> entries(EntrySource source) {
        return source.page(0, 1_000, Long.MAX_VALUE).entries();
    }

    void erase(String streams) {
        finish(node.erasures().ofStreams(streams, Optional.empty(), false).append(CAUSE));
    }

    protected void assertRefused(Reason reason, ThrowingCallable request) {
        time.advance(0);
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        RequestRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
