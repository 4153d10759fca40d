package io.replicatedlog.client;

import static io.replicatedlog.client.ScriptedNodes.problem;
import static io.replicatedlog.client.ScriptedNodes.storedAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.json.MessageJson;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random runs of an appender whose primary changes, and whose nodes lose, delay and refuse requests. The log must store
 * each accepted message once and in order. Some nodes are behind a proxy that rejects shared requests.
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

    /** The stage of each append, by its first message. The log refuses messages with the word "moved". */
    private final Map<String, CompletableFuture<Appended>> stages = new LinkedHashMap<>();

    private final List<String> accepted = new ArrayList<>();

    private int primary;
    private int proxiedNodes;
    private int sharedRequests;

    static IntStream seeds() {
        int first = Integer.getInteger("seeds.first", 0);
        return IntStream.range(first, first + 2 * Integer.getInteger("seeds.percent", 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldAppendEachMessageOnceAndInOrder(int seed) {
        Random random = new Random(seed);
        proxiedNodes = seed % NODES;
        Appender appender = new Appender(
                nodes.nodes(),
                () -> Long.toHexString(random.nextLong()),
                new Appender.Limits(20, 10_000, MESSAGES, 1_000_000, 3_600_000, false),
                nodes.completions());
        while (stages.size() < MESSAGES || !stages.values().stream().allMatch(CompletableFuture::isDone)) {
            if (stages.size() < MESSAGES && random.nextInt(3) == 0) {
                append(appender, random, seed % 4 == 0 ? 0 : random.nextInt(12));
            } else if (nodes.isQuiet()) {
                nodes.advance(1 + random.nextInt(200));
            } else {
                answer(nodes.next(), random);
            }
            if (random.nextInt(50) == 0) {
                primary = random.nextInt(NODES);
            }
            if (!late.isEmpty() && random.nextInt(20) == 0) {
                apply(late.remove(random.nextInt(late.size())), random);
            }
        }

        assertThat(log).isEqualTo(accepted);
        stages.forEach((message, stage) -> {
            if (accepted.contains(message)) {
                assertThat(stage.join().offset()).isEqualTo(log.indexOf(message));
            } else {
                assertThat(stage).isCompletedExceptionally();
            }
        });
        if (proxiedNodes == 0) {
            assertThat(sharedRequests > 0).as("shared requests").isEqualTo(seed % 4 != 0);
        }
    }

    private void append(Appender appender, Random random, int kind) {
        String stream = STREAMS.get(random.nextInt(STREAMS.size()));
        String message = "m" + stages.size();
        AppendOptions options = new AppendOptions();
        switch (kind) {
            case 1, 2, 3 -> options = options.key(message);
            case 4, 5 -> {
                stream = "of-" + message;
                message += kind == 4 ? "" : " moved";
                options = options.expectedEmpty();
            }
            case 6 -> stream = "atomic";
            default -> {}
        }
        String stored = stream.isEmpty() ? message : stream + ": " + message;
        if (kind != 5) {
            accepted.add(stored);
        }
        if (kind == 6) {
            accepted.add(stored + " too");
            byte[] json = new AtomicAppend()
                    .add(stream, message)
                    .add(stream, message + " too")
                    .json(100);
            stages.put(stored, appender.appendAtomic(json, 2, options));
        } else {
            stages.put(stored, appender.append(MessageJson.of(message, 100), stream, options));
        }
    }

    private void answer(Sent sent, Random random) {
        boolean isRedirected = sent.request().path().contains("redirect");
        if (sent.isShared() && sent.node() < proxiedNodes) {
            sent.refuse(404, "not-found", "no");
            return;
        }
        sharedRequests += sent.isShared() ? 1 : 0;
        switch (random.nextInt(10)) {
            case 0 -> sent.fail(new ConnectException("down"));
            case 1 -> sent.refuse(503, "read-only", "no");
            case 2 -> {
                sent.fail(new IOException("the request is late"));
                late.add(sent);
            }
            case 3 -> late.add(sent); // the client times out
            case 4 -> {
                apply(sent, random);
                sent.fail(new IOException("the answer is lost"));
            }
            case 5 -> {
                apply(sent, random);
                sent.refuse(503, "outcome-unknown", "unknown");
            }
            default -> {
                if (sent.node() != primary && isRedirected) {
                    sent.answer(307, "");
                } else if (sent.isShared() && sent.body().lines().count() > 15) {
                    sent.refuse(413, "too-large", "no");
                } else {
                    String answer = apply(sent, random);
                    sent.answer(
                            sent.isShared() ? 200 : ClientJson.object(answer).getInt("status", 200), answer);
                }
            }
        }
    }

    /** Stores the appends of a request, and returns the body of the answer. */
    private String apply(Sent sent, Random random) {
        if (!sent.isShared()) {
            return store(sent.request().key(), sent.body());
        }
        StringBuilder answers = new StringBuilder();
        boolean isSkipping = false;
        for (String line : sent.body().lines().toList()) {
            JsonObject append = ClientJson.object(line);
            int fault = random.nextInt(30);
            String answer = problem(424, "skipped", "no");
            if (!isSkipping && fault == 0) {
                answer = problem(429, "too-many-waiting", "no");
                isSkipping = true;
            } else if (!isSkipping) {
                answer = store(append.getString("key"), line);
                if (answer.contains("offset") && fault < 3) {
                    answer = fault == 1
                            ? problem(503, "outcome-unknown", "unknown")
                            : answer.replace("}", ",\"satisfied\":false}");
                }
            }
            answers.append(answer).append('\n');
        }
        return answers.toString();
    }

    private String store(String key, String body) {
        if (body.contains("moved")) {
            return problem(412, "end-moved", "no");
        }
        List<String> messages = HttpNode.messages(
                body.startsWith("{\"entries\"")
                        ? body.replaceFirst(".*\\[\\{(.*),(\"messages.*])}].*", "{$2,$1}")
                        : body);
        int offset = keys.computeIfAbsent(key, unknown -> {
            log.addAll(messages);
            return log.size() - messages.size();
        });
        assertThat(log.subList(offset, offset + messages.size()))
                .as("the messages of a key")
                .isEqualTo(messages);
        return storedAt(offset);
    }
}
