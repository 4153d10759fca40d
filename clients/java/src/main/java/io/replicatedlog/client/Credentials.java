package io.replicatedlog.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.replicatedlog.client.internal.http.ByteOrderMarks;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Reads the files that the program {@code replicated-log} also takes. */
public final class Credentials {

    private Credentials() {}

    /**
     * Returns the token in a file, without white space and byte-order marks around it.
     *
     * @throws UncheckedIOException if the file cannot be read
     */
    public static String token(Path file) {
        try {
            return token(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the token file " + file, e);
        }
    }

    /** As {@link #token(Path)}, for the content of such a file. */
    public static String token(byte[] content) {
        return ByteOrderMarks.asciiText(content).strip();
    }

    /**
     * Returns a context that trusts only the authorities in a PEM file.
     *
     * @throws UncheckedIOException if the file cannot be read
     * @throws IllegalArgumentException if it has no certificate
     */
    public static SSLContext trusting(Path file) {
        try {
            return trusting(Files.readAllBytes(file), file);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the authorities in " + file, e);
        }
    }

    /** As {@link #trusting(Path)}, for content that was read from that file before. */
    public static SSLContext trusting(byte[] content, Path file) {
        try (InputStream pem =
                new ByteArrayInputStream(ByteOrderMarks.asciiText(content).getBytes(ISO_8859_1))) {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("authority" + store.size(), authority);
            }
            if (store.size() == 0) {
                throw new GeneralSecurityException("it is empty");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(file + " is no PEM file with certificates: " + e.getMessage(), e);
        }
    }
}
