package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.ProcessUsage;
import java.io.File;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Measures one node with ten million streams of three entries. Not a test: only {@code ./lab bench} runs it. */
class ManyStreamsBenchmark {

    private static final int STREAMS = Integer.getInteger("bench.streams", 10_000_000);
    private static final int FEW = 1_000;
    private static final int MEASURED = 100_000;
    private static final int PER_REQUEST = 50;
    private static final int CONNECTIONS = 8;
    private static final int READS = 5_000;
    private static final int STARTS = 3;

    private final LibertyNode node = LibertyCluster.node("bench-many-streams", "node", LibertyCluster.NO_OPTIONS);
    private final LogClient client = node.client();

    @Test
    void shouldMeasureTenMillionStreams() {
        try (node) {
            node.launch().awaitReady();
            say("start after SIGKILL without streams: %.1f s", startSeconds());
            append(0, FEW, "null");
            for (int round = 0; round < 6 * MEASURED / FEW; round++) { // also compiles the code
                append(0, FEW, Long.toString(client.end()));
            }
            sayReads(FEW);
            sayMemory(FEW);

            say("the first %d streams: %.0f created/s", MEASURED, append(FEW, FEW + MEASURED, "null"));
            say("the streams between: %.0f created/s", append(FEW + MEASURED, STREAMS - 3 * MEASURED, "null"));
            for (int first = STREAMS - 3 * MEASURED; first < STREAMS; first += MEASURED) {
                say("%d streams from %d on: %.0f created/s", MEASURED, first, append(first, first + MEASURED, "null"));
            }
            sayReads(STREAMS);
            sayMemory(STREAMS);
            say("start after SIGKILL with %d streams: %.1f s", STREAMS, startSeconds());
            sayReads(STREAMS);
            sayTrim();
        }
    }

    private static String name(int number) {
        SplittableRandom random = new SplittableRandom(number);
        return "order-" + new UUID(random.nextLong(), random.nextLong());
    }

    /** Appends three entries to each stream, on a condition, and returns the streams per second. */
    private double append(int from, int until, String expected) {
        Semaphore free = new Semaphore(CONNECTIONS);
        CompletableFuture<String> refusal = new CompletableFuture<>();
        long startNs = System.nanoTime();
        for (int first = from; first < until && !refusal.isDone(); first += PER_REQUEST) {
            StringJoiner entries = new StringJoiner(",", "{\"entries\":[", "],");
            StringJoiner conditions = new StringJoiner(",", "\"expect\":{", "}}");
            for (int number = first; number < first + PER_REQUEST; number++) {
                entries.add("{\"stream\":\"" + name(number) + "\",\"messages\":[\"placed\",\"paid\",\"shipped\"]}");
                conditions.add("\"" + name(number) + "\":" + expected);
            }
            free.acquireUninterruptibly();
            client.postAsync("/api/v1/append", entries.toString() + conditions).whenComplete((answer, failure) -> {
                if (failure != null || answer.status() != 200) {
                    refusal.complete(failure + " " + answer);
                }
                free.release();
            });
        }
        free.acquireUninterruptibly(CONNECTIONS);
        assertThat(refusal.getNow("")).isEmpty();
        return (until - from) * 1e9 / (System.nanoTime() - startNs);
    }

    /** Reads random streams, nearly all of which are not in the node's cache if there are many. */
    private void sayReads(int streams) {
        Random random = new Random(System.nanoTime());
        double[] ms = new double[READS];
        for (int i = -READS; i < READS; i++) {
            String path = "/api/v1/streams/" + name(random.nextInt(streams)) + "?limit=3";
            long startNs = System.nanoTime();
            String page = client.get(path).body();
            ms[Math.max(0, i)] = (System.nanoTime() - startNs) / 1e6;
            assertThat(page).contains("shipped");
        }
        Arrays.sort(ms);
        say("a read of one of %d streams: p50 %.1f ms, p99 %.1f ms", streams, ms[READS / 2], ms[READS * 99 / 100]);
    }

    private void sayMemory(int streams) {
        long heapMb = Allocations.liveBytes(node.pid()) / 1_000_000;
        ProcessUsage usage = ProcessUsage.of(node.pid());
        say(
                "with %d streams: live heap %d MB, resident %d MB (at most %d MB), index %d MB",
                streams, heapMb, usage.residentMb(), usage.peakMb(), indexMb());
    }

    /** The median time until the first answer about a stream. */
    private double startSeconds() {
        double[] seconds = new double[STARTS];
        for (int i = 0; i < STARTS; i++) {
            node.kill();
            long startNs = System.nanoTime();
            node.launch().awaitReady();
            assertThat(client.get("/api/v1/streams/" + name(0) + "?limit=1").status())
                    .isEqualTo(200);
            seconds[i] = (System.nanoTime() - startNs) / 1e9;
        }
        return median(seconds);
    }

    private void sayTrim() {
        long before = indexMb();
        long startNs = System.nanoTime();
        assertThat(client.post("/api/v1/trim", "{\"force\":true,\"before\":" + client.end() / 10 * 9 + "}")
                        .status())
                .isEqualTo(200);
        await().atMost(Duration.ofMinutes(10)).until(() -> indexMb() <= before / 5);
        say(
                "after a trim of nine tenths the index has %d MB instead of %d, within %.0f s",
                indexMb(), before, (System.nanoTime() - startNs) / 1e9);
    }

    private long indexMb() {
        File[] files = node.data().resolve("stream-index").toFile().listFiles();
        return Stream.of(files).mapToLong(File::length).sum() / 1_000_000;
    }
}
