package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.faults.ThrottledCluster.Host;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.ProcessUsage;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.StalledClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Overload gets a rejection. After each test the same node is primary, no node has exceeded the memory of a shipped container, and all heap
 * for clients is free again. A new endpoint with a large request or response gets a row in the table.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class OverloadIT {

    private static final int STALLED = 1_000;

    /** So many senders lack only the last byte, which is more than the heap for clients. The others stall earlier. */
    private static final int NEARLY_DONE = 40;

    private static final long CONTAINER_MB = 1_024;
    private static final String MEGABYTE = "x".repeat(1_000_000);
    private static final String APPEND = "/api/v1/append";
    private static final String HELD = "replicatedlog_client_heap_bytes";
    private static final Duration PROMPT = Duration.ofSeconds(2);
    private static final Duration WATCHED = Duration.ofSeconds(3);

    private static ThrottledCluster cluster;
    private static Host primary;
    private static Host secondary;

    /** The offset of the first large message. */
    private static long large;

    private Elections elections;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = ThrottledCluster.prepare("overload", LibertyCluster.NO_OPTIONS);
        cluster.start();
        LogClient admin = cluster.awaitPrimary().admin();
        large = admin.end();
        for (int i = 0; i < 12; i++) {
            assertThat(admin.append("large", "{\"text\":\"" + MEGABYTE + "\"}", 3, 30_000)
                            .status())
                    .isEqualTo(200);
        }
        String streams = IntStream.range(0, 1_000)
                .mapToObj(i -> "{\"stream\":\"%s-%d\",\"message\":\"m\"}".formatted("n".repeat(150), i))
                .collect(Collectors.joining(",", "{\"entries\":[", "]}"));
        assertThat(admin.post(APPEND, streams).status()).isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void findRoles() {
        cluster.start();
        primary = cluster.awaitPrimary();
        secondary = cluster.others(primary).get(0);
        elections = Elections.of(cluster.hosts());
    }

    @AfterEach
    void requireNoHarm() {
        cluster.heal();
        for (Host host : cluster.hosts()) {
            await("all heap for clients is free at " + host)
                    .atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() -> Metrics.of(host.admin()).value(HELD), bytes -> bytes == 0);
            assertThat(ProcessUsage.of(host.node().pid()).peakMb()).isLessThan(CONTAINER_MB);
        }
        System.out.println("Peak memory in MB: "
                + cluster.hosts().stream()
                        .map(host -> ProcessUsage.of(host.node().pid()).peakMb())
                        .toList());
        assertThat(Elections.of(cluster.hosts()).epochs()).isEqualTo(elections.epochs());
    }

    /** @param type to accept, or of the body */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET  | /api/v1/messages                                     | application/json
            GET  | /api/v1/entries?from=$LARGE&limit=10000              | application/json
            GET  | /api/v1/entries?from=$LARGE&as=json                  | application/x-ndjson
            GET  | /api/v1/entries?from=$LARGE                          | text/event-stream
            GET  | /api/v1/entries?from=$LARGE&as=csv&field=text        | */*
            GET  | /api/v1/entries?from=$LARGE&where=text=y             | application/json
            GET  | /api/v1/entries?prefix=large&order=newest&limit=10000 | application/json
            GET  | /api/v1/entries/$LARGE                               | application/json
            GET  | /api/v1/streams/large?limit=10000                    | application/json
            GET  | /api/v1/streams?limit=1000                           | application/json
            GET  | /api/v1/backup                                       | */*
            GET  | /api/v1/consumers                                    | application/json
            GET  | /metrics                                             | text/plain
            GET  | /openapi                                             | */*
            POST | /api/v1/append                                       | application/json
            POST | /api/v1/appends                                      | application/x-ndjson
            POST | /api/v1/streams/s                                    | application/json
            POST | /api/v1/ingest/s                                     | application/x-ndjson
            POST | /api/v1/ingest/s/v1/logs                             | application/json
            POST | /api/v1/erase                                        | application/json
            """)
    void shouldServeOthersBesideStalledClients(String method, String path, String type) {
        String target = path.replace("$LARGE", Long.toString(large));
        String head =
                method + " " + target + " HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer " + cluster.token() + "\r\n";
        try (StalledClients clients = new StalledClients(cluster.trust())) {
            if ("GET".equals(method)) {
                assertThat(primary.admin().get(target).status())
                        .as("a legal request")
                        .isEqualTo(200);
                clients.connect(primary.url(), STALLED, head + "Accept: " + type + "\r\n\r\n");
            } else {
                String begun = head + "Content-Type: " + type + "\r\nContent-Length: 6000001\r\n\r\n";
                clients.connect(primary.url(), STALLED - NEARLY_DONE, begun + MEGABYTE.substring(750_000));
                clients.connect(primary.url(), NEARLY_DONE, begun + MEGABYTE.repeat(6));
            }

            assertPrompt(path, PROMPT, () -> primary.admin().append("small", 2));
        }
    }

    @Test
    void shouldRejectABulkWriterInsteadOfDelayingOthers() {
        long before = primary.admin().end();
        primary.uplink().limit(20);

        List<CompletableFuture<Answer>> bulk = Stream.generate(
                        () -> primary.admin().appendAsync(MEGABYTE, 1))
                .limit(50)
                .toList();
        await().until(() -> primary.admin().end() > before);
        int small = assertPrompt(
                "beside a bulk writer",
                Duration.ofSeconds(5),
                () -> secondary.admin().append("small", 2));

        assertThat(stored(bulk)).isBetween(1L, 20L).isEqualTo(primary.admin().end() - before - small);
    }

    @Test
    void shouldStoreOrRejectEachAppendOfManyLargeWriters(@TempDir Path folder) throws IOException {
        long before = primary.admin().end();
        Path body = Files.writeString(folder.resolve("body.json"), LogClient.body(MEGABYTE, "majority"));

        // One process of curl, because Java's client would take most of the processor time from the nodes on the same
        // machine.
        List<String> responses = new Program(
                        "curl",
                        "--silent",
                        "--parallel",
                        "--parallel-immediate",
                        "--parallel-max",
                        "300",
                        "--cacert",
                        cluster.authority().toString(),
                        "--oauth2-bearer",
                        cluster.token(),
                        "--json",
                        "@" + body,
                        "--write-out",
                        "\\nstatus %{http_code} %header{retry-after}\\n",
                        primary.url() + APPEND + "#[1-200]",
                        secondary.url() + APPEND + "#[1-100]")
                .output()
                .lines()
                .filter(line -> line.startsWith("status "))
                .toList();

        long stored = responses.stream().filter("status 200 "::equals).count();
        System.out.println(stored + " of 300 stored");
        assertThat(responses).hasSize(300).allMatch(response -> response.matches("status (200 |429 \\d+)"));
        assertThat(stored).isPositive().isEqualTo(primary.admin().end() - before);
    }

    @Test
    void shouldServeAFilterBetweenAnotherTokensSearches() {
        LogClient admin = primary.admin();
        long from = admin.end();
        for (int i = 0; i < 30; i++) {
            assertThat(admin.post(APPEND, LogClient.bulk("{\"a\":\"b\",\"pad\":\"" + "p".repeat(80) + "\"}", 10_000, 3))
                            .status())
                    .isEqualTo(200);
        }
        IntStream.range(0, 3).forEach(i -> admin.append("quiet", "{\"a\":1}", 3, 5_000));
        LogClient other = admin.with(cluster.tokenOf("other", "log-reader"));
        String search = "/api/v1/entries?where=a=p&from=" + from;
        String head =
                "GET " + search + " HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer " + cluster.token() + "\r\n\r\n";

        try (StalledClients searches = new StalledClients(cluster.trust())) {
            searches.connect(primary.url(), 16, head.repeat(20));

            assertPrompt("beside searches", Duration.ofMillis(500), () -> other.get("/api/v1/streams/quiet?where=a=1"));
        }
    }

    /** The number of appends that have succeeded. All others must have been told to retry. */
    private static long stored(List<CompletableFuture<Answer>> appends) {
        Map<Boolean, List<Answer>> answers = appends.stream()
                .map(CompletableFuture::join)
                .collect(Collectors.partitioningBy(answer -> answer.status() == 200));
        System.out.println(
                answers.get(true).size() + " stored, " + answers.get(false).size() + " rejected");
        assertThat(answers.get(false))
                .filteredOn(
                        answer -> answer.status() != 429 || !answer.headers().containsKey("retry-after"))
                .isEmpty();
        return answers.get(true).size();
    }

    /** @return the number of requests */
    private static int assertPrompt(String what, Duration limit, Supplier<Answer> request) {
        List<Duration> times = new ArrayList<>();
        for (long end = System.nanoTime() + WATCHED.toNanos(); System.nanoTime() < end; Pause.ofMs(50)) {
            long startNs = System.nanoTime();
            Answer answer = request.get();
            times.add(Duration.ofNanos(System.nanoTime() - startNs));
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        }
        times.sort(null);
        System.out.println(what + ": median " + times.get(times.size() / 2).toMillis() + " ms, longest "
                + times.get(times.size() - 1).toMillis() + " ms");
        assertThat(times).allSatisfy(time -> assertThat(time).isLessThan(limit));
        return times.size();
    }
}
