package io.replicatedlog.cli.setup;

import io.replicatedlog.cli.node.NodeSettings;
import io.replicatedlog.syntax.OwnIssuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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
    private static final String OTHER_SITE = "REPLICATEDLOG_OTHER_SITE";
    private static final String CREATE_LOG = "REPLICATEDLOG_CREATE_LOG";
    private static final List<String> ADDRESSES = List.of(NODES, "REPLICATEDLOG_ADVERTISED_URL", "HTTPS_PORT");
    private static final Pattern OF_ONE_NODE = Pattern.compile(String.join("|", ADDRESSES)
            + "|HTTP_HOST|TLS_(CERTIFICATE_FILE|KEY_.*|TRUST_STORE)|REPLICATEDLOG_(DATA_DIRECTORY|RECOVERY_ANSWERS)");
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
    private record Shared(String nodes, String secret, String tokenKeys) {}

    /** @param moreHosts for each new certificate, beside the host of its node */
    public ClusterFiles(Path directory, List<String> moreHosts) {
        this.directory = directory;
        this.moreHosts = List.copyOf(moreHosts);
    }

    /** The hidden directories with keys that an interrupted {@link #create} or {@link #add} has left. */
    public List<Path> drafts() {
        return Stream.of(directory.toAbsolutePath().getParent(), directory)
                .filter(Objects::nonNull)
                .flatMap(PrivateFiles::draftsIn)
                .toList();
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
                PemText.of(tokens.getPublic()));
        Map<String, String> files = new HashMap<>(authority.files());
        files.put(TokenKey.FILE, PemText.of(tokens.getPrivate()));
        for (NodeAddress node : nodes) {
            filesOf(node, authority, shared).forEach((name, text) -> files.put(node.directory() + "/" + name, text));
        }
        PrivateFiles.create(directory, files);
    }

    /**
     * The sources of a new node's settings.
     *
     * @param model the directory of the node from which they are copied
     * @param copied the names of the settings that an operator has changed there
     * @param left the names of those that hold for that node alone
     */
    public record Added(Path model, List<String> copied, List<String> left) {}

    /**
     * Creates the directory of one more node.
     *
     * @param beside a node of the same site; needed only if there are two sites
     */
    public Added add(NodeAddress node, Optional<NodeAddress> beside) throws IOException, GeneralSecurityException {
        Authority authority = Authority.read(directory);
        Path model = beside.isPresent() ? directory.resolve(beside.get().directory()) : firstNode();
        Map<String, String> settings = settingsOf(model);
        if (beside.isEmpty() && settings.containsKey(OTHER_SITE)) {
            throw new IOException(directory + " has two sites; name a node of the same site with --beside");
        }
        // The new node comes last, also if it was listed before: the first one would create another log.
        String nodes = Stream.concat(
                        Stream.of(settings.get(NODES).split(" *, *")).filter(url -> !url.equals(node.url())),
                        Stream.of(node.url()))
                .collect(Collectors.joining(","));
        return copy(model, settings, node, nodes, authority);
    }

    /**
     * Creates the directories of a standby site, and names it in the settings of the other nodes. May be repeated.
     *
     * @return the directories of the other nodes
     */
    public List<Path> addStandby(List<NodeAddress> nodes) throws IOException, GeneralSecurityException {
        Authority authority = Authority.read(directory);
        List<Path> own =
                nodes.stream().map(node -> directory.resolve(node.directory())).toList();
        List<Path> others =
                nodeDirectories().stream().filter(Predicate.not(own::contains)).toList();
        if (others.isEmpty()) {
            throw new IOException(directory + " has no directory of a node of the active site; copy one back");
        }
        String urls = nodes.stream().map(NodeAddress::url).collect(Collectors.joining(","));
        Map<String, String> settings = new LinkedHashMap<>(settingsOf(others.getFirst()));
        if (!urls.equals(settings.getOrDefault(OTHER_SITE, urls))) {
            throw new IOException(directory + " has the other site " + settings.get(OTHER_SITE) + " already");
        }
        if (nodes.stream()
                .map(NodeAddress::url)
                .anyMatch(List.of(settings.get(NODES).split(" *, *"))::contains)) {
            throw new IOException("The standby site needs nodes of its own; the active one has " + settings.get(NODES));
        }
        settings.put(OTHER_SITE, settings.get(NODES));
        settings.put(CREATE_LOG, "false");
        for (NodeAddress node : nodes) {
            if (Files.notExists(directory.resolve(node.directory()))) {
                copy(others.getFirst(), settings, node, urls, authority);
            }
        }
        for (Path other : others) {
            Path file = other.resolve(NodeSettings.FILE);
            if (!NodeSettings.read(other).containsKey(OTHER_SITE)) {
                PrivateFiles.replace(
                        file, NodeSettings.text(file).stripTrailing() + "\n" + OTHER_SITE + "=" + urls + "\n");
            }
        }
        return others;
    }

    private static Map<String, String> settingsOf(Path model) throws IOException {
        Map<String, String> settings = NodeSettings.read(model);
        if (!settings.containsKey(NODES) || !settings.containsKey(SECRET)) {
            throw new IOException(model.resolve(NodeSettings.FILE) + " lacks " + NODES + " or " + SECRET);
        }
        return settings;
    }

    /** Creates the directory of a node, with the settings of another one that hold for all nodes. */
    private Added copy(Path model, Map<String, String> settings, NodeAddress node, String nodes, Authority authority)
            throws IOException, GeneralSecurityException {
        Map<String, String> files =
                new HashMap<>(filesOf(node, authority, new Shared(nodes, settings.get(SECRET), "")));
        String text = files.get(NodeSettings.FILE);
        List<String> copied = new ArrayList<>();
        List<String> left = new ArrayList<>();
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            String name = setting.getKey();
            boolean isDefault = files.get(NodeSettings.FILE).contains("\n" + name + "=" + setting.getValue() + "\n");
            if (!OF_ONE_NODE.matcher(name).matches()) {
                copyNamedFile(model, name, setting.getValue(), files);
                if (!isDefault) {
                    text = text.replaceFirst("(?m)^" + name + "=.*\n", "")
                            .concat(name + "=" + setting.getValue() + "\n");
                    copied.add(name);
                }
            } else if (!isDefault && !ADDRESSES.contains(name)) {
                left.add(name);
            }
        }
        files.put(NodeSettings.FILE, text);
        PrivateFiles.create(directory.resolve(node.directory()), files);
        return new Added(model, copied, left);
    }

    /** Copies the file that a setting names, if that file is in the node's directory. */
    private static void copyNamedFile(Path model, String name, String value, Map<String, String> files)
            throws IOException {
        if (name.matches(".*_(FILE|LOCATION)") && !value.matches("|[/$].*|.*:.*")) {
            Path file = model.resolve(value).normalize();
            if (file.startsWith(model.normalize())) {
                files.put(model.normalize().relativize(file).toString(), NodeSettings.text(file));
            }
        }
    }

    private Path firstNode() throws IOException {
        return nodeDirectories().stream()
                .findFirst()
                .orElseThrow(() -> new IOException(directory + " has no directory of a node; copy one back"));
    }

    private List<Path> nodeDirectories() throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> !child.getFileName().toString().startsWith(".")
                            && Files.exists(child.resolve(NodeSettings.FILE)))
                    .sorted()
                    .toList();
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
                        SETTINGS.formatted(shared.nodes(), node.url(), shared.secret(), node.port(), OwnIssuer.NAME)),
                Map.entry(CERTIFICATE, authority.issue(keys.getPublic(), hosts)),
                Map.entry("node.key", PemText.of(keys.getPrivate())),
                Map.entry("ca.pem", authority.certificate()),
                Map.entry(TOKEN_KEYS, shared.tokenKeys()),
                Map.entry(REVOKED, ""));
    }
}
