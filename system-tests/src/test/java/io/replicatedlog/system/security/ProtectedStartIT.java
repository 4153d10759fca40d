package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.PublicIssuer;
import io.replicatedlog.system.fixture.RawHttp;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code server run} with a secret, tokens and TLS: the node is protected and reachable or it exits, and it reveals no secret. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
class ProtectedStartIT {

    private static final int HTTPS_PORT = 18_783;
    private static final String URL_PASSWORD = "password-in-a-url";
    private static final String WRONG_PASSWORD = "a-wrong-password";
    private static final Path HERE = Path.of("").toAbsolutePath();

    @TempDir
    private static Path directory;

    private static ProtectedFiles files;
    private static PublicIssuer issuer;

    @BeforeAll
    static void prepare() throws Exception {
        files = new ProtectedFiles(directory);
        issuer = new PublicIssuer(files.tokens, new KeyStores(directory.resolve("issuer")));
    }

    @AfterAll
    static void stopIssuer() {
        issuer.close();
    }

    /** The server treats each of these in its own way; {@link FileAndPortSettingsTest} has all other rows. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTPS_PORT             | TAKEN            | already in use
            TLS_KEY_STORE          | ~/missing.p12    | no such file
            TLS_KEY_STORE_PASSWORD | a-wrong-password | value not shown
            VARIABLE_SOURCE_DIRS   | ~/closed-secrets | permission denied
            """)
    void shouldExitWithTheReasonInTheLastLine(String name, String value, String reason) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                LibertyNode node = node(
                        name,
                        Map.of(
                                name,
                                value.replace("~", directory.toString())
                                        .replace("TAKEN", Integer.toString(taken.getLocalPort()))))) {
            int status = node.launch().awaitExit();

            assertThat(node.log().lines()).last().asString().contains("Node stops", name + " is ", reason);
            assertThat(status).isEqualTo(78);
            assertThat(written(name, node)).doesNotContain(ProtectedFiles.SECRET, KeyStores.PASSWORD, WRONG_PASSWORD);
        }
    }

    /** One start for all that can be seen on a running node. Its paths are relative, its language is Turkish, and its issuer is public. */
    @Test
    void shouldRunProtectedAndRevealNoSecret() throws Exception {
        byte[] encoded = KeyStores.PASSWORD.getBytes(UTF_8);
        for (int i = 0; i < encoded.length; i++) {
            encoded[i] ^= '_';
        }
        String password = Base64.getEncoder().encodeToString(encoded);
        Map<String, String> settings = Map.of(
                "JVM_ARGS",
                LibertyNode.QUICK_COMPILER + " -Duser.language=tr -Duser.country=TR " + issuer.knownToJava(),
                "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
                issuer.url(),
                "TLS_KEY_STORE_PASSWORD",
                "{xor}" + password,
                "LOG_TRACE",
                "*=audit:io.replicatedlog.*=finest",
                "ACCESS_LOG",
                "true");
        try (LibertyNode node = node("running", settings)) {
            node.launch().awaitReady();
            String admin = files.tokens.of("log-admin");
            LogClient client = node.client().with(admin);
            LogClient overTls = new LogClient("https://localhost:" + HTTPS_PORT)
                    .with(KeyStores.trusting(directory.resolve("trust.p12")))
                    .with(admin);
            await().atMost(Duration.ofSeconds(60)).until(overTls::mode, "READ_WRITE"::equals);

            assertThat(overTls.append("protected", 1).status()).isEqualTo(200);
            assertThat(directory.resolve("data/identity")).exists();
            assertThat(node.client().get("/api/v1/internal/records?from=0").status())
                    .isEqualTo(401);
            assertThat(Metrics.of(client).value("replicatedlog_certificate_remaining_seconds"))
                    .isBetween(29 * 86_400.0, 91 * 86_400.0);

            List<String> valid = List.of(admin, files.tokens.of("log-reader"), ProtectedFiles.SECRET);
            List<String> refused = List.of(
                    files.tokens.of("log-admin", Tokens.ISSUER, Duration.ofHours(-1)),
                    files.tokens.of("log-admin", "https://another.example", Duration.ofHours(1)),
                    new Tokens().of("log-admin"),
                    "not.a.token-of-anybody",
                    "an-opaque-token-of-anybody");
            String answers = Stream.concat(valid.stream(), refused.stream())
                    .flatMap(token -> answers(node, token))
                    .collect(joining("\n"));
            node.stop();

            List<String> lines =
                    (answers + "\n" + written("running", node)).lines().toList();
            assertThat(String.join("\n", lines))
                    .contains("HTTP/1.1 200", "HTTP/1.1 401", "must be the URL of a node")
                    .contains("messages.log: ", "access.log: ", "trace.log: ");
            assertThat(revealing(lines, List.of(KeyStores.PASSWORD, password, URL_PASSWORD)))
                    .isEmpty();
            assertThat(revealing(lines, valid)).isEmpty();
            assertThat(revealing(lines, refused)).isEmpty();
        }
    }

    /** The beginnings of the lines with one of the secrets; the secret part of a token is its signature. */
    private static List<String> revealing(List<String> lines, List<String> secrets) {
        return lines.stream()
                .filter(line -> secrets.stream()
                        .anyMatch(secret -> line.contains(secret.substring(secret.lastIndexOf('.') + 1))))
                .map(line -> line.substring(0, Math.min(200, line.length())))
                .toList();
    }

    private static Stream<String> answers(LibertyNode node, String token) {
        String url = "https://name:" + URL_PASSWORD + "@localhost:1";
        LogClient client = node.client().with(token);
        Stream<String> reads = Stream.of(
                        "/health",
                        "/health/ready",
                        "/health/live",
                        "/health/started",
                        "/metrics",
                        "/api/v1/cluster",
                        "/api/v1/entries/99",
                        "/api/v1/internal/records?from=0",
                        "/api/v1/missing")
                .map(path -> RawHttp.get(node, path, "Authorization: Bearer " + token + "\r\n"));
        Stream<LogClient.Answer> changes = Stream.of(
                client.post("/api/v1/append", "{"),
                client.promote(url),
                client.post("/api/v1/cluster/nodes", "{\"url\":\"" + url + "\"}"));
        return Stream.concat(reads, changes.map(LogClient.Answer::toString));
    }

    /** The console, and all log files: messages, traces, requests, and the server's reports of exceptions. */
    private static String written(String name, LibertyNode node) throws IOException {
        StringBuilder all = new StringBuilder(node.log());
        Path requests = Path.of("target/system-tests/protected-start", name, "replicated-log/logs/access.log");
        try (Stream<Path> logs = Stream.concat(Files.walk(directory.resolve("logs-" + name)), Stream.of(requests))) {
            for (Path log : logs.filter(Files::isRegularFile).toList()) {
                Files.readAllLines(log, ISO_8859_1)
                        .forEach(line -> all.append('\n')
                                .append(log.getFileName())
                                .append(": ")
                                .append(line));
            }
        }
        return all.toString();
    }

    private static LibertyNode node(String name, Map<String, String> changes) {
        Map<String, String> settings = new HashMap<>(files.settings(HERE));
        settings.put("HTTPS_PORT", Integer.toString(HTTPS_PORT));
        settings.put("REPLICATEDLOG_ADVERTISED_URL", "https://localhost:" + HTTPS_PORT);
        settings.put(
                "LOG_DIR", HERE.relativize(directory.resolve("logs-" + name)).toString());
        settings.putAll(changes);
        LibertyNode.Place place = new LibertyNode.Place("127.0.0.1", ProtectedFiles.OBEYING_PERMISSIONS, Map.of());
        return LibertyCluster.node("protected-start", name, settings, place);
    }
}
