package io.replicatedlog.system.benchmark;

import static io.replicatedlog.system.benchmark.StorageBenchmark.median;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Pause;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Measures the time from the start of a write to a quiet system until a reader has it. */
final class EventDelay {

    private static final int QUIET_MS = 500;
    private static final int WARM_UP = 400;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private EventDelay() {}

    /**
     * @param follow a request whose answer never ends
     * @param mark is in one line of that answer for each write
     */
    static double medianMs(HttpRequest follow, String mark, Runnable write, int samples) throws IOException {
        BlockingQueue<Long> arrivals = new LinkedBlockingQueue<>();
        double[] ms = new double[samples];
        try (InputStream events = open(follow)) {
            BufferedReader lines = new BufferedReader(new InputStreamReader(events, UTF_8));
            assertThat(lines.readLine()).as("the confirmation").isNotNull();
            CompletableFuture.runAsync(
                    () -> lines.lines()
                            .filter(line -> line.contains(mark))
                            .forEach(line -> arrivals.add(System.nanoTime())),
                    task -> new Thread(task).start());
            for (int i = -WARM_UP; i < samples; i++) {
                Pause.ofMs(i < 0 ? 5 : QUIET_MS);
                long startNs = System.nanoTime();
                write.run();
                Long arrivedNs = arrivals.poll(10, TimeUnit.SECONDS);
                assertThat(arrivedNs).as("the time of the event").isGreaterThan(startNs);
                ms[Math.max(0, i)] = (arrivedNs - startNs) / 1e6;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
        return median(ms);
    }

    /** Posts on a new connection, as curl does. */
    static void post(String url, String json) {
        URI target = URI.create(url);
        try (Socket socket = new Socket(target.getHost(), target.getPort())) {
            socket.getOutputStream()
                    .write(("POST " + target.getPath()
                                    + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
                                    + "Content-Length: " + json.length() + "\r\n\r\n" + json)
                            .getBytes(UTF_8));
            assertThat(new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine())
                    .startsWith("HTTP/1.1 200");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InputStream open(HttpRequest follow) throws IOException, InterruptedException {
        HttpResponse<InputStream> answer = HTTP.send(follow, HttpResponse.BodyHandlers.ofInputStream());
        if (answer.statusCode() != 200) {
            throw new AssertionError(new String(answer.body().readAllBytes(), UTF_8));
        }
        return answer.body();
    }
}
