package io.replicatedlog.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.access.Rights;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HiddenNamesTest {

    private static final String METRICS = """
            # HELP replicatedlog_consumer_position The consumer has handled its entries below this offset
            replicatedlog_consumer_position{consumer="acme",mp_scope="application",} 7.0
            replicatedlog_consumer_position{consumer="globex",mp_scope="application",} 8.0
            replicatedlog_consumer_owner{consumer="acme",mp_scope="application",owner="host-a",} 1.0
            replicatedlog_consumer_owner{consumer="globex",mp_scope="application",owner="host-g",} 1.0
            replicatedlog_token_remaining_seconds{mp_scope="application",name="x\\",consumer=\\"acme\\",alice",} 9.0
            gc_total{mp_scope="base",name="Copy",} 3.0
            """;

    private final HiddenNames names = new HiddenNames();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            none                  | Copy
            log-reader:*          | Copy
            log-writer            | Copy
            log-consumer:acme     | Copy acme host-a
            log-reader:consumer:* | Copy acme host-a globex host-g alice
            log-reader            | Copy acme host-a globex host-g alice
            """)
    void shouldShowOnlyTheNamesThatARoleMayRead(String role, String shown) {
        String text = names.hide(METRICS, new Rights(Set.of(role)));

        assertThat(Stream.of("Copy", "acme", "host-a", "globex", "host-g", "alice")
                        .filter(text::contains))
                .containsExactly(shown.split(" "));
    }

    @Test
    void shouldKeepEachSeriesUnderALastingPseudonym() {
        String text = names.hide(METRICS, new Rights(Set.of()));

        assertThat(text.lines().map(line -> line.replaceAll(" [\\d.]+$", "")))
                .hasSize(7)
                .doesNotHaveDuplicates();
        assertThat(text)
                .containsPattern("position\\{consumer=\"needs-token-\\w{12}\",mp_scope=\"application\",} 8.0\n")
                .isEqualTo(names.hide(METRICS, new Rights(Set.of())))
                .isNotEqualTo(new HiddenNames().hide(METRICS, new Rights(Set.of())));
    }
}
