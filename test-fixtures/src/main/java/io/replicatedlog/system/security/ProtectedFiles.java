package io.replicatedlog.system.security;

import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The files of a node with a cluster secret, tokens and TLS; and for each kind a file that nobody may read. */
final class ProtectedFiles {

    static final String SECRET = "the-secret-in-a-file";

    /** Runs the rest of a command so that permissions apply, also to root. */
    static final List<String> OBEYING_PERMISSIONS =
            System.getProperty("user.name").equals("root")
                    ? List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search", "--inh-caps=-all", "--")
                    : List.of();

    final Tokens tokens = new Tokens();
    private final Path directory;

    ProtectedFiles(Path directory) throws IOException {
        this.directory = directory;
        new KeyStores(directory).node("node", "dns:localhost");
        tokens.writePublicKey(directory.resolve("key.pem"));
        for (String secrets : List.of("secrets", "closed-secrets")) {
            Files.writeString(
                    Files.createDirectory(directory.resolve(secrets)).resolve("replicatedlog.cluster-secret"), SECRET);
        }
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("broken-secrets")).resolve("replicatedlog.cluster-secret"),
                directory.resolve("missing"));
        Files.createFile(directory.resolve("empty"));
        Files.createDirectory(directory.resolve("closed"));
        Files.copy(directory.resolve("node.p12"), directory.resolve("closed-file"));
        for (String closed : List.of("closed", "closed-file", "closed-secrets/replicatedlog.cluster-secret")) {
            Files.setPosixFilePermissions(directory.resolve(closed), Set.of());
        }
    }

    /** Valid settings for a command that is given in {@code from}, with relative paths. */
    Map<String, String> settings(Path from) {
        Path here = from.relativize(directory);
        Map<String, String> settings = new HashMap<>();
        settings.put("VARIABLE_SOURCE_DIRS", here.resolve("secrets").toString());
        settings.put("CLIENT_AUTHENTICATION", "jwt");
        settings.put("MP_JWT_VERIFY_ISSUER", Tokens.ISSUER);
        settings.put("MP_JWT_VERIFY_AUDIENCES", "ALL_AUDIENCES");
        settings.put("MP_JWT_VERIFY_PUBLICKEY_LOCATION", here.resolve("key.pem").toString());
        settings.put("TLS", "on");
        settings.put("TLS_KEY_STORE", here.resolve("node.p12").toString());
        settings.put("TLS_TRUST_STORE", here.resolve("trust.p12").toString());
        settings.put("TLS_KEY_STORE_PASSWORD", KeyStores.PASSWORD);
        settings.put("REPLICATEDLOG_DATA_DIRECTORY", here.resolve("data").toString());
        return settings;
    }
}
