package io.replicatedlog.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An invalid value stops the node with one line that names the property, the value and what is allowed. */
class WrongConfigurationTest {

    private final Set<String> types = new HashSet<>();
    private final Map<String, String> values = new HashMap<>();

    /** @param wrong values, separated by spaces */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            APP_MODE                          | LEADER PRIMARY,SECONDARY 1 | PRIMARY or SECONDARY
            HTTP_PORT                         | -1                         | a whole number from 1 to 65535
            TLS                               | on ON true                 | --clean
            CLIENT_AUTHENTICATION             | JWT on true                | off or jwt
            TELEMETRY                         | on ON true                 | --clean
            replicatedlog.failover            | auto AUTOMATIC none true   | automatic or manual
            replicatedlog.roles-claim         | roles,groups               | the name of one claim
            replicatedlog.subject-roles       | a a=admin =log-admin       | SUBJECT=ROLE
            replicatedlog.subject-roles       | a=log-consumer a=log-reader:*x | SUBJECT=ROLE
            replicatedlog.revoked-file        | revoked.txt                | CLIENT_AUTHENTICATION=jwt
            replicatedlog.expire              | *=1d mail-* a=0d a=0w a=90 | PREFIX*=AGE
            replicatedlog.keep                | 90 0d 0w always -1d 7M 6m  | forever, or an age
            replicatedlog.create-log          | no off FALSE 0             | true or false
            replicatedlog.storage             | disk MEMORY                | file or memory
            replicatedlog.ingest-invalid      | KEEP true                  | refuse or keep
            replicatedlog.testing-api.enabled | yes TRUE 1                 | true or false
            replicatedlog.recovery-answers    | -1 1 all                   | a whole number from 0 to 0
            """)
    void shouldRefuseAnUnknownValue(String property, String wrong, String allowed) {
        for (String value : wrong.split(" ")) {
            refuses(property, value, allowed);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:8081",
                "secondary",
                "ftp://a:8081",
                "http://",
                "http://:8081",
                "http://a:0",
                "http://a:65536",
                "http://a:x",
                "http://a:8081/api",
                "http://a:8081//",
                "http://a:8081?x=1",
                "http://a:8081#x",
                "http://a b",
                "http://a:8081;http://b:8081",
                "\\\\a"
            })
    void shouldRefuseAnInvalidUrl(String value) {
        refuses("SECONDARY_URLS", value, "http:// or https://");
        refuses("replicatedlog.advertised-url", value, "http:// or https://");
    }

    /** Whichever setting a URL with a password is given to, also by mistake. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://hidden@a:8081",
                "http://name:hidden@a:8081",
                "name:hidden@a:8081",
                "http://a:8080,https://name:hidden,hidden@hidden/@b:8081"
            })
    void shouldNotShowThePasswordOfAUrl(String url) {
        NodeConfigReader all = new NodeConfigReader(name -> Optional.empty(), 512 << 20, type -> false);
        all.read();
        List<String> notRefused = List.of("replicatedlog.data-directory", "replicatedlog.tls");

        assertThat(all.names()).filteredOn(name -> !notRefused.contains(name)).allSatisfy(name -> {
            values.clear();
            values.put(name, url);
            assertThat(failure()).hasMessageNotContaining("hidden").hasNoCause();
        });
    }

    @Test
    void shouldNameTheInvalidUrlAmongSeveral() {
        values.put("SECONDARY_URLS", "http://a:8081,b:8082");

        assertThat(failure()).hasMessageContaining("\"b:8082\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://a:1,http://a:1", "http://a:1,http://b:1,http://a:1/", "http://a:1,HTTP://A:1"})
    void shouldRefuseADuplicateSecondary(String value) {
        refuses("SECONDARY_URLS", value, "each node once");
    }

    /** A node must find its own URL once in {@code replicatedlog.nodes}, and not among its secondaries. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicatedlog.nodes | http://n1:8080,http://n2:8080/,http://n1:8080 | each node once
            replicatedlog.nodes | http://n1:8080,HTTP://N1:8080/                | each node once
            replicatedlog.nodes | http://n2:8080,http://n3:8080                 | own URL in it, which is http://n1:8080
            replicatedlog.nodes | http://n1:8081,http://n2:8080                 | own URL in it, which is http://n1:8080
            replicatedlog.nodes | https://n1:8080                               | replicatedlog.advertised-url
            SECONDARY_URLS      | http://n1:8080                                | not this one, which is http://n1:8080
            SECONDARY_URLS      | http://n2:8080,HTTP://N1:8080/                | not this one, which is http://n1:8080
            """)
    void shouldRefuseNodesThatDoNotFitTheUrlOfThisOne(String property, String value, String allowed) {
        values.put("replicatedlog.advertised-url", "http://n1:8080");

        refuses(property, value, allowed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1:8080", "http://n1:8080,n2:8080", "http://n1:8080/api", "http://n1:8080;http://n2:8080"})
    void shouldRefuseInvalidUrlsOfNodes(String value) {
        values.put("replicatedlog.advertised-url", "http://n1:8080");
        values.put("replicatedlog.nodes", value);

        assertThat(failure())
                .hasMessageStartingWith("replicatedlog.nodes is \"")
                .hasMessageContaining("http:// or https://");
    }

    @ParameterizedTest
    @CsvSource({
        "APP_MODE, PRIMARY",
        "APP_MODE, SECONDARY",
        "SECONDARY_URLS, http://n2:8080",
    })
    void shouldRefuseBothFormsOfACluster(String property, String value) {
        values.put("replicatedlog.advertised-url", "http://n1:8080");
        values.put("replicatedlog.nodes", "http://n1:8080,http://n2:8080");

        refuses(property, value, "replicatedlog.nodes is set");
    }

    /** Nodes that forget their votes must not vote, so the setting is refused instead of ignored. */
    @ParameterizedTest
    @ValueSource(strings = {"automatic", "manual"})
    void shouldRefuseAnyFailoverWithALogInMemory(String value) {
        values.put("replicatedlog.storage", "memory");

        refuses("replicatedlog.failover", value, "replicatedlog.storage=memory");
    }

    /** Secondaries would start elections although their primary works. */
    @Test
    void shouldRefuseAnIdleProbeAboveTheElectionTimeout() {
        values.put("replicatedlog.election-timeout-ms", "4000");

        refuses("replicatedlog.idle-probe-ms", "4001", "a whole number from 10 to 4000");
    }

    @Test
    void shouldCountTheNodesOfTheListOnEveryNode() {
        values.put("replicatedlog.advertised-url", "http://n2:8080");
        values.put("replicatedlog.nodes", "http://n1:8080,http://n2:8080,http://n3:8080");

        refuses("replicatedlog.quorum", "4", "from 1 to 3");
        refuses("replicatedlog.default-write-concern", "4", "from 1 to 3");
        refuses("replicatedlog.recovery-answers", "3", "from 0 to 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "4", "-1", "most", "2.0", "99999999999999999999", "4294967297"})
    void shouldRefuseAnInvalidNumberOfNodes(String value) {
        values.put("SECONDARY_URLS", "http://a:1,http://b:1");

        refuses("replicatedlog.quorum", value, "\"majority\" or a number of nodes from 1 to 3");
        refuses("replicatedlog.default-write-concern", value, "\"majority\", \"all\" or a number of nodes from 1 to 3");
    }

    @ParameterizedTest
    @CsvSource({
        "replicatedlog.quorum, 0",
        "replicatedlog.quorum, all",
        "replicatedlog.quorum, MAJORITY",
        "replicatedlog.default-write-concern, -1",
        "replicatedlog.default-write-concern, ALL"
    })
    void shouldRefuseAnInvalidNumberOfNodesOnASecondary(String property, String value) {
        values.put("APP_MODE", "SECONDARY");

        refuses(property, value, "number of nodes");
    }

    @ParameterizedTest
    @CsvSource({
        "REQUEST_TIMEOUT_MILLISECONDS, 10, 600000",
        "HEALTHCHECK_PERIOD_MILLISECOND, 10, 600000",
        "HTTP_PORT, 1, 65535",
        "replicatedlog.max-message-bytes, 1, 33554432",
        "replicatedlog.max-log-bytes, 1, 805306368",
        "replicatedlog.max-waiting-appends, 1, 10000000",
        "replicatedlog.max-wait-ms, 1, 2147483647",
        "replicatedlog.max-batch-entries, 1, 1000000",
        "replicatedlog.max-held-back-entries, 0, 1000000",
        "replicatedlog.max-held-back-bytes, 0, 1073741824",
        "replicatedlog.backoff-base-ms, 1, 60000",
        "replicatedlog.backoff-cap-ms, 50, 600000",
        "replicatedlog.max-forwarded, 1, 1000000",
        "replicatedlog.election-timeout-ms, 50, 600000",
        "replicatedlog.retention-bytes, 4096, 2305843009213693951",
        "replicatedlog.idle-probe-ms, 10, 1500"
    })
    void shouldRefuseANumberOutOfItsRangeAndAcceptBothEnds(String property, long min, long max) {
        String allowed = "a whole number from " + min + " to " + max;
        for (String end : new String[] {String.valueOf(min), String.valueOf(max)}) {
            values.put(property, end);
            assertThat(read()).isNotNull();
        }

        refuses(property, String.valueOf(min - 1), allowed);
        refuses(property, max == Long.MAX_VALUE ? "9223372036854775808" : String.valueOf(max + 1), allowed);
        for (String wrong : new String[] {"x", "1.5", "1e3", "1_000", "0x10", "-1", "99999999999999999999", "5s"}) {
            refuses(property, wrong, allowed);
        }
    }

    /** Nodes must be able to receive and replicate every allowed message. */
    @Test
    void shouldRefuseRequestsSmallerThanTheLargestMessage() {
        values.put("replicatedlog.max-message-bytes", "1000");
        refuses("replicatedlog.max-request-bytes", "1000", "a whole number from ");

        values.put("replicatedlog.max-request-bytes", "200000");
        assertThat(read().bounds().maxRequestBytes()).isEqualTo(200_000);
        refuses("replicatedlog.max-batch-bytes", "33554433", "a whole number from 1 to 33554432");
        refuses("replicatedlog.max-batch-bytes", "0", "a whole number from 1 to ");
    }

    @Test
    void shouldRefuseABackoffCapBelowItsBase() {
        values.put("replicatedlog.backoff-base-ms", "100");

        refuses("replicatedlog.backoff-cap-ms", "99", "from 100 to");
    }

    @Test
    void shouldRefuseABlankDataDirectory() {
        values.put("replicatedlog.data-directory", " ");

        assertThat(failure()).hasMessage("replicatedlog.data-directory is \"\"; allowed: the path of a directory");
    }

    @Test
    void shouldReportAnyValueInOneLine() {
        values.put("APP_MODE", "PRI\nMARY\r\nONE");

        assertThat(failure().getMessage().lines()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "short",
                "with a space in it",
                "sixteen-letters-ä",
                "sixteen-letters-a,",
                "a-good-secret-one,short"
            })
    void shouldRefuseAnInvalidSecretWithoutShowingIt(String value) {
        values.put("replicatedlog.cluster-secret", value);

        assertThat(failure())
                .hasMessageStartingWith("replicatedlog.cluster-secret is wrong")
                .hasMessageContaining("16");
        if (!value.isEmpty()) {
            assertThat(failure().getMessage()).doesNotContain(value);
        }
    }

    @Test
    void shouldRefuseTracesWithoutTheServerFeature() {
        values.put("replicatedlog.telemetry", "on");

        assertThat(failure()).hasMessageStartingWith("TELEMETRY is \"off\"");
    }

    @ParameterizedTest
    @CsvSource({"SECONDARY_URLS, http://a", "replicatedlog.advertised-url, http://a"})
    void shouldRefuseUnencryptedUrlsWithTls(String property, String value) {
        types.add("com.ibm.websphere.ssl.JSSEHelper");
        values.put("TLS", "on");
        values.put("replicatedlog.tls", "on");
        if (property.equals("replicatedlog.advertised-url")) {
            values.put("HTTP_PORT", "-1");
        }

        refuses(property, value, "https://");
    }

    @Test
    void shouldRefuseClientAuthenticationWithoutAClusterSecret() {
        refuses("CLIENT_AUTHENTICATION", "jwt", "together with replicatedlog.cluster-secret");
    }

    @Test
    void shouldRefuseToForbidANewLogInMemory() {
        values.put("replicatedlog.storage", "memory");

        refuses("replicatedlog.create-log", "false", "true with replicatedlog.storage=memory");
    }

    private void refuses(String property, String value, String allowed) {
        values.put(property, value);

        assertThat(failure())
                .as("%s=%s", property, value)
                .isNotNull()
                .hasMessageStartingWith(property + " is \"" + value + "\"; allowed: ")
                .hasMessageContaining(allowed);
        values.remove(property);
    }

    private ConfigurationException failure() {
        return catchThrowableOfType(ConfigurationException.class, this::read);
    }

    private NodeConfig read() {
        return new NodeConfigReader(name -> Optional.ofNullable(values.get(name)), 1 << 30, types::contains).read();
    }
}
