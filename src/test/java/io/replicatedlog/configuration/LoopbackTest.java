package io.replicatedlog.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.settings.Settings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LoopbackTest {

    private final Map<String, String> values = new HashMap<>();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "LOCALHOST.",
                "n1.localhost",
                "127.0.0.1",
                "127.3.2.1",
                "::1",
                "[::1]",
                "[0:0:0:0:0:0:0:1]"
            })
    void shouldKnowThisMachine(String host) {
        assertThat(Loopback.isHost(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "*",
                "0.0.0.0",
                "::",
                "[fd00::1]",
                "n1",
                "localhost.example",
                "mylocalhost",
                "127.0.0.1.example",
                "10.127.0.1"
            })
    void shouldTakeNoOtherNameForIt(String host) {
        assertThat(Loopback.isHost(host)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            HTTP_HOST                    | *
            HTTP_HOST                    | 192.0.2.1
            replicatedlog.advertised-url | http://n1:8080
            replicatedlog.nodes          | http://localhost:8080,http://n2:8080
            SECONDARY_URLS               | http://localhost:8081,http://n2:8080
            """)
    void shouldNeedADecisionForAnyOtherAddress(String name, String value) {
        values.put("replicatedlog.cluster-secret", "a-secret-of-the-cluster");
        values.put("replicatedlog.advertised-url", "http://localhost:8080");
        assertThatCode(this::check).doesNotThrowAnyException();

        values.put(name, value);
        assertThatThrownBy(this::check)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("CLIENT_AUTHENTICATION=jwt", "CLIENT_AUTHENTICATION=off");

        for (String decision : new String[] {"jwt", "off"}) {
            values.put("CLIENT_AUTHENTICATION", decision);
            assertThatCode(this::check).doesNotThrowAnyException();
        }
    }

    private void check() {
        Settings settings = name -> Optional.ofNullable(values.get(name));
        Loopback.check(settings, new NodeConfigReader(settings::get, 1 << 30, type -> false).read());
    }
}
