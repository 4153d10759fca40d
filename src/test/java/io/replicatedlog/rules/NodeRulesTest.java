package io.replicatedlog.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Member;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.time.ManualTime;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeRulesTest {

    private static final Member OTHER = new Member(URI.create("http://n2:8080"));
    private static final long LAG_MS = 90_000;

    private final ManualTime time = new ManualTime();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            keep=90d create-log=false | keep=2160h create-log=false | ''
            create-log=true           | ''                          | ''
            retention=1h              | retention=3600s             | ''
            retention=1h              | retention=2h                | retention
            retention-bytes=5000      | retention-bytes=6000        | retention
            protect=a                 | protect=a*                  | protect
            expire=a=1d               | expire=a=2d                 | expire
            expire=a=1d               | expire=b=1d                 | expire
            keep=90d                  | keep=forever                | keep
            keep=90d create-log=false | ''                          | keep create-log
            ''                        | keep=90d create-log=false   | keep create-log
            """)
    void shouldCompareTheGuards(String own, String theirs, String kinds) {
        assertThat(String.join(" ", compare(node(own), node(theirs).own()))).isEqualTo(kinds);
    }

    @Test
    void shouldNameANodeWithOtherKeysOrWithoutTokensButNotOneThatWaitsForItsKeys() {
        NodeRules primary = withKeys(node(""), "new", 0);

        assertThat(compare(primary, withKeys(node(""), "old", 0).own())).containsExactly("keys");
        assertThat(compare(primary, node("").own())).containsExactly("keys");
        assertThat(compare(primary, withKeys(node(""), null, 0).own())).isEmpty();
        assertThat(compare(primary, primary.own())).isEmpty();
    }

    @Test
    void shouldGiveNodesTimeToFetchEachChangeOfAnIssuersKeys() {
        NodeRules primary = withKeys(node(""), "new", LAG_MS);
        Map<String, String> behind = withKeys(node(""), "old", LAG_MS).own();
        for (int change = 0; change < 2; change++) {
            assertThat(compare(primary, primary.own())).isEmpty();
            assertThat(compare(primary, behind)).isEmpty();
            time.advance(LAG_MS - 1);
            assertThat(compare(primary, behind)).isEmpty();
        }

        time.advance(1);

        assertThat(compare(primary, behind)).containsExactly("keys");
    }

    private static List<String> compare(NodeRules primary, Map<String, String> reported) {
        primary.heard(OTHER, reported);
        return primary.differences(OTHER);
    }

    private static NodeRules withKeys(NodeRules node, String keys, long lagMs) {
        node.followKeys(() -> Optional.ofNullable(keys), lagMs);
        return node;
    }

    private NodeRules node(String settings) {
        Map<String, String> values = Stream.of(settings.split(" "))
                .filter(setting -> !setting.isEmpty())
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(pair -> "replicatedlog." + pair[0], pair -> pair[1]));
        return new NodeRules(
                new NodeConfigReader(name -> Optional.ofNullable(values.get(name)), 1 << 30, type -> false).read(),
                time);
    }
}
