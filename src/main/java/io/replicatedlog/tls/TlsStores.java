package io.replicatedlog.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.configuration.AccessFiles;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.MessageDigest;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the server's key store and trust store. With a store that it cannot use, the server would run without its port. One thread at
 * a time uses it.
 */
public final class TlsStores {

    private static final String KEYS = "TLS_KEY_STORE";
    private static final String TRUST = "TLS_TRUST_STORE";
    private static final String PASSWORD = "TLS_KEY_STORE_PASSWORD";

    /** The type of an alternative name in X.509. */
    private static final int HOST_NAME = 2;

    private final Settings settings;

    private Ends lastEnds;

    /** Of the files from which {@link #lastEnds} were read. */
    private Optional<String> lastFingerprint = Optional.empty();

    public TlsStores(Settings settings) {
        this.settings = settings;
    }

    /** @throws ConfigurationException unless both stores can be used */
    public void check() {
        certificateEnds();
        read(TRUST, "a PKCS12 file with the certificates of authorities", store -> {
            if (store.size() == 0) {
                throw new KeyStoreException("the file has no trusted certificate");
            }
            return store;
        });
    }

    /**
     * The ends of the certificates in the key store.
     *
     * @param own of this node's certificate; the latest one if there are several
     * @param earliest of all certificates in their chains. Java accepts an expired authority; other callers do not
     * @param hosts the host names and addresses in this node's certificates
     */
    public record Ends(Instant own, Instant earliest, List<String> hosts) {}

    /**
     * Takes in renewed PEM files, and reads the key store. Opening a store takes thousands of hashes of its password, so this happens
     * only if a file has changed.
     *
     * @throws ConfigurationException if one of these files cannot be used
     */
    public Ends certificateEnds() {
        Optional<String> fingerprint = fingerprint();
        if (fingerprint.isEmpty() || !fingerprint.equals(lastFingerprint)) {
            lastFingerprint = Optional.empty(); // a failure may have replaced one store
            lastEnds = readEnds();
            lastFingerprint = fingerprint;
        }
        return lastEnds;
    }

    /** A hash of the password and of all files. Empty if one cannot be read, which {@link #readEnds} then explains. */
    private Optional<String> fingerprint() {
        try {
            MessageDigest all = MessageDigest.getInstance("SHA-256");
            all.update(settings.get(PASSWORD).orElse("").getBytes(UTF_8));
            List<Path> files = new ArrayList<>(List.of(file(KEYS, ""), file(TRUST, "")));
            PemStores.SOURCES.forEach(name -> settings.get(name).map(Path::of).ifPresent(files::add));
            for (Path file : files) {
                all.update(MessageDigest.getInstance("SHA-256").digest(PemStores.content(file)));
            }
            return Optional.of(HexFormat.of().formatHex(all.digest()));
        } catch (IOException | GeneralSecurityException | ConfigurationException e) {
            return Optional.empty();
        }
    }

    private Ends readEnds() {
        if (settings.get(PemStores.CERTIFICATE).isPresent()) {
            new PemStores(settings, password()).update();
        }
        return read(KEYS, "a PKCS12 file with a private key and its certificate", store -> {
            List<Instant> own = new ArrayList<>();
            List<Instant> all = new ArrayList<>();
            List<String> hosts = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                    store.getKey(alias, password());
                    own.add(end(store.getCertificate(alias)));
                    hosts.addAll(hosts((X509Certificate) store.getCertificate(alias)));
                    Stream.of(store.getCertificateChain(alias))
                            .map(TlsStores::end)
                            .forEach(all::add);
                }
            }
            if (own.isEmpty()) {
                throw new KeyStoreException("the file has no private key");
            }
            return new Ends(Collections.max(own), Collections.min(all), hosts);
        });
    }

    /** Java takes the common name of a certificate that has no other names. An address counts only as a name of that type. */
    private static List<String> hosts(X509Certificate certificate) throws GeneralSecurityException {
        Collection<List<?>> given = certificate.getSubjectAlternativeNames();
        String common = certificate.getSubjectX500Principal().getName().replaceFirst("(?:.*,)?CN=([^,]*).*", "$1");
        return (given == null ? List.<List<?>>of(List.of(HOST_NAME, common)) : given)
                .stream()
                        .map(name -> name.get(0).equals(HOST_NAME)
                                        && name.get(1).toString().matches("[0-9.]+")
                                ? "DNS:" + name.get(1)
                                : name.get(1).toString())
                        .toList();
    }

    private static Instant end(Certificate certificate) {
        return ((X509Certificate) certificate).getNotAfter().toInstant();
    }

    private interface Reading<T> {
        T from(KeyStore store) throws GeneralSecurityException;
    }

    private <T> T read(String name, String allowed, Reading<T> reading) {
        Path file = file(name, allowed);
        try (InputStream bytes = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(bytes, password());
            return reading.from(store);
        } catch (IOException | GeneralSecurityException e) {
            if (e instanceof UnrecoverableKeyException || e.getCause() instanceof UnrecoverableKeyException) {
                throw new ConfigurationException(PASSWORD, "the password of " + file);
            }
            throw AccessFiles.unusable(name, file, allowed, file, e);
        }
    }

    /** A path from the environment is absolute by now; the server looks for other relative paths among its own files. */
    private Path file(String name, String allowed) {
        Path file = Path.of(settings.get(name).orElseThrow(() -> new ConfigurationException(name, "", allowed)));
        return settings.get("server.config.dir")
                .filter(server -> !Files.exists(file))
                .map(server -> Path.of(server, "resources", "security").resolve(file))
                .orElse(file);
    }

    private char[] password() {
        return settings.get(PASSWORD)
                .map(ServerTls::decoded)
                .orElseThrow(() -> new ConfigurationException(PASSWORD, "", "the password of both stores"))
                .toCharArray();
    }
}
