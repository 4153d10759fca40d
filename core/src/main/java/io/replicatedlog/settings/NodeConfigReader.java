package io.replicatedlog.settings;

import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Sites;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/**
 * Reads and validates the configuration. Every invalid value is a {@link ConfigurationException}; a value that the node
 * replaces is logged. {@code docs/reference/configuration.md} describes names and defaults.
 */
public final class NodeConfigReader {

    private static final Logger LOG = Logger.getLogger(NodeConfigReader.class.getName());

    private static final int MIB = 1024 * 1024;

    /** The value of {@code HTTP_PORT} that closes the port. */
    private static final String NOT_LISTENING = "-1";

    private static final long DAY_MS = 86_400_000;

    /** The names of the settings that have been read. */
    private final Set<String> names = new HashSet<>();

    /** The values that have been read, except those that repeat their default. */
    private final Map<String, String> changed = new TreeMap<>();

    private final Function<String, Optional<String>> source;

    /** Values that the launcher and the server provide; they are not among the {@link #names}. */
    private final Settings launch;

    private final long heapBytes;
    private final Predicate<String> runtime;

    /**
     * @param source returns the value of a property, without default; empty if not set. An empty value counts as
     *     not set, except for the secret: an empty secret is an error
     * @param heapBytes the maximum heap size of this node; a log in memory must fit in it
     * @param runtime tests whether the server offers a type with this name to applications
     */
    public NodeConfigReader(Function<String, Optional<String>> source, long heapBytes, Predicate<String> runtime) {
        this.source = name -> {
            names.add(name);
            Optional<String> value = source.apply(name);
            value.filter(text -> !text.isBlank()).ifPresent(text -> changed.put(name, text.strip()));
            return value;
        };
        this.launch = name -> source.apply(name).filter(value -> !value.isEmpty());
        this.heapBytes = heapBytes;
        this.runtime = runtime;
    }

    /** The names of all settings, after {@link #read}. */
    public Set<String> names() {
        return Set.copyOf(names);
    }

    /** The settings that differ from their defaults, on one line and without the secret. Call it after {@link #read}. */
    public String changedSettings() {
        return changed.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue().replaceAll("\\s+", " "))
                .collect(Collectors.joining(" "));
    }

    public NodeConfig read() {
        RemovedSettings.reject(launch);
        NodeConfig.Access access = access();
        checkTelemetry();
        URI url = url(access);
        boolean httpsOnly = access.tls() && NodeUrl.isHttps(url);
        Optional<List<URI>> nodes = nodes(url, httpsOnly);
        boolean createsLog = nodes.map(list -> list.get(0).equals(url)).orElseGet(() -> role() == Role.PRIMARY);
        List<URI> members = nodes.orElseGet(() -> createsLog ? withSecondaries(url, httpsOnly) : List.of());
        // A node that receives the list of members later cannot check numbers against it yet.
        int most = members.isEmpty() ? Integer.MAX_VALUE : members.size();
        StorageConfig storage = storage();
        int electionTimeoutMs = number("replicatedlog.election-timeout-ms", 1_000, 50, 600_000);
        return new NodeConfig(
                url,
                nodes.isPresent() || value("replicatedlog.advertised-url").isPresent(),
                members,
                sites(members.isEmpty() ? List.of(url) : members, !members.isEmpty(), storage, httpsOnly),
                createsLog,
                forbidsEmptyLog(storage),
                failover(storage),
                isTrue("replicatedlog.replace-slow-primary", true),
                electionTimeoutMs,
                quorum(most),
                writeConcern(most),
                number("REQUEST_TIMEOUT_MILLISECONDS", 2_000, 10, 600_000),
                number("HEALTHCHECK_PERIOD_MILLISECOND", 500, 10, 600_000),
                storage,
                recoveryAnswers(most),
                access,
                isOn("replicatedlog.channels", true),
                isTrue("replicatedlog.testing-api.enabled", false),
                keepsInvalidEvents(),
                bounds(electionTimeoutMs, storage));
    }

    /** The members, if every node has the same list. */
    private Optional<List<URI>> nodes(URI self, boolean httpsOnly) {
        String property = "replicatedlog.nodes";
        Optional<String> value = value(property).map(String::strip).filter(text -> !text.isEmpty());
        for (String other : List.of("APP_MODE", "SECONDARY_URLS")) {
            if (value.isPresent() && value(other).isPresent()) {
                throw new ConfigurationException(
                        other, value(other).get(), "unset, because " + property + " is set; use only one of them");
            }
        }
        return value.map(text -> {
            List<URI> urls = urls(property, text, httpsOnly);
            if (!urls.contains(self)) {
                throw new ConfigurationException(
                        property,
                        text,
                        "a list with this node's own URL in it, which is " + self
                                + " (set replicatedlog.advertised-url if that is wrong)");
            }
            return urls;
        });
    }

    private Sites sites(List<URI> own, boolean isListed, StorageConfig storage, boolean httpsOnly) {
        String property = "replicatedlog.other-site";
        String value = value(property).orElse("");
        List<URI> other = urls(property, value, httpsOnly);
        if (!other.isEmpty() && (!isListed || storage.directory().isEmpty())) {
            throw new ConfigurationException(
                    property,
                    value,
                    "unset with APP_MODE=SECONDARY or replicatedlog.storage=memory: a site needs replicatedlog.nodes and files");
        }
        if (other.stream()
                .map(NodeUrl::place)
                .anyMatch(own.stream().map(NodeUrl::place).toList()::contains)) {
            throw new ConfigurationException(
                    property, value, "the nodes of the other site, and none of this one: " + own);
        }
        return new Sites(Member.of(own), Member.of(other));
    }

    private List<URI> withSecondaries(URI self, boolean httpsOnly) {
        String property = "SECONDARY_URLS";
        String value = value(property).orElse("");
        List<URI> members = new ArrayList<>();
        members.add(self);
        for (URI secondary : urls(property, value, httpsOnly)) {
            if (NodeUrl.place(secondary).equals(NodeUrl.place(self))) {
                throw new ConfigurationException(property, value, "each node once, and not this one, which is " + self);
            }
            members.add(secondary);
        }
        return List.copyOf(members);
    }

    private NodeConfig.Failover failover(StorageConfig storage) {
        String property = "replicatedlog.failover";
        Optional<String> value = value(property).map(String::strip);
        if (storage.directory().isEmpty()) {
            value.ifPresent(text -> {
                throw new ConfigurationException(
                        property,
                        text,
                        "unset with replicatedlog.storage=memory: nodes without files forget their votes, so the node that"
                                + " creates the log is always the primary");
            });
            return NodeConfig.Failover.NONE;
        }
        return switch (value(property, "automatic").strip()) {
            case "automatic" -> NodeConfig.Failover.AUTOMATIC;
            case "manual" -> NodeConfig.Failover.MANUAL;
            default -> throw new ConfigurationException(property, value.get(), "automatic or manual");
        };
    }

    private NodeConfig.Bounds bounds(int electionTimeoutMs, StorageConfig storage) {
        int maxMessageBytes = inHeap(
                "replicatedlog.max-message-bytes",
                MIB,
                1,
                NodeConfig.MAX_MESSAGE_BYTES,
                BodyHeap.largestMessage(heapBytes));
        // A character of a message takes up to six bytes in JSON ("\u0000"); a record has a header and a key.
        long slack = 128 * 1024L;
        long smallestRequest = maxMessageBytes + slack;
        long largestRequest = Math.max(smallestRequest, BodyHeap.largestRequest(heapBytes));
        int maxRequestBytes = inHeap(
                "replicatedlog.max-request-bytes",
                (int) Math.min(6L * maxMessageBytes + slack, largestRequest),
                (int) smallestRequest,
                (int) (Integer.MAX_VALUE - slack),
                largestRequest);
        int backoffBaseMs = number("replicatedlog.backoff-base-ms", 50, 1, 60_000);
        return new NodeConfig.Bounds(
                maxMessageBytes,
                maxRequestBytes,
                number("replicatedlog.max-waiting-appends", 20_000, 1, 10_000_000),
                number("replicatedlog.max-forwarded", 2_000, 1, 1_000_000),
                number("replicatedlog.max-wait-ms", 3_600_000, 1, Integer.MAX_VALUE),
                number("replicatedlog.max-batch-entries", 10_000, 1, 1_000_000),
                number(
                        "replicatedlog.max-batch-bytes",
                        Math.min(MIB, maxRequestBytes - 4096),
                        1,
                        NodeConfig.MAX_MESSAGE_BYTES),
                number("replicatedlog.max-held-back-entries", 100_000, 0, 1_000_000),
                number("replicatedlog.max-held-back-bytes", 16 * MIB, 0, 1024 * MIB),
                backoffBaseMs,
                number("replicatedlog.backoff-cap-ms", Math.max(2_000, backoffBaseMs), backoffBaseMs, 600_000),
                idleProbeMs(electionTimeoutMs),
                number("replicatedlog.idempotency-entries", 100_000, 1, 10_000_000),
                number("replicatedlog.idempotency-ms", 86_400_000, 1, Integer.MAX_VALUE),
                number("replicatedlog.max-readers", 10_000, 1, 1_000_000),
                number("replicatedlog.max-read-wait-ms", 60_000, 1, 3_600_000),
                number("replicatedlog.max-subscribers", 10_000, 1, 100_000),
                // Without files, the names of streams are on the heap.
                number(
                        "replicatedlog.max-streams",
                        storage.directory().isPresent() ? Integer.MAX_VALUE : 100_000,
                        1,
                        Integer.MAX_VALUE),
                number("HTTP_MAX_CONNECTIONS", 25_000, 1, 1_280_000));
    }

    /**
     * The idle time after which the primary probes a secondary. The primary checks for idle connections eight times in
     * each election time-out: with three eighths, every secondary receives a call within half of the time-out, and none
     * starts an election. A larger value is reduced.
     */
    private int idleProbeMs(int electionTimeoutMs) {
        String property = "replicatedlog.idle-probe-ms";
        int configured = number(property, Math.max(10, electionTimeoutMs / 4), 10, Math.max(1_500, electionTimeoutMs));
        int most = Math.max(10, (int) (electionTimeoutMs * 3L / 8));
        return atMost(most, property, configured, "replicatedlog.election-timeout-ms=" + electionTimeoutMs);
    }

    private Optional<String> value(String property) {
        return source.apply(property).filter(value -> !value.isEmpty());
    }

    private String value(String property, String defaultValue) {
        String value = value(property).orElse(defaultValue);
        changed.remove(property, defaultValue);
        return value;
    }

    private Role role() {
        String value = value("APP_MODE", "PRIMARY");
        try {
            return Role.valueOf(value.strip().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("APP_MODE", value, "PRIMARY or SECONDARY");
        }
    }

    private static List<URI> urls(String property, String value, boolean httpsOnly) {
        if (value.contains("@")) { // before the list is split: a password may contain a comma
            throw new ConfigurationException(property, value, "URLs without a user name and password");
        }
        List<URI> urls = new ArrayList<>();
        for (String part : Arrays.stream(value.split(","))
                .map(String::strip)
                .filter(s -> !s.isEmpty())
                .toList()) {
            URI url = url(property, part, httpsOnly);
            if (urls.stream().anyMatch(other -> NodeUrl.place(other).equals(NodeUrl.place(url)))) {
                throw new ConfigurationException(property, value, "each node once");
            }
            urls.add(url);
        }
        return List.copyOf(urls);
    }

    private URI url(NodeConfig.Access access) {
        boolean tls = access.tls();
        String plain = value("HTTP_PORT", tls ? NOT_LISTENING : "8080").strip();
        if (!(tls && plain.equals(NOT_LISTENING))) {
            number("HTTP_PORT", plain, (tls ? "-1, or " : "") + "a whole number", 1, 65_535);
        }
        String scheme = tls ? "https" : "http";
        String port = tls ? String.valueOf(number("HTTPS_PORT", 8443, 1, 65_535)) : plain;
        Optional<String> configured = value("replicatedlog.advertised-url");
        boolean httpsOnly = plain.equals(NOT_LISTENING); // a cluster that moves to TLS has both ports for a while
        return configured
                .map(value -> url("replicatedlog.advertised-url", value.strip(), httpsOnly))
                .orElseGet(() ->
                        URI.create(scheme + "://" + (access.isLocalOnly() ? "localhost" : hostName()) + ":" + port));
    }

    /** This machine's host name if it is valid in a URL (an underscore is not), else its address. */
    private static String hostName() {
        try {
            InetAddress host = InetAddress.getLocalHost();
            String name = host.getHostName();
            return name.matches("[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?") ? name : host.getHostAddress();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private static URI url(String property, String value, boolean httpsOnly) {
        try {
            return NodeUrl.parse(value, httpsOnly);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(property, value, e.getMessage());
        }
    }

    private OptionalInt quorum(int most) {
        String property = "replicatedlog.quorum";
        String value = value(property, "majority").strip();
        if (value.equals("majority")) {
            return OptionalInt.empty();
        }
        return OptionalInt.of((int) number(property, value, "\"majority\" or a number of nodes", 1, most));
    }

    private String writeConcern(int most) {
        String property = "replicatedlog.default-write-concern";
        String value = value(property, "majority").strip();
        return value.equals("majority") || value.equals("all")
                ? value
                : String.valueOf(number(property, value, "\"majority\", \"all\" or a number of nodes", 1, most));
    }

    private StorageConfig storage() {
        String property = "replicatedlog.storage";
        String value = value(property, "file").strip();
        if (!value.equals("file") && !value.equals("memory")) {
            throw new ConfigurationException(property, value, "file or memory");
        }
        RuleSettings rules = RuleSettings.read(this::value);
        return new StorageConfig(
                value.equals("file") ? Optional.of(dataDirectory()) : Optional.empty(),
                number("replicatedlog.max-log-bytes", heapBytes / 2, 1, heapBytes / 4 * 3),
                number("replicatedlog.segment-bytes", 128 * MIB, 4096, 1024 * MIB),
                number("replicatedlog.disk-reserve-bytes", 4L * MIB, 0, Long.MAX_VALUE / 4),
                number("replicatedlog.disk-timeout-ms", 5_000, 100, 600_000),
                rules,
                new StorageConfig.Scrub(
                        number("replicatedlog.scrub-period-ms", DAY_MS, 0, 365 * DAY_MS),
                        number("replicatedlog.scrub-bytes-per-second", 16L * MIB, 64 * 1024, 4096L * MIB)),
                new StorageConfig.Erase(
                        number("replicatedlog.erase-period-ms", 300_000L, 100, DAY_MS),
                        number("replicatedlog.erase-bytes-per-second", 16L * MIB, 64 * 1024, 4096L * MIB)));
    }

    private Path dataDirectory() {
        String property = DataPlace.PROPERTY;
        String value = value(property).orElse("data").strip();
        try {
            if (!value.isEmpty()) {
                return DataPlace.of(Path.of(value), launch);
            }
        } catch (InvalidPathException e) {
            // An invalid path gets the same message as an empty one.
        }
        throw new ConfigurationException(property, value, "the path of a directory");
    }

    private OptionalInt recoveryAnswers(int nodes) {
        String property = "replicatedlog.recovery-answers";
        return value(property)
                .map(value -> OptionalInt.of((int) number(property, value.strip(), "a whole number", 0, nodes - 1L)))
                .orElse(OptionalInt.empty());
    }

    private NodeConfig.Access access() {
        Optional<ClusterSecret> secret = clusterSecret();
        Optional<String> authentication = clientAuthentication();
        boolean clients = authentication.equals(Optional.of("jwt"));
        if (clients && secret.isEmpty()) {
            throw new ConfigurationException(
                    "CLIENT_AUTHENTICATION", "jwt", "off, or jwt together with replicatedlog.cluster-secret");
        }
        Optional<String> revoked = value("replicatedlog.revoked-file");
        if (revoked.isPresent() && !clients) {
            throw new ConfigurationException(
                    "replicatedlog.revoked-file",
                    revoked.get(),
                    "none, or a file together with CLIENT_AUTHENTICATION=jwt");
        }
        return new NodeConfig.Access(
                tls(),
                clients,
                authentication.isEmpty(),
                secret,
                RoleSettings.read(this::value),
                revoked.map(Path::of));
    }

    private boolean tls() {
        // Other features also provide that type; {@code replicatedlog.tls} is set where the port is opened.
        boolean isOn = isIncluded("replicatedlog.tls") && runtime.test("com.ibm.websphere.ssl.JSSEHelper");
        return asWanted("TLS", "on", isOn);
    }

    private void checkTelemetry() {
        asWanted("TELEMETRY", "on", isIncluded("replicatedlog.telemetry"));
    }

    /** @param marker a variable that an optional part of the server's configuration sets, not the operator */
    private boolean isIncluded(String marker) {
        boolean isSet = value(marker).isPresent();
        changed.remove(marker);
        return isSet;
    }

    private Optional<String> clientAuthentication() {
        Optional<String> wanted = value("CLIENT_AUTHENTICATION").map(String::strip);
        if (wanted.filter(text -> !text.equals("off") && !text.equals("jwt")).isPresent()) {
            throw new ConfigurationException("CLIENT_AUTHENTICATION", wanted.get(), "off or jwt");
        }
        return wanted;
    }

    /**
     * Checks that an optional part of the server's configuration is active if, and only if, its environment variable
     * asks for it. A misspelled name or the server's cached configuration must neither leave an access control off nor
     * drop traces.
     *
     * @return whether the part is active
     */
    private boolean asWanted(String variable, String on, boolean isOn) {
        String wanted = value(variable, "off").strip();
        if (!(wanted.equals("off") && !isOn || wanted.equals(on) && isOn)) {
            throw new ConfigurationException(
                    variable,
                    wanted,
                    "off or " + on + ", as an environment variable; after a change, start the server with --clean");
        }
        return isOn;
    }

    private Optional<ClusterSecret> clusterSecret() {
        String property = "replicatedlog.cluster-secret";
        try {
            Optional<String> secret = source.apply(property);
            changed.replace(property, "***");
            return secret.map(ClusterSecret::parse);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(property, ClusterSecret.ALLOWED);
        }
    }

    private boolean isOn(String property, boolean byDefault) {
        String value = value(property, byDefault ? "on" : "off").strip();
        if (!value.equals("on") && !value.equals("off")) {
            throw new ConfigurationException(property, value, "on or off");
        }
        return value.equals("on");
    }

    private boolean keepsInvalidEvents() {
        String property = "replicatedlog.ingest-invalid";
        String value = value(property, "keep").strip();
        if (!value.equals("refuse") && !value.equals("keep")) {
            throw new ConfigurationException(property, value, "refuse or keep");
        }
        return value.equals("keep");
    }

    private boolean forbidsEmptyLog(StorageConfig storage) {
        String property = "replicatedlog.create-log";
        boolean forbids = !isTrue(property, true);
        if (forbids && storage.directory().isEmpty()) {
            throw new ConfigurationException(
                    property,
                    "false",
                    "true with replicatedlog.storage=memory: a node without files always starts empty, and cannot be"
                            + " restored");
        }
        return forbids;
    }

    private boolean isTrue(String property, boolean byDefault) {
        String value = value(property, Boolean.toString(byDefault)).strip();
        if (!value.equals("true") && !value.equals("false")) {
            throw new ConfigurationException(property, value, "true or false");
        }
        return value.equals("true");
    }

    /**
     * A number of bytes that must fit in the heap. A larger value is reduced to the largest that fits.
     *
     * @param fits the largest value that fits, at least {@code min}
     */
    private int inHeap(String property, int defaultValue, int min, int max, long fits) {
        int most = (int) Math.min(max, fits);
        int configured = number(property, Math.min(defaultValue, most), min, max);
        return atMost(
                most, property, configured, "a heap of " + heapBytes / MIB + " MiB (raise it with JVM_ARGS=-Xmx…)");
    }

    /** @param with the setting that determines the limit, for the log line */
    private static int atMost(int most, String property, int configured, String with) {
        if (configured > most) {
            LOG.warning(
                    () -> property + " is " + configured + "; the node uses " + most + ", the maximum with " + with);
        }
        return Math.min(configured, most);
    }

    private int number(String property, int defaultValue, int min, int max) {
        return (int) number(property, (long) defaultValue, min, max);
    }

    private long number(String property, long defaultValue, long min, long max) {
        Optional<String> configured = value(property);
        changed.remove(property, Long.toString(defaultValue));
        return configured
                .map(value -> number(property, value.strip(), "a whole number", min, max))
                .orElse(defaultValue);
    }

    static long number(String property, String value, String what, long min, long max) {
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Text that is not a number gets the same message as a number out of range.
        }
        throw new ConfigurationException(property, value, what + " from " + min + " to " + max);
    }
}
