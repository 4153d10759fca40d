package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LastRelease;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes of the last release and three of this one take turns at the same work. Each figure is the median of the rounds. */
class BesideLastReleaseBenchmark {

    private static final int WARM_UP_S = Integer.getInteger("bench.warmUpSeconds", 120);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 11);
    private static final int ROUND_S = 2;

    private static final String MESSAGE = "x".repeat(100);
    private static final String ONE = LogClient.body(MESSAGE, "majority");
    private static final String STREAM = "/api/v1/streams/order-1";

    /** Requests to one node. */
    private record Work(String name, String url, int connections, String token, String json) {
        double rate(int atOnce, int seconds) {
            return Wrk.authorized(url, atOnce, seconds, token, json)
                    .withoutErrors()
                    .requestsPerSecond();
        }
    }

    @Test
    void shouldCompareOpenLogs() throws IOException {
        try (LibertyCluster old = start("old", LastRelease.build());
                LibertyCluster present = start("present", Map.of())) {
            List<Work> work = new ArrayList<>();
            for (LibertyCluster cluster : List.of(old, present)) {
                cluster.awaitAllCaughtUp();
                String release = cluster == old ? "last release" : "this one";
                String primary = cluster.primary().url();
                String batch = LogClient.bulk(MESSAGE, 500, "majority");
                work.add(new Work("appends, " + release, primary + "/api/v1/append", 64, "", ONE));
                work.add(new Work("one connection, " + release, primary + "/api/v1/append", 1, "", ONE));
                work.add(new Work("batches of 500, " + release, primary + "/api/v1/append", 8, "", batch));
                work.add(new Work("forwarded, " + release, cluster.secondary(1).url() + "/api/v1/append", 64, "", ONE));
                work.add(new Work("reads of 100, " + release, primary + "/api/v1/entries?limit=100", 8, "", ""));
            }
            compare(work, 2 * WARM_UP_S);
        }
    }

    @Test
    void shouldCompareTokens(@TempDir Path directory) throws IOException {
        Tokens tokens = new Tokens();
        Path revoked = Files.createFile(directory.resolve("revoked"));
        Map<String, String> secured = Map.of(
                "CLIENT_AUTHENTICATION",
                "jwt",
                "MP_JWT_VERIFY_AUDIENCES",
                "ALL_AUDIENCES",
                "MP_JWT_VERIFY_ISSUER",
                Tokens.ISSUER,
                "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
                tokens.writePublicKey(directory.resolve("key.pem")).toString(),
                "REPLICATEDLOG_CLUSTER_SECRET",
                "a-secret-of-the-cluster");
        String unlimited = tokens.named("orders", "log-writer");
        String many = tokens.named(
                "orders",
                Stream.concat(
                                IntStream.range(1, 100).mapToObj(i -> "log-writer:kind" + i + "-*"),
                                Stream.of("log-writer:order-*"))
                        .toArray(String[]::new));
        try (LibertyCluster old = start("old", LibertyCluster.with(secured, LastRelease.build()));
                LibertyCluster present = start(
                        "present",
                        LibertyCluster.with(secured, Map.of("REPLICATEDLOG_REVOKED_FILE", revoked.toString())))) {
            for (LibertyCluster cluster : List.of(old, present)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> cluster.primary()
                                        .client()
                                        .with(unlimited)
                                        .append("ready", 3, 1_000)
                                        .status()
                                == 200);
            }
            String url = present.primary().url() + STREAM;
            Work limited = new Work("a limited token", url, 64, tokens.named("orders", "log-writer:order-*"), ONE);
            compare(
                    List.of(
                            new Work(
                                    "an unlimited token, last release",
                                    old.primary().url() + STREAM,
                                    64,
                                    unlimited,
                                    ONE),
                            limited,
                            new Work("a token with 100 roles", url, 64, many, ONE)),
                    WARM_UP_S);
            Files.write(
                    revoked,
                    IntStream.range(0, 10_000).mapToObj(i -> "service-" + i).toList());
            await().until(() -> present.primary().log().contains("changed list of revoked tokens"));
            compare(List.of(new Work("a limited token, 10,000 revoked names", url, 64, limited.token(), ONE)), 0);
        }
    }

    private static LibertyCluster start(String name, Map<String, String> settings) {
        LibertyCluster cluster = LibertyCluster.prepare(
                "beside-release-" + name, 2, LibertyCluster.with(settings, LibertyCluster.NO_OPTIONS));
        cluster.restart();
        return cluster;
    }

    /** Warms up with few connections, which leave the compiler its share of the processors. */
    private static void compare(List<Work> all, int warmUpSeconds) {
        if (warmUpSeconds > 0) {
            all.forEach(work -> work.rate(4, Math.max(1, warmUpSeconds / all.size())));
        }
        Map<String, List<Long>> rates = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (Work work : all) {
                rates.computeIfAbsent(work.name(), any -> new ArrayList<>())
                        .add(Math.round(work.rate(work.connections(), ROUND_S)));
            }
        }
        rates.forEach((name, rounds) -> say("%s: %.0f requests/s, of %s", name, median(rounds), rounds));
    }
}
