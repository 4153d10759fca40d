package io.replicatedlog.system.benchmark;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import jakarta.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Lists a thousand consumers that have read none of ten million entries, at a secondary of three nodes with TLS and tokens. */
class ConsumerListBenchmark {

    private static final int CONSUMERS = 1_000;
    private static final int ENTRIES = Integer.getInteger("bench.entries", 10_000_000);
    private static final int AT_ONCE = 10_000;
    private static final int CALLS = 21;

    /** A prefix of a thousand streams, one stream, a prefix of one rare stream, and one without any. */
    private static final List<String> SELECTIONS = List.of("order-*", "order-7", "refund-*", "unused-*");

    @Test
    void shouldListAndShowQuickly() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster("consumer-list", LibertyCluster.NO_OPTIONS)) {
            cluster.start();
            fill(cluster.awaitPrimary().admin());
            Member primary = cluster.awaitPrimary();
            Member secondary = cluster.members.get(primary.equals(cluster.members.get(0)) ? 1 : 0);

            measure("the list", secondary.admin(), "/api/v1/consumers");
            measure("one consumer", secondary.admin(), "/api/v1/consumers/c0");
            long startNs = System.nanoTime();
            Program command = cluster.command("consumers", "log-reader");
            assertThat(command.output().lines()).hasSize(CONSUMERS + 1);
            System.out.printf(
                    "the command, with the start of Java: %d ms%n", (System.nanoTime() - startNs) / 1_000_000);

            assertThat(secondary
                            .admin()
                            .get("/api/v1/consumers")
                            .json()
                            .getJsonArray("consumers")
                            .getValuesAs(JsonObject.class))
                    .hasSize(CONSUMERS)
                    .map(consumer -> consumer.getJsonObject("unread"))
                    .allMatch(unread -> unread.getBoolean("complete") || unread.containsKey("oldest"));
        }
    }

    private static void fill(LogClient log) {
        String messages = String.join(",", Collections.nCopies(AT_ONCE, "\"m\""));
        for (int i = 0; i < ENTRIES / AT_ONCE; i++) {
            assertThat(log.post("/api/v1/streams/order-" + i, "{\"messages\":[" + messages + "]}")
                            .status())
                    .isEqualTo(200);
        }
        log.append("refund-1", "rare", 2, 30_000);
        String positions = IntStream.range(0, CONSUMERS)
                .mapToObj(i -> "{\"stream\":\"consumer:c%d\",\"data\":{\"streams\":\"%s\",\"next\":0}}"
                        .formatted(i, SELECTIONS.get(i % SELECTIONS.size())))
                .collect(joining(","));
        assertThat(log.post("/api/v1/append", "{\"entries\":[" + positions + "]}")
                        .status())
                .isEqualTo(200);
    }

    private static void measure(String what, LogClient node, String path) {
        long[] ms = LongStream.range(0, CALLS)
                .map(i -> {
                    long startNs = System.nanoTime();
                    assertThat(node.get(path).status()).isEqualTo(200);
                    return (System.nanoTime() - startNs) / 1_000_000;
                })
                .toArray();
        System.out.printf(
                "%s: first call %d ms, median %d ms%n",
                what, ms[0], LongStream.of(ms).sorted().toArray()[CALLS / 2]);
    }
}
