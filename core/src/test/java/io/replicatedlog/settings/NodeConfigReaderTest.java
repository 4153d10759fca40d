package io.replicatedlog.settings;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.runtime.LogLines;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.logging.Level;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Valid configurations and their meaning. */
class NodeConfigReaderTest {

    /** The types that the runtime offers to applications. */
    private final Set<String> types = new HashSet<>();

    private long heapBytes = 1 << 30;

    private static final String TWO_SECONDARIES = "http://a:8081,http://b:8082";
    private static final String NODES = "http://n1:8080,http://n2:8080,http://n3:8080";

    @ParameterizedTest
    @ValueSource(strings = {"log-eraser", "log-eraser:customer-*", "log-trimmer", "log-backup", "log-consumer:billing"})
    void shouldGrantASubjectEachKindOfRole(String role) {
        assertThat(read("replicatedlog.subject-roles", "a=" + role)
                        .access()
                        .roles()
                        .bySubject()
                        .get("a"))
                .containsExactly(role);
    }

    @Test
    void shouldCreateALogOfASingleNodeByDefault() {
        NodeConfig config = read();

        assertThat(config.createsLog()).isTrue();
        assertThat(config.members()).containsExactly(config.url());
        assertThat(config.isAlone()).isTrue();
        assertThat(config.quorum()).isEmpty();
        assertThat(config.defaultWriteConcern()).isEqualTo("majority");
        assertThat(config.heartbeatPeriodMs()).isEqualTo(500);
        assertThat(config.testingApi()).isFalse();
        assertThat(config.url().getPort()).isEqualTo(8080);
        assertThat(config.electionTimeoutMs()).isEqualTo(1_000);
        assertThat(config.recoveryAnswers()).isEmpty();
        assertThat(config.access())
                .isEqualTo(new NodeConfig.Access(
                        false, false, true, Optional.empty(), RoleSettings.DEFAULT, Optional.empty()));
    }

    @Test
    void shouldHaveDefaultsThatFitTogether() {
        NodeConfig config = read();
        NodeConfig.Bounds bounds = config.bounds();

        assertThat(config.requestTimeoutMs()).isPositive();
        assertThat(bounds.maxRequestBytes())
                .as("the largest message, each byte escaped")
                .isGreaterThan(6 * bounds.maxMessageBytes());
        assertThat(bounds.maxBatchBytes()).isLessThan(bounds.maxRequestBytes());
        assertThat(bounds.backoffCapMs()).isGreaterThanOrEqualTo(bounds.backoffBaseMs());
        assertThat(bounds.maxWaitingAppends()).as("10,000 clients wait").isGreaterThanOrEqualTo(10_000);
        assertThat(config.storage().directory())
                .as("files, unless configured otherwise")
                .isPresent();
        assertThat(config.storage().maxLogBytes())
                .isBetween(bounds.maxMessageBytes() + 1L, Runtime.getRuntime().maxMemory());
    }

    @ParameterizedTest
    @CsvSource({"PRIMARY,true", "SECONDARY,false", "secondary,false", "' Primary ',true"})
    void shouldCreateTheLogOnTheConfiguredPrimary(String value, boolean createsLog) {
        assertThat(read("APP_MODE", value).createsLog()).isEqualTo(createsLog);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://n1:8080", "http://n2:8080", "http://n3:8080"})
    void shouldCreateTheLogOnTheFirstNodeOfTheList(String self) {
        NodeConfig config = read("replicatedlog.nodes", NODES, "replicatedlog.advertised-url", self);

        assertThat(config.url()).isEqualTo(URI.create(self));
        assertThat(config.members())
                .containsExactly(
                        URI.create("http://n1:8080"), URI.create("http://n2:8080"), URI.create("http://n3:8080"));
        assertThat(config.createsLog()).isEqualTo(self.equals("http://n1:8080"));
        assertThat(config.isAlone()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " http://n1:8080 , http://n2:8080 ",
                "http://n1:8080/,http://n2:8080/",
                ",http://n1:8080,,http://n2:8080,",
                "HTTP://N1:8080,http://n2:8080"
            })
    void shouldFindItsOwnUrlInAnySpelling(String nodes) {
        NodeConfig config = read("replicatedlog.nodes", nodes, "replicatedlog.advertised-url", "http://n1:8080/");

        assertThat(config.members()).hasSize(2).first().isEqualTo(config.url());
        assertThat(config.createsLog()).isTrue();
    }

    @Test
    void shouldBeAloneIfItIsTheOnlyNode() {
        assertThat(read("replicatedlog.nodes", "http://n1:8080", "replicatedlog.advertised-url", "http://n1:8080")
                        .isAlone())
                .isTrue();
    }

    @Test
    void shouldAcceptEitherFormOfAClusterIfTheOtherIsEmpty() {
        NodeConfig nodes = read(
                "replicatedlog.nodes", NODES,
                "replicatedlog.advertised-url", "http://n2:8080",
                "APP_MODE", "",
                "SECONDARY_URLS", "");
        assertThat(nodes.members()).hasSize(3);
        assertThat(nodes.createsLog()).isFalse();

        NodeConfig secondaries = read("SECONDARY_URLS", TWO_SECONDARIES, "replicatedlog.nodes", "");
        assertThat(secondaries.members()).hasSize(3);
        assertThat(secondaries.createsLog()).isTrue();
    }

    /** Nodes that forget their votes must not vote. */
    @ParameterizedTest
    @CsvSource({"file, '', AUTOMATIC", "file, ' automatic ', AUTOMATIC", "file, manual, MANUAL", "memory, '', NONE"})
    void shouldReadTheFailover(String storage, String failover, NodeConfig.Failover expected) {
        assertThat(read("replicatedlog.storage", storage, "replicatedlog.failover", failover)
                        .failover())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "true, true", "false, false"})
    void shouldReplaceASlowPrimaryUnlessThatIsTurnedOff(String value, boolean expected) {
        assertThat(read("replicatedlog.replace-slow-primary", value).replacesSlowPrimary())
                .isEqualTo(expected);
    }

    /** @param urls separated by spaces */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ' http://a:8081 , http://b:8082 '    | http://a:8081 http://b:8082
            http://a:8081/,http://b:8082/        | http://a:8081 http://b:8082
            ,http://a:8081,,http://b:8082,       | http://a:8081 http://b:8082
            http://localhost                     | http://localhost
            https://secondary-1.example.org:9443 | https://secondary-1.example.org:9443
            http://127.0.0.1:8081                | http://127.0.0.1:8081
            http://[::1]:8081                    | http://[::1]:8081
            HTTP://A:1                           | HTTP://A:1
            ''                                   | ''
            ' , ,'                               | ''
            """)
    void shouldReadTheSecondaries(String value, String urls) {
        NodeConfig config = read("SECONDARY_URLS", value);

        assertThat(config.members()).first().isEqualTo(config.url());
        assertThat(config.members().stream().skip(1).map(URI::toString).collect(joining(" ")))
                .isEqualTo(urls);
    }

    @Test
    void shouldHaveNoConfiguredMembersOnASecondary() {
        NodeConfig config = read("APP_MODE", "SECONDARY", "SECONDARY_URLS", TWO_SECONDARIES);

        assertThat(config.members()).isEmpty();
        assertThat(config.isAlone()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"majority,2", "1,1", "2,2", "3,3", "' 3 ',3"})
    void shouldReadTheQuorum(String value, int required) {
        NodeConfig config = read("SECONDARY_URLS", TWO_SECONDARIES, "replicatedlog.quorum", value);

        assertThat(Quorum.of(config.members().size(), config.quorum())).isEqualTo(new Quorum(3, required));
    }

    @ParameterizedTest
    @CsvSource({"majority,majority", "all,all", "1,1", "3,3", "' 2 ',2", "+2,2", "0000000003,3", "\u0662,2"})
    void shouldNormalizeTheDefaultWriteConcern(String value, String expected) {
        assertThat(read("SECONDARY_URLS", TWO_SECONDARIES, "replicatedlog.default-write-concern", value)
                        .defaultWriteConcern())
                .isEqualTo(expected);
    }

    /** All nodes may use the same environment variables. */
    @Test
    void shouldAcceptNumbersOfNodesOnASecondary() {
        NodeConfig config =
                read("APP_MODE", "SECONDARY", "replicatedlog.quorum", "2", "replicatedlog.default-write-concern", "3");

        assertThat(config.quorum()).hasValue(2);
        assertThat(config.defaultWriteConcern()).isEqualTo("3");
    }

    @Test
    void shouldReadNumbersAndSwitches() {
        NodeConfig config = read(
                "REQUEST_TIMEOUT_MILLISECONDS", "1500",
                "HEALTHCHECK_PERIOD_MILLISECOND", " 250 ",
                "replicatedlog.testing-api.enabled", "true",
                "replicatedlog.storage", "memory",
                "replicatedlog.max-log-bytes", "805306368",
                "replicatedlog.max-held-back-entries", "0",
                "replicatedlog.max-forwarded", "7",
                "SECONDARY_URLS", TWO_SECONDARIES,
                "replicatedlog.recovery-answers", "2",
                "TELEMETRY", "on",
                "replicatedlog.telemetry", "on");

        assertThat(config.requestTimeoutMs()).isEqualTo(1_500);
        assertThat(config.heartbeatPeriodMs()).isEqualTo(250);
        assertThat(config.testingApi()).isTrue();
        assertThat(config.storage().maxLogBytes()).isEqualTo(805_306_368L);
        assertThat(config.bounds().maxHeldBackEntries()).isZero();
        assertThat(config.bounds().maxForwarded()).isEqualTo(7);
        assertThat(config.recoveryAnswers()).hasValue(2);
    }

    /** The settings are passed by position, and many have the same type and default. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            replicatedlog.election-timeout-ms,    electionTimeoutMs,  70001
            REQUEST_TIMEOUT_MILLISECONDS,         requestTimeoutMs,   70001
            HEALTHCHECK_PERIOD_MILLISECOND,       heartbeatPeriodMs,  70001
            replicatedlog.max-log-bytes,          maxLogBytes,        70001
            replicatedlog.segment-bytes,          segmentBytes,       70001
            replicatedlog.disk-reserve-bytes,     reserveBytes,       70001
            replicatedlog.disk-timeout-ms,        diskTimeoutMs,      70001
            replicatedlog.scrub-period-ms,        Scrub[periodMs,     70001
            replicatedlog.scrub-bytes-per-second, 'Scrub[periodMs=86400000, bytesPerSecond', 70001
            replicatedlog.erase-period-ms,        Erase[periodMs,     70001
            replicatedlog.erase-bytes-per-second, 'Erase[periodMs=300000, bytesPerSecond', 70001
            replicatedlog.max-message-bytes,      maxMessageBytes,    70001
            replicatedlog.max-request-bytes,      maxRequestBytes,    7000001
            replicatedlog.max-waiting-appends,    maxWaitingAppends,  70001
            replicatedlog.max-forwarded,          maxForwarded,       70001
            replicatedlog.max-wait-ms,            maxWaitMs,          70001
            replicatedlog.max-batch-entries,      maxBatchEntries,    70001
            replicatedlog.max-batch-bytes,        maxBatchBytes,      70001
            replicatedlog.max-held-back-entries,  maxHeldBackEntries, 70001
            replicatedlog.max-held-back-bytes,    maxHeldBackBytes,   70001
            replicatedlog.backoff-base-ms,        backoffBaseMs,      71
            replicatedlog.backoff-cap-ms,         backoffCapMs,       70001
            replicatedlog.idle-probe-ms,          idleProbeMs,        71
            replicatedlog.idempotency-entries,    idempotencyEntries, 70001
            replicatedlog.idempotency-ms,         idempotencyMs,      70001
            replicatedlog.max-readers,            maxReaders,         70001
            replicatedlog.max-read-wait-ms,       maxReadWaitMs,      70001
            replicatedlog.max-subscribers,        maxSubscribers,     70001
            replicatedlog.max-streams,            maxStreams,         70001
            HTTP_MAX_CONNECTIONS,                 maxConnections,     70001
            replicatedlog.channels,               usesChannels,       off
            """)
    void shouldPutEachSettingIntoItsOwnField(String name, String field, String value) {
        String shown = "=" + value.replace("off", "false");

        assertThat(read(name, value).toString()).containsPattern(Pattern.quote(field + shown) + "\\b");
        assertThat(read().toString()).doesNotContainPattern(Pattern.quote(field + shown) + "\\b");
    }

    @Test
    void shouldReadTheStorageOfTheLog() {
        assertThat(read("replicatedlog.data-directory", "/var/lib/log/../data")
                        .storage()
                        .directory())
                .contains(Path.of("/var/lib/data"));
        assertThat(read().storage().directory()).contains(Path.of("data").toAbsolutePath());
        assertThat(read("replicatedlog.storage", "memory", "replicatedlog.data-directory", "/data")
                        .storage()
                        .directory())
                .isEmpty();
        StorageConfig small = read("replicatedlog.segment-bytes", "4096", "replicatedlog.disk-reserve-bytes", "0")
                .storage();
        assertThat(small.segmentBytes()).isEqualTo(4_096);
        assertThat(small.reserveBytes()).isZero();
        assertThat(small.rules().rules()).isEmpty();
        StorageConfig kept = read("replicatedlog.retention-bytes", "5000", "replicatedlog.retention", "60s")
                .storage();
        assertThat(kept.rules().rules()).containsExactly(Rule.parse("retention 60s"), Rule.ofBytes(5_000));
    }

    @Test
    void shouldDeriveOtherLimitsFromTheLargestMessage() {
        for (String size : List.of("1", "1000", "33554432")) {
            NodeConfig.Bounds bounds =
                    read("replicatedlog.max-message-bytes", size).bounds();

            assertThat(bounds.maxRequestBytes()).isGreaterThan(bounds.maxMessageBytes() + 100_000);
            assertThat(bounds.maxBatchBytes()).isBetween(1, bounds.maxRequestBytes());
        }
    }

    /** Stored entries may be larger than the limit that is configured now. */
    @Test
    void shouldAcceptLargerBatchesThanRequests() {
        NodeConfig.Bounds bounds = read(
                        "replicatedlog.max-message-bytes", "1000", "replicatedlog.max-batch-bytes", "1048576")
                .bounds();

        assertThat(bounds.maxBatchBytes()).isEqualTo(1_048_576).isGreaterThan(bounds.maxRequestBytes());
    }

    /**
     * A secondary starts an election after one election time-out without a call. The primary checks for idle
     * connections eight times in that period; heartbeats and slow requests must not prolong the silence.
     */
    @ParameterizedTest
    @CsvSource({
        // election time-out, idle probe, heartbeat period, request time-out, effective idle probe
        "1500,     ,    500,   2000,   375",
        "1500,  562,    500,   2000,   562",
        "1500,  563,    500,   2000,   562",
        "1500, 1500,    500,   2000,   562",
        "1500, 1500, 600000, 600000,   562",
        "3000, 3000,    500,   2000,  1125",
        "  50,     ,     10,     10,    12",
        "  50,   50, 600000, 600000,    18",
        "600000,     ,  500,   2000, 150000",
        "600000, 600000, 10,     10, 225000"
    })
    void shouldCapTheIdleProbeBelowTheElectionTimeout(
            int electionMs, String probeMs, String periodMs, String requestMs, int used) {
        NodeConfig config = read(
                "replicatedlog.election-timeout-ms",
                String.valueOf(electionMs),
                "replicatedlog.idle-probe-ms",
                probeMs == null ? "" : probeMs,
                "HEALTHCHECK_PERIOD_MILLISECOND",
                periodMs,
                "REQUEST_TIMEOUT_MILLISECONDS",
                requestMs);

        assertThat(config.electionTimeoutMs()).isEqualTo(electionMs);
        assertThat(config.bounds().idleProbeMs()).isEqualTo(used).isLessThan(electionMs / 2);
        assertThat(used + electionMs / 8).as("the longest silence").isLessThanOrEqualTo(electionMs / 2);
    }

    @Test
    void shouldLogThatItUsesAnotherIdleProbe() {
        try (LogLines lines = new LogLines(NodeConfigReader.class)) {
            read("replicatedlog.idle-probe-ms", "1500");

            assertThat(lines.at(Level.WARNING))
                    .singleElement()
                    .asString()
                    .contains("replicatedlog.idle-probe-ms", "375");
        }
    }

    /** One request within the limits must not end the process. */
    @ParameterizedTest
    @CsvSource({
        // heap in MiB, configured, effective
        "256, max-message-bytes, 4194303, 4194303",
        "256, max-message-bytes, 4194304, 4194303",
        "256, max-message-bytes, 33554432, 4194303",
        "512, max-message-bytes, 33554432, 33550336",
        "1024, max-message-bytes, 33554432, 33554432",
        "512, max-request-bytes, 134217728, 134217728",
        "512, max-request-bytes, 200000000, 134217728"
    })
    void shouldCapSizesByTheHeapAndLogIt(int heapMib, String name, int configured, int used) {
        String property = "replicatedlog." + name;
        heapBytes = (long) heapMib << 20;
        try (LogLines lines = new LogLines(NodeConfigReader.class)) {
            NodeConfig.Bounds bounds =
                    read(property, String.valueOf(configured)).bounds();

            assertThat(name.equals("max-message-bytes") ? bounds.maxMessageBytes() : bounds.maxRequestBytes())
                    .isEqualTo(used);
            assertThat(bounds.maxRequestBytes())
                    .isGreaterThan(bounds.maxMessageBytes())
                    .isLessThanOrEqualTo((int) (heapBytes / 4));
            if (configured == used) {
                assertThat(lines.at(Level.WARNING)).isEmpty();
            } else {
                assertThat(lines.at(Level.WARNING))
                        .singleElement()
                        .asString()
                        .contains(property + " is " + configured + "; the node uses " + used);
            }
        }
    }

    @Test
    void shouldRaiseTheBackoffCapToItsBase() {
        assertThat(read("replicatedlog.backoff-base-ms", "5000").bounds().backoffCapMs())
                .isEqualTo(5_000);
    }

    @Test
    void shouldReadItsUrl() {
        assertThat(read("replicatedlog.advertised-url", " https://log.example.org/ ")
                        .url())
                .isEqualTo(URI.create("https://log.example.org"));
        assertThat(read("HTTP_PORT", "9090").url().getPort()).isEqualTo(9090);
    }

    @Test
    void shouldHaveAnHttpsUrlWithTls() {
        types.add("com.ibm.websphere.ssl.JSSEHelper");
        NodeConfig config = read("TLS", "on", "replicatedlog.tls", "on", "HTTPS_PORT", "9443");

        assertThat(config.access().tls()).isTrue();
        assertThat(config.url()).hasScheme("https").hasPort(9443);
    }

    @Test
    void shouldCallOtherNodesWithoutTlsOnlyIfThePlainPortIsSet() {
        types.add("com.ibm.websphere.ssl.JSSEHelper");
        String url = "replicatedlog.advertised-url";

        assertThatThrownBy(() -> read("TLS", "on", "replicatedlog.tls", "on", url, "http://n1:8080"))
                .hasMessageContaining("also set HTTP_PORT");
        assertThat(read("TLS", "on", "replicatedlog.tls", "on", url, "http://n1:8080", "HTTP_PORT", "8080")
                        .url())
                .hasScheme("http");
    }

    @Test
    void shouldBeLocalUntilClientAuthenticationIsDecided() {
        assertThat(read().url()).hasHost("localhost");
        assertThat(read("CLIENT_AUTHENTICATION", "").access().isLocalOnly()).isTrue();
        assertThat(read("CLIENT_AUTHENTICATION", "off").access().isLocalOnly()).isFalse();
    }

    @Test
    void shouldReadRolesBySubject() {
        NodeConfig config =
                read("replicatedlog.subject-roles", "a:b=log-reader, a:b = log-writer,CN=c=log-admin,d=log-writer:e:*");

        assertThat(config.access().roles().bySubject())
                .isEqualTo(Map.of(
                        "a:b",
                        Set.of("log-reader", "log-writer"),
                        "CN=c",
                        Set.of("log-admin"),
                        "d",
                        Set.of("log-writer:e:*")));
    }

    @Test
    void shouldTreatAnEmptyValueAsNotSet() {
        NodeConfig config = read("APP_MODE", "", "TLS", "", "HTTP_PORT", "", "replicatedlog.quorum", "");

        assertThat(config.createsLog()).isTrue();
        assertThat(config.access().tls()).isFalse();
        assertThat(config.url()).hasPort(8080);
    }

    @Test
    void shouldReadClientAuthenticationAndTheClusterSecret() {
        String secret = "a-secret-of-the-cluster";
        NodeConfig config = read("CLIENT_AUTHENTICATION", "jwt", "replicatedlog.cluster-secret", secret);

        assertThat(config.access().clientAuthentication()).isTrue();
        assertThat(config.access().clusterSecret()).isPresent();
        assertThat(config.toString()).doesNotContain(secret);
    }

    @Test
    void shouldListOnlyChangedSettingsAndHideTheSecret() {
        Map<String, String> values = Map.of(
                "HTTP_PORT", "8080",
                "TLS", "off",
                "replicatedlog.failover", "automatic",
                "replicatedlog.max-readers", "10000",
                "replicatedlog.keep", "",
                "replicatedlog.max-subscribers", " 7\r\n",
                "replicatedlog.retention", "30d",
                "replicatedlog.cluster-secret", "0123456789abcdef");
        NodeConfigReader reader =
                new NodeConfigReader(name -> Optional.ofNullable(values.get(name)), heapBytes, types::contains);

        reader.read();

        assertThat(reader.changedSettings())
                .isEqualTo(
                        "replicatedlog.cluster-secret=*** replicatedlog.max-subscribers=7 replicatedlog.retention=30d");
    }

    private NodeConfig read(String... namesAndValues) {
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            values.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return new NodeConfigReader(name -> Optional.ofNullable(values.get(name)), heapBytes, types::contains).read();
    }
}
