package io.replicatedlog.system.console;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SharedCluster;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;

/** The console in a real browser, with states of the cluster that the shared nodes cannot have. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
@OutsidePrograms
@Gate
class PretendedStatesIT {

    private static ChromeDriver browser;
    private static ConsolePage page;

    @BeforeAll
    static void start(LibertyCluster shared) {
        browser = Browser.start();
        page = new ConsolePage(browser);
        page.open(shared.primary().url() + "/");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
    }

    @Test
    void shouldShowFiveNodesAsTheirPrimaryKnowsThem() {
        String secondaries = Stream.of(
                        secondary(2, "member", "HEALTHY", "CAUGHT_UP", 100_000, ""),
                        secondary(3, "member", "UNHEALTHY", "STOPPED", 40_000, ",\"lastError\":\"no answer in time\""),
                        secondary(4, "member", "HEALTHY", "BACKING_OFF", 99_990, ",\"lastError\":\"its disk is full\""),
                        secondary(5, "learner", "HEALTHY", "SENDING", 60_000, ",\"remainingSeconds\":42"))
                .collect(joining(","));
        String document = """
                {"role":"PRIMARY","url":"http://node1:8080","logId":"a","epoch":7,"primary":"http://node1:8080",
                 "leadership":[{"at":"2026-01-01T00:00:00Z","epoch":7,"primary":"http://node1:8080"}],
                 "start":0,"end":100000,"committed":99990,"nodes":4,"learners":["http://node5:8080"],"membership":[],
                 "members":["http://node1:8080","http://node2:8080","http://node3:8080","http://node4:8080"],
                 "quorum":{"required":3,"healthy":3},"waitingAppends":0,
                 "storage":{"kind":"file","durable":100000},"secondaries":[%s]}
                """.formatted(secondaries);

        pretending(
                document,
                () -> page.asPhone(() -> {
                    page.awaitText("#nodes li:nth-child(5)", "learner, being filled, about 42 s left");
                    assertThat(browser.findElements(By.cssSelector("#nodes li")))
                            .extracting(WebElement::getText)
                            .containsExactly(
                                    "node1:8080 this node\nprimary, accepts appends\nup to 100,000",
                                    "node2:8080\nfollows\nup to 100,000",
                                    "node3:8080\nunreachable: no answer in time\n60,000 behind",
                                    "node4:8080\nrefuses entries: its disk is full\n10 behind",
                                    "node5:8080\nlearner, being filled, about 42 s left\n40,000 behind");
                    assertThat(browser.findElements(By.cssSelector("#nodes .lacks")))
                            .as("a longer gap for a longer lag")
                            .extracting(lacks -> lacks.getRect().getWidth())
                            .satisfies(widths -> assertThat(widths.get(0)).isGreaterThan(widths.get(2)))
                            .satisfies(widths -> assertThat(widths.get(2)).isGreaterThan(widths.get(1)));
                }));
    }

    /** The state of a node that was killed, restarted and promoted, before the former primary has answered it. */
    @Test
    void shouldSayOnlyWhatANodeKnowsAboutEarlierPrimaries() {
        String document = """
                {"role":"PRIMARY","url":"http://node1:8080","logId":"a","epoch":7,"primary":"http://node1:8080",
                 "leadership":[{"at":"2026-01-01T00:01:00.040Z","epoch":7,"primary":"http://node1:8080"},
                   {"at":"2026-01-01T00:01:00Z","epoch":6},
                   {"at":"2026-01-01T00:00:01Z","epoch":6,"primary":"http://node2:8080"},
                   {"at":"2026-01-01T00:00:00Z","epoch":5,"primary":"http://node2:8080"}],
                 "start":0,"end":5032,"committed":5031,"nodes":2,"learners":[],"membership":[],
                 "members":["http://node1:8080","http://node2:8080"],"quorum":{"required":2,"healthy":2},
                 "storage":{"kind":"file","durable":5032},"secondaries":[%s]}
                """.formatted(secondary(2, "member", "HEALTHY", "BACKING_OFF", 0, ",\"lag\":5032"));

        pretending(document, () -> {
            page.awaitText("#events", "node1:8080");
            assertThat(browser.findElements(By.cssSelector("#events span")))
                    .extracting(WebElement::getText)
                    .containsExactly(
                            "node1:8080 became the primary instead of node2:8080",
                            "This node began to follow node2:8080");
            assertThat(page.find("#nodes li:nth-child(2) .holds").getText()).isEmpty();
        });
    }

    @Test
    void shouldSayThatAStalledPrimaryCommitsNothing() {
        String document = """
                {"role":"PRIMARY","url":"http://node1:8080","logId":"a","epoch":7,"primary":"http://node1:8080",
                 "leadership":[{"at":"2026-01-01T00:00:00Z","epoch":7,"primary":"http://node1:8080"}],
                 "start":0,"end":11,"committed":10,"nodes":2,"learners":[],"membership":[],
                 "members":["http://node1:8080","http://node2:8080"],
                 "quorum":{"required":2,"healthy":2},"waitingAppends":1,"stalledSeconds":12,
                 "storage":{"kind":"file","durable":11},"secondaries":[%s]}
                """.formatted(secondary(2, "member", "HEALTHY", "SENDING", 10, ""));

        pretending(document, () -> {
            page.awaitText("#health", "Commits nothing");
            page.awaitText("#trouble", "The log commits nothing\nEntries have waited for 12 s without progress");
            page.awaitText("#nodes li:nth-child(1)", "primary, commits no appends");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "logId":"a","state":"removed"                                           | Not a member | ask a member
            "state":"member"                                                        | No log yet   | No primary has called
            "logId":"a","site":{"role":"STANDBY","lagSeconds":0.2,"other":[]}       | Standby site | Its lag is 0.2 s
            "logId":"a","site":{"role":"STANDBY","lagSeconds":75,"other":[]}        | Standby site | lag is 1 min. If the active site is lost
            "logId":"a","site":{"role":"FENCED","problem":"Run rejoin","other":[]}  | Fenced site  | no more appends; Run rejoin
            """)
    void shouldSayWhyANodeHasNoPrimaryOfItsOwn(String members, String title, String why) {
        String document = """
                {"role":"SECONDARY","url":"http://node4:8080","leadership":[],"start":0,"end":0,"committed":0,
                 "members":["http://node1:8080"],"learners":[],"membership":[],"storage":{"kind":"file","durable":0},%s}
                """.formatted(members);

        pretending(document, () -> {
            page.awaitText("#trouble", why);
            page.awaitText("#health", title);
            assertThat(page.find("body").getText()).doesNotContain("No primary\n");
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "problem":"it has another log" | "role":"ACTIVE"                        | Both sites are active
            "problem":"it is unreachable"  | "role":"ACTIVE","problem":"no answer"  | The standby site has a problem
            "lagSeconds":75                | "role":"STANDBY"                       | The standby site has a problem
            """)
    void shouldTellARivalFromAStandbyInTrouble(String site, String otherNode, String health) {
        String document = """
                {"role":"PRIMARY","url":"http://node1:8080","logId":"a","epoch":7,"primary":"http://node1:8080",
                 "leadership":[],"start":0,"end":10,"committed":10,"nodes":1,"learners":[],"membership":[],
                 "members":["http://node1:8080"],"quorum":{"required":1,"healthy":1},"secondaries":[],
                 "storage":{"kind":"file","durable":10},
                 "site":{"role":"ACTIVE",%s,"other":[{"url":"http://node4:8080",%s}]}}
                """.formatted(site, otherNode);

        pretending(document, () -> page.awaitText("#health", health));
    }

    private static String secondary(
            int node, String state, String health, String replication, long acknowledged, String more) {
        return """
                {"url":"http://node%d:8080","state":"%s","health":"%s","lane":"%s","acknowledged":%d%s}""".formatted(node, state, health, replication, acknowledged, more);
    }

    /** Runs a test with a fake state of the cluster; all other answers come from the node. */
    private static void pretending(String cluster, Runnable test) {
        String source = "const real = fetch; window.fetch = (path, options) =>"
                + " path === 'api/v1/cluster' ? Promise.resolve(new Response(`" + cluster + "`)) : real(path, options)";
        page.withScript(source, test);
    }
}
