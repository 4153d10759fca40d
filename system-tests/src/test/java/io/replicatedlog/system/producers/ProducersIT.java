package io.replicatedlog.system.producers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.Tokens;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReaderFactory;
import java.io.IOException;
import java.io.StringReader;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real programs send through a secondary, with TLS and a token, and with the configurations of the manual. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
@OutsidePrograms
class ProducersIT {

    private static final Duration SOON = Duration.ofSeconds(120);
    private static final String GENERATOR = "org.openapitools:openapi-generator-cli:7.27.0";
    private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());
    private static final int LINES = 100_000;

    @TempDir
    private static Path folder;

    private static final Map<LibertyNode, String> SECURE_URLS = new HashMap<>();
    private static LibertyCluster cluster;
    private static String token;
    private static String readerToken;
    private static String shopToken;

    /** For clients that also read. */
    private static String adminToken;

    @BeforeAll
    static void start() throws IOException {
        KeyStores stores = new KeyStores(folder);
        Files.copy(folder.resolve("authority.pem"), folder.resolve("ca.pem"));
        Tokens tokens = new Tokens();
        token = tokens.of("log-writer");
        readerToken = tokens.of("log-reader");
        shopToken = tokens.named("shop", "log-writer");
        adminToken = tokens.of("log-admin");
        Files.writeString(folder.resolve("token"), token + "\n");
        cluster = LibertyCluster.prepare(
                "producers",
                2,
                Map.of(
                        "REPLICATEDLOG_CLUSTER_SECRET",
                        "a-secret-of-the-cluster",
                        "CLIENT_AUTHENTICATION",
                        "jwt",
                        "MP_JWT_VERIFY_AUDIENCES",
                        "ALL_AUDIENCES",
                        "MP_JWT_VERIFY_ISSUER",
                        Tokens.ISSUER,
                        "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
                        tokens.writePublicKey(folder.resolve("issuer.pem")).toString(),
                        "TLS",
                        "on",
                        "TLS_KEY_STORE",
                        stores.node("node", "dns:localhost,ip:127.0.0.1").toString(),
                        "TLS_TRUST_STORE",
                        stores.trust().toString(),
                        "TLS_KEY_STORE_PASSWORD",
                        KeyStores.PASSWORD));
        for (LibertyNode node : cluster.nodes()) {
            int port = LibertyCluster.freePort();
            node.configure(Map.of("HTTPS_PORT", Integer.toString(port)));
            SECURE_URLS.put(node, "https://localhost:" + port);
            node.launch();
        }
        cluster.nodes().forEach(LibertyNode::awaitReady);
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> secondary().append("first", 3).status() == 200);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldStoreWhatLog4jLogs() throws IOException {
        Path project = Program.copy("log4j", folder);
        Path configuration = Files.writeString(folder.resolve("log4j2.xml"), example("log4j2.xml"));

        String printed = java(Program.build(project), "Till", token)
                .with("LOG4J_CONFIGURATION_FILE", configuration.toString())
                .output();

        assertThat(data("shop"))
                .as(printed)
                .extracting(event -> event.getString("message"))
                .containsExactly("Zoë paid", "order-18 failed");
        assertThat(data("shop").get(1).getString("error.stack_trace")).contains("no stock", "\tat Till.main");
    }

    @Test
    void shouldStoreWhatAlertmanagerReports() throws IOException {
        assumeTrue(Command.succeeds("prometheus-alertmanager", "--version"), "Alertmanager is not installed");
        Files.writeString(folder.resolve("alertmanager.yml"), example("alertmanager.yaml"));
        String address = "127.0.0.1:" + LibertyCluster.freePort();
        try (Program alertmanager = new Program(
                        "prometheus-alertmanager",
                        "--config.file=alertmanager.yml",
                        "--storage.path=alerts",
                        "--web.listen-address=" + address,
                        "--cluster.listen-address=")
                .in(folder)
                .start()) {
            LogClient api = new LogClient("http://" + address);
            // An alert that is older than the time for which Alertmanager groups alerts is sent at once.
            String alert = "[{\"labels\":{\"alertname\":\"Zoë\"},\"startsAt\":\"2020-01-01T00:00:00Z\"}]";
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> api.post("/api/v2/alerts", alert).status() == 200);

            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(data("alerts"))
                            .as(alertmanager.printed())
                            .extracting(
                                    event -> event.getJsonObject("commonLabels").getString("alertname"))
                            .containsExactly("Zoë"));
        }
    }

    @Test
    void shouldServeTheCloudEventsSdkAndAGeneratedTypeScriptClient() throws IOException {
        Path project = nodeProject();
        Files.writeString(project.resolve("send.js"), example("cloudevents.js"));

        node(project, "send.js", token);
        node(project, "send.js", token);

        assertThat(data("orders")).singleElement().satisfies(event -> {
            assertThat(event.getString("type")).isEqualTo("example.order.paid");
            assertThat(event.getJsonObject("data")).hasToString("{\"order\":17}");
        });

        new Program(
                        "npm",
                        "run",
                        "generate",
                        "--",
                        ApiDescription.FOR_CLIENTS.toAbsolutePath().toString())
                .in(project)
                .output();
        new Program("npm", "run", "check").in(project).output();
        assertThat(node(project, "generated-client.js", adminToken).lines()).containsExactly("placed", "{ order: 17 }");
    }

    @Test
    void shouldShowTheCloudEventsSdkTheAttributesOfTheLogInBothModes() {
        LogClient shop = secondary().with(shopToken);
        long plain = shop.append("posted", "{\"id\":\"plain\",\"by\":\"Ada\"}", 3, 30_000)
                .offset();
        long whole = shop.append("posted", """
                {"specversion":"1.0","id":"whole","source":"/shop","type":"paid","data":{"by":"Ada"},
                 "by":"dpo","erasure":"true","offset":"0"}""", 3, 30_000).offset();

        try (Program service = new Program("node", "--no-warnings", "receive-events.js")
                .in(nodeProject())
                .start()) {
            String url = await().atMost(SOON)
                    .until(service::printed, text -> text.endsWith("\n"))
                    .strip();
            try (Program consumer = Program.jar("consume", "sdk", "posted", "--envelope", "--post", url)
                    .with("REPLICATEDLOG_URL", secureUrl())
                    .with("REPLICATEDLOG_CACERT", folder.resolve("ca.pem").toString())
                    .with("REPLICATEDLOG_TOKEN", adminToken)
                    .start()) {
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(service.printed())
                                .as(consumer::printed)
                                .contains(
                                        "plain posted " + plain + " 0 shop undefined Ada",
                                        "whole posted " + whole + " 0 shop undefined Ada"));
            }
        }
    }

    @Test
    void shouldStoreTheRecordsOfOpenTelemetryInBothEncodings() throws IOException {
        Program sdk = new Program("node", "opentelemetry.js").in(nodeProject());
        forThisCluster(Path.of("docs/develop/ingest.md"))
                .replace("THE-TOKEN", token)
                .lines()
                .filter(line -> line.startsWith("OTEL_"))
                .map(line -> line.split("=", 2))
                .forEach(variable -> sdk.with(variable[0], variable[1]));

        assertThat(sdk.output()).isEmpty();

        List<JsonObject> records = data("otel");
        assertThat(records).hasSize(1_000);
        assertThat(records.subList(0, 500)).as("JSON and protobuf").isEqualTo(records.subList(500, 1_000));
        assertThat(records.get(17).toString())
                .startsWith("{\"time\":\"2026-12-24T18:00:00Z\"")
                .contains(
                        "\"traceId\":\"5b8efff798038103d269b633813fc60c\",\"spanId\":\"eee19b7ec3c1b174\"",
                        "\"telemetry.sdk.language\":\"nodejs\"",
                        "\"scope\":{\"name\":\"till\"}",
                        "\"attributes\":{\"order\":17,\"price\":1.5,\"tags\":[\"a\",\"b\"]}",
                        "\"body\":\"Zoë paid 🙂...");
    }

    @ParameterizedTest
    @CsvSource({"HEAD, ''", "OPTIONS, ''", "POST, ''", "POST, /v1/logs"})
    void shouldNeedTheRoleOfAWriter(String method, String path) {
        LogClient anonymous = cluster.secondary(1).client();

        assertThat(Stream.of(anonymous, anonymous.with(readerToken), anonymous.with(token)))
                .extracting(client -> client.send(client.request("/api/v1/ingest/roles" + path)
                                .header("Content-Type", "application/json")
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build())
                        .status())
                .containsExactly(401, 403, 200);
    }

    @Test
    void shouldServeAGeneratedJavaClient() throws IOException {
        new Program(
                        "mvn",
                        "-B",
                        "-q",
                        Program.dependencyPlugin("copy"),
                        "-Dartifact=" + GENERATOR,
                        "-DoutputDirectory=.",
                        "-Dmdep.stripVersion")
                .in(folder)
                .output();
        Path project = Program.copy("generated", folder);
        Program.java(
                        folder.resolve("openapi-generator-cli.jar").toString(),
                        "org.openapitools.codegen.OpenAPIGenerator",
                        "generate",
                        "-g",
                        "java",
                        "--library",
                        "native",
                        "-i",
                        ApiDescription.FOR_CLIENTS.toString(),
                        "-o",
                        project.toString())
                .output();

        assertThat(java(Program.build(project), "Shop", adminToken).output().lines())
                .containsExactly("placed", "paid", "shipped", "{order=17}");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldLoseNoLineOfSyslogNgWhenThePrimaryIsKilled() throws IOException {
        assumeTrue(Command.succeeds("/usr/sbin/syslog-ng", "--version"), "syslog-ng is not installed");
        Set<String> sent = IntStream.range(0, LINES)
                .mapToObj(i -> "Zoë paid \"order-" + i + "\"")
                .collect(Collectors.toSet());
        Files.write(folder.resolve("app.log"), sent);
        Files.writeString(
                folder.resolve("syslog-ng.conf"),
                "@version: current\n@include \"scl.conf\"\nsource s_src { file(\"" + folder.resolve("app.log")
                        + "\" flags(no-parse)); };\n"
                        + example("syslog-ng.conf").replace("THE-TOKEN", token));
        long start = secondary().end();
        try (Program syslog = new Program(
                        "/usr/sbin/syslog-ng",
                        "--foreground",
                        "--stderr",
                        "--no-caps",
                        "--cfgfile=syslog-ng.conf",
                        "--persist-file=" + folder.resolve("persist"),
                        "--pidfile=" + folder.resolve("pid"),
                        "--control=" + folder.resolve("control"))
                .in(folder)
                .start()) {
            await().atMost(SOON)
                    .pollInterval(Duration.ofMillis(5))
                    .untilAsserted(() ->
                            assertThat(secondary().end()).as(syslog.printed()).isGreaterThan(start));

            cluster.primary().kill();

            assertThat(secondary().end() - start).as("lines before the kill").isLessThan(LINES);
            await().atMost(SOON).until(() -> secondary().end() - start >= LINES);
            await().atMost(SOON)
                    .ignoreExceptions()
                    .until(() -> data("syslog").stream()
                            .map(line -> line.getString("MESSAGE"))
                            .collect(Collectors.toSet())
                            .equals(sent));
        }
    }

    private static String example(String name) throws IOException {
        return forThisCluster(Path.of("examples/shippers", name));
    }

    /** The first node of the manual is a secondary. */
    private static String forThisCluster(Path file) throws IOException {
        return Files.readString(file)
                .replace("https://n1:8443", secureUrl())
                .replace("https://n2:8443", SECURE_URLS.get(cluster.secondary(2)))
                .replace("https://n3:8443", SECURE_URLS.get(cluster.primary()))
                .replace("/etc/replicated-log", folder.toString());
    }

    /** Installs the packages once. */
    private static Path nodeProject() {
        assumeTrue(Command.succeeds("npm", "--version"), "npm is not installed");
        if (!Files.exists(folder.resolve("node/node_modules"))) {
            new Program("npm", "ci", "--silent")
                    .in(Program.copy("node", folder))
                    .output();
        }
        return folder.resolve("node");
    }

    private static Program java(String classPath, String main, String bearer) {
        return Program.java(
                        classPath,
                        "-Djavax.net.ssl.trustStore=" + folder.resolve("trust.p12"),
                        "-Djavax.net.ssl.trustStorePassword=" + KeyStores.PASSWORD,
                        main)
                .with("LOG", secureUrl())
                .with("LOG_TOKEN", bearer);
    }

    private static String node(Path project, String script, String bearer) {
        return new Program("node", "--no-warnings", script)
                .in(project)
                .with("LOG", secureUrl())
                .with("LOG_TOKEN", bearer)
                .with("NODE_EXTRA_CA_CERTS", folder.resolve("ca.pem").toString())
                .output();
    }

    private static String secureUrl() {
        return SECURE_URLS.get(cluster.secondary(1));
    }

    private static LogClient secondary() {
        return cluster.secondary(1).client().with(adminToken);
    }

    private static List<JsonObject> data(String stream) {
        LogClient reader = secondary();
        return reader.send(reader.request("/api/v1/streams/" + stream + "?as=json&level=linearizable")
                        .header("Accept", "application/x-ndjson")
                        .build())
                .body()
                .lines()
                .map(line -> READERS.createReader(new StringReader(line))
                        .readObject()
                        .getJsonObject("data"))
                .toList();
    }
}
