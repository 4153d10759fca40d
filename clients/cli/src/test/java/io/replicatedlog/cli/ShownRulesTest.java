package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rules in {@code status} and {@code promote}. The primary itself names no difference. */
@Timeout(60)
class ShownRulesTest {

    private static final String GUARDS = ",'keep':'90d','createLog':false";

    private final StubNode primary = new StubNode();
    private final StubNode secondary = new StubNode();

    private Sandbox box;

    @BeforeEach
    void open(@TempDir Path folder) {
        box = new Sandbox(folder);
        box.url = primary.url();
    }

    @AfterEach
    void close() {
        box.close();
        primary.close();
        secondary.close();
    }

    @Test
    void shouldShowTheRulesOfThePrimary() {
        String rules = GUARDS + ",'protect':['a*','b'],'expire':['m*=1y'],'retention':{'bytes':5000,'ms':7000}";
        answer(rules, rules);

        assertThat(box.succeed("status")).doesNotContain("lacks").endsWith("""
                Protected streams: a*, b
                Expiry: m*=1y
                Retention: 5000 bytes, 7000 ms
                Keep: 90d
                No new log: create-log=false
                """);
    }

    @Test
    void shouldShowHoldsWaitingChangesAndDisagreements() {
        String rules =
                ",'rules':{'holds':['a*'],'notes':['keep 1d stays'],'omitted':2,'waiting':[{'offset':7,'by':'eve',"
                        + "'action':'remove','rules':['hold a*'],'count':3,'remainingSeconds':86399,'obstacle':'b differs'}]}";
        answer(rules, rules);

        assertThat(box.succeed("status")).endsWith("""
                Holds: a*
                Waiting change 7 by eve: remove hold a* and 2 more in 23 h 59 min, but not while b differs
                Note: keep 1d stays
                The command rules lists 2 more
                """);
    }

    @Test
    void shouldShowNothingForTwoReleasesWithoutRules() {
        answer("", ",'protect':[],'expire':[],'createLog':true");

        assertThat(box.succeed("status")).doesNotContain("lacks").endsWith("committed 0\n");
        assertThat(promote(secondary)).isEmpty();
    }

    @Test
    void shouldNotMistakeAFilteredListForALackOfProtection() {
        answer(",'protect':[],'rulesFiltered':true", ",'protect':['a*']");

        assertThat(box.succeed("status"))
                .doesNotContain("lacks")
                .endsWith("This token sees protection and expiry only for its own streams\n");
    }

    @Test
    void shouldNameAPrimaryThatLacksTheGuards() {
        answer("", GUARDS);

        assertThat(box.succeed("status"))
                .containsPattern(primary.url() + " .* lacks guards of other nodes: keep, create-log\n")
                .containsOnlyOnce("lacks");
        assertThat(promote(secondary)).isEmpty();
    }

    @Test
    void shouldWarnBeforeItPromotesANodeThatLacksTheGuards() {
        answer(GUARDS, ",'keep':'90d'");

        assertThat(promote(secondary)).contains(secondary.url() + " lacks guards of other nodes (create-log)");
    }

    private String promote(StubNode node) {
        Sandbox.Result result = box.run("promote " + node.url(), InputStream.nullInputStream());
        assertThat(result.status()).as(result.err()).isZero();
        return result.err();
    }

    private void answer(String ofPrimary, String ofSecondary) {
        primary.on("/cluster/primary", 200, "{}")
                .on("/consumers", 200, "{'consumers':[]}")
                .on("/cluster", 200, """
                {'role':'PRIMARY','url':'%1$s','mode':'READ_WRITE','logId':'L','epoch':2,'start':0,'end':0,'committed':0,
                'members':['%1$s','%2$s'],'secondaries':[{'url':'%2$s','health':'HEALTHY','acknowledged':0,'lag':0}]%3$s}
                """.formatted(primary.url(), secondary.url(), ofPrimary));
        secondary.on("/cluster", 200, "{'role':'SECONDARY','url':'" + secondary.url() + "'" + ofSecondary + "}");
    }
}
