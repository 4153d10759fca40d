package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import io.replicatedlog.client.cdi.LogClientProducer;
import io.replicatedlog.client.cdi.LogReadiness;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every secret against every output: exceptions with their causes, log lines, {@code toString}, {@code failure()} and health. */
@Timeout(value = 1, unit = TimeUnit.MINUTES)
class SecretsTest {

    private static final String SECRET = "s3cret";
    private static final String TOKEN = SECRET + ".of.the.application";

    /** Stands for the address of the node in a URL. */
    private static final String NODE = "NODE";

    private static final String HIDDEN = "Bearer ***";
    private static final String INVALID_TOKEN = "The token contains";
    private static final String INVALID_URL = "Invalid URLs of nodes";

    private final List<String> outputs = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger(LogClient.class.getPackageName());
    private final StreamHandler lines = new StreamHandler() {
        @Override
        public void publish(LogRecord line) {
            outputs.add(new SimpleFormatter().format(line));
        }
    };
    private HttpNode node;

    /** Code that gives a secret to the client, and collects the outputs. */
    private interface Use {
        void run(SecretsTest test) throws Exception;
    }

    /** @param reason the text that an output has instead of the secret */
    private record Secret(String name, String reason, Use use) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Stream<Secret> secrets() {
        return Stream.of(
                supplier(new IOException("Cannot parse " + TOKEN)),
                supplier(new IllegalStateException("No token", new IOException(TOKEN))),
                supplier(new AssertionError(TOKEN)),
                token("that a proxy quotes", TOKEN, HIDDEN),
                token("with a line break at its end", TOKEN + "\r\n", HIDDEN),
                token("with a byte-order mark and spaces", "\uFEFF " + TOKEN + " ", HIDDEN),
                token("of two lines", TOKEN + "\n" + TOKEN, INVALID_TOKEN),
                token("with a space", "Bearer " + TOKEN, INVALID_TOKEN),
                token("with a control character", TOKEN + "\0", INVALID_TOKEN),
                token("that is not ASCII", TOKEN + "€", INVALID_TOKEN),
                url("http://name:s3cret@NODE", "sent an invalid event"),
                url("http://s3cret@NODE/", "sent an invalid event"),
                url("http://name:s3cret with ^ in it@NODE", "sent an invalid event"),
                invalidUrl("ftp://name:s3cret@NODE"),
                invalidUrl("name:s3cret@NODE"),
                invalidUrl("http://name:s3cret"),
                invalidUrl("http://name:s3cret@NODE/a b"),
                invalidUrl("http://name:s3cret#1@NODE"),
                invalidUrl("http://localhost:1/s3cret@NODE"),
                invalidUrl("http://name:p@localhost/s3cret@NODE"),
                invalidUrl("http://NODE?token=s3cret"),
                configured(
                        "a comma in the password",
                        INVALID_URL,
                        () -> "http://name:s3cret,s3cret@localhost",
                        () -> TOKEN),
                configured(
                        "an expression in the password",
                        "client.nodes",
                        () -> Thrown.raise(new NoSuchElementException(SECRET)),
                        () -> TOKEN),
                configured(
                        "an expression in the token",
                        "client.token",
                        () -> "http://localhost",
                        () -> Thrown.raise(new IllegalArgumentException(TOKEN))));
    }

    private static Secret supplier(Throwable thrown) {
        String reason = "threw " + thrown.getClass().getName();
        return new Secret(
                "a supplier that " + reason,
                reason,
                test -> test.use("http://NODE", () -> Thrown.raise(thrown), reason));
    }

    private static Secret token(String name, String token, String reason) {
        return new Secret("a token " + name, reason, test -> test.use("http://NODE", () -> token, reason));
    }

    private static Secret url(String url, String reason) {
        return new Secret(url, reason, test -> test.use(url, () -> TOKEN, HIDDEN));
    }

    private static Secret invalidUrl(String url) {
        return new Secret(url, INVALID_URL, test -> test.collect(catchThrowable(() -> test.builder(url))));
    }

    private static Secret configured(String name, String reason, Supplier<String> urls, Supplier<String> token) {
        return new Secret("a configuration with " + name, reason, test -> test.produce(urls, token));
    }

    @BeforeEach
    void start() throws IOException {
        logger.setUseParentHandlers(false);
        logger.addHandler(lines);
        HealthCheckResponse.setResponseProvider(HealthAnswer::new);
        node = new HttpNode();
        node.answer("/", exchange -> quoteToken(exchange, 503));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        node.answer("/api/v1/entries", exchange -> {
            if (isFirst.getAndSet(false)) {
                HttpNode.sendEntries(exchange, 0, 0);
                exchange.getResponseBody().write("event: entry\ndata: invalid\n\n".getBytes(UTF_8));
            } else {
                quoteToken(exchange, 403);
            }
        });
    }

    private static void quoteToken(HttpExchange exchange, int status) throws IOException {
        HttpNode.send(
                exchange,
                status,
                "{\"detail\":\"" + exchange.getRequestHeaders().getFirst("Authorization") + "\"}");
    }

    @AfterEach
    void stop() {
        node.close();
        logger.removeHandler(lines);
        logger.setUseParentHandlers(true);
    }

    @ParameterizedTest
    @MethodSource("secrets")
    void shouldShowTheReasonAndNotTheSecret(Secret secret) throws Exception {
        secret.use().run(this);

        assertThat(String.join("\n", outputs)).contains(secret.reason()).doesNotContain(SECRET);
    }

    private LogClientBuilder builder(String url) {
        return LogClient.builder(url.replace(NODE, node.url().substring("http://".length())));
    }

    /** Lets a follower, an append and a read fail. */
    private void use(String url, Supplier<String> token, String reason) {
        LogClientBuilder builder = builder(url).token(token).closeTimeout(Duration.ZERO);
        try (LogClient client = builder.timeout(Duration.ZERO).build()) {
            Follower follower = client.feed().follow(Bookmark.START, event -> {});
            assertThat(collect(follower.ended())).contains(reason);
            outputs.add(builder + " " + client + " " + client.stream("order") + " " + follower);
        }
        LogClient client = builder.timeout(Duration.ofMinutes(1))
                .answerTimeout(Duration.ofMillis(50))
                .build();
        CompletionStage<?> read = client.cluster();
        CompletionStage<?> append = client.append("a");
        try (client) {
            outputs.add(await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> client.failure().orElse(""), failure -> failure.contains(reason)));
            outputs.add(new LogReadiness(client).call().getData().orElseThrow().toString());
        }
        assertThat(collect(append)).contains(reason);
        collect(read);
    }

    /** Opens the CDI producer with a configuration that it must refuse. */
    private void produce(Supplier<String> urls, Supplier<String> token) throws ReflectiveOperationException {
        LogClientProducer producer = new LogClientProducer();
        Field config = LogClientProducer.class.getDeclaredField("config");
        config.setAccessible(true);
        config.set(
                producer,
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Config.class},
                        (proxy, method, arguments) -> "getPropertyNames".equals(method.getName())
                                ? List.of()
                                : Optional.ofNullable(Map.of(
                                                        "replicatedlog.client.nodes",
                                                        urls,
                                                        "replicatedlog.client.token",
                                                        token)
                                                .get(arguments[0]))
                                        .map(Supplier::get)));
        Method open = LogClientProducer.class.getDeclaredMethod("open");
        open.setAccessible(true);
        collect(catchThrowable(() -> open.invoke(producer)));
    }

    private String collect(CompletionStage<?> failed) {
        return collect(catchThrowable(() -> failed.toCompletableFuture().get(30, TimeUnit.SECONDS)));
    }

    private String collect(Throwable thrown) {
        assertThat(thrown).isNotNull();
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        outputs.add(text.toString());
        return text.toString();
    }

    /** Builds the answer of a health check, as a platform does. */
    private static final class HealthAnswer extends HealthCheckResponseBuilder {
        private final Map<String, Object> data = new HashMap<>();
        private String name;
        private boolean isUp;

        @Override
        public HealthCheckResponseBuilder name(String given) {
            name = given;
            return this;
        }

        @Override
        public HealthCheckResponseBuilder withData(String key, String value) {
            data.put(key, value);
            return this;
        }

        @Override
        public HealthCheckResponseBuilder withData(String key, long value) {
            return withData(key, Long.toString(value));
        }

        @Override
        public HealthCheckResponseBuilder withData(String key, boolean value) {
            return withData(key, Boolean.toString(value));
        }

        @Override
        public HealthCheckResponseBuilder up() {
            return status(true);
        }

        @Override
        public HealthCheckResponseBuilder down() {
            return status(false);
        }

        @Override
        public HealthCheckResponseBuilder status(boolean up) {
            isUp = up;
            return this;
        }

        @Override
        public HealthCheckResponse build() {
            return new HealthCheckResponse(
                    name, isUp ? HealthCheckResponse.Status.UP : HealthCheckResponse.Status.DOWN, Optional.of(data));
        }
    }
}
