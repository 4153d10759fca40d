package io.replicatedlog.system.security;

import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** A certificate authority and key stores with its certificates, made with the JDK's keytool. */
public final class KeyStores {

    public static final String PASSWORD = "password-of-the-stores";

    private static final String KEYTOOL =
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString();

    private final Path directory;

    public KeyStores(Path directory) {
        this.directory = directory;
        try {
            Files.createDirectories(directory);
            for (String file : List.of("authority.p12", "authority.pem", "trust.p12")) {
                Files.deleteIfExists(directory.resolve(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        generate("authority", "-ext", "bc:c");
        keytool("authority", "-exportcert", "-alias", "authority", "-rfc", "-file", path("authority.pem"));
        trustAuthority("trust");
    }

    /** The trust store with the certificate of the authority. */
    public Path trust() {
        return directory.resolve("trust.p12");
    }

    /** The directory of the stores. */
    public Path directory() {
        return directory;
    }

    /** Creates a key, and a certificate for it with these names, as in {@code dns:localhost}. */
    public Path node(String name, String names) {
        try {
            Files.deleteIfExists(directory.resolve(name + ".p12"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        generate(name);
        trustAuthority(name);
        keytool(name, "-certreq", "-alias", name, "-file", path(name + ".csr"));
        keytool(
                "authority",
                "-gencert",
                "-alias",
                "authority",
                "-ext",
                "san=" + names,
                "-rfc",
                "-infile",
                path(name + ".csr"),
                "-outfile",
                path(name + ".pem"));
        keytool(name, "-importcert", "-noprompt", "-alias", name, "-file", path(name + ".pem"));
        return directory.resolve(name + ".p12");
    }

    /** Creates a key whose certificate has expired. */
    Path expired() throws IOException {
        Files.deleteIfExists(directory.resolve("expired.p12"));
        generate("expired", "-startdate", "-40d");
        return directory.resolve("expired.p12");
    }

    /** Atomically adds another authority to the trust store. */
    void trustAlso(KeyStores other) throws IOException {
        Files.copy(trust(), directory.resolve("next.p12"), StandardCopyOption.REPLACE_EXISTING);
        keytool("next", "-importcert", "-noprompt", "-alias", "next", "-file", other.path("authority.pem"));
        replace(trust(), directory.resolve("next.p12"));
    }

    /** Replaces a store that nodes use, as the renewal of certificates does. */
    static void replace(Path store, Path by) throws IOException {
        Files.move(by, store, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private void generate(String name, String... more) {
        List<String> options = new ArrayList<>(
                List.of("-genkeypair", "-alias", name, "-keyalg", "EC", "-groupname", "secp256r1", "-validity", "30"));
        options.addAll(List.of("-dname", "CN=" + name));
        options.addAll(List.of(more));
        keytool(name, options.toArray(String[]::new));
    }

    private void trustAuthority(String name) {
        keytool(name, "-importcert", "-noprompt", "-alias", "authority", "-file", path("authority.pem"));
    }

    private void keytool(String store, String... options) {
        List<String> command = new ArrayList<>(List.of(KEYTOOL));
        command.addAll(List.of(options));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", path(store + ".p12"), "-storepass", PASSWORD));
        Command.run(command.toArray(String[]::new));
    }

    private String path(String file) {
        return directory.resolve(file).toString();
    }
}
