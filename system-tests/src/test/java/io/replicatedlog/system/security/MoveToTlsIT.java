package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import jakarta.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The steps of {@code docs/operate/security.md#move-a-running-log-to-tls}, with two nodes; then the last member moves again. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
class MoveToTlsIT {

    private static final String PLAIN_A = "http://localhost:18461";
    private static final String PLAIN_B = "http://localhost:18462";
    private static final String TLS_A = "https://localhost:18463";
    private static final String TLS_B = "https://localhost:18464";
    private static final String ELSEWHERE = "https://127.0.0.1:18465";
    private static final String NODES = "/api/v1/cluster/nodes";

    @TempDir
    private Path directory;

    private final Map<String, LibertyNode> running = new HashMap<>();
    private final List<String> acknowledged = new ArrayList<>();
    private SSLContext trust;

    @AfterEach
    void stop() {
        Closing.all(List.copyOf(running.values()));
    }

    @Test
    void shouldKeepTheLogWhileEachNodeGetsAnotherUrl() throws Exception {
        KeyStores stores = new KeyStores(directory);
        stores.node("node", "dns:localhost,ip:127.0.0.1");
        trust = KeyStores.trusting(stores.trust());
        String plain = PLAIN_A + "," + PLAIN_B;

        restart("a", PLAIN_A, plain, Map.of());
        restart("b", PLAIN_B, plain, tls(port(PLAIN_B), TLS_B));
        append(PLAIN_B, 2);
        restart("a", PLAIN_A, plain, tls(port(PLAIN_A), TLS_A));
        append(PLAIN_A, 2);
        assertThat(running.get("a").log()).contains("Other nodes call this one without TLS");

        move("b", PLAIN_B, TLS_B, PLAIN_A);
        move("a", PLAIN_A, TLS_A, TLS_B);
        assertThat(client(TLS_A).messages()).isEqualTo(acknowledged);
        assertThat(client(TLS_A).post(NODES, url(PLAIN_A)).status()).isEqualTo(400);

        until200(() -> client(TLS_B).delete(NODES + "?url=" + TLS_A));
        restart("b", ELSEWHERE, ELSEWHERE, tls("-1", ELSEWHERE));
        append(ELSEWHERE, 1);
        assertThat(client(ELSEWHERE).messages()).isEqualTo(acknowledged);
    }

    private void move(String name, String from, String to, String other) {
        until200(() -> client(other).delete(NODES + "?url=" + from));
        restart(name, to, TLS_A + "," + TLS_B, tls("-1", to));
        append(other, 1);
        until200(() -> client(other).post(NODES, url(to)));
        append(to, 2);
    }

    /** Each start has a new server directory, as {@code --clean} would leave it. */
    private void restart(String name, String url, String nodes, Map<String, String> more) {
        if (running.containsKey(name)) {
            running.get(name).stop();
        }
        Map<String, String> settings = Map.of(
                "HTTP_PORT",
                port(url),
                "REPLICATEDLOG_ADVERTISED_URL",
                url,
                "REPLICATEDLOG_NODES",
                nodes,
                "REPLICATEDLOG_DATA_DIRECTORY",
                directory.resolve(name).toString());
        String start = name + acknowledged.size();
        running.put(
                name,
                LibertyCluster.node("move-to-tls", start, LibertyCluster.with(settings, more))
                        .launch());
    }

    private Map<String, String> tls(String plainPort, String url) {
        return Map.of(
                "TLS",
                "on",
                "HTTP_PORT",
                plainPort,
                "HTTPS_PORT",
                port(url),
                "TLS_KEY_STORE",
                directory.resolve("node.p12").toString(),
                "TLS_TRUST_STORE",
                directory.resolve("trust.p12").toString(),
                "TLS_KEY_STORE_PASSWORD",
                KeyStores.PASSWORD);
    }

    /** Appends once this node knows a primary that accepts appends and has {@code w} members. */
    private void append(String url, int w) {
        await().atMost(Duration.ofSeconds(180)).ignoreExceptions().until(() -> {
            JsonObject primary = client(url).get("/api/v1/cluster/primary").json();
            return primary.getString("mode").equals("READ_WRITE") && primary.getInt("nodes") == w;
        });
        String message = acknowledged.size() + " by way of " + url;
        assertThat(client(url).append(message, w).status()).isEqualTo(200);
        acknowledged.add(message);
    }

    private static void until200(Callable<LogClient.Answer> change) {
        await().atMost(Duration.ofSeconds(180))
                .pollInterval(Duration.ofMillis(500))
                .until(change, answer -> answer.status() == 200);
    }

    private LogClient client(String url) {
        return new LogClient(url, Duration.ofSeconds(20)).with(trust);
    }

    private static String url(String url) {
        return "{\"url\":\"" + url + "\"}";
    }

    private static String port(String url) {
        return url.substring(url.lastIndexOf(':') + 1);
    }
}
