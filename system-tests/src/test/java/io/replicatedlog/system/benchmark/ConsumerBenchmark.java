package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.AppendBenchmark.say;
import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Measures consumers at a secondary of three nodes with file storage. Not a test: only {@code ./lab bench} runs it. */
class ConsumerBenchmark {

    private static final int SAMPLES = Integer.getInteger("bench.samples", 1_000);
    private static final int ENTRIES = Integer.getInteger("bench.entries", 2_000_000);
    private static final int BACKLOG = Integer.getInteger("bench.backlog", 10_000_000);
    private static final int ROUNDS = Integer.getInteger("bench.rounds", 5);

    /** Together more than the heap of a {@link ConsumerProcess}. */
    private static final int LARGE_ENTRIES = 200;

    private static final int QUIET_MS = 20;
    private static final int IDLE_CONSUMERS = 100;
    private static final int IDLE_MS = 35_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final BlockingQueue<Long> arrivalsNs = new LinkedBlockingQueue<>();
    private String secondary;

    /** Knows all nodes. */
    private LogClient writer;

    /** Knows one secondary. */
    private LogClient reader;

    @Test
    void shouldMeasureConsumers() throws Exception {
        try (LibertyCluster cluster = LibertyCluster.start("bench-consumers", 2, LibertyCluster.NO_OPTIONS);
                LogClient all = LogClient.of(
                        cluster.nodes().stream().map(LibertyNode::url).toArray(String[]::new));
                LogClient one = LogClient.of(cluster.secondary(1).url())) {
            secondary = cluster.secondary(1).url();
            writer = all;
            reader = one;
            measureCatchingUp("small", ENTRIES, 100, ROUNDS);
            measureCatchingUp("large", LARGE_ENTRIES, 1_000_000, 1);
            LogConsumer quiet = consume("quiet");
            measureDelay("quiet", "the handler");
            quiet.close();
            measureCleanStop();
            measureKill();
        }
    }

    /** The service answers at once, and checks the order. */
    @Test
    void shouldMeasureTheCommand() throws Exception {
        AtomicLong posts = new AtomicLong();
        AtomicLong gaps = new AtomicLong();
        AtomicLong lastOffset = new AtomicLong(-1);
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            long offset = Long.parseLong(exchange.getRequestHeaders().getFirst("ce-offset"));
            if (exchange.getRequestHeaders().getFirst("ce-subject").equals("posted")) {
                arrivalsNs.add(System.nanoTime());
            } else {
                long before = lastOffset.getAndSet(offset);
                gaps.addAndGet(before < 0 || offset == before + 1 ? 0 : 1);
                posts.incrementAndGet();
            }
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        service.start();
        String url = "http://127.0.0.1:" + service.getAddress().getPort();
        try (LibertyCluster cluster = LibertyCluster.start("bench-consume", 2, LibertyCluster.NO_OPTIONS);
                LogClient all = LogClient.of(cluster.primary().url())) {
            secondary = cluster.secondary(1).url();
            writer = all;
            reader = all;
            fill("backlog", BACKLOG, 100);
            try (Program command = post("backlog", url)) {
                for (int round = 0; round < ROUNDS; round++) {
                    long before = posts.get();
                    Pause.ofMs(8_000);
                    say("consume --post, a backlog of %d entries: %d/s", BACKLOG, (posts.get() - before) / 8);
                }
                assertThat(gaps).as("gaps and repeats").hasValue(0);
                assertThat(command.printed()).doesNotContain("OutOfMemory");
            }
            try (Program command = post("posted", url)) {
                measureDelay("posted", "the request of --post");
                assertThat(command.printed()).doesNotContain("OutOfMemory");
            }
            measureIdle();
        } finally {
            service.stop(0);
        }
    }

    /** The service needs 200 ms for each entry of 1,000 streams. */
    @Test
    void shouldMeasureParallelHandlers() throws Exception {
        AtomicLong posts = new AtomicLong();
        ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
        service.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            boolean fails = exchange.getRequestURI().getPath().equals("/failing")
                    && exchange.getRequestHeaders().getFirst("ce-subject").equals("order-0");
            later.schedule(
                    () -> {
                        exchange.sendResponseHeaders(fails ? 500 : 204, -1);
                        exchange.close();
                        return posts.addAndGet(fails ? 0 : 1);
                    },
                    200,
                    TimeUnit.MILLISECONDS);
        });
        service.start();
        String url = "http://127.0.0.1:" + service.getAddress().getPort();
        try (LibertyCluster cluster = LibertyCluster.start("bench-parallel", 2, LibertyCluster.NO_OPTIONS);
                LogClient all = LogClient.of(cluster.primary().url())) {
            secondary = cluster.secondary(1).url();
            for (int round = 0; round < 200; round++) {
                AtomicAppend orders = new AtomicAppend();
                for (int i = 0; i < 1_000; i++) {
                    orders = orders.addAll("order-" + i, List.of("x".repeat(500)));
                }
                join(all.appendAll(orders));
            }
            for (int parallel : List.of(16, 256)) {
                try (Program command = consume("p" + parallel, "order-*", url, parallel)) {
                    Pause.ofMs(8_000);
                    long before = posts.get();
                    Pause.ofMs(15_000);
                    say("consume --parallel %d: %.1f/s", parallel, (posts.get() - before) / 15.0);
                    assertThat(command.printed()).isEmpty();
                }
            }
            Pause.ofMs(1_000);
            posts.set(0);
            try (Program command = consume("failing", "order-*", url + "/failing", 256)) {
                Pause.ofMs(60_000);
                say("consume --parallel 256, while one stream fails for a minute: %d other entries", posts.get());
                assertThat(command.isAlive()).isTrue();
            }
        } finally {
            service.stop(0);
            later.shutdownNow();
        }
    }

    private Program post(String stream, String url) {
        return consume(stream, stream, url, 1);
    }

    private Program consume(String name, String streams, String url, int parallel) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new Program(
                        java,
                        "-Xmx128m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-jar",
                        "target/replicated-log.jar",
                        "consume",
                        name,
                        streams,
                        "--parallel=" + parallel,
                        "--post",
                        url)
                .with("REPLICATEDLOG_URL", secondary)
                .start();
    }

    private void fill(String stream, int entries, int bytes) {
        String message = "x".repeat(bytes);
        for (int i = 1; i < entries; i++) {
            join(writer.ready());
            writer.stream(stream).append(message);
        }
        join(writer.ready());
        join(writer.stream(stream).append(message));
    }

    private void measureCatchingUp(String stream, int entries, int bytes, int rounds) throws Exception {
        fill(stream, entries, bytes);
        Process process = ConsumerProcess.start(secondary, stream, entries, rounds);
        try (BufferedReader lines = process.inputReader()) {
            lines.lines().forEach(line -> say("consumer catches up, %d entries of %d B: %s", entries, bytes, line));
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private void measureDelay(String stream, String target) throws InterruptedException {
        double[] ms = new double[SAMPLES];
        for (int i = -SAMPLES; i < SAMPLES; i++) { // the first half warms up
            Pause.ofMs(i < 0 ? 1 : QUIET_MS);
            ms[Math.max(0, i)] = appendAndAwaitMs(stream, System.nanoTime());
        }
        Arrays.sort(ms);
        say("consumer, from an append to %s: p50 %.1f ms, p99 %.1f ms", target, median(ms), ms[SAMPLES * 99 / 100]);
    }

    private void measureCleanStop() throws InterruptedException {
        LogConsumer active = consume("stopped");
        double[] ms = new double[ROUNDS];
        for (int i = 0; i < ROUNDS; i++) {
            appendAndAwaitMs("stopped", System.nanoTime());
            LogConsumer next = consume("stopped");
            Pause.ofMs(500); // it stands by
            long startNs = System.nanoTime();
            active.close();
            ms[i] = appendAndAwaitMs("stopped", startNs);
            active = next;
        }
        active.close();
        say("consumer, another instance continues after a clean stop: at most %.0f ms", max(ms));
    }

    private void measureKill() throws IOException, InterruptedException {
        Process process = ConsumerProcess.start(secondary, "killed", 0, 0);
        try (BufferedReader lines = process.inputReader()) {
            writer.stream("killed").append("first");
            assertThat(lines.readLine()).isEqualTo("first");
            LogConsumer next = consume("killed");
            // The worst case: the instance dies just after it has stored a position.
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> join(writer.stream("consumer:killed").readAll())
                                    .entries()
                                    .size()
                            > 1);
            long startNs = System.nanoTime();
            process.destroyForcibly().waitFor();
            say(
                    "consumer, another instance continues after SIGKILL, lease 15 s: %.0f ms",
                    appendAndAwaitMs("killed", startNs));
            next.close();
        } finally {
            process.destroyForcibly();
        }
    }

    private void measureIdle() {
        List<LogConsumer> consumers = IntStream.range(0, IDLE_CONSUMERS)
                .mapToObj(i -> reader.consume("idle-" + i, "idle-" + i, entry -> {}))
                .toList();
        await().atMost(PATIENCE).until(() -> consumers.stream().allMatch(LogConsumer::isActive));
        long before = join(writer.end(Level.LINEARIZABLE));
        Pause.ofMs(IDLE_MS);
        say(
                "%d idle consumers: %d entries in %d s",
                IDLE_CONSUMERS, join(writer.end(Level.LINEARIZABLE)) - before, IDLE_MS / 1_000);
    }

    private LogConsumer consume(String stream) {
        return reader.consume(stream, stream, entry -> arrivalsNs.add(System.nanoTime()));
    }

    private double appendAndAwaitMs(String stream, long startNs) throws InterruptedException {
        join(writer.stream(stream).append("message"));
        Long arrivedNs = arrivalsNs.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(arrivedNs).as("the time of the delivery").isGreaterThan(startNs);
        return (arrivedNs - startNs) / 1e6;
    }

    private static double max(double[] values) {
        return Arrays.stream(values).max().orElseThrow();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
