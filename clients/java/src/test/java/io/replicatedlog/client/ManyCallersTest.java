package io.replicatedlog.client;

import static io.replicatedlog.client.ReadPermits.MAX_READS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Thousands of calls at once on one client: its reads share a few connections, and its decisions on a stream take turns. */
class ManyCallersTest {

    private static final long TIMEOUT_MS = 3_000;
    private static final int MANY = 5_000;

    private final ScriptedNodes nodes = new ScriptedNodes(1);
    private final LogReader reader = new LogReader(nodes.nodes(), nodes::completions, TIMEOUT_MS);
    private final LogWriter writer = new LogWriter(
            new Appender(nodes.nodes(), () -> "key", AppenderFixture.LIMITS, nodes.completions()), 100, 0);

    /** The decisions whose functions have run, in order. */
    private final List<Integer> decided = new ArrayList<>();

    @Test
    void shouldStartAFurtherReadOnlyWhenOneEnds() {
        List<CompletableFuture<Reply>> reads = reads(MAX_READS + 2);
        List<Sent> first = sent();
        assertThat(first).hasSize(MAX_READS);

        first.getFirst().answer(200, "");

        assertThat(reads.getFirst()).isCompleted();
        assertThat(sent()).extracting(next -> next.request().path()).containsExactly("/" + MAX_READS);
    }

    @Test
    void shouldLetWaitingReadsTimeOutAndLoseNoPermit() {
        List<CompletableFuture<Reply>> reads = reads(MANY);

        nodes.advance(TIMEOUT_MS);

        assertThat(reads).allMatch(CompletableFuture::isCompletedExceptionally);
        sent();
        nodes.advance(60_000); // the pause after a node's failures
        reads(MANY);
        assertThat(sent()).hasSize(MAX_READS);
    }

    @Test
    void shouldEndWaitingReadsAndDecisionsAtTheClose() {
        List<CompletableFuture<?>> calls = new ArrayList<>(reads(MANY));
        IntStream.range(0, MANY).forEach(number -> calls.add(decide(number, "a")));

        reader.close();

        assertThat(calls).allMatch(call -> call.exceptionNow() instanceof UnavailableException);
    }

    @Test
    void shouldLetDecisionsOnAStreamTakeTurns() {
        decide(1, "a");
        decide(2, "b", "a");
        decide(3, "b");
        decide(4, "c");

        respondWithEmptyStreams();
        assertThat(decided).containsExactly(1, 4);
        respondWithEmptyStreams();
        respondWithEmptyStreams();
        assertThat(decided).containsExactly(1, 4, 2);
        respondWithEmptyStreams();
        assertThat(decided).containsExactly(1, 4, 2, 3);
    }

    @Test
    void shouldPassOnTheTurnsOfCancelledDecisionsButNotEarly() {
        decide(0, "a");
        IntStream.rangeClosed(1, MANY).forEach(number -> decide(number, "a").cancel(false));
        decide(-1, "a");

        respondWithEmptyStreams();
        assertThat(decided).containsExactly(0);
        respondWithEmptyStreams();

        assertThat(decided).containsExactly(0, -1);
    }

    @Test
    void shouldKeepATurnWhileTheLogIsSlow() {
        decide(1, "a");
        decide(2, "a");

        nodes.advance(DecisionQueue.TURN_MS);

        assertThat(sent()).hasSize(1);
    }

    @Test
    void shouldLetTheTurnOfASlowFunctionLapse() {
        new Decision(writer, reader, List.of("a"), new DecideOptions(), _ -> {
                    nodes.advance(DecisionQueue.TURN_MS);
                    respondWithEmptyStreams();
                    return new AtomicAppend();
                })
                .start();
        decide(2, "a");

        respondWithEmptyStreams();

        assertThat(decided).containsExactly(2);
    }

    @Test
    void shouldNotLetADecisionWaitBeyondItsTimeout() {
        List<CompletableFuture<?>> decisions = new ArrayList<>();
        reader.turnToDecide(reader.decisions(), Set.of("a"), new CompletableFuture<>());
        IntStream.range(0, 100).forEach(number -> decisions.add(decide(number, "a")));

        nodes.advance(TIMEOUT_MS);

        assertThat(decisions.getLast().exceptionNow())
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("earlier decisions");
    }

    /** The earlier one may wait for the very thread that blocks. */
    @Test
    void shouldNotQueueABlockingDecisionBehindAnAsynchronousOne() {
        decide(1, "a");
        assertThat(sent()).hasSize(1);
        Decision blocking = new Decision(writer, reader, List.of("a"), new DecideOptions(), _ -> new AtomicAppend());

        assertThatThrownBy(() -> blocking.run(new Deadline(1_000))).isInstanceOf(UnavailableException.class);

        assertThat(sent()).as("its read, to which nobody has responded").hasSize(1);
    }

    private List<CompletableFuture<Reply>> reads(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> reader.fetch(NodeRequest.read("/" + number), reply -> reply))
                .toList();
    }

    private CompletableFuture<?> decide(int number, String... streams) {
        Decision decision = new Decision(writer, reader, List.of(streams), new DecideOptions(), entries -> {
            decided.add(number);
            return new AtomicAppend();
        });
        return decision.start().toCompletableFuture();
    }

    private void respondWithEmptyStreams() {
        sent().forEach(read -> read.answer(200, "{\"entries\":[],\"next\":5,\"start\":0,\"committed\":5}"));
    }

    /** The requests since the last call. */
    private List<Sent> sent() {
        nodes.advance(0);
        List<Sent> all = new ArrayList<>();
        while (!nodes.isQuiet()) {
            all.add(nodes.next());
        }
        return all;
    }
}
