package io.replicatedlog.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SecuredSites;
import io.replicatedlog.system.fixture.SecuredSites.Member;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.By;
import org.openqa.selenium.chrome.ChromeDriver;

/** The consoles of two sites with one node each, with TLS and tokens. */
@Timeout(400)
@Alone
@OutsidePrograms
class SitesConsoleIT {

    private SecuredSites sites;
    private Member home;
    private Member away;
    private ChromeDriver browser;
    private ConsolePage page;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        List<Place> loopback = List.of(Place.LOOPBACK);
        sites = new SecuredSites("sites-console", Map.of(), loopback, loopback);
        sites.home.launch();
        sites.away.launch();
        home = sites.home.awaitPrimary();
        away = sites.away.members().getFirst();
        browser = Browser.start();
        page = new ConsolePage(browser);
    }

    @AfterEach
    void stop() {
        sites.close();
        if (browser != null) {
            browser.quit();
        }
    }

    private void enter(Member member) {
        page.open(member.url() + "/#cluster");
        page.enterToken(sites.adminToken);
    }

    @Test
    void shouldFollowATakeoverAndARejoin() throws IOException {
        home.admin().append("order-1", "placed", 1, 5_000);
        home.admin().append("order-1", "paid", 1, 5_000);
        away.awaitFollowing();
        assertThat(away.node().log())
                .contains("waits for a primary at either site")
                .doesNotContain("Waiting for a primary");
        enter(away);
        page.awaitText("#sites", "This site is a standby\nLag of this node: ");
        page.awaitText("#sites-table", " standby 2 ");
        page.awaitText("#sites-table", " active 2");
        assertThat(page.find("#forks").getText()).isEmpty();
        page.look("standby-site");
        page.click("#to-rules");
        page.awaitText("#rules-view", "The rules are at the active site.");
        assertThat(page.find("#add-rule").isDisplayed()).isFalse();
        page.click("#to-cluster");

        away.node().freeze();
        List.of("perhaps copied", "lost").forEach(message -> home.admin().append("order-1", message, 1, 5_000));
        home.node().kill();
        away.node().thaw();
        page.awaitText("#site-lag.warn", home.url());
        page.awaitText("#trouble", "run site takeover here");
        assertThat(page.find("#open-append").isDisplayed()).isFalse();
        String kept = sites.command("site takeover " + away.url()).output();
        String fork = "at offset " + (Long.parseLong(kept.replaceAll("(?s).*up to offset (\\d+).*", "$1")) + 1) + ": ";
        page.awaitText("#sites", "This site is active");
        page.awaitText("#forks", fork);

        sites.home.launch();
        await().atMost(Duration.ofMinutes(3)).until(() -> home.state().isPresent());
        page.awaitText("#sites-table", " fenced ");
        page.awaitText("#site-lag.warn", "Run site rejoin " + home.url());
        enter(home);
        page.awaitText("#sites", "This site is fenced");
        page.look("fenced-site");

        sites.command("site rejoin " + home.url()).output();
        page.awaitText("#sites", "This site is a standby");
        page.awaitText("#site-lag.soft", " s");
        assertThat(browser.findElements(By.cssSelector("#events span.bad"))).isEmpty();
        page.awaitText("#forks", fork);
        page.awaitText("#nodes", "then delete the file");
        page.requireAccessible();
    }
}
