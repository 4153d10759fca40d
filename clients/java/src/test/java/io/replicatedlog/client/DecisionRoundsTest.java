package io.replicatedlog.client;

import static io.replicatedlog.client.ScriptedNodes.problem;
import static io.replicatedlog.client.ScriptedNodes.storedAt;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.http.Route;
import io.replicatedlog.client.internal.http.Transport;
import io.replicatedlog.client.internal.threads.Callbacks;
import io.replicatedlog.client.internal.threads.Completions;
import io.replicatedlog.client.internal.threads.Time;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The blocking and the asynchronous form of a decision follow the same rules. The node responds at once. */
class DecisionRoundsTest implements Transport, Time {

    private static final long TIMEOUT_MS = AppenderFixture.TIMEOUT_MS;
    private static final long LONGEST_PAUSE_MS = 200;

    private final Nodes nodes = new Nodes(
            List.of("http://n0"),
            this,
            new Route(1, new SplittableRandom(1)),
            this,
            false,
            ScriptedNodes.ANSWER_TIMEOUT_MS);
    private final Appender appender = new Appender(nodes, () -> "key", AppenderFixture.LIMITS, completions());
    private final LogWriter writer = new LogWriter(appender, 100, 0);
    private final LogReader reader = new LogReader(nodes, this::completions, TIMEOUT_MS);

    private final Deque<Reply> replies = new ArrayDeque<>();
    private final List<NodeRequest> requests = new ArrayList<>();

    /** The offsets that each call of the function has seen, such as {@code a[1] b[]}. */
    private final List<String> seen = new ArrayList<>();

    private DecideOptions options = new DecideOptions();
    private AtomicAppend decided = new AtomicAppend().add("a", "m");
    private Runnable whileDeciding = () -> {};
    private long nowMs;

    enum Form {
        BLOCKING,
        ASYNCHRONOUS
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadAllStreamsUpToOneEndAndExpectItForEach(Form form) {
        page(3, 10, 1);
        page(12, 12, 4, 10);
        page(12, 12, 5, 11);
        reply(200, storedAt(12));

        assertThat(decide(form)).map(Appended::offset).contains(12L);

        assertThat(seen).containsExactly("a[1, 4] b[5]");
        assertThat(requests.subList(0, 3)).allMatch(read -> read.path().contains("level=linearizable"));
        NodeRequest append = requests.get(3);
        assertThat(new String(append.body(), UTF_8)).contains("\"a\":10", "\"b\":10");
        assertThat(append.logId()).isEqualTo("log");
        assertThat(append.lastEntry()).isEqualTo("11@1");
    }

    @ParameterizedTest
    @EnumSource
    void shouldSeeEachEntryOnceAfterAConflictInAStreamThatItOnlyReads(Form form) {
        page(10, 10, 1);
        page(12, 12, 5, 11);
        rejection(412, "end-moved", "b");
        page(13, 13, 12);
        page(13, 13, 11);
        reply(200, storedAt(13));

        assertThat(decide(form)).map(Appended::offset).contains(13L);

        assertThat(seen).containsExactly("a[1] b[5]", "a[1, 12] b[5, 11]");
        assertThat(requests.subList(3, 5)).allMatch(read -> read.path().contains("from=10&"));
        assertThat(new String(requests.get(5).body(), UTF_8)).contains("\"a\":13", "\"b\":13");
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotDecideAgainIfItsOwnAppendMayBeTheConflict(Form form) {
        emptyStreams();
        reply(503, problem(503, "outcome-unknown", "unknown"));
        rejection(412, "end-moved", "a");

        assertFailsInTheFirstRound(form, OutcomeUnknownException.class);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotDecideAgainAfterAnotherRejection(Form form) {
        emptyStreams();
        rejection(403, "forbidden", "a");

        assertFailsInTheFirstRound(form, RefusedException.class);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotDecideAgainAfterAConflictInAStreamThatItDoesNotRead(Form form) {
        emptyStreams();
        rejection(412, "end-moved", "other");

        assertFailsInTheFirstRound(form, RefusedException.class);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotDecideAgainAfterTheTimeout(Form form) {
        whileDeciding = () -> nowMs += TIMEOUT_MS;
        emptyStreams();
        rejection(412, "end-moved", "a");

        assertFailsInTheFirstRound(form, RefusedException.class);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDecideWithoutErasedEntriesOnlyIfAccepted(Form form) {
        String erased = "{\"entries\":[],\"next\":0,\"start\":0,\"committed\":0,\"erased\":true}";
        decided = new AtomicAppend();
        reply(200, erased);
        assertThatThrownBy(() -> decide(form)).isInstanceOf(RefusedException.class);
        assertThat(seen).isEmpty();

        options = options.acceptErased();
        reply(200, erased);

        assertThat(decide(form)).isEmpty();
        assertThat(requests).noneMatch(NodeRequest::isAppend);
    }

    @Test
    void shouldWaitForEarlierCallsAndAppendNothingOnceCancelled() {
        CompletableFuture<Void> erased = new CompletableFuture<>();
        appender.inOrder(() -> erased);
        emptyStreams();
        CompletableFuture<?> stage = decision().start().toCompletableFuture();
        whileDeciding = () -> stage.cancel(false);
        assertThat(requests).isEmpty();

        erased.complete(null);

        assertThat(seen).hasSize(1);
        assertThat(requests).noneMatch(NodeRequest::isAppend);
    }

    @Test
    void shouldRejectAStartOfAStreamThatItDoesNotRead() {
        options = options.startAt("other", 3);

        assertThatIllegalArgumentException().isThrownBy(this::decision);
    }

    private void assertFailsInTheFirstRound(Form form, Class<? extends LogException> type) {
        assertThatThrownBy(() -> decide(form)).isInstanceOf(type);
        assertThat(seen).hasSize(1);
        assertThat(replies).isEmpty();
        assertThat(requests.get(requests.size() - 1).isAppend()).isTrue();
    }

    private Optional<Appended> decide(Form form) {
        if (form == Form.BLOCKING) {
            return decision().run(new Deadline(TIMEOUT_MS));
        }
        CompletableFuture<Optional<Appended>> stage = decision().start().toCompletableFuture();
        assertThat(stage).isDone();
        return stage.isCompletedExceptionally() ? Thrown.raise(AppenderFixture.failure(stage)) : stage.join();
    }

    private Decision decision() {
        return new Decision(writer, reader, List.of("a", "b"), options, entries -> {
            seen.add("a" + offsets(entries.get("a")) + " b" + offsets(entries.get("b")));
            whileDeciding.run();
            return decided;
        });
    }

    private static List<Long> offsets(List<FeedEvent.Entry> entries) {
        return entries.stream().map(FeedEvent.Entry::offset).toList();
    }

    private void emptyStreams() {
        page(10, 10);
        page(10, 10);
    }

    private void page(long next, long committed, long... offsets) {
        String entries = LongStream.of(offsets)
                .mapToObj(offset -> "{\"offset\":" + offset + ",\"epoch\":1,\"timestamp\":5,\"message\":\"m\"}")
                .collect(joining(","));
        String body = "{\"entries\":[" + entries + "],\"next\":" + next + ",\"start\":0,\"committed\":" + committed;
        replies.add(new Reply(200, 0, "log", body + "}", committed - 1 + "@1"));
    }

    private void rejection(int status, String type, String stream) {
        reply(status, problem(status, type, "no").replace("}", ",\"stream\":\"" + stream + "\"}"));
    }

    private void reply(int status, String body) {
        replies.add(new Reply(status, 0, "log", body));
    }

    private Completions completions() {
        return new Completions(new Callbacks(Runnable::run, Runnable::run), Runnable::run, this);
    }

    @Override
    public CompletableFuture<Reply> send(int node, NodeRequest request, Runnable progress) {
        requests.add(request);
        return CompletableFuture.completedFuture(replies.remove());
    }

    @Override
    public CompletableFuture<Reply> stream(
            int node, NodeRequest request, Consumer<String> logId, Flow.Subscriber<List<ByteBuffer>> events) {
        throw new AssertionError("A decision subscribes to nothing");
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    /** A pause ends at once, and no timeout expires. */
    @Override
    public Runnable after(long delayMs, Runnable task) {
        if (delayMs <= LONGEST_PAUSE_MS) {
            nowMs += delayMs;
            task.run();
        }
        return () -> {};
    }
}
