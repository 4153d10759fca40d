package io.replicatedlog.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import jakarta.json.Json;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;

/** Rules in the console of a secondary, with TLS and tokens. The cluster is its own, because changes wait for their day. */
@Timeout(240)
@Alone
@OutsidePrograms
class RulesConsoleIT {

    private SecuredCluster cluster;
    private ChromeDriver browser;
    private ConsolePage page;
    private Member primary;

    @BeforeEach
    void start() throws IOException, GeneralSecurityException {
        cluster = new SecuredCluster("rules-console", Map.of("REPLICATEDLOG_ELECTION_TIMEOUT_MS", "3000"));
        cluster.start();
        primary = cluster.awaitPrimary();
        browser = Browser.start();
        page = new ConsolePage(browser);
    }

    @AfterEach
    void stop() {
        cluster.close();
        if (browser != null) {
            browser.quit();
        }
    }

    private void enter(String token) {
        Member secondary = cluster.members.stream()
                .filter(member -> !member.equals(primary))
                .findFirst()
                .orElseThrow();
        page.open(secondary.url() + "/#rules");
        page.enterToken(token);
    }

    @Test
    void shouldFollowTheChangesOfAnotherAdministrator() {
        primary.admin().append("acme:1", "invoice", 3, 5_000);
        change("add", "hold acme:*");
        change("add", "expire acme:* 1h");
        enter(cluster.tokens.named("operations", "log-admin"));
        page.awaitText("#waiting .preview", "none of the present entries");

        change("remove", "hold acme:*");
        page.awaitText("#waiting li:first-child .preview", "1 message is due to expire");
        page.awaitText("#waiting li:last-child .preview", "1 message is due to expire");

        page.tabTo("#rules-table .remove");
        change("add", IntStream.range(0, 150).mapToObj(i -> "hold A" + i).toArray(String[]::new));
        page.awaitText("#rules-table", "hold A149");
        assertThat(page.focused().getTagName()).as("the button of another rule").isNotEqualTo("button");

        change(
                "add",
                IntStream.range(0, 9).mapToObj(i -> "expire Z" + i + " 1d").toArray(String[]::new));
        page.find("#rule-search").sendKeys("z8");
        page.awaitText("#waiting li:last-child", "will add expire Z8 1d");
        page.click("#to-overview");
        page.awaitText("#log-rules", "more in the view Rules");
        page.awaitText("#kinds", "perhaps more");
    }

    private void change(String action, String... rules) {
        String body = Json.createObjectBuilder()
                .add(action, Json.createArrayBuilder(List.of(rules)))
                .build()
                .toString();
        assertThat(primary.admin().post("/api/v1/rules", body).status()).isEqualTo(200);
    }

    @Test
    void shouldPlaceAHoldPreviewAWaitingChangeAndCancelIt() {
        primary.admin().append("order-1", "placed", 3, 5_000);
        primary.admin().append("order-1", "paid", 3, 5_000);
        enter(cluster.tokens.named("operations", "log-admin"));
        page.awaitText("#rules-state", "There are no rules");
        page.find("#rule-terms").sendKeys("a b c", Keys.ENTER);
        page.awaitText("#rules-changed", "the preview has failed: The rule is invalid");

        page.fill("#rule-reason", "case <b>4711");
        page.fill("#rule-terms", "audit-*");
        page.click("#add-rule button");
        page.awaitText(
                "#confirm", "Add hold audit-*?\nThis applies at once. It covers all streams audit-*. Run backup");
        assertThat(page.find("#confirm").getText()).doesNotContain("deletion");
        assertThat(page.find("#rules-changed").getText()).isEmpty();
        page.confirm("?");
        page.awaitText("#rules-table", "operations case <b>4711");
        assertThat(primary.admin()
                        .post("/api/v1/erase", "{\"streams\":\"audit-*\"}")
                        .body())
                .contains("hold audit-*");

        page.find("#rule-kind").sendKeys("expire");
        page.find("#rule-terms").sendKeys("order-* 1h", Keys.ENTER);
        page.confirm("2 messages are due to expire"); // after the wait of a day
        page.awaitText("#rules-changed", "not yet; change ");
        page.awaitText("#waiting", "will add expire order-* 1h in 23 h");
        page.awaitText("#waiting .preview", "changes apply, 2 messages are due to expire");
        page.awaitText("#rules-title", "Rules in effect");
        page.awaitText("#health", "A change of the rules waits");
        page.look("rules");

        page.click("#rules-table .remove");
        page.confirm("Remove hold audit-*?");
        page.awaitText("#waiting", "will remove hold audit-*");
        page.click("#waiting .cancel");
        page.confirm("The log will not add expire order-* 1h");
        page.awaitText("#waiting li:only-child", "will remove hold audit-*");
        assertThat(primary.admin().get("/api/v1/rules").body()).doesNotContain("expire");

        browser.switchTo().newWindow(WindowType.TAB);
        enter(cluster.tokens.named("support", "log-reader:audit-*"));
        page.awaitText("#rules-table", "hold audit-*");
        assertThat(page.find("#rules-view").getText()).doesNotContain("4711", "Remove", "Cancel", "New rule");
    }
}
