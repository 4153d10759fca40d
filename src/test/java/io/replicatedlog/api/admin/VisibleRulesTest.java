package io.replicatedlog.api.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.access.Rights;
import io.replicatedlog.policy.SampleRules;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VisibleRulesTest {

    private static final Map<String, String> SETTINGS = Map.of(
            "replicatedlog.protect", "audit:*,audit:acme,audit:globex",
            "replicatedlog.expire", "mail:acme-*=1y,failed:globex=2y");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log-reader:audit:acme          | audit:* audit:acme              | ''                              | true
            log-writer:audit:a*            | audit:* audit:acme              | ''                              | true
            log-eraser:mail:acme-1         | ''                              | mail:acme-*=1y                  | true
            log-reader:audit:acme2 staff   | audit:*                         | ''                              | true
            log-reader:audit               | ''                              | ''                              | true
            log-reader:f* log-writer:m*    | ''                              | mail:acme-*=1y                  | true
            log-consumer:globex            | ''                              | failed:globex=2y                | true
            log-consumer:acme              | ''                              | ''                              | true
            log-reader:*                   | audit:* audit:acme audit:globex | mail:acme-*=1y                  | true
            log-backup log-reader:orders   | audit:* audit:acme audit:globex | failed:globex=2y mail:acme-*=1y |
            """)
    void shouldShowOnlyTheRulesThatOverlapALimitedRole(String roles, String protect, String expire, Boolean filtered) {
        VisibleRules visible = new VisibleRules(SampleRules.of(SETTINGS), new Rights(Set.of(roles.split(" "))));

        assertThat(String.join(" ", visible.protect())).isEqualTo(protect);
        assertThat(String.join(" ", visible.expire())).isEqualTo(expire);
        assertThat(visible.filtered()).isEqualTo(filtered);
    }
}
