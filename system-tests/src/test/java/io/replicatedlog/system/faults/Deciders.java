package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.checker.History;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Pause;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Clients that read one stream, and append to it on the condition that it has not changed. They lose half of the successful
 * answers on purpose, and repeat those appends at another node. They believe each 412, so the checker judges it.
 */
final class Deciders implements AutoCloseable {

    private static final String STREAM = "/api/v1/streams/decisions";
    private static final String MESSAGE = "decision-";
    private static final int CLIENTS = 4;

    /** Above the numbers of the load's clients. */
    private static final int FIRST_CLIENT = 100;

    private static final int MAJORITY = 2;
    private static final int PAUSE_MS = 50;

    private final List<LogClient> nodes;
    private final History history;
    private final AtomicInteger decisions = new AtomicInteger();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<CompletableFuture<Void>> clients;
    private volatile boolean isStopped;

    Deciders(List<LogClient> nodes, History history) {
        this.nodes = nodes;
        this.history = history;
        this.clients = IntStream.range(FIRST_CLIENT, FIRST_CLIENT + CLIENTS)
                .mapToObj(client -> CompletableFuture.runAsync(() -> run(client), threads))
                .toList();
    }

    private void run(int client) {
        Random random = new Random(client);
        while (!isStopped) {
            LogClient node = nodes.get(random.nextInt(nodes.size()));
            send(node, node.request(STREAM + "?from=last&level=linearizable"))
                    .filter(page -> page.status() == 200)
                    .ifPresent(page ->
                            decide(client, page.json().getJsonNumber("next").longValue(), random));
        }
    }

    private void decide(int client, long expected, Random random) {
        String message = MESSAGE + decisions.incrementAndGet();
        History.Call call = history.append(client, message, MAJORITY);
        call.repeated(); // after a failover, a node repeats an append with a key by itself
        for (int tries = random.nextInt(nodes.size()); !isStopped; tries++) {
            LogClient node = nodes.get(tries % nodes.size());
            HttpRequest.Builder request = node.request(STREAM)
                    .header("Content-Type", "application/json")
                    .header("If-Match", "\"" + expected + '"')
                    .header("Idempotency-Key", message)
                    .header("Idempotency-Since", Long.toString(expected))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"" + message + "\",\"timeoutMs\":2000}"));
            long start = history.now();
            Optional<Answer> answer = send(node, request);
            int status = answer.map(Answer::status).orElse(0);
            if (status == 200 && random.nextBoolean()) {
                call.acknowledged(answer.get().offset());
                return;
            }
            if (status == 412) {
                long next = answer.get().json().getJsonNumber("end").longValue();
                history.conflict(start, other -> other.startsWith(MESSAGE), expected, next);
                call.refused();
                return;
            }
            if (status == 409) {
                return; // a trim has taken keys, so the outcome stays open
            }
            assertThat(status).as("the answer to %s: %s", message, answer).isNotIn(400, 422);
        }
    }

    private static Optional<Answer> send(LogClient node, HttpRequest.Builder request) {
        Pause.ofMs(PAUSE_MS);
        try {
            return Optional.of(node.send(request.build()));
        } catch (UncheckedIOException e) {
            return Optional.empty();
        }
    }

    int decisions() {
        return decisions.get();
    }

    /** Waits for the last answers, and passes on the failure of a client. */
    @Override
    public void close() {
        isStopped = true;
        threads.shutdown();
        clients.forEach(CompletableFuture::join);
    }
}
