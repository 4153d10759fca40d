package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Appends with and without 10,000 rules, and the time until a change applies on every node, with TLS and tokens. The same nodes take turns
 * at both, because two clusters differ by more than the rules cost.
 */
class RulesBenchmark {

    private static final int WARM_UP_S = Integer.getInteger("bench.warmUpSeconds", 120);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 11);
    private static final int ROUND_S = 5;

    /** In this time the nodes read the change, and the log outgrows the size at which it often repeats its rules. */
    private static final int SETTLE_S = 10;

    private static final int CHANGES = 21;

    /** Each stands for a thousand rules. One of the rules of expiry covers the stream of the appends. */
    private static final List<String> RULES = List.of(
            "expire a%d:* 1y",
            "expire b%d:* 1y",
            "expire c%d:* 90d",
            "expire d%d:mail 30d",
            "protect e%d:*",
            "protect f%d:audit",
            "hold g%d:*",
            "revoke h%d",
            "revoke i%d",
            "revoke j%d");

    private SecuredCluster cluster;
    private Member primary;

    /** The appends per second of each round, right after its change and later. */
    private record Rates(List<Long> first, List<Long> settled) {

        void report(String rules) {
            say("appends %s, after the change: %.0f/s, of %s", rules, median(first), first);
            say("appends %s, settled: %.0f/s, of %s", rules, median(settled), settled);
        }
    }

    @Test
    void shouldMeasureManyRules() throws Exception {
        Map<String, String> settings = LibertyCluster.with(
                LibertyCluster.NO_OPTIONS,
                Map.of("REPLICATEDLOG_RULES_WAIT", "0s", "REPLICATEDLOG_ELECTION_TIMEOUT_MS", "5000"));
        try (SecuredCluster started = new SecuredCluster("rules-benchmark", settings)) {
            cluster = started;
            cluster.start();
            primary = cluster.awaitPrimary();
            changeAll("add");
            rate(WARM_UP_S);
            Rates with = new Rates(new ArrayList<>(), new ArrayList<>());
            Rates without = new Rates(new ArrayList<>(), new ArrayList<>());
            for (int round = 0; round < ROUNDS; round++) {
                measureAfter("remove", without);
                measureAfter("add", with);
            }
            without.report("without rules");
            with.report("with 10,000 rules");

            List<Long> delays =
                    IntStream.range(0, CHANGES).mapToObj(this::revokeMs).toList();
            say(
                    "a revocation applies on every node after %.0f ms, at most %d",
                    median(delays), Collections.max(delays));
        }
    }

    private void changeAll(String action) {
        for (String rule : RULES) {
            change(
                    action,
                    IntStream.range(0, 1_000).mapToObj(i -> rule.formatted(i)).collect(joining("\",\"")));
        }
    }

    private void change(String action, String rules) {
        LogClient.Answer answer = primary.admin().post("/api/v1/rules", "{\"" + action + "\":[\"" + rules + "\"]}");
        assertThat(answer.body()).contains("\"applied\"");
    }

    /** Other rules of expiry make each node read its log again, so that is kept short. */
    private void measureAfter(String action, Rates rates) {
        changeAll(action);
        primary.admin()
                .post(
                        "/api/v1/trim",
                        "{\"force\":true,\"before\":" + primary.admin().end() + "}");
        rates.first().add(rate(SETTLE_S));
        rates.settled().add(rate(ROUND_S));
    }

    private long rate(int seconds) {
        return Math.round(Wrk.authorized(
                        primary.url() + "/api/v1/streams/a7:orders",
                        64,
                        seconds,
                        cluster.tokens.named("orders", "log-writer:a7:*"),
                        LogClient.body("x".repeat(100), "majority"))
                .withoutErrors()
                .requestsPerSecond());
    }

    /** From the request until the last node has rejected the token. */
    private long revokeMs(int number) {
        String token = cluster.tokens.named("leaver" + number, "log-reader");
        List<LogClient> clients =
                cluster.members.stream().map(node -> node.admin().with(token)).toList();
        assertThat(clients)
                .allMatch(client -> client.get("/api/v1/streams/none").status() != 401);
        long startNs = System.nanoTime();
        change("add", "revoke leaver" + number);
        for (LogClient client : clients) {
            while (client.get("/api/v1/streams/none").status() != 401) {
                assertThat(System.nanoTime() - startNs).isLessThan(60_000_000_000L);
            }
        }
        return (System.nanoTime() - startNs) / 1_000_000;
    }
}
