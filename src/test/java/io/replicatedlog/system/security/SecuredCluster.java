package io.replicatedlog.system.security;

import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Three nodes as a company runs them: TLS, tokens of an issuer at a URL, and automatic fail-over. */
final class SecuredCluster implements AutoCloseable {

    final Tokens tokens = new Tokens();
    final PublicIssuer issuer;
    final KeyStores stores;
    final SSLContext trust;
    final List<Member> members = new ArrayList<>();

    /**
     * @param port with TLS
     * @param admin calls the node over TLS
     */
    record Member(LibertyNode node, int port, LogClient admin) {

        String url() {
            return "https://localhost:" + port;
        }
    }

    SecuredCluster(String name, Map<String, String> more) throws IOException, GeneralSecurityException {
        Path directory = Path.of("target", "system-tests", name + "-files").toAbsolutePath();
        stores = new KeyStores(directory);
        Path key = stores.node("node", "dns:localhost");
        trust = KeyStores.trusting(stores.trust());
        issuer = new PublicIssuer(tokens, stores);
        List<Integer> ports = Stream.generate(LibertyCluster::freePort).limit(3).toList();
        Map<String, String> settings = new HashMap<>(Map.of(
                "TLS",
                "on",
                "TLS_KEY_STORE",
                key.toString(),
                "TLS_TRUST_STORE",
                stores.trust().toString(),
                "TLS_KEY_STORE_PASSWORD",
                KeyStores.PASSWORD,
                "CLIENT_AUTHENTICATION",
                "jwt",
                "MP_JWT_VERIFY_ISSUER",
                Tokens.ISSUER,
                "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
                issuer.url(),
                "REPLICATEDLOG_CLUSTER_SECRET",
                "a-secret-of-the-cluster"));
        settings.put(
                "REPLICATEDLOG_NODES",
                ports.stream().map(port -> "https://localhost:" + port).collect(Collectors.joining(",")));
        settings.putAll(more);
        for (int port : ports) {
            String url = "https://localhost:" + port;
            settings.put("HTTPS_PORT", Integer.toString(port));
            settings.put("REPLICATEDLOG_ADVERTISED_URL", url);
            LogClient admin =
                    new LogClient(url, Duration.ofSeconds(30)).with(trust).with(tokens.of("log-admin"));
            members.add(new Member(LibertyCluster.node(name, "node-" + port, settings), port, admin));
        }
    }

    void start() {
        members.forEach(member -> member.node().launch());
        members.forEach(member -> member.node().awaitReady());
        awaitPrimary();
    }

    /** Waits until a primary stores an append on all three nodes. */
    Member awaitPrimary() {
        return await("a primary with two secondaries")
                .atMost(Duration.ofSeconds(60))
                .until(() -> members.stream().filter(SecuredCluster::leadsAll).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leadsAll(Member member) {
        try {
            return member.admin().cluster().getString("role", "").equals("PRIMARY")
                    && member.admin().append("ready", 3, 1_000).status() == 200
                    && member.admin().secondaries().stream().allMatch(seen -> "HEALTHY".equals(seen.get("health")));
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        issuer.close();
        Closing.all(members.stream().map(Member::node).toList());
    }
}
