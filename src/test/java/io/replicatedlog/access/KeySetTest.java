package io.replicatedlog.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which keys of an issuer may sign tokens. */
class KeySetTest {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @ParameterizedTest
    @CsvSource({
        "P-256, sig, true",
        "P-256, enc, false",
        "Ed25519, sig, true",
        "Ed25519, enc, false",
        "X25519, sig, false"
    })
    void shouldTrustOnlyKeysForSignatures(String curve, String use, boolean isTrusted) throws Exception {
        String key = "P-256".equals(curve)
                ? new ECKeyGenerator(Curve.P_256).generate().toPublicJWK().toJSONString()
                : "{\"kty\":\"OKP\",\"crv\":\"" + curve + "\",\"x\":\"" + Base64URL.encode(new byte[32]) + "\"}";
        String marked = key.replace("{", "{\"use\":\"" + use + "\",");

        if (isTrusted) {
            assertThat(KeySet.ofPublic(marked).keys()).hasSize(1);
        } else {
            assertThatThrownBy(() -> KeySet.ofPublic(marked)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void shouldNameAUrlWithoutItsPasswordAndQuery() {
        assertThat(new KeyPlace("KEYS", "https://user:secret@issuer.example/keys?token=secret"))
                .hasToString("https://issuer.example/keys");
    }

    /** An authority that certifies the issuer must not be able to sign tokens. Any two certificates show that. */
    @Test
    void shouldTrustOnlyTheFirstCertificateOfAChain() throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init((KeyStore) null);
        X509Certificate[] certificates = ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers();
        StringBuilder chain = new StringBuilder();
        for (int i = 0; i < 2; i++) {
            chain.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder().encodeToString(certificates[i].getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }

        assertThat(KeySet.ofPublic(chain.toString()).fitting(Optional.empty()))
                .containsExactly(certificates[0].getPublicKey());
        assertThatThrownBy(() -> KeySet.ofPrivate(chain.toString())).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "200, 10, identity, ",
        "200, 10, gzip, ",
        "404, 10, identity, status 404",
        "200, 3000000, identity, more than 1 MiB"
    })
    void shouldTakeKeysOnlyFromASuccessfulResponse(int status, int bytes, String encoding, String failure)
            throws IOException {
        String keys = "k".repeat(bytes);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (OutputStream out = "gzip".equals(encoding) ? new GZIPOutputStream(body) : body) {
            out.write(keys.getBytes(UTF_8));
        }
        HttpServer issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        issuer.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().add("Content-Encoding", encoding);
                exchange.sendResponseHeaders(status, body.size());
                body.writeTo(exchange.getResponseBody());
            }
        });
        issuer.start();
        try {
            CompletionStage<String> fetched = new KeyPlace(
                            "KEYS", "http://127.0.0.1:" + issuer.getAddress().getPort())
                    .fetch(HTTP);

            if (failure == null) {
                assertThat(fetched).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(keys);
            } else {
                assertThatThrownBy(fetched.toCompletableFuture()::join).hasMessageContaining(failure);
            }
        } finally {
            issuer.stop(0);
        }
    }
}
