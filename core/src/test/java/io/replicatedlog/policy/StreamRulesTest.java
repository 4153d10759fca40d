package io.replicatedlog.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.syntax.StreamPattern;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamRulesTest {

    private static StreamRules rules(String protect, String expire) {
        Map<String, String> settings = Map.of("replicatedlog.protect", protect, "replicatedlog.expire", expire);
        return SampleRules.of(settings).streams();
    }

    /** Exactly one selection has a stream that expires, and none has any other stream. */
    @Test
    void shouldExpireByTheMostSpecificRuleUnlessThatIsWiderThanAProtection() {
        Seeds.each(200, random -> {
            List<String> protect = Stream.generate(() -> pattern(random))
                    .limit(random.nextInt(3))
                    .toList();
            List<String> expire =
                    Stream.generate(() -> pattern(random)).limit(3).toList();
            StreamRules rules = rules(
                    String.join(",", protect),
                    expire.stream().map(rule -> rule + "=1d").collect(Collectors.joining(",")));
            List<String> selections = rules.selections().toList();
            for (int i = 0; i < 30; i++) {
                String stream = name(random);
                Optional<String> rule = expire.stream()
                        .filter(one -> StreamPattern.of(one).covers(stream))
                        .max(Comparator.comparing(one -> one.endsWith("*") ? one.length() : Integer.MAX_VALUE))
                        .filter(one -> protect.stream()
                                .allMatch(other -> !StreamPattern.of(other).covers(stream)
                                        || StreamPattern.of(other).includes(StreamPattern.of(one))));

                assertThat(rules.selectionOf(stream)
                                .flatMap(rules::ruleOf)
                                .map(found -> found.streams().toString()))
                        .as("%s with %s", stream, rules)
                        .isEqualTo(rule);
                assertThat(selections.stream()
                                .filter(one -> StreamPattern.of(one).covers(stream))
                                .toList())
                        .isEqualTo(rules.selectionOf(stream).stream().toList());
            }
        });
    }

    @Test
    void shouldDivideARuleIntoValidSelectionsWithoutThePositionsOfConsumers() {
        assertThat(rules("consumers", "consumer*=1d").selections())
                .map(StreamPattern::of)
                .isNotEmpty()
                .allMatch(StreamPattern::isValid)
                .noneMatch(selection -> selection.covers("consumer:billing"));
    }

    private static String name(Random random) {
        String start = List.of("c", "c", "consumer", "consumer:").get(random.nextInt(4));
        return start
                + random.ints(random.nextInt(4), 0, 3)
                        .mapToObj(i -> "ab:".substring(i, i + 1))
                        .collect(Collectors.joining());
    }

    private static String pattern(Random random) {
        return name(random) + (random.nextInt(4) == 0 ? "" : "*");
    }

    @ParameterizedTest
    @CsvSource({"1y, 366", "4y, 1461", "7y, 2557", "90d, 90", "6mo, 184", "2w, 14"})
    void shouldNeverTakeAnAgeForShorterThanTheCalendar(String age, int days) {
        assertThat(rules("", "a=" + age).expire().get(0).age().ms())
                .isEqualTo(Duration.ofDays(days).toMillis());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "audit-* ledger|",
                "*-eu|",
                "audit-*=7y|",
                "failed:*|",
                "|a=0y",
                "|a=1000y",
                "|a=7 y",
                "|*=1d",
                "|a"
            })
    void shouldRefuseAWrongRule(String protect, String expire) {
        assertThatThrownBy(() -> rules(protect == null ? "" : protect, expire == null ? "" : expire))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(protect == null ? "expire" : "protect");
    }

    @Test
    void shouldRejectMinutesInEveryRule() {
        assertThatThrownBy(() -> rules("", "a=1d,mail-*=6m")).hasMessageContainingAll("mail-*=6m", "6mo", "360s");
    }

    @ParameterizedTest
    @CsvSource({"'a*=1d,a*=2d'", "'a*=2d,a*=1d'"})
    void shouldTakeTheShorterOfTwoRulesForTheSameStreams(String expire) {
        assertThat(rules("", expire).expire()).hasToString("[a*=1d]");
    }

    @Test
    void shouldProtectTheRecordsOfTrimsOnlyBesideKeep() {
        assertThat(kept("").protectionIn("log:trims")).isPresent();
        assertThat(rules("audit-*", "").protectionIn("log:trims")).isEmpty();
    }

    private static StreamRules kept(String expire) {
        Map<String, String> settings = Map.of(
                "replicatedlog.keep", "forever", "replicatedlog.protect", "audit-*", "replicatedlog.expire", expire);
        return SampleRules.of(settings).streams();
    }

    @Test
    void shouldNotDependOnHowTheRulesAreWritten() {
        assertThat(rules("b, a*,b", "x=1d , y*=2h").expiryText())
                .isEqualTo(rules("", "y* = 7200s,x=24h,").expiryText());
        assertThat(rules("b, a*,b", "").protect()).containsExactly("a*", "b");
    }

    @Test
    void shouldGiveWeeksAndMonthsTheFingerprintOfTheirDays() {
        assertThat(rules("", "a*=1w,ab*=6mo,b=1s").expiryText()).isEqualTo("[b=1000, ab*=15897600000, a*=604800000]");
    }
}
