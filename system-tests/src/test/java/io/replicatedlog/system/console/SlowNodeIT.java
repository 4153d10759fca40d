package io.replicatedlog.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.faults.Starvation;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;

/** A starved node, as the command, the metrics and the console show it, and the setting that keeps it as the primary. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class SlowNodeIT {

    private static final String REPLACE = "REPLICATEDLOG_REPLACE_SLOW_PRIMARY";
    private static final String HANDS_OVER = "This primary hands over to";
    private static final String SYMPTOM = "slow process: timers are late by";
    private static final Duration SOON = Duration.ofSeconds(90);

    /** Longer than the part of an epoch in which no primary hands over. */
    private static final Duration PAST_THE_GRACE_PERIOD = Duration.ofSeconds(35);

    @Test
    void shouldNameAStarvedPrimaryAndReplaceItUnlessThatIsTurnedOff() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster("slow-node", Map.of(REPLACE, "false"))) {
            cluster.start();
            Member kept = cluster.awaitPrimary();
            whileStarved(kept, () -> {
                awaitNamed(cluster, kept, "primary", kept);
                await().during(PAST_THE_GRACE_PERIOD)
                        .atMost(SOON)
                        .until(() -> !kept.node().log().contains(HANDS_OVER));
                assertThat(kept.admin().cluster().getString("role")).isEqualTo("PRIMARY");
            });
            await().atMost(SOON)
                    .until(() -> !kept.admin().get("/metrics").body().contains("slow_node{"));

            for (Member member : cluster.members) {
                member.node().stop();
                member.node().configure(Map.of(REPLACE, "true"));
            }
            cluster.start();
            Member replaced = cluster.awaitPrimary();
            whileStarved(replaced, () -> {
                await().atMost(SOON).until(() -> replaced.node().log().contains(HANDS_OVER));
                Member successor = await().atMost(SOON).until(cluster::awaitPrimary, member -> member != replaced);
                awaitNamed(cluster, replaced, "secondary", successor);
            });
        }
    }

    private static void whileStarved(Member member, Runnable checks) {
        Starvation starvation = new Starvation(member.node().pid(), Duration.ofMillis(40), Duration.ofMillis(300));
        try (starvation) {
            checks.run();
        }
    }

    private static void awaitNamed(SecuredCluster cluster, Member slow, String role, Member primary) {
        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(primary.admin().get("/metrics").body())
                        .containsPattern(
                                "replicatedlog_slow_node\\{cause=\"process\",member=\"" + slow.url() + "\".*} 1"));
        List<Member> quickSecondaries = cluster.members.stream()
                .filter(member -> member != slow && member != primary)
                .toList();
        String asked = quickSecondaries.get(0).url();
        assertThat(cluster.command("status", "log-admin")
                        .with("REPLICATEDLOG_URL", asked)
                        .output())
                .containsPattern(slow.url() + " +" + role + " .* " + SYMPTOM);

        ChromeDriver browser = Browser.start();
        try {
            ConsolePage page = new ConsolePage(browser);
            page.open(asked + "/#cluster");
            page.click("#token-form input");
            page.press(cluster.tokens.of("log-admin"), Keys.ENTER);
            page.awaitText("#nodes", SYMPTOM);
        } finally {
            browser.quit();
        }
    }
}
