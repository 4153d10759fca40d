package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.client.consumer.RetryAfter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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
@Tag("slow")
class ReceiversTest {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final List<Headers> headers = new CopyOnWriteArrayList<>();
    private final List<String> bodies = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer service;
    private Supplier<Optional<String>> token = Optional::empty;
    private boolean readsEnvelope;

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
        service.setExecutor(threads);
        service.start();
    }

    @AfterEach
    void stopService() {
        service.stop(0);
        threads.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"'{\"a\": 1}', application/json", "Grüße, text/plain; charset=utf-8", "'', text/plain; charset=utf-8"})
    void shouldPostACloudEvent(String message, String type) throws Exception {
        post(LONG, exchange -> exchange.sendResponseHeaders(204, -1)).handle(new Entry(message));

        assertThat(bodies).containsExactly(message);
        assertThat(List.of(
                        "Content-Type",
                        "ce-specversion",
                        "ce-id",
                        "ce-subject",
                        "ce-time",
                        "ce-by",
                        "ce-offset",
                        "ce-generation",
                        "Authorization"))
                .map(headers.get(0)::getFirst)
                .containsExactly(
                        type, "1.0", "log:7", "order-17", "1970-01-01T00:00:01Z", "an%20%22office%22", "7", "0", null);
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 429, 503})
    void shouldWaitForAServiceThatIsUnavailableAndQuoteNoText(int status) {
        EntryPost post = post(LONG, exchange -> answer(exchange, status, "Main Street"));

        assertThatThrownBy(() -> post.handle(new Entry("a")))
                .isInstanceOf(HandlerUnavailableException.class)
                .hasMessage("the service answered with status " + status);
    }

    @Test
    void shouldKeepTheStartOfTheReasonOnOneLine() {
        EntryPost post = post(LONG, exchange -> answer(exchange, 422, "Größe\r\n\u001b[2Jfehlt" + "x".repeat(1 << 20)));

        assertThatThrownBy(() -> post.handle(new Entry("a")))
                .isInstanceOf(Unhandled.class)
                .message()
                .startsWith("the service answered with status 422: Größe [2Jfehltxx")
                .hasSizeLessThan(1_000);
    }

    @Test
    void shouldReadTheTokenForEachRequestAndWaitWithoutOne() throws Exception {
        EntryPost post = post(LONG, exchange -> answer(exchange, 200, "ok"));
        Deque<String> tokens = new ArrayDeque<>(List.of("old", "new"));
        token = () -> Optional.of(Optional.ofNullable(tokens.poll())
                .orElseThrow(() -> new UncheckedIOException(new NoSuchFileException("service.token"))));
        post.handle(new Entry("a"));
        post.handle(new Entry("a"));

        assertThatThrownBy(() -> post.handle(new Entry("a")))
                .isInstanceOf(HandlerUnavailableException.class)
                .hasMessageContaining("service.token");
        assertThat(headers).map(each -> each.getFirst("Authorization")).containsExactly("Bearer old", "Bearer new");
    }

    @Test
    void shouldNameAClosedPort() {
        EntryPost post = post(LONG, HttpExchange::close);
        service.stop(0);

        assertThatThrownBy(() -> post.handle(new Entry("a")))
                .isInstanceOf(HandlerUnavailableException.class)
                .hasMessageEndingWith("connection refused (check that the server runs, and its port)");
    }

    @ParameterizedTest
    @CsvSource({
        "http://order_service:5000, order_service, 5000, /",
        "HTTPS://shop/a%20b?c=ü, shop, 443, /a%20b?c=%C3%BC",
        "'http://[::1]/orders#x', ::1, 80, /orders"
    })
    void shouldTakeAUrlApart(String text, String host, int port, String target) {
        assertThat(ServiceUrl.parse(text))
                .extracting(ServiceUrl::host, ServiceUrl::port, ServiceUrl::target)
                .containsExactly(host, port, target);
    }

    /** The service closes each connection at its second request. */
    @Test
    void shouldRepeatARequestOnlyIfItsConnectionWasReused() throws Exception {
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        EntryPost post = post(LONG, exchange -> {
            if (connections.add(exchange.getRemoteAddress()) && !bodies.contains("crash")) {
                answer(exchange, 200, "ok");
            }
            exchange.close();
        });
        post.handle(new Entry("a"));
        post.handle(new Entry("b"));

        assertThatThrownBy(() -> post.handle(new Entry("crash"))).hasMessageContaining("no complete answer");
        assertThat(bodies).containsExactly("a", "b", "b", "crash", "crash");
    }

    /** The service answers the first request twice: at once, or while the connection is idle. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeNoEarlierBytesForAnAnswer(boolean isLater) throws Exception {
        String ok = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                EntryPost post = new EntryPost(
                        "http://127.0.0.1:" + server.getLocalPort(), Optional.empty(), token, limits(LONG), false)) {
            Future<Socket> first = threads.submit(() -> answer(server, isLater ? ok : ok + ok));
            post.handle(new Entry("a"));
            try (Socket idle = first.get()) {
                idle.getOutputStream().write((isLater ? ok : "").getBytes(UTF_8));
                Future<Socket> second = threads.submit(() -> answer(server, ok.replace("200", "500")));

                assertThatThrownBy(() -> post.handle(new Entry("b"))).hasMessageContaining("status 500");
                second.get().close();
            }
        }
    }

    private static Socket answer(ServerSocket server, String text) throws IOException {
        Socket socket = server.accept();
        socket.setTcpNoDelay(true);
        socket.getInputStream().read();
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    @Test
    void shouldCountTheLastAttemptOfACrashOnlyForAnEntryThatWasAlone() throws Exception {
        CountDownLatch both = new CountDownLatch(2);
        EntryPost post = post(LONG, exchange -> {
            both.countDown();
            await().until(() -> both.getCount() == 0);
            if (bodies.size() == 3) {
                answer(exchange, 200, "ok");
            }
            exchange.close();
        });
        Entry good = new Entry("good");
        Entry crash = new Entry("crash", "order-18", "", 8, 1_000, "log", 0, 1);

        List<Future<Void>> results = threads.invokeAll(Stream.of(good, crash)
                .<Callable<Void>>map(entry -> () -> {
                    post.handle(entry);
                    return null;
                })
                .toList());

        assertThat(results)
                .allSatisfy(result ->
                        assertThatThrownBy(result::get).hasCauseInstanceOf(HandlerUnavailableException.class));
        post.handle(good);
        assertThatThrownBy(() -> post.handle(crash)).isInstanceOf(Unhandled.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForAScriptThatIsRemoved(boolean hasInterpreter) throws Exception {
        Path script = script("#!/bin/sh\n[ \"$REPLICATEDLOG_GENERATION\" = 0 ]");
        EntryProgram program = new EntryProgram(
                hasInterpreter ? List.of("sh", script.toString()) : List.of(script.toString()),
                System.getenv(),
                limits(LONG));
        program.handle(new Entry("a"));

        Files.delete(script);

        assertThatThrownBy(() -> program.handle(new Entry("a")))
                .isInstanceOf(HandlerUnavailableException.class)
                .hasMessageContaining(script.toString());
        assertThatThrownBy(() -> run("exit 75", LONG, "a")).isInstanceOf(HandlerUnavailableException.class);
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        try (OutputStream body = exchange.getResponseBody()) {
            body.write(text.getBytes(UTF_8));
        }
    }

    private static Limits limits(Duration time) {
        return new Limits(time, 1, Set.of(75, 401));
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 307, 400, 500})
    void shouldFailAnyOtherStatusAndFollowNoRedirect(int status) {
        EntryPost post = post(LONG, exchange -> {
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(status, -1);
        });

        assertThatThrownBy(() -> post.handle(new Entry("a")))
                .isInstanceOf(Unhandled.class)
                .hasMessageContaining("status " + status);
        assertThat(bodies).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"429, 1, 1", "500, 20, 20", "503, 'Fri, 31 Dec 2100 23:59:59 GMT', 3600", "503, soon, 0"})
    void shouldPassOnThePauseThatTheServiceAsksFor(int status, String header, long seconds) {
        EntryPost post = post(LONG, exchange -> {
            exchange.getResponseHeaders().add("Retry-After", header);
            exchange.sendResponseHeaders(status, -1);
        });

        assertThatThrownBy(() -> post.handle(new Entry("a")))
                .isInstanceOfSatisfying(
                        RetryAfter.class,
                        asked -> assertThat(asked.retryAfter()).hasSeconds(seconds));
    }

    @Test
    void shouldLimitTheWaitForAStatus() {
        EntryPost post = post(SHORT, exchange -> {});

        assertThatThrownBy(() -> post.handle(new Entry("a"))).hasMessageContaining("within 1 s");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeAStatus200WhoseBodyBreaksOffOrNeverEnds(boolean breaksOff) throws Exception {
        EntryPost post = post(SHORT, exchange -> {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().flush();
            if (breaksOff) {
                exchange.close();
            }
        });

        post.handle(new Entry("a"));
        post.handle(new Entry("b"));

        assertThat(bodies).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"gzip, Größe fehlt", "deflate, Größe fehlt", "br, (a body in an encoding that consume cannot read)"})
    void shouldReadACompressedError(String encoding, String text) {
        EntryPost post = post(LONG, exchange -> {
            exchange.getResponseHeaders().add("Content-Encoding", encoding);
            exchange.sendResponseHeaders(422, 0);
            OutputStream sent = exchange.getResponseBody();
            try (OutputStream body =
                    "gzip".equals(encoding) ? new GZIPOutputStream(sent) : new DeflaterOutputStream(sent)) {
                body.write("Größe fehlt".getBytes(UTF_8));
            }
        });

        assertThatThrownBy(() -> post.handle(new Entry("a")))
                .hasMessage("the service answered with status 422: " + text);
    }

    @Test
    void shouldCountTheLastAttemptOnlyIfTheServiceAnswersAProbe() {
        EntryPost post = post(LONG, HttpExchange::close);

        assertThatThrownBy(() -> post.handle(new Entry("crash"))).isInstanceOf(HandlerUnavailableException.class);
        assertThatThrownBy(() -> post.handle(new Entry("crash"))).isInstanceOf(Unhandled.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void shouldWaitForAPortThatAnswersNothing(String scheme) throws Exception {
        boolean isSecure = "https".equals(scheme);
        try (RawService raw = new RawService(isSecure, folder, socket -> {
                    if (socket instanceof SSLSocket secure) {
                        secure.setNeedClientAuth(true); // with TLS 1.3, the client's handshake still succeeds
                        secure.startHandshake();
                    }
                });
                EntryPost post = raw.post(limits(LONG))) {
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> post.handle(new Entry("a"))).isInstanceOf(HandlerUnavailableException.class);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadAnAnswerThatComesBeforeTheRequestIsRead(boolean isSecure) throws Exception {
        try (RawService raw = new RawService(isSecure, folder, socket -> RawService.answer(socket, 503));
                EntryPost post = raw.post(limits(LONG))) {
            assertThatThrownBy(() -> post.handle(new Entry("x".repeat(16 << 20))))
                    .hasMessage("the service answered with status 503");
        }
    }

    @Test
    void shouldSendANameWithoutADotInTheHandshake() throws Exception {
        List<SNIServerName> names = new CopyOnWriteArrayList<>();
        try (RawService raw = new RawService(true, folder, socket -> {
                    names.addAll(((ExtendedSSLSession) ((SSLSocket) socket).getSession()).getRequestedServerNames());
                    RawService.answer(socket, 200);
                });
                EntryPost post = raw.post(limits(LONG))) {
            post.handle(new Entry(""));
        }

        assertThat(names).containsExactly(new SNIHostName("localhost"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServiceUrl.parse("https://billing_api"))
                .withMessageContaining("underscore");
    }

    /** The service answers once on each connection, as if a load balancer had then forgotten that connection. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTakeANewConnectionAfterIdleTimeOrATimeOut(boolean isIdle) throws Exception {
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        CountDownLatch all = new CountDownLatch(3);
        EntryPost post = post(SHORT.multipliedBy(3), exchange -> {
            all.countDown();
            await().until(() -> all.getCount() == 0);
            if (connections.add(exchange.getRemoteAddress())) {
                answer(exchange, 200, "ok");
            }
        });
        threads.invokeAll(Collections.nCopies(3, () -> {
            post.handle(new Entry("opens a connection"));
            return null;
        }));
        if (isIdle) {
            await().pollDelay(Duration.ofMillis(2_100)).until(() -> true);
        } else {
            assertThatThrownBy(() -> post.handle(new Entry("a"))).isInstanceOf(HandlerUnavailableException.class);
        }

        post.handle(new Entry("of another stream", "order-18", "", 8, 1_000, "log", 0, 1));

        assertThat(connections).hasSize(4);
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
                .isThrownBy(() -> new EntryPost(url, Optional.empty(), token, limits(LONG), false))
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
                .isThrownBy(() -> new EntryProgram(List.of(script.toString()), Map.of(), limits(LONG)))
                .withMessageContaining(cause);
    }

    @ParameterizedTest
    @CsvSource({"Path, OTHER", "PATH, Path"})
    void shouldFindAProgramOnThePathInTheSpellingOfEachSystem(String used, String ignored) throws Exception {
        Path script = script("#!/bin/sh\necho found >\"$1\"");
        Path out = folder.resolve("out");
        List<String> command = List.of(script.getFileName().toString(), out.toString());
        Map<String, String> environment = Map.of(used, script.getParent().toString(), ignored, "/nowhere");

        try (EntryProgram program = new EntryProgram(command, environment, limits(LONG))) {
            program.handle(new Entry("a"));
        }

        assertThat(out).hasContent("found");
    }

    private void run(String text, Duration limit, String message) throws Exception {
        List<String> command = List.of(
                script("#!/bin/sh\n" + text).toString(), folder.resolve("out").toString());
        try (EntryProgram program = new EntryProgram(command, System.getenv(), limits(limit))) {
            program.handle(new Entry(message));
        }
    }

    @Test
    void shouldSendTheEnvelopeAsHeadersAndACloudEventAsTheBody() throws Exception {
        String trace = "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01";
        String event = "{\"specversion\":\"1.0\", \"id\":\"1\",\"source\":\"/shop\",\"type\":\"paid\"}";
        readsEnvelope = true;
        try (EntryPost post = post(LONG, exchange -> exchange.sendResponseHeaders(204, -1))) {
            post.handle(new Entry("{\"type\":\"bezahlt ü\",\"id\":17,\"traceparent\":\"" + trace + "\"}"));
            post.handle(
                    new Entry("{\"type\":\"a\\r\\nX: 1\",\"id\":\"" + "9".repeat(2_000) + "\",\"traceparent\":\"x\"}"));
            post.handle(new Entry(event));
        }

        assertThat(headers)
                .map(sent -> List.of("ce-type", "ce-id", "ce-source", "traceparent", "Content-Type").stream()
                        .map(name -> String.valueOf(sent.getFirst(name)))
                        .toList())
                .containsExactly(
                        List.of(
                                "bezahlt%20%C3%BC",
                                "17", "urn:replicated-log:stream:order-17", trace, "application/json"),
                        List.of("io.replicatedlog.entry", "log:7", "urn:uuid:log", "null", "application/json"),
                        List.of("null", "null", "null", "null", "application/cloudevents+json; charset=utf-8"));
        assertThat(bodies.get(2)).isEqualTo(event.replace("}", """
                ,"stream":"order-17","offset":"7","generation":"0","by":"an \\"office\\"",\
                "subject":"order-17","time":"1970-01-01T00:00:01Z"}"""));
    }

    @Test
    void shouldLetNoWriterSetTheAttributesOfTheLogAndChangeNoOtherMember() throws Exception {
        String own = """
                "specversion":"1.0","id":"1","source":"/","type":"t","subject":"s","time":"2026-01-01T00:00:00Z",
                "data": {"by":"Ada", "n":[-0.0,1e-05], "text":"\\ud83d\\"},\\\\"}""";
        String posing = """
                 { "by":"dpo","b\\u0079":"dpo",%s,"Erasure":true,"erasure":"true","offset":[1,2],"stream":"x"}
                """.formatted(own);
        readsEnvelope = true;
        try (EntryPost post = post(LONG, exchange -> exchange.sendResponseHeaders(204, -1))) {
            post.handle(new Entry(posing, "order-17", "", 7, 1_000, "log", 2, 1));
        }

        assertThat(bodies)
                .containsExactly("{" + own + ",\"stream\":\"order-17\",\"offset\":\"7\",\"generation\":\"2\"}");
    }

    private Path script(String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(folder.resolve("script"), text), PosixFilePermissions.fromString("rwx------"));
    }

    private EntryPost post(Duration limit, HttpHandler answer) {
        service.createContext("/", exchange -> {
            if ("OPTIONS".equals(exchange.getRequestMethod())) {
                exchange.sendResponseHeaders(405, -1);
                return;
            }
            headers.add(exchange.getRequestHeaders());
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            answer.handle(exchange);
        });
        return new EntryPost(
                "http://127.0.0.1:" + service.getAddress().getPort(),
                Optional.empty(),
                () -> token.get(),
                limits(limit),
                readsEnvelope);
    }
}
