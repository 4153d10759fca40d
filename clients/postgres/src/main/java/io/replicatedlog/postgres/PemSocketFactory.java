package io.replicatedlog.postgres;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.replicatedlog.syntax.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.WrappedFactory;

/**
 * TLS with a client's key in any form of PEM that {@code psql} reads. The driver itself reads only RSA keys in PKCS#8. The driver creates
 * this factory for each connection, and checks the host's name afterwards.
 */
public final class PemSocketFactory extends WrappedFactory {
    /** The store is only in memory. */
    private static final char[] NO_PASSWORD = {};

    /** @param settings of the driver; without {@code sslrootcert}, Java's authorities count */
    public PemSocketFactory(Properties settings) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys(settings), trust(settings), null);
        factory = context.getSocketFactory();
    }

    /** Returns whether a file has a key for this factory. */
    static boolean reads(Path key) {
        try {
            return Files.readString(key, ISO_8859_1).matches("(?s).*-----BEGIN (RSA |EC )?PRIVATE KEY-----.*");
        } catch (IOException e) {
            return false;
        }
    }

    private static KeyManager[] keys(Properties settings) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = read(settings, "sslcert").certificates();
        PrivateKey key = read(settings, "sslkey")
                .keyOf(chain.get(0).getPublicKey())
                .orElseThrow(() -> new KeyException("sslkey is not the key of sslcert"));
        KeyStore store = emptyStore();
        store.setKeyEntry("user", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    private static TrustManager[] trust(Properties settings) throws IOException, GeneralSecurityException {
        if (!settings.getProperty("sslmode").startsWith("verify")) {
            return new TrustManager[] {new NonValidatingFactory.NonValidatingTM()};
        }
        KeyStore store = null;
        if (settings.containsKey("sslrootcert")) {
            store = emptyStore();
            for (X509Certificate authority : read(settings, "sslrootcert").certificates()) {
                store.setCertificateEntry("authority" + store.size(), authority);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust.getTrustManagers();
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static Pem read(Properties settings, String file) throws IOException {
        return new Pem(Files.readString(Path.of(settings.getProperty(file)), ISO_8859_1));
    }
}
