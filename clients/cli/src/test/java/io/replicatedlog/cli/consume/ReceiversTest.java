package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.client.consumer.Delivery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
@Timeout(60)
class ReceiversTest {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final List<Headers> headers = new CopyOnWriteArrayList<>();
    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private HttpServer service;

    @TempDir
    private Path folder;

    private record Entry(
            String message,
            String stream,
            String by,
            long offset,
            long timestamp,
            String logId,
            long generation,
            int attempt)
            implements Delivery {

        Entry(String message) {
            this(message, "order-17", "an \"office\"", 7, 1_000, "log", 0, 1);
        }

        @Override
        public void append(String to, String output) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeEach
    void startService() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.start();
    }

    @AfterEach
    void stopService() {
        service.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"'{\"a\": 1}', application/json", "Grüße, text/plain; charset=utf-8", "'', text/plain; charset=utf-8"})
    void shouldPostACloudEvent(String message, String type) throws Exception {
        post(LONG, exchange -> exchange.sendResponseHeaders(204, -1)).handle(new Entry(message));

        assertThat(bodies).containsExactly(message);
        assertThat(List.of("Content-Type", "ce-specversion", "ce-id", "ce-subject", "ce-time", "ce-by", "ce-offset"))
                .map(headers.get(0)::getFirst)
                .containsExactly(type, "1.0", "log:7", "order-17", "1970-01-01T00:00:01Z", "an%20%22office%22", "7");
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 307, 400, 503})
    void shouldFailAnyOtherStatusAndFollowNoRedirect(int status) {
        EntryPost post = post(LONG, exchange -> {
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(status, -1);
        });

        assertThatThrownBy(() -> post.handle(new Entry("a"))).hasMessageContaining("status " + status);
        assertThat(bodies).hasSize(1);
    }

    @Test
    void shouldPauseAsTheServiceAsksUntilTheCommandStops() {
        EntryPost post = post(LONG, exchange -> {
            exchange.getResponseHeaders()
                    .add("Retry-After", bodies.size() == 1 ? "1" : "Fri, 31 Dec 2100 23:59:59 GMT");
            exchange.sendResponseHeaders(429, -1);
        });
        long startNs = System.nanoTime();

        assertThatThrownBy(() -> post.handle(new Entry("a"))).hasMessageContaining("pause of 1 s");
        assertThatThrownBy(() -> post.handle(new Entry("a"))).hasMessageContaining("pause of 3600 s");
        assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(SHORT);
        post.stopWaiting();
        assertThatThrownBy(() -> post.handle(new Entry("a"))).hasMessage("the command stops");
    }

    @Test
    void shouldLimitAnAnswerThatNeverEnds() {
        EntryPost post = post(SHORT, exchange -> exchange.sendResponseHeaders(200, 10));

        assertThatThrownBy(() -> post.handle(new Entry("a"))).hasMessageContaining("within 1 s");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost:5000",
                "ftp://localhost",
                "http://",
                "http://a b",
                "http://localhost:99999",
                "http://u:secret@localhost"
            })
    void shouldRefuseAMalformedUrl(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new EntryPost(url, Optional.empty(), LONG))
                .withMessageNotContaining("secret");
    }

    @Test
    void shouldGiveAProgramTheMessageAsDataOnly() throws Exception {
        String message = "$(touch " + folder.resolve("never") + ") ü\r\n";

        run(
                "cat >\"$1\"; echo \"$REPLICATEDLOG_OFFSET $REPLICATEDLOG_STREAM $REPLICATEDLOG_TIMESTAMP $REPLICATEDLOG_BY\" >>\"$1\"",
                LONG,
                message);

        assertThat(folder.resolve("out")).content(UTF_8).isEqualTo(message + "7 order-17 1000 an \"office\"\n");
        assertThat(folder.resolve("never")).doesNotExist();
    }

    @Test
    void shouldJudgeAProgramThatReadsNothingByItsStatus() throws Exception {
        String large = "x".repeat(1 << 20);

        run("exit 0", LONG, large);
        assertThatThrownBy(() -> run("exit 3", LONG, large)).hasMessage("the program ended with status 3");
    }

    @Test
    void shouldKillAProgramAndItsChildrenAtTheLimit() throws IOException {
        assertThatThrownBy(() -> run("sleep 600 & echo $! >\"$1\"; wait", SHORT, "x".repeat(1 << 20)))
                .hasMessageContaining("killed after 1 s");

        long child = Long.parseLong(Files.readString(folder.resolve("out")).strip());
        await().until(() -> ProcessHandle.of(child)
                .flatMap(process -> process.info().command())
                .isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"'#!/bin/sh\r\n', line ends", "'\uFEFF#!/bin/sh\n', byte-order mark", "'#!/no/python\n', /no/python"})
    void shouldRefuseAScriptThatCannotStart(String text, String cause) throws IOException {
        Path script = script(text);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new EntryProgram(List.of(script.toString()), Map.of(), LONG))
                .withMessageContaining(cause);
    }

    private void run(String text, Duration limit, String message) throws Exception {
        List<String> command = List.of(
                script("#!/bin/sh\n" + text).toString(), folder.resolve("out").toString());
        try (EntryProgram program = new EntryProgram(command, System.getenv(), limit)) {
            program.handle(new Entry(message));
        }
    }

    private Path script(String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("script"), text), PosixFilePermissions.fromString("rwx------"));
    }

    private EntryPost post(Duration limit, HttpHandler answer) {
        service.createContext("/", exchange -> {
            headers.add(exchange.getRequestHeaders());
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            answer.handle(exchange);
        });
        return new EntryPost("http://127.0.0.1:" + service.getAddress().getPort(), Optional.empty(), limit);
    }
}
