package io.replicatedlog.cli.setup;

import io.replicatedlog.cli.node.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The directory of {@code init}. The private keys of the authority and of the tokens are at its top, and in no node's directory. */
public final class ClusterFiles {

    /** The certificate in a node's directory. */
    public static final String CERTIFICATE = "node.pem";

    private static final String TOKEN_KEYS = "tokens.pem";
    private static final String REVOKED = "revoked";
    private static final String NODES = "REPLICATEDLOG_NODES";
    private static final String SECRET = "REPLICATEDLOG_CLUSTER_SECRET";
    private static final int SECRET_BYTES = 32;

    private static final String SETTINGS = """
            # Settings for replicated-log --config. Relative paths start at this directory; the environment overrides each line.
            REPLICATEDLOG_NODES=%s
            REPLICATEDLOG_ADVERTISED_URL=%s
            REPLICATEDLOG_DATA_DIRECTORY=data
            REPLICATEDLOG_CLUSTER_SECRET=%s
            UPDATE_TRIGGER=disabled

            TLS=on
            HTTPS_PORT=%s
            HTTP_PORT=-1
            TLS_CERTIFICATE_FILE=node.pem
            TLS_KEY_FILE=node.key
            TLS_AUTHORITIES_FILE=ca.pem

            CLIENT_AUTHENTICATION=jwt
            MP_JWT_VERIFY_ISSUER=%s
            MP_JWT_VERIFY_PUBLICKEY_LOCATION=tokens.pem
            REPLICATEDLOG_REVOKED_FILE=revoked
            """;

    private final Path directory;
    private final List<String> moreHosts;

    /** The parts that all nodes of one log have in common. */
    private record Shared(String nodes, String secret, String tokenKeys, String revoked) {}

    /** @param moreHosts for each new certificate, beside the host of its node */
    public ClusterFiles(Path directory, List<String> moreHosts) {
        this.directory = directory;
        this.moreHosts = List.copyOf(moreHosts);
    }

    /** Creates the directory, which must not exist. The first node creates the log. */
    public void create(List<NodeAddress> nodes) throws IOException, GeneralSecurityException {
        Authority authority = Authority.create();
        KeyPair tokens = PemText.newKeys();
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        Shared shared = new Shared(
                nodes.stream().map(NodeAddress::url).collect(Collectors.joining(",")),
                HexFormat.of().formatHex(secret),
                PemText.of(tokens.getPublic()),
                "");
        Map<String, String> files = new HashMap<>(authority.files());
        files.put(TokenKey.FILE, PemText.of(tokens.getPrivate()));
        for (NodeAddress node : nodes) {
            filesOf(node, authority, shared).forEach((name, text) -> files.put(node.directory() + "/" + name, text));
        }
        PrivateFiles.create(directory, files);
    }

    /**
     * Creates the directory of one more node.
     *
     * @return the node's directory from which the secret and the revoked tokens are copied
     */
    public Path add(NodeAddress node) throws IOException, GeneralSecurityException {
        Authority authority = Authority.read(directory);
        Path model = firstNode();
        Map<String, String> settings = NodeSettings.read(model);
        if (!settings.containsKey(NODES) || !settings.containsKey(SECRET)) {
            throw new IOException(model.resolve(NodeSettings.FILE) + " lacks " + NODES + " or " + SECRET);
        }
        // The new node comes last, also if it was listed before: the first one would create another log.
        String nodes = Stream.concat(
                        Stream.of(settings.get(NODES).split(" *, *")).filter(url -> !url.equals(node.url())),
                        Stream.of(node.url()))
                .collect(Collectors.joining(","));
        Shared shared = new Shared(
                nodes,
                settings.get(SECRET),
                NodeSettings.text(model.resolve(TOKEN_KEYS)),
                NodeSettings.text(model.resolve(REVOKED)));
        PrivateFiles.create(directory.resolve(node.directory()), filesOf(node, authority, shared));
        return model;
    }

    private Path firstNode() throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> !child.getFileName().toString().startsWith(".")
                            && Files.exists(child.resolve(NodeSettings.FILE)))
                    .sorted()
                    .findFirst()
                    .orElseThrow(() -> new IOException(directory + " has no directory of a node; copy one back"));
        }
    }

    /** Replaces the certificates, after all of them are made. Each node keeps its key, so one file changes. */
    public void renew(List<NodeAddress> nodes) throws IOException, GeneralSecurityException {
        Authority authority = Authority.read(directory);
        Map<Path, String> renewed = new HashMap<>();
        for (NodeAddress node : nodes) {
            Path file = directory.resolve(node.directory()).resolve(CERTIFICATE);
            if (Files.notExists(file)) {
                throw new IOException(file + " does not exist; check the URL of the node");
            }
            renewed.put(file, authority.renew(file, moreHosts));
        }
        for (Map.Entry<Path, String> file : renewed.entrySet()) {
            PrivateFiles.replace(file.getKey(), file.getValue());
        }
    }

    private Map<String, String> filesOf(NodeAddress node, Authority authority, Shared shared)
            throws IOException, GeneralSecurityException {
        KeyPair keys = PemText.newKeys();
        List<String> hosts =
                Stream.concat(Stream.of(node.host()), moreHosts.stream()).toList();
        return Map.ofEntries(
                Map.entry(
                        NodeSettings.FILE,
                        SETTINGS.formatted(shared.nodes(), node.url(), shared.secret(), node.port(), TokenKey.ISSUER)),
                Map.entry(CERTIFICATE, authority.issue(keys.getPublic(), hosts)),
                Map.entry("node.key", PemText.of(keys.getPrivate())),
                Map.entry("ca.pem", authority.certificate()),
                Map.entry(TOKEN_KEYS, shared.tokenKeys()),
                Map.entry(REVOKED, shared.revoked()));
    }
}
