package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each caller meets each failure of the manual's table, and must answer with the cause and the remedy of that row. */
@Alone
class FailedConnectionsIT {

    /** Names that the resolver refuses without asking a server. Java's URLs allow only the first, and Python only the second. */
    private static final String TOO_LONG = "a".repeat(70);

    private static final String MALFORMED = "-a";

    private static final Pattern OF_PLATFORM = Pattern.compile("\tat |FFDC|CW[A-Z]+[0-9]{4}E:");

    private static final List<AutoCloseable> SERVERS = new ArrayList<>();
    private static final Map<String, String> URLS = new HashMap<>();

    @TempDir
    private static Path folder;

    private static LibertyNode node;
    private static Path authority;

    private record Row(String failure, String cause, String remedy) {

        String url() {
            return URLS.get(failure);
        }

        /** In the manual, an ellipsis stands for the caller's own setting. */
        Pattern line() {
            return Pattern.compile(Pattern.quote(cause + " (" + remedy + ")").replace("…", "\\E[^)]+\\Q"));
        }

        @Override
        public String toString() {
            return failure;
        }
    }

    static List<Row> table() throws IOException {
        List<Row> rows = Files.readString(Path.of("docs/operate/troubleshooting.md"))
                .replaceAll("(?s).*## Failed connections\n.*?---\\|\n(.*?)\n\n.*", "$1")
                .replace("`", "")
                .lines()
                .map(line -> line.split(" *\\| *"))
                .map(cells -> new Row(cells[1], cells[2], cells[3]))
                .toList();
        assertThat(rows).map(Row::failure).containsExactlyInAnyOrderElementsOf(URLS.keySet());
        return rows;
    }

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        KeyStores stores = new KeyStores(folder.resolve("ours"));
        authority = stores.directory().resolve("authority.pem");
        int tlsPort = LibertyCluster.freePort();
        node = LibertyCluster.node(
                "failed-connections",
                "node",
                Map.of(
                        "TLS",
                        "on",
                        "HTTPS_PORT",
                        Integer.toString(tlsPort),
                        "TLS_KEY_STORE",
                        stores.node("node", "dns:localhost").toString(),
                        "TLS_TRUST_STORE",
                        stores.trust().toString(),
                        "TLS_KEY_STORE_PASSWORD",
                        KeyStores.PASSWORD,
                        "REPLICATEDLOG_CLUSTER_SECRET",
                        "a-secret-of-the-cluster"));
        node.configure(Map.of("REPLICATEDLOG_NODES", node.url(), "REPLICATEDLOG_ADVERTISED_URL", node.url()));
        SERVERS.add(node.launch());
        ServerSocket silent = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress());
        SERVERS.add(silent);
        URLS.putAll(Map.of(
                "a mistyped host",
                "http://" + TOO_LONG + ":8080",
                "a closed port",
                "http://127.0.0.1:" + LibertyCluster.freePort(),
                "a silent machine",
                "http://127.0.0.1:" + silent.getLocalPort(),
                "http:// to a port with TLS",
                "http://localhost:" + tlsPort,
                "https:// to a plain port",
                node.url().replace("http://127.0.0.1", "https://localhost"),
                "another authority",
                serve(new KeyStores(folder.resolve("theirs")).node("node", "dns:localhost")),
                "a wrong name",
                serve(stores.node("other", "dns:other.example")),
                "an expired certificate",
                serve(stores.node("old", "dns:localhost", "-100d"))));
        node.awaitReady();
        await().atMost(Duration.ofSeconds(60)).until(node::leads);
        assertThat(node.client().append("orders", "placed", 1, 5_000).status()).isEqualTo(200);
    }

    private static String serve(Path store) throws IOException, GeneralSecurityException {
        char[] password = KeyStores.PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password), password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.start();
        SERVERS.add(() -> server.stop(0));
        return "https://localhost:" + server.getAddress().getPort();
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable server : SERVERS) {
            server.close();
        }
    }

    private static Program trusting(Program program) {
        return program.with("REPLICATEDLOG_CACERT", authority.toString());
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldBeNamedByTheCommands(Row row) {
        assertThat(List.of("status", "backup " + folder.resolve("log.backup")))
                .allSatisfy(command -> assertThat(
                                trusting(Program.jar((command + " --timeout 3 --url " + row.url()).split(" ")))
                                        .output(1))
                        .containsPattern(row.line())
                        .hasLineCount(1));
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldBeNamedByTheJavaClient(Row row) {
        try (LogClient log = LogClient.builder(row.url())
                .caFile(authority)
                .timeout(Duration.ofSeconds(2))
                .build()) {
            Throwable failure = catchThrowable(
                    () -> log.stream("a").append("b").toCompletableFuture().join());

            assertThat(failure.getMessage()).containsPattern(row.line());
        }
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldBeNamedByTheClientsForPythonAndNode(Row row) {
        assumeTrue(Files.isDirectory(Path.of("clients/node/dist")), "needs .ci/clients build");
        String url = row.url().replace(TOO_LONG, MALFORMED);
        Program python = new Program(Program.python(), "-Bc", """
                import os, sys, replicated_log
                replicated_log.Log(sys.argv[1], ca_file=os.environ["REPLICATEDLOG_CACERT"], timeout=1.5).append("a", "b")
                """, url).with("PYTHONPATH", "clients/python/src");
        Program script = new Program("node", "--input-type=module", "-e", """
                import { Log } from './clients/node/dist/index.js';
                await new Log(process.argv[1], { caFile: process.env.REPLICATEDLOG_CACERT, timeoutMs: 1500 }).append('a', 'b');
                """, url);

        assertThat(List.of(python, script))
                .allSatisfy(client -> assertThat(trusting(client).output(1)).containsPattern(row.line()));
    }

    /** One consumer cannot reach the log, and another one its service. */
    @ParameterizedTest
    @MethodSource("table")
    void shouldBeNamedByConsumers(Row row) {
        String name = "c" + Integer.toHexString(row.failure().hashCode());
        try (Program ofLog = trusting(Program.jar(
                                "consume", name, "orders", "--url", row.url(), "--timeout", "3", "--", "true"))
                        .start();
                Program ofService = Program.jar(("consume " + name + " orders --handler-timeout 3 --url " + node.url()
                                        + " --post " + row.url() + " --post-cacert " + authority)
                                .split(" "))
                        .start()) {
            await().atMost(Duration.ofSeconds(40)).untilAsserted(() -> {
                assertThat(ofLog.printed()).containsPattern(row.line());
                // A silent service has taken the request, and has a limit of its own.
                assertThat(ofService.printed()).containsPattern(row.line() + "|within 3 s \\(--handler-timeout\\)");
            });
        }
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldBeNamedByANodeWithoutAStackTrace(Row row) {
        String refusal = node.client()
                .post("/api/v1/cluster/nodes", "{\"url\":\"" + row.url() + "\"}")
                .body();

        assertThat(refusal).containsPattern(row.line());
        assertThat(node.log()).doesNotContainPattern(OF_PLATFORM);
    }

    /** The node is one of a new log, whose other members are all the faulty ones. */
    @Test
    void shouldBeNamedByStatusWithoutAdviceOnLostMembers() throws IOException {
        List<Row> rows = table();
        try (LibertyNode first = LibertyCluster.node(
                "failed-connections",
                "first",
                Map.of(
                        "TLS", "on",
                        "HTTPS_PORT", Integer.toString(LibertyCluster.freePort()),
                        "TLS_KEY_STORE", folder.resolve("ours/node.p12").toString(),
                        "TLS_TRUST_STORE", folder.resolve("ours/trust.p12").toString(),
                        "TLS_KEY_STORE_PASSWORD", KeyStores.PASSWORD))) {
            String urls = first.url() + ","
                    + String.join(",", rows.stream().map(Row::url).toList());
            first.configure(Map.of("REPLICATEDLOG_NODES", urls, "REPLICATEDLOG_ADVERTISED_URL", first.url()));
            first.launch();

            await().atMost(Duration.ofSeconds(90)).untilAsserted(() -> {
                String status = trusting(Program.jar("status", "--timeout", "2", "--url", urls))
                        .output(1);
                assertThat(rows)
                        .allSatisfy(row ->
                                assertThat(status).containsPattern(Pattern.quote(row.url()) + ": " + row.line()));
                assertThat(status)
                        .containsPattern(
                                Pattern.quote(URLS.get("a wrong name")) + " +- .* its certificate is for another host")
                        .contains("A new log begins once every member runs")
                        .doesNotContain("recovery-answers", "lost");
            });
            assertThat(first.log()).doesNotContainPattern(OF_PLATFORM).doesNotContain("recovery-answers");
        }
    }
}
