package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code erasures=show}, and its users: at a secondary, with TLS and limited tokens. */
@Timeout(240)
@ExtendWith(SharedSecuredCluster.class)
class ErasuresReachCopiesIT {

    private static final String[] ROLES = {"log-reader:order-*", "log-consumer:copies"};

    private SecuredCluster cluster;
    private LogClient log;
    private LogClient reader;
    private String secondary;
    private DatabaseCommands commands;

    @BeforeEach
    void empty(SecuredCluster shared) {
        cluster = shared;
        secondary = DatabaseCommands.secondaryOf(cluster);
        commands = new DatabaseCommands(cluster, secondary);
        log = cluster.awaitPrimary().admin();
        assertThat(log.post("/api/test/clean", "").status()).isEqualTo(200);
        reader = new LogClient(secondary, Duration.ofSeconds(60))
                .with(cluster.trust)
                .with(cluster.tokens.named("copies", ROLES));
    }

    @AfterEach
    void stop() {
        commands.close();
    }

    private long append(String stream, String message) {
        return log.append(stream, message, 3, 5_000).offset();
    }

    private List<String> read(String pathAndQuery) {
        LogClient.Answer page = reader.get("/api/v1/" + pathAndQuery + "erasures=show&level=linearizable");
        assertThat(page.body()).doesNotContain("secret", "salary", "officer");
        return page.json().getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                .map(entry -> entry.getInt("offset") + " "
                        + entry.getString("message").replace("\"", ""))
                .toList();
    }

    @Test
    void shouldShowOnlyTheErasuresOfTheStreamsAndNothingElseOfThem() {
        post(
                log,
                "append",
                "{'entries':[{'stream':'order-1','message':'a'},{'stream':'salary-1','message':'b'},{'stream':'order-1','message':'c'},{'stream':'order-2','message':'d'}]}");
        LogClient officer = log.with(cluster.tokens.named("officer", "log-eraser"));
        post(officer, "erase", "{'offset':1,'reason':'secret'}");
        post(officer, "erase", "{'offset':3,'reason':'secret'}");
        post(officer, "erase", "{'streams':'salary-*','trimmed':true}");
        post(officer, "erase", "{'streams':'o*','before':1,'reason':'secret'}");
        append("log:erasures", "{\\\"streams\\\":\\\"order-1\\\",\\\"before\\\":9}");
        append("order-1", "e");

        assertThat(read("entries?prefix=order-&"))
                .containsExactly("2 c", "5 {offset:3}", "7 {streams:order-*,before:1}", "9 e");
        assertThat(read("streams/order-1?")).containsExactly("2 c", "7 {streams:order-1,before:1}", "9 e");
        assertThat(read("streams/order-1?from=3&limit=1&")).containsExactly("7 {streams:order-1,before:1}");
        assertThat(reader.get("/api/v1/streams/order-1?from=3&limit=1&erasures=show")
                        .json()
                        .getInt("next"))
                .isEqualTo(8);
        assertThat(reader.get("/api/v1/streams/order-1?erasures=show&order=newest")
                        .status())
                .isEqualTo(400);
        assertThat(reader.get("/api/v1/streams/order-1").body()).doesNotContain("erasure\"");

        assertThat(officer.post("/api/v1/erase", "{\"streams\":\"order-1\",\"before\":99}")
                        .problem())
                .isEqualTo("beyond-committed");
        assertThat(officer.post("/api/v1/erase", "{\"streams\":\"order-1\",\"logId\":\"" + new UUID(1, 2) + "\"}")
                        .problem())
                .isEqualTo("log-replaced");
    }

    @Test
    void shouldWakeAReaderOfAQuietStreamAndTellItOfATrimmedErasure() {
        append("order-1", "a");
        CompletableFuture<LogClient.Answer> waiting =
                reader.sendAsync(reader.request("/api/v1/streams/order-1?from=1&waitMs=50000&erasures=show")
                        .build());
        append("order-2", "b");
        post(log, "erase", "{'streams':'order-1'}");
        assertThat(waiting)
                .succeedsWithin(Duration.ofSeconds(30))
                .extracting(LogClient.Answer::body)
                .asString()
                .contains("\"erasure\":true");

        post(log, "trim", "{'force':true,'before':" + append("order-2", "c") + "}");
        soon().until(() ->
                reader.get("/api/v1/streams/order-1?from=1&erasures=show").status() == 410);
    }

    @ParameterizedTest
    @ValueSource(strings = {"python consume", "python follow", "node consume", "node follow"})
    void shouldDeliverAnErasureInOrderAndNeverSetItAside(String way) {
        append("order-1", "address");
        Program program = commands.start(client(way.split(" ")[0], way.split(" ")[1])
                .with("REPLICATEDLOG_URL", secondary)
                .with(
                        "REPLICATEDLOG_CACERT",
                        cluster.stores.directory().resolve("authority.pem").toString())
                .with("REPLICATEDLOG_TOKEN", cluster.tokens.named("copies", ROLES)));
        soon().untilAsserted(() -> assertThat(program.printed()).contains("got address"));

        post(log, "erase", "{'streams':'order-1'}");
        append("order-1", "again");

        soon().untilAsserted(() -> assertThat(program.printed().lines().filter(line -> line.startsWith("got ")))
                .containsExactly("got address", "got erasure order-1", "got again"));
    }

    private static Program client(String language, String call) {
        String program = "system-tests/programs/erasing/copies";
        return "node".equals(language)
                ? new Program("node", program + ".js", call)
                : new Program(Program.python(), "-B", program + ".py", call).with("PYTHONPATH", "clients/python/src");
    }

    @Test
    void shouldCountAnUnhandledErasureAsUnread() {
        append("order-1", "address");
        commands.of("consume copies order-1 --erasures --until-end -- true", ROLES)
                .output();
        post(log, "erase", "{'streams':'order-1'}");
        long erasure = log.end() - 1;

        assertThat(reader.get("/api/v1/consumers/copies")
                        .json()
                        .getJsonObject("unread")
                        .getInt("count"))
                .isOne();
        assertThat(reader.post("/api/v1/consumers/copies/set-aside", "{\"offset\":" + erasure + "}")
                        .body())
                .contains("never sets an erasure aside");
        assertThat(commands.of("consume copies order-1 --erasures --until-end -- printenv REPLICATEDLOG_ERASURE", ROLES)
                        .output())
                .contains("true\n");
    }

    @Test
    void shouldNotLetAnErasureOvertakeAnEntryInParallel() throws IOException {
        List<String> done = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        AtomicBoolean hasRefused = new AtomicBoolean();
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        ExecutorService threads = Executors.newCachedThreadPool();
        service.setExecutor(threads);
        service.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean isErasure = exchange.getRequestHeaders().containsKey("ce-erasure");
            boolean isRefused = isErasure && !hasRefused.getAndSet(true);
            if ("address".equals(body)) {
                arrived.complete(null);
                released.join();
            }
            if (!isRefused) {
                done.add(isErasure ? "erasure" : body);
            }
            exchange.sendResponseHeaders(isRefused ? 500 : 204, -1);
            exchange.close();
        });
        service.start();
        try {
            append("order-1", "address");
            commands.start(commands.of(
                    "consume copies order-* --erasures --parallel 4 --attempts 1 --post http://127.0.0.1:"
                            + service.getAddress().getPort(),
                    ROLES));
            soon().until(arrived::isDone);
            post(log, "erase", "{'streams':'order-1'}");
            append("order-1", "again");
            append("order-2", "other");

            soon().until(() -> done.contains("other"));
            released.complete(null);
            soon().untilAsserted(() -> assertThat(done).containsExactly("other", "address", "erasure", "again"));
        } finally {
            released.complete(null);
            service.stop(0);
            threads.shutdown();
        }
    }
}
