package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node lets nobody in unless a setting says so. An empty value counts as unset. */
@Alone
class SafeDefaultsIT {

    private static final String OFF = "CLIENT_AUTHENTICATION=off";

    /** An address of this machine at which only a node on all interfaces listens. */
    private static final String OTHER_ADDRESS = "127.0.0.2";

    private final LibertyNode node =
            LibertyCluster.node("safe-defaults", "node", Map.of("CLIENT_AUTHENTICATION", "", "HTTP_HOST", ""));
    private final int port = URI.create(node.url()).getPort();

    @TempDir
    private Path files;

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void shouldServeOnlyThisMachineUntilAuthenticationIsDecided() throws IOException {
        node.configure(Map.of("REPLICATEDLOG_ADVERTISED_URL", "", "CORS_ALLOWED_ORIGINS", "https://shop.example"));
        node.launch().awaitReady();

        assertThat(node.log()).contains("Only this machine can connect", OFF);
        assertThatThrownBy(() -> get(OTHER_ADDRESS, "localhost", "/")).isInstanceOf(ConnectException.class);
        for (String path : List.of("/", "/api/v1/messages", "/metrics")) {
            assertThat(get("127.0.0.1", "rebound.example", path))
                    .contains(" 403 ", OFF)
                    .doesNotContain("replicatedlog_");
            assertThat(get("127.0.0.1", "localhost", path)).contains(" 200 ").doesNotContain("Access-Control-");
        }
        assertThat(node.client()
                        .post("/api/v1/cluster/nodes", "{\"url\":\"http://n2.invalid:8080\"}")
                        .body())
                .contains(OFF);

        node.stop();
        assertStops("HTTP_HOST", "*", OFF, "CLIENT_AUTHENTICATION=jwt");
        assertStops("REPLICATEDLOG_PROTECTED", "ledger-*", "did you mean REPLICATEDLOG_PROTECT?");
    }

    @Test
    void shouldStopAMemberOfAClusterOnOtherMachinesInsteadOfHidingIt() throws IOException {
        node.configure(Map.of("CLIENT_AUTHENTICATION", "off", "APP_MODE", "SECONDARY"));
        try (LibertyNode primary =
                LibertyCluster.node("safe-defaults", "primary", Map.of("SECONDARY_URLS", node.url()))) {
            primary.advertise(
                    primary.url().replace("127.0.0.1", "0.0.0.0")); // no loopback address, but Linux connects it to one
            node.launch();
            primary.launch().awaitReady();
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> primary.client().append("shared", 2, 1_000).status() == 200);
        }
        assertThat(get(OTHER_ADDRESS, "log.example", "/api/v1/messages")).contains(" 200 ", "shared");
        node.stop();

        assertStops("CLIENT_AUTHENTICATION", "", "A stored member's URL", OFF);
    }

    @Test
    void shouldKeepTheRulesOfTokensAndTls() throws Exception {
        String url = "https://localhost:" + LibertyCluster.freePort();
        Path init = files.resolve("prod");
        KeyStores stores = KeyStores.ofInit(init, List.of(url));
        Path settings = init.resolve("localhost-" + URI.create(url).getPort()).resolve("node.env");
        Files.writeString(settings, Files.readString(settings).replace("HTTP_PORT=-1\n", ""));
        Tokens tokens = new Tokens();
        node.useFilesOfInit(init, url);
        node.configure(Map.of(
                "HTTP_PORT", "",
                "HTTP_HOST", "127.0.0.1",
                "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
                        tokens.writePublicKey(files.resolve("key.pem")).toString(),
                "MP_JWT_TOKEN_HEADER", "Cookie",
                "REPLICATEDLOG_ROLES_CLAIM", "realm_access.roles"));
        assertStops("MP_JWT_VERIFY_ISSUER", Tokens.ISSUER, "MP_JWT_VERIFY_AUDIENCES", "ALL_AUDIENCES");

        node.configure(Map.of("MP_JWT_VERIFY_ISSUER", Tokens.ISSUER, "MP_JWT_VERIFY_AUDIENCES", "ALL_AUDIENCES"));
        LogClient client = new LogClient(url).with(KeyStores.trusting(stores.trust()));
        node.launch();
        await().atMost(Duration.ofMinutes(2)).until(client::isReady);

        assertThat(Files.readString(
                                node.data().resolveSibling("../logs/trace.log").normalize())
                        .lines())
                .as("the server's line for each port that it opens")
                .filteredOn(line -> line.contains("CWWKO0219I:"))
                .singleElement()
                .asString()
                .contains("-ssl");
        assertThat(client.with(tokens.of("log-reader")).get("/api/v1/messages").body())
                .contains("\"status\":403", "only its claim realm_access.roles counts");
        String token = tokens.with("\"sub\":\"bob\",\"realm_access\":{\"roles\":[\"log-reader\"]}");
        assertThat(client.with(token).get("/api/v1/messages").status()).isEqualTo(200);
        assertThat(client.send(client.request("/api/v1/messages")
                                .header("Cookie", "Bearer=" + token)
                                .build())
                        .status())
                .isEqualTo(200);
    }

    private void assertStops(String name, String value, String... words) {
        node.configure(Map.of(name, value));

        assertThat(node.launch().awaitExit()).isEqualTo(78);
        assertThat(node.logSinceStart().lines().toList()).last().asString().contains(words);
        node.configure(Map.of(name, ""));
    }

    private String get(String address, String host, String path) throws IOException {
        try (Socket socket = new Socket(address, port)) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: " + host + ":" + port
                                    + "\r\nOrigin: https://other.example\r\nConnection: close\r\n\r\n")
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
