package io.replicatedlog.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.replicatedlog.configuration.AccessFiles;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.Settings;
import io.replicatedlog.syntax.Pem;
import io.replicatedlog.syntax.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Converts the node's PEM files into the key store and the trust store of the server, which reads only PKCS12. {@code launch.sh}
 * creates both stores empty. The aliases in a store start with a hash of its source, so a change is noticed whatever the times
 * and links of the files are. One thread at a time converts.
 */
final class PemStores {

    static final String CERTIFICATE = "TLS_CERTIFICATE_FILE";

    private static final String KEY = "TLS_KEY_FILE";
    private static final String AUTHORITIES = "TLS_AUTHORITIES_FILE";
    private static final String DIRECTORY = "CONVERTED_STORES";

    /** The settings that name a PEM file. */
    static final List<String> SOURCES = List.of(CERTIFICATE, KEY, AUTHORITIES);

    private static final String CHAIN_ALLOWED = "a PEM file with this node's certificate and its chain";
    private static final String KEY_ALLOWED = "a PEM file with the private key of " + CERTIFICATE;
    private static final String AUTHORITIES_ALLOWED = "a PEM file with the certificates of authorities";

    private static final String FILE_MONITOR = "WebSphere:service=com.ibm.ws.kernel.filemonitor.FileNotificationMBean";
    private static final int MAX_BYTES = 8 << 20;

    private final Settings settings;
    private final char[] password;

    PemStores(Settings settings, char[] password) {
        this.settings = settings;
        this.password = password.clone();
    }

    /** @throws ConfigurationException if a file cannot be used; the store that depends on it stays as it is */
    void update() {
        if (settings.get(DIRECTORY).isEmpty()) {
            throw new ConfigurationException(
                    CERTIFICATE, settings.get(CERTIFICATE).orElse(""), "a file that an environment variable names");
        }
        Source authorities = source(AUTHORITIES, AUTHORITIES_ALLOWED);
        convert("trust.p12", authorities.pem().text(), (store, alias) -> {
            List<X509Certificate> trusted = authorities.certificates();
            for (int i = 0; i < trusted.size(); i++) {
                store.setCertificateEntry(i == 0 ? alias : alias + "-" + i, trusted.get(i));
            }
        });
        Source chain = source(CERTIFICATE, CHAIN_ALLOWED);
        Source key = source(KEY, KEY_ALLOWED);
        convert("node.p12", chain.pem().text() + key.pem().text(), (store, alias) -> addKey(store, alias, chain, key));
    }

    private record Source(String setting, Path file, String allowed, Pem pem) {

        List<X509Certificate> certificates() {
            try {
                return pem.certificates();
            } catch (GeneralSecurityException e) {
                throw refusal(e);
            }
        }

        Optional<PrivateKey> keyOf(X509Certificate certificate) {
            try {
                return pem.keyOf(certificate.getPublicKey());
            } catch (GeneralSecurityException e) {
                throw refusal(e);
            }
        }

        ConfigurationException refusal(Exception cause) {
            return AccessFiles.unusable(setting, file, allowed, file, cause);
        }
    }

    private Source source(String setting, String allowed) {
        Path file = Path.of(settings.get(setting).orElseThrow(() -> new ConfigurationException(setting, "", allowed)));
        try {
            return new Source(setting, file, allowed, new Pem(TextEncoding.decodeLeniently(content(file))));
        } catch (IOException e) {
            throw AccessFiles.unusable(setting, file, allowed, file, e);
        }
    }

    static byte[] content(Path file) throws IOException {
        if (Files.size(file) > MAX_BYTES || !Files.isRegularFile(file)) {
            throw new IOException("not a regular file of at most 8 MiB");
        }
        return Files.readAllBytes(file);
    }

    private void addKey(KeyStore store, String alias, Source chain, Source key) throws GeneralSecurityException {
        List<X509Certificate> certificates = chain.certificates();
        for (X509Certificate own : certificates) {
            Optional<PrivateKey> fitting = key.keyOf(own);
            if (fitting.isPresent()) {
                store.setKeyEntry(alias, fitting.get(), password, chainOf(own, certificates));
                return;
            }
        }
        throw key.refusal(new KeyException("the key does not match the certificate, or Java lacks its algorithm"));
    }

    /** A store needs each certificate before that of its issuer. A file may have any order, and several issuers of one name. */
    private static X509Certificate[] chainOf(X509Certificate own, List<X509Certificate> certificates) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(own);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next = certificates.stream()
                    .filter(issuer -> !chain.contains(issuer) && hasIssued(issuer, last) && !hasIssued(last, last))
                    .min(Comparator.comparing(issuer -> !isValidNow(issuer))); // of equals, the first one
        }
        return chain.toArray(X509Certificate[]::new);
    }

    private static boolean isValidNow(X509Certificate certificate) {
        Instant now = Instant.now();
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && now.isBefore(certificate.getNotAfter().toInstant());
    }

    private static boolean hasIssued(X509Certificate issuer, X509Certificate issued) {
        try {
            issued.verify(issuer.getPublicKey());
            return issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal());
        } catch (GeneralSecurityException ofAnotherKey) {
            return false;
        }
    }

    private interface Filling {
        void fill(KeyStore store, String alias) throws GeneralSecurityException;
    }

    private void convert(String name, String source, Filling filling) {
        Path directory = Path.of(settings.get(DIRECTORY).orElseThrow());
        Path file = directory.resolve(name);
        try {
            String alias = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(source.getBytes(ISO_8859_1)));
            if (!has(file, alias)) {
                KeyStore store = KeyStore.getInstance("PKCS12");
                store.load(null, null);
                filling.fill(store, alias);
                Path draft = directory.resolve(name + ".new");
                try (OutputStream out = Files.newOutputStream(draft)) {
                    store.store(out, password);
                }
                force(draft);
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
                notifyServer(file);
            }
        } catch (IOException | GeneralSecurityException | JMException e) {
            throw AccessFiles.unusable(
                    "WLP_OUTPUT_DIR", directory, "a directory in which the node can write its key stores", file, e);
        }
    }

    private boolean has(Path file, String alias) {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(in, password);
            return store.containsAlias(alias);
        } catch (IOException | GeneralSecurityException | RuntimeException missingOrDamaged) {
            return false;
        }
    }

    /** Reports a failed write before the draft replaces a working store. */
    private static void force(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            channel.force(true);
        }
    }

    /** The server has the new store on return, so its port never opens with an empty one. */
    private static void notifyServer(Path file) throws JMException {
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        ObjectName monitor = new ObjectName(FILE_MONITOR);
        if (beans.isRegistered(monitor)) {
            String list = Collection.class.getName();
            beans.invoke(
                    monitor,
                    "notifyFileChanges",
                    new Object[] {List.of(), List.of(file.toString()), List.of()},
                    new String[] {list, list, list});
        }
    }
}
