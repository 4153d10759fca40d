package io.replicatedlog.system.benchmark;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.Pause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/** The process of the {@link ConsumerBenchmark} with a heap of 128 MB. It ends if that is too small. */
final class ConsumerProcess {

    /** The time for which a handler blocks, so that its consumer reads ahead as far as it will. */
    private static final int BLOCKED_MS = 5_000;

    private record Speed(double perSecond, double cpuMicros) {}

    private ConsumerProcess() {}

    /** @param rounds of reading all entries of the stream, as a prefix, which is the faster feed; 0 for a consumer that prints messages until it is killed */
    static Process start(String node, String stream, int entries, int rounds) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ConsumerProcess.class.getName(),
                        node,
                        stream,
                        String.valueOf(entries),
                        String.valueOf(rounds))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    public static void main(String[] arguments) throws Exception {
        LogClient log = LogClient.of(arguments[0]);
        String stream = arguments[1];
        int entries = Integer.parseInt(arguments[2]);
        int rounds = Integer.parseInt(arguments[3]);
        if (rounds == 0) {
            log.consume(stream, stream, entry -> System.out.println(entry.message()));
            return;
        }
        speed(
                entries,
                left -> log.consume(stream + "-blocked", stream + "*", entry -> {
                    Pause.ofMs(left.getCount() == entries ? BLOCKED_MS : 0);
                    left.countDown();
                }));
        for (int round = 1; round <= rounds; round++) {
            String name = stream + "-" + round;
            Speed followed = speed(
                    entries,
                    left -> log.feed(stream + "*").follow(Bookmark.START, event -> {
                        if (event instanceof FeedEvent.Entry) {
                            left.countDown();
                        }
                    }));
            Speed consumed = speed(entries, left -> log.consume(name, stream + "*", entry -> left.countDown()));
            System.out.printf(
                    Locale.ROOT,
                    "%.0f/s, follow %.0f/s, ratio %.2f; CPU of the client for each entry %.1f us, follow %.1f us%n",
                    consumed.perSecond(),
                    followed.perSecond(),
                    consumed.perSecond() / followed.perSecond(),
                    consumed.cpuMicros(),
                    followed.cpuMicros());
        }
        log.close();
    }

    /** Measures a reader that counts down. */
    private static Speed speed(int entries, Function<CountDownLatch, AutoCloseable> reader) throws Exception {
        CountDownLatch left = new CountDownLatch(entries);
        long startCpuNs = cpuNs();
        long startNs = System.nanoTime();
        AutoCloseable running = reader.apply(left);
        left.await();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        running.close();
        return new Speed(entries / seconds, (cpuNs() - startCpuNs) / 1e3 / entries);
    }

    private static long cpuNs() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
