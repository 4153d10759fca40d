package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.ChannelUse;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A primary without a plain port, a secondary whose certificate has its name, and one whose certificate has another name. */
@Alone
class TlsIT {

    private static final int PRIMARY_PORT = 18_443;
    private static final int SECONDARY_PORT = 18_444;
    private static final int IMPOSTOR_PORT = 18_445;

    private static final Path FILES = Path.of("target", "system-tests").toAbsolutePath();
    private static final String SECRET = "a-secret-of-the-cluster";
    private static final String HERE = "dns:localhost,ip:127.0.0.1";

    private static KeyStores stores;
    private static LibertyNode primary;
    private static LibertyNode secondary;
    private static LibertyNode impostor;
    private static LogClient trusting;

    @BeforeAll
    static void start() throws Exception {
        stores = new KeyStores(FILES.resolve("tls"));
        secondary = node("secondary", SECONDARY_PORT, stores, HERE, Map.of("APP_MODE", "SECONDARY"));
        impostor = node("impostor", IMPOSTOR_PORT, stores, "dns:elsewhere", Map.of("APP_MODE", "SECONDARY"));
        primary = node(
                "primary",
                PRIMARY_PORT,
                stores,
                HERE,
                Map.of(
                        "HTTP_PORT",
                        "-1",
                        "SECONDARY_URLS",
                        url(SECONDARY_PORT) + "," + url(IMPOSTOR_PORT),
                        // The impostor never confirms that it has no log, so the configuration allows a new log without
                        // its answer.
                        "REPLICATEDLOG_RECOVERY_ANSWERS",
                        "1"));
        trusting = new LogClient(url(PRIMARY_PORT), Duration.ofSeconds(20)).with(KeyStores.trusting(stores.trust()));
        for (LibertyNode node : new LibertyNode[] {secondary, impostor, primary}) {
            node.launch();
        }
        secondary.awaitReady();
        impostor.awaitReady();
        await().atMost(Duration.ofSeconds(120)).ignoreExceptions().until(trusting::mode, "READ_WRITE"::equals);
    }

    @AfterAll
    static void stop() {
        for (LibertyNode node : new LibertyNode[] {primary, secondary, impostor}) {
            node.close();
        }
    }

    @Test
    void shouldReplicateOverTls() {
        assertThat(trusting.append("over TLS", 2).status()).isEqualTo(200);
        assertThat(secondary.client().messages()).contains("over TLS");
        ChannelUse.awaitChannels(trusting, 2);
    }

    @Test
    void shouldForwardOverTls() {
        assertThat(secondary.client().append("forwarded", 2).status()).isEqualTo(200);
    }

    @Test
    void shouldNotSendTheLogToANodeWithAnotherNameInItsCertificate() {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(
                        () -> assertThat(trusting.get("/api/v1/cluster").body()).contains("UNHEALTHY"));
        assertThat(impostor.client().messages()).isEmpty();
    }

    @Test
    void shouldNotAnswerWithoutTls() {
        LogClient plain = new LogClient("http://localhost:" + PRIMARY_PORT, Duration.ofSeconds(5));

        assertThat(plain.isReady()).isFalse();
        assertThat(primary.client().isReady()).as("the plain port").isFalse();
    }

    /** Every node first trusts the next authority; then one node gets a certificate of it. No other node restarts. */
    @Test
    void shouldUseRenewedStoresWhileTheNodesRun() throws Exception {
        KeyStores next = new KeyStores(FILES.resolve("next-tls"));
        Certificate before = certificate(SECONDARY_PORT);
        stores.trustAlso(next);

        KeyStores.replace(stores.directory().resolve("secondary.p12"), next.node("secondary", HERE));

        await().atMost(Duration.ofSeconds(30))
                .until(() -> !certificate(SECONDARY_PORT).equals(before));
        secondary.stop(); // the primary has to connect again, and to trust the new certificate
        secondary.launch().awaitReady();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> trusting.append("renewed", 2, 5_000).status() == 200);
        ChannelUse.awaitChannels(trusting, 2);
        assertThat(secondary.client().append("forwarded after that", 2).status())
                .isEqualTo(200);
    }

    /** Other nodes keep their connections for ever, and would not notice the end of the certificate by themselves. */
    @Test
    void shouldFailTheProbeOfOtherNodesWithAnExpiredCertificate() throws Exception {
        Callable<String> probe = () -> impostor.client()
                .with(SECRET)
                .post("/api/v1/internal/question", "{}")
                .problem();
        assertThat(probe.call()).isEqualTo("bad-request");

        KeyStores.replace(stores.directory().resolve("impostor.p12"), stores.expired());

        await().atMost(Duration.ofSeconds(30)).until(probe, "not-ready"::equals);
        await().untilAsserted(() -> assertThat(impostor.log()).contains("The TLS certificate expired at"));
    }

    /** The certificate that a node presents on a new connection. */
    private static Certificate certificate(int port) throws Exception {
        TrustManager trustAll = new X509ExtendedTrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String type) {}

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String type) {}

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {trustAll}, null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("localhost", port)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void shouldNotBeTrustedByClientsThatDoNotKnowTheAuthority() {
        HttpRequest live = HttpRequest.newBuilder(URI.create(url(PRIMARY_PORT) + "/health/live"))
                .build();

        assertThatThrownBy(() -> HttpClient.newHttpClient().send(live, HttpResponse.BodyHandlers.ofString()))
                .isInstanceOf(SSLHandshakeException.class);
    }

    private static LibertyNode node(
            String name, int port, KeyStores stores, String names, Map<String, String> environment) {
        Map<String, String> tls = Map.of(
                "TLS",
                "on",
                "HTTPS_PORT",
                Integer.toString(port),
                "REPLICATEDLOG_ADVERTISED_URL",
                url(port),
                "TLS_KEY_STORE",
                stores.node(name, names).toString(),
                "TLS_TRUST_STORE",
                stores.trust().toString(),
                "TLS_KEY_STORE_PASSWORD",
                KeyStores.PASSWORD,
                "REPLICATEDLOG_CLUSTER_SECRET",
                SECRET);
        return LibertyCluster.node("tls", name, LibertyCluster.with(tls, environment));
    }

    private static String url(int port) {
        return "https://localhost:" + port;
    }
}
