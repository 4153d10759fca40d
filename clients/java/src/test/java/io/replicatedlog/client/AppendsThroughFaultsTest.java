package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random runs of an appender whose primary changes, and whose nodes lose, delay and refuse requests. The log must store
 * each accepted message once and in order.
 */
class AppendsThroughFaultsTest {

    private static final int MESSAGES = 300;
    private static final int NODES = 3;

    /** Without a stream, and of two streams. */
    private static final List<String> STREAMS = List.of("", "a", "b");

    private final ScriptedNodes nodes = new ScriptedNodes(NODES);

    /** The log that all nodes share, and the offset of the first message of each key. */
    private final List<String> log = new ArrayList<>();

    private final Map<String, Integer> keys = new HashMap<>();

    /** Requests that the client has cancelled, and that still arrive later. */
    private final List<Sent> late = new ArrayList<>();

    private int primary;

    static IntStream seeds() {
        return IntStream.range(0, 200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldAppendEachMessageOnceAndInOrder(int seed) {
        Random random = new Random(seed);
        Appender appender = new Appender(
                nodes.nodes(),
                () -> Long.toHexString(random.nextLong()),
                new Appender.Limits(20, 10_000, MESSAGES, 1_000_000, 3_600_000, false),
                ScriptedNodes.callbacks());
        List<CompletableFuture<Appended>> stages = new ArrayList<>();
        List<String> appended = new ArrayList<>();
        while (stages.size() < MESSAGES || !stages.get(MESSAGES - 1).isDone()) {
            if (stages.size() < MESSAGES && random.nextInt(3) == 0) {
                String stream = STREAMS.get(random.nextInt(STREAMS.size()));
                String message = "m" + stages.size();
                appended.add(stream.isEmpty() ? message : stream + ": " + message);
                stages.add(appender.append(MessageJson.of(message, 100), stream, new AppendOptions()));
            } else if (nodes.isQuiet()) {
                nodes.advance(1 + random.nextInt(200));
            } else {
                answer(nodes.next(), random);
            }
            if (random.nextInt(50) == 0) {
                primary = random.nextInt(NODES);
            }
            if (!late.isEmpty() && random.nextInt(20) == 0) {
                store(late.remove(random.nextInt(late.size())));
            }
        }

        assertThat(log).isEqualTo(appended);
        assertThat(stages)
                .extracting(stage -> stage.join().offset())
                .isEqualTo(IntStream.range(0, MESSAGES).mapToObj(Long::valueOf).toList());
    }

    private void answer(Sent sent, Random random) {
        boolean isRedirected = sent.request().path().contains("redirect");
        switch (random.nextInt(10)) {
            case 0 -> sent.fail(new ConnectException("down"));
            case 1 -> sent.refuse(503, "read-only", "no");
            case 2 -> {
                sent.fail(new IOException("the request is late"));
                late.add(sent);
            }
            case 3 -> late.add(sent); // the client times out
            case 4 -> {
                store(sent);
                sent.fail(new IOException("the answer is lost"));
            }
            case 5 -> {
                store(sent);
                sent.refuse(503, "outcome-unknown", "unknown");
            }
            default -> {
                if (sent.node() != primary && isRedirected) {
                    sent.answer(307, "");
                } else {
                    sent.stored(store(sent));
                }
            }
        }
    }

    private int store(Sent sent) {
        return keys.computeIfAbsent(sent.request().key(), key -> {
            int offset = log.size();
            log.addAll(HttpNode.messages(sent.body()));
            return offset;
        });
    }
}
