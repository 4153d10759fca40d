package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replaces every machine of a cluster with the commands of {@code docs/operate/membership.md}, while a client appends. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
class ReplaceMachinesIT {

    private static final Pattern COMMANDS =
            Pattern.compile("### Replace a node with curl\n.*?```sh\n(.*?)```", Pattern.DOTALL);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void shouldReplaceEveryMachineUnderLoadWithoutLosingAnAppend() throws Exception {
        String commands = commands();
        try (LibertyCluster old = LibertyCluster.start("replaced", 2, Map.of())) {
            List<LibertyNode> members = new CopyOnWriteArrayList<>(old.nodes());
            List<LibertyNode> fresh = new ArrayList<>();
            try (Appending appending = new Appending(members)) {
                for (LibertyNode leaving : old.nodes()) {
                    LibertyNode coming =
                            LibertyCluster.node("replaced", "fresh" + fresh.size(), Map.of("APP_MODE", "SECONDARY"));
                    fresh.add(coming);
                    coming.launch().awaitReady();
                    LibertyNode any = members.stream()
                            .filter(member -> member != leaving)
                            .findFirst()
                            .orElseThrow();
                    run(commands, Map.of("NEW", coming.url(), "OLD", leaving.url(), "ANY", any.url()));
                    members.add(coming);
                    members.remove(leaving);
                    leaving.stop();
                }
                int appended = appending.stop();

                assertThat(appended).isGreaterThan(20);
                assertThat(fresh.get(0).client().append("the last", 3).status()).isEqualTo(200);
                List<String> expected = new ArrayList<>(
                        IntStream.range(0, appended).mapToObj(Integer::toString).toList());
                expected.add("the last");
                for (LibertyNode node : fresh) {
                    assertThat(node.client().messages()).isEqualTo(expected);
                }
            } finally {
                fresh.forEach(LibertyNode::close);
            }
        }
    }

    private static String commands() throws Exception {
        Matcher found = COMMANDS.matcher(Files.readString(Path.of("docs/operate/membership.md")));
        assertThat(found.find()).as("the page has the commands").isTrue();
        return found.group(1);
    }

    private static void run(String commands, Map<String, String> environment) throws Exception {
        ProcessBuilder bash = new ProcessBuilder("bash", "-euo", "pipefail", "-c", commands).redirectErrorStream(true);
        bash.environment().putAll(environment);
        Process process = bash.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** A client that appends 0, 1, 2, … one after the other, each with a key, and tries the members in turn. */
    private static final class Appending implements AutoCloseable {

        private final List<LibertyNode> members;
        private final CompletableFuture<Integer> done;
        private volatile boolean isStopped;

        Appending(List<LibertyNode> members) {
            this.members = members;
            this.done = CompletableFuture.supplyAsync(this::run, Thread.ofPlatform()::start);
        }

        private int run() {
            int number = 0;
            while (!isStopped) {
                append(number++);
            }
            return number;
        }

        private void append(int number) {
            Instant deadline = Instant.now().plus(PATIENCE);
            String last = "no node was called";
            for (int attempt = 0; Instant.now().isBefore(deadline); attempt++) {
                List<LibertyNode> now = List.copyOf(members);
                LogClient client = now.get(attempt % now.size()).client();
                HttpRequest request = client.request("/api/v1/append")
                        .header("Content-Type", "application/json")
                        .header("Idempotency-Key", "number-" + number)
                        .POST(HttpRequest.BodyPublishers.ofString(LogClient.body(Integer.toString(number), 2)))
                        .build();
                try {
                    LogClient.Answer answer = client.send(request);
                    if (answer.status() == 200) {
                        return;
                    }
                    last = answer.body();
                } catch (UncheckedIOException e) {
                    last = e.getMessage();
                }
            }
            throw new AssertionError(number + " was not appended within " + PATIENCE + ": " + last);
        }

        /** @return the count of appended numbers */
        int stop() {
            isStopped = true;
            return done.join();
        }

        @Override
        public void close() {
            isStopped = true;
        }
    }
}
