package io.replicatedlog.system.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.concurrent.Semaphore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Serves the key of tokens on loopback, with a certificate of the given authority. */
final class PublicIssuer implements AutoCloseable {

    private final KeyStores stores;
    private final HttpsServer server;

    /** Has no permit while the issuer is silent. */
    private final Semaphore answering = new Semaphore(1);

    PublicIssuer(Tokens tokens, KeyStores stores) throws IOException, GeneralSecurityException {
        this.stores = stores;
        char[] password = KeyStores.PASSWORD.toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(stores.node("issuer", "dns:localhost").toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/keys", exchange -> {
            answering.acquireUninterruptibly();
            answering.release();
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(tokens.keySet().getBytes(UTF_8));
            }
        });
        server.start();
    }

    /** Accepts connections and answers none, until the result is closed. */
    AutoCloseable silence() {
        answering.acquireUninterruptibly();
        return answering::release;
    }

    String url() {
        return "https://localhost:" + server.getAddress().getPort() + "/keys";
    }

    /** The option that makes the authority one that Java knows. Its file needs no password, like that of the JDK. */
    String knownToJava() throws IOException, GeneralSecurityException {
        KeyStore known = KeyStore.getInstance("JKS");
        known.load(null, null);
        known.setCertificateEntry(
                "authority",
                KeyStore.getInstance(stores.trust().toFile(), KeyStores.PASSWORD.toCharArray())
                        .getCertificate("authority"));
        Path file = stores.directory().resolve("cacerts");
        try (OutputStream out = Files.newOutputStream(file)) {
            known.store(out, "changeit".toCharArray());
        }
        return "-Djavax.net.ssl.trustStore=" + file;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
