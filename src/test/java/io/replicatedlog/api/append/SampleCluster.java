package io.replicatedlog.api.append;

import static io.replicatedlog.api.SampleBeans.stub;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Three servers in memory and in virtual time, which replicate and forward by calling each other. */
public final class SampleCluster implements Clock {

    public static final UUID LOG_ID = new UUID(1, 1);

    private static final List<String> URLS = List.of("http://a:1", "http://b:1", "http://c:1");

    public final ManualTime time = new ManualTime();

    /** All requests that a secondary has tried to send. */
    final List<ForwardedRequest> forwarded = new ArrayList<>();

    /** What happens to the next forwarded requests. */
    final Deque<Fault> faults = new ArrayDeque<>();

    final Forwarder forwarder = new Forwarder() {
        @Override
        public CompletableFuture<Answer> send(
                URI node, String method, String path, Map<String, List<String>> headers, byte[] body, long timeoutMs) {
            Map<String, List<String>> marked = new HashMap<>(headers);
            marked.put(FORWARDED, List.of("a secondary"));
            return forward(servers.get(node), new ForwardedRequest(path, marked, body));
        }
    };

    /** While set, calls with entries fail, and all others pass. */
    public boolean losesEntries;

    public final SampleServer primary;
    public final SampleServer secondary;
    final SampleServer third;

    private final Map<URI, SampleServer> servers = new LinkedHashMap<>();
    private final Set<URI> cutOff = new HashSet<>();
    private long pausedMs;

    enum Fault {
        NO_CONNECTION,
        LOST_ANSWER,
        SILENCE
    }

    public SampleCluster(Map<String, String> given) {
        this(given, URLS);
    }

    /** A single server, which has all three roles. */
    static SampleCluster ofOneNode() {
        return new SampleCluster(Map.of(), URLS.subList(0, 1));
    }

    private SampleCluster(Map<String, String> given, List<String> urls) {
        for (String url : urls) {
            Map<String, String> settings = new HashMap<>(given);
            settings.put("replicatedlog.nodes", String.join(",", urls));
            settings.put("replicatedlog.advertised-url", url);
            NodeConfigReader reader =
                    new NodeConfigReader(name -> Optional.ofNullable(settings.get(name)), 1 << 30, type -> false);
            servers.put(URI.create(url), new SampleServer(this, reader.read(), servers.size() + 1));
        }
        List<SampleServer> others = new ArrayList<>(servers.values());
        others.forEach(server -> server.node.start());
        advanceUntil(() ->
                others.stream().allMatch(server -> server.node.leadership().hasPrimary()));
        time.advance(2_000);
        primary = servers.get(
                others.get(0).node.leadership().primary().orElseThrow().url());
        others.remove(primary);
        secondary = others.isEmpty() ? primary : others.get(0);
        third = others.isEmpty() ? primary : others.get(1);
    }

    /** Drops the node's own calls and those to it, but no forwarded request. */
    public void cutOff(SampleServer server) {
        cutOff.add(server.config.url());
    }

    /** Lets one node measure these fsyncs, and the others fsyncs of 2 ms, for twelve seconds. */
    public void measureFsyncs(URI node, int fsyncMs) {
        for (int step = 0; step < 120; step++) {
            servers.forEach((url, server) -> server.node.replica().fsyncs().took(url.equals(node) ? fsyncMs : 2));
            time.advance(100);
        }
    }

    /** Lets time pass in which no node runs. */
    void pause(long ms) {
        pausedMs += ms;
    }

    public <T> T await(CompletionStage<T> stage) {
        advanceUntil(stage.toCompletableFuture()::isDone);
        return stage.toCompletableFuture().join();
    }

    private void advanceUntil(BooleanSupplier isOver) {
        for (int step = 0; step < 3_000 && !isOver.getAsBoolean(); step++) {
            time.advance(10);
        }
        assertThat(isOver.getAsBoolean()).as("an end within 30 s").isTrue();
    }

    /**
     * Appends at the primary, and does not wait for the commit.
     *
     * @param message with single quotes
     * @return its offset
     */
    public long append(String stream, String message) {
        AppendStreams streams = new AppendStreams(List.of(stream), Map.of());
        Append append = Append.ofOperator(List.of(message.replace('\'', '"')), streams, "", LOG_ID, servers.size());
        primary.node.intake().append(append, OptionalInt.empty());
        return end() - 1;
    }

    public long end() {
        return primary.node.storage().log().end();
    }

    /** The primary's entries from an offset on, also those that are not committed. */
    public List<Entry> entries(long from) {
        return primary.node
                .wholeLog(ReadLevel.LOCAL)
                .page(from, 1_000, Long.MAX_VALUE)
                .entries();
    }

    private CompletableFuture<Answer> forward(SampleServer to, ForwardedRequest request) {
        forwarded.add(request);
        Fault fault = faults.poll();
        if (fault == null) {
            return to.post(request);
        }
        return switch (fault) {
            case NO_CONNECTION -> CompletableFuture.failedFuture(new ConnectException());
            case LOST_ANSWER -> to.post(request).thenCompose(lost -> CompletableFuture.failedFuture(new IOException()));
            case SILENCE -> new CompletableFuture<>();
        };
    }

    ReplicatedLogNode.Connections connectionsOf(URI from) {
        return new ReplicatedLogNode.Connections() {
            @Override
            public Peer peer(Member to) {
                return stub(
                        Peer.class,
                        (method, argument) -> "abort".equals(method)
                                ? null
                                : call(from, to, node -> receive(node, method, argument)));
            }

            @Override
            public Heartbeats.Probe heartbeat(Member to, Function<UUID, Optional<Miss>> identify) {
                return () -> call(from, to, node -> CompletableFuture.completedFuture(Optional.empty()));
            }
        };
    }

    private <T> CompletionStage<T> call(URI from, Member to, Function<ReplicatedLogNode, CompletionStage<T>> effect) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        time.after(1, () -> sent.complete(null));
        return sent.thenCompose(arrived -> cutOff.contains(from) || cutOff.contains(to.url())
                ? CompletableFuture.failedFuture(new IOException("cut off"))
                : effect.apply(servers.get(to.url()).node));
    }

    private CompletionStage<?> receive(ReplicatedLogNode node, String method, Object argument) {
        return switch (method) {
            case "ping" -> node.leadership().receivePing((Ping) argument);
            case "replicate" ->
                losesEntries && !((Batch) argument).records().isEmpty()
                        ? CompletableFuture.failedFuture(new IOException("lost"))
                        : CompletableFuture.completedFuture(node.replica().receive((Batch) argument));
            case "requestVote" ->
                CompletableFuture.completedFuture(node.replica().vote((VoteRequest) argument));
            case "requestPreVote" -> node.leadership().receivePreVote((PreVoteRequest) argument);
            case "readIndex" -> node.linearizableReads().index();
            default -> throw new UnsupportedOperationException(method);
        };
    }

    @Override
    public long nanoTime() {
        return time.nanoTime() + pausedMs * 1_000_000;
    }

    @Override
    public long wallClockMs() {
        return time.wallClockMs() + pausedMs;
    }
}
