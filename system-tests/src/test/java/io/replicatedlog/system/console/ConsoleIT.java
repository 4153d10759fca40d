package io.replicatedlog.system.console;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.support.ui.Select;

/** The console in a real browser, during the events that an operator watches there. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
@OutsidePrograms
@Gate
class ConsoleIT {

    private static final int MEGABYTE = 1_000_000;

    private static LibertyCluster cluster;
    private static ChromeDriver browser;
    private static ConsolePage page;

    @BeforeAll
    static void start(LibertyCluster shared) {
        cluster = shared;
        browser = Browser.start();
        page = new ConsolePage(browser);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.quit();
        }
    }

    @BeforeEach
    void open() {
        cluster.heal();
        browser.manage().logs().get(LogType.BROWSER); // clears the messages of the previous test
        show(cluster.primary());
        page.awaitText("#lead", host(cluster.primary()) + " is the primary");
    }

    @Test
    void shouldShowWhichNodesAcknowledgeAnAppend() {
        append("from the browser", "3");

        page.awaitText("#appended", "stored on 3 of 3 requested nodes");
        page.awaitText("#appended", host(cluster.secondary(2)) + " has stored it");
        page.click("#to-entries");
        page.awaitText("#entries", "from the browser");
        assertThat(page.find("#summary").getText()).containsPattern("version \\d+\\.\\d+\\.\\d+");
        assertThat(cluster.secondary(2).client().messages()).contains("from the browser");
        assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                .as("messages in the log of the browser")
                .extracting(LogEntry::getMessage)
                .isEmpty();
    }

    @Test
    void shouldShowNodesThatAreCutOffUntilTheyReturn() {
        try {
            block(cluster.secondary(2), true);
            append("beside one that hangs", "2");
            page.awaitText("#appended", "stored on 2 of 2 requested nodes");
            page.awaitText("#appended", host(cluster.secondary(2)) + " not yet");
            page.awaitText("#nodes li:nth-child(3)", "unreachable");
            page.awaitText("#nodes li:nth-child(3)", "1 behind");
            assertThat(page.find("#trouble").isDisplayed()).isFalse();

            block(cluster.secondary(1), true);
            page.awaitText(
                    "#trouble",
                    "Read-only\nAppends are refused: no quorum: 1 of 3 nodes are healthy and follow, 2 needed");
            assertThat(browser.getTitle()).startsWith("READ-ONLY");
            append("refused", "1");
            page.awaitText("#appended", "Refused: The log is read-only");
            page.picture("read-only");
        } finally {
            block(cluster.secondary(1), false);
            block(cluster.secondary(2), false);
        }

        page.awaitText("#nodes li:nth-child(2)", "follows");
        page.awaitText("#nodes li:nth-child(3)", "follows");
        await().until(() -> !page.find("#trouble").isDisplayed());
        assertThat(browser.getTitle()).isEqualTo("Cluster · Replicated Log");
    }

    @Test
    void shouldShowOnASecondaryWhatThePrimaryKnows() {
        show(cluster.secondary(1));
        long end = cluster.primary().client().append("for all", 3).offset() + 1;
        page.awaitText(
                "#nodes li:nth-child(3)", String.format("%s\nfollows\nup to %,d", host(cluster.secondary(2)), end));
        try {
            block(cluster.secondary(2), true);
            page.awaitText("#nodes li:nth-child(3)", "unreachable");
            page.awaitText("#epoch", "2 of 3 nodes are healthy");
        } finally {
            block(cluster.secondary(2), false);
        }
    }

    @Test
    void shouldDescribeAndCallTheApiBehindAPathPrefix() throws IOException {
        String description = page.find("footer a").getDomAttribute("href");
        try (PrefixProxy proxy = new PrefixProxy(cluster.primary().url())) {
            browser.get(proxy.url() + "/" + description);
            page.awaitText("#description", "Get the cluster status");

            for (String button : List.of("[data-path='/api/v1/ready']", ".try-out__btn", ".execute")) {
                await().ignoreExceptions().untilAsserted(() -> page.find(button).click());
            }

            page.awaitText(".request-url", proxy.url() + "/api/v1/ready");
            page.awaitText(".live-responses-table", "\"ready\": true");
        }
    }

    @Test
    void shouldFollowAFailOver() {
        LibertyNode dies = cluster.primary();
        LibertyNode next = cluster.secondary(1);
        append("before", "3");
        page.click("#to-entries");
        page.awaitText("#entries", "before");
        String pageOfThePrimary = browser.getWindowHandle();
        browser.switchTo().newWindow(WindowType.TAB);
        show(next);
        page.awaitText("#lead", host(dies) + " is the primary");
        page.awaitText("#nodes li:nth-child(2)", host(next) + " this node\nfollows");
        append("by way of a secondary", "3");
        page.awaitText("#appended", host(cluster.secondary(2)) + " has stored it");
        page.awaitText("#appended", "stored on 3 of 3 requested nodes");

        dies.kill();
        page.awaitText("#trouble", "No primary\nAppends are refused");
        assertThat(browser.getTitle()).startsWith("NO PRIMARY");
        assertThat(page.find("#trouble a").getDomProperty("href")).isEqualTo(dies.url() + "/");
        page.picture("no-primary");
        assertThat(page.find("#next").getDomProperty("value"))
                .as("no node is preselected")
                .isEmpty();
        append("refused", "1");
        page.awaitText("#appended", "Refused: No primary is known");
        page.awaitText("#events", "No primary known after " + host(dies));

        operate("lead", next);
        page.awaitText("#operated", "Make " + host(next) + " the primary: done");
        page.awaitText("#lead", host(next) + " is the primary");
        page.awaitText("#events", host(next) + " became the primary instead of " + host(dies));
        append("after", "2");
        page.awaitText("#appended", "stored on 2 of 2 requested nodes");
        page.awaitText("#nodes li:nth-child(1)", "primary, accepts appends");
        await("the entries of the previous epoch have their own shade")
                .until(() -> !browser.findElements(By.cssSelector("#nodes .earlier-1"))
                        .isEmpty());

        String pageOfTheNext = browser.getWindowHandle();
        browser.switchTo().window(pageOfThePrimary);
        page.awaitText("#trouble", "No contact\nwith this node since");
        cluster.heal();
        await().atMost(Duration.ofSeconds(20))
                .until(() -> !page.find("#trouble").isDisplayed());
        page.awaitText("#entries", "after");
        assertThat(page.offsets())
                .as("no entry is missing or duplicated")
                .isEqualTo(Stream.iterate(page.offsets().get(0), offset -> offset - 1)
                        .limit(page.offsets().size())
                        .toList());

        page.click("#to-cluster");
        page.awaitText("#lead", host(next) + " is the primary");
        operate("lead", dies);
        page.awaitText("#lead", host(dies) + " is the primary");
        browser.switchTo().window(pageOfTheNext).close();
        browser.switchTo().window(pageOfThePrimary);
    }

    /** A node that wins an election answers the page's question for the primary itself, and still names the former one. */
    @Test
    void shouldShowItsOwnStateOnceItsNodeLeads() {
        String follows = """
                const real = fetch;
                Object.assign(window, { leads: false, questions: 0 });
                const changed = async (change) => Response.json({ ...await (await real('api/v1/cluster')).json(), ...change });
                window.fetch = (path, options) => {
                  const primary = 'http://former:8080';
                  if (path === 'api/v1/cluster' && !leads) return changed({ primary, role: 'SECONDARY' });
                  if (path !== 'api/v1/cluster/primary') return real(path, options);
                  questions++;
                  return changed({ primary });
                };
                """;

        page.withScript(follows, () -> {
            page.awaitText("#lead", "former:8080 is the primary");
            await("the first question is answered").until(() -> (Long) browser.executeScript("return questions") > 1);

            browser.executeScript("leads = true");

            page.awaitText("#lead", host(cluster.primary()) + " is the primary");
        });
    }

    @Test
    void shouldAskForConfirmationBeforeAnOperation() {
        cluster.primary().client().append("to be trimmed", 3);
        long end = cluster.primary().client().end();

        ask("trim", Long.toString(end));
        page.awaitText("#confirm", "Every node deletes the entries below that offset.");
        page.awaitText(
                "#confirm",
                String.format(
                        "Entries: %,d.",
                        end - cluster.primary().client().cluster().getInt("start")));
        page.press(Keys.ESCAPE);
        await().until(() -> !page.find("#confirm").isDisplayed());
        assertThat(page.find("#operated").getText()).as("not confirmed").isEmpty();

        ask("trim", Long.toString(end));
        page.confirm("?");
        page.awaitText("#operated", ": done at ");
        page.fill("#before", "1,000,000,000");
        page.click("#operate form[name=trim] button");
        page.awaitText("#operated", "Not requested, because the preview has failed: ");
        assertThat(page.find("#confirm").isDisplayed()).isFalse();
        page.awaitText("#log .start", String.format("start %,d", end));
    }

    @Test
    void shouldShowEveryMessageAsText() {
        String html = "<img src=x onerror=\"document.title='run'\"><script>document.title='run'</script><b>bold</b>";

        append(html, "1");

        page.click("#to-entries");
        page.awaitText("#entries", html);
        page.click("#entries li:first-child button");
        page.awaitText("#entries pre", html);
        assertThat(browser.findElements(By.cssSelector("#entries img, #entries b, #entries script")))
                .isEmpty();
        assertThat(browser.getTitle()).isEqualTo("Entries · Replicated Log");
    }

    /** @return the offset */
    private static long appendTo(String stream, String message) {
        return cluster.primary()
                .client()
                .post("/api/v1/streams/" + stream, LogClient.body(message, 3))
                .offset();
    }

    @Test
    void shouldShowConsumersAndWhatTheyHaveNotRead() {
        long next = appendTo("ticket-1", "handled") + 1;
        appendTo("consumer:tickets", "{\"streams\":\"ticket-*\",\"next\":" + next + ",\"owner\":\"<b>a/1\"}");
        appendTo("consumer:wrong", "{\"streams\":\"a\",\"next\":999999999}");
        page.click("#to-consumers");

        page.awaitText("#consumers-table tbody", "tickets none none ticket-* " + next + " <b>a/1");
        page.awaitText("#consumers-table tbody", "invalid position: \"next\" must be a whole number");

        long unread = appendTo("ticket-2", "unread");
        appendTo("failed:tickets", "{}");
        appendTo("consumer:wrong", "{\"deleted\":true}");
        page.awaitText("tbody .lag", "s behind");
        page.awaitText("tbody .failed", "1");

        appendTo(
                "consumer:tickets",
                "{\"streams\":\"ticket-*\",\"next\":" + next
                        + ",\"owner\":\"a\",\"waiting\":\"<b>down\",\"lostBelow\":1,\"own\":7}");
        page.awaitText("tbody .problem", "waits for its handler: <b>down");
        assertThat(page.find("#consumers-table tbody").getText())
                .contains("may have lost")
                .doesNotContain("wrong");

        page.click("tbody .failed a");
        page.awaitText("#failed", "names no entry");
        page.click("#skip");
        page.confirm("Set entry " + unread + " aside");
        page.awaitText("#failed", "Entry " + unread + " of ticket-2\nwas set aside");
        page.awaitText("tbody .position", Long.toString(unread + 1));
        assertThat(cluster.primary().client().messages("consumer:tickets"))
                .last()
                .asString()
                .contains("\"own\":7")
                .doesNotContain("generation");

        appendTo("consumer:tickets", "{\"deleted\":true}");
        page.awaitText("#consumers-state", "There is no consumer tickets");
    }

    @Test
    void shouldAppendFindAndTrimByKeyboard() {
        page.press(Keys.TAB);
        assertThat(page.focused().getText()).isEqualTo("Skip to the view");
        page.tabTo("#open-append");
        page.press(Keys.ENTER, "typed by keyboard", Keys.TAB, "console:keys", Keys.ENTER);
        page.awaitText("#appended", "stored on");
        long end = cluster.primary().client().end();

        page.tabTo("#operate summary");
        page.press(Keys.ENTER);
        page.tabTo("#before");
        page.press(Long.toString(end - 1), Keys.ENTER);
        page.awaitText("#confirm", "Every node deletes the entries below that offset.");
        assertThat(page.focused().getText()).as("the harmless choice").isEqualTo("Go back");
        page.press(Keys.TAB, Keys.ENTER);
        page.awaitText("#log .start", String.format("start %,d", end - 1));

        page.find("#to-entries").sendKeys(Keys.ENTER);
        page.tabTo("#stream");
        page.press("console:k*", Keys.ENTER);
        await().until(browser::getCurrentUrl, url -> url.endsWith("#entries?stream=console:k*"));
        page.awaitOffsets(end - 1);
        page.tabTo("#entries button");
        page.press(Keys.ENTER);
        page.awaitText("#entries pre", "typed by keyboard");
    }

    @Test
    void shouldOpenALargeMessageAndJsonAlsoOnAPhone() {
        appendTo("large", "x".repeat(MEGABYTE));
        appendTo("large", "{\"id\":12345678901234567890,\"who\":[\"<b>Zo\\u00eb</b>\"],\"none\":{}}");
        page.asPhone(() -> {
            page.open(cluster.secondary(1).url() + "/#entries?stream=large");
            page.click("#entries li:nth-child(2) button");
            page.click("#entries li:nth-child(1) button");

            assertThat(page.find("#entries li:nth-child(2) button").getDomProperty("textContent"))
                    .hasSize(500);
            await().until(
                            () -> browser.executeScript(
                                    "return document.querySelectorAll('#entries pre')[1].textContent.length"),
                            Long.valueOf(MEGABYTE)::equals);
            assertThat(page.find("#entries pre").getDomProperty("textContent")).isEqualTo("""
                    {
                      "id": 12345678901234567890,
                      "who": [
                        "<b>Zoë</b>"
                      ],
                      "none": {}
                    }""");
        });
    }

    @Test
    void shouldFollowPauseSearchAndGoBack() {
        long first = appendTo("parcel-1", "red apple");
        appendTo("pallet-1", "another kind");
        cluster.primary().client().post("/api/v1/append", LogClient.bulk("between", 1_000, 3));
        long second = appendTo("parcel-2", "gr\\u00fcne apple");
        page.open(cluster.secondary(1).url() + "/#entries");
        page.awaitText("#entries li:first-child", "ne apple");

        page.click("#streams a[href$='parcel-*']");
        page.awaitOffsets(second, first);
        appendTo("pallet-1", "unseen");
        long third = appendTo("parcel-1", "red pear");
        page.awaitOffsets(third, second, first);

        page.click("#pause");
        long fourth = appendTo("parcel-2", "while it is paused");
        await().during(Duration.ofSeconds(1)).until(page::offsets, List.of(third, second, first)::equals);
        page.click("#pause");
        page.awaitOffsets(fourth, third, second, first);

        page.find("#text").sendKeys("GRüNE", Keys.ENTER);
        page.awaitOffsets(second);
        browser.navigate().back();
        page.awaitOffsets(fourth, third, second, first);
        page.click("#entries li:last-child .stream");
        page.awaitOffsets(third, first);

        page.click("#entries-curl");
        assertThat(page.find("#entries-command").getDomProperty("value"))
                .isEqualTo("curl -H 'Accept: application/x-ndjson' '"
                        + cluster.secondary(1).url() + "/api/v1/streams/parcel-1?erased=show'");
    }

    @Test
    void shouldKeepTheExactTimesOfALink() {
        page.open(cluster.primary().url() + "/#entries?since=2026-10-25T01:30:00.030Z");
        page.click("#positions");

        await().until(browser::getCurrentUrl, url -> url.endsWith("since=2026-10-25T01:30:00.030Z&positions=show"));
    }

    @Test
    void shouldHidePositionsUnlessAskedFor() {
        long entry = appendTo("shown", "an event");
        long position = appendTo("consumer:hidden", "{\"deleted\":true}");
        page.click("#to-entries");
        page.awaitText("#entries li:first-child .offset", Long.toString(entry));

        page.click("#positions");

        page.awaitText("#entries li:first-child .offset", Long.toString(position));
    }

    @Test
    void shouldKeepUpWithManyEntriesAndStreamsAndPageWithoutAGap() {
        page.click("#to-entries");
        LogClient client = cluster.primary().client();
        for (int bulk = 0; bulk < 10; bulk++) {
            String lines = IntStream.range(10_000 * bulk, 10_000 * bulk + 10_000)
                    .mapToObj("{\"stream\":\"many-%d\",\"message\":\"m\"}\n"::formatted)
                    .collect(joining());
            assertThat(client.send(client.request("/api/v1/append?w=3")
                                    .header("Content-Type", "application/x-ndjson")
                                    .POST(HttpRequest.BodyPublishers.ofString(lines))
                                    .build())
                            .status())
                    .isEqualTo(200);
        }
        long last = appendTo("zebra", "the last name");
        page.awaitText("#entries li:first-child", "the last name");
        assertThat(page.offsets()).hasSizeLessThanOrEqualTo(1_000);

        browser.navigate().refresh();
        page.awaitText("#streams", "zebra");
        assertThat(page.find("#streams").getText()).contains("many-*").doesNotContain("many-1");
        page.click("#older");
        page.awaitOffsets(LongStream.iterate(last, offset -> offset - 1)
                .limit(200)
                .boxed()
                .toArray(Long[]::new));
    }

    @Test
    void shouldTakeAnErasedMessageOffThePage() {
        appendTo("console-gone", "a secret");
        page.open(cluster.secondary(1).url() + "/#entries?stream=console-gone");
        page.click("#entries button");
        page.awaitText("#entries pre", "a secret");

        cluster.primary().client().post("/api/v1/erase", "{\"streams\":\"console-gone\",\"reason\":\"<b>4711</b>\"}");

        page.awaitText("#entries li.erased", "erased");
        assertThat(browser.getPageSource()).doesNotContain("a secret");
        page.click("#streams a:first-child");
        page.awaitText("#entries li.erasure:first-child", "<b>4711</b>");
        page.awaitText("#entries li.erased", "console-gone");
    }

    private static void show(LibertyNode node) {
        page.open(node.url() + "/");
    }

    private static void append(String message, String w) {
        if (!page.find("#append").isDisplayed()) {
            page.click("#open-append");
        }
        new Select(page.find("#w")).selectByValue(w);
        page.find("#message").clear();
        page.find("#message").sendKeys(message);
        page.click("#append-form button");
    }

    @Test
    void shouldAppendOnceToTheOpenStreamDespiteADoubleClickAndALostResponse() {
        String losesFirstResponse = """
                const real = fetch;
                let sent = 0;
                window.fetch = async (path, options) => {
                  const response = await real(path, options);
                  if (path === 'api/v1/append' && sent++ === 0) throw new TypeError('lost');
                  return response;
                };
                """;
        page.withScript(losesFirstResponse, () -> {
            page.click("#open-append");
            browser.get(cluster.primary().url() + "/#entries?stream=clicked");
            page.awaitText("#entries-state", "clicked has no entries");
            page.find("#message").sendKeys("once");
            page.click("#append-form button");
            page.awaitText("#appended", "Unknown outcome");

            new Actions(browser).doubleClick(page.find("#append-form button")).perform();
            page.awaitText("#appended", "stored on 3 nodes, 2 requested");
        });

        assertThat(cluster.primary().client().messages("clicked")).containsExactly("once");
    }

    @Test
    void shouldCopyTheFilterAsItIsTyped() {
        page.click("#to-entries");
        page.find("#text").sendKeys("typed");
        page.click("#copy-link");
        page.awaitText("#entries-state", "No entry matches");

        assertThat(page.find("#entries-command").isDisplayed()).isTrue();
        assertThat(page.find("#entries-command").getDomProperty("value")).endsWith("#entries?text=typed");

        page.find("#by").sendKeys("nobody");
        page.click("#entries-curl");
        assertThat(page.find("#entries-command").getDomProperty("value")).contains("contains=typed&by=nobody");
    }

    @Test
    void shouldTakeTrimmedEntriesOffThePage() {
        long trimmed = appendTo("console-trimmed", "old");
        long kept = appendTo("console-trimmed", "new");
        page.open(cluster.secondary(1).url() + "/#entries?stream=console-trimmed");
        page.awaitOffsets(kept, trimmed);

        cluster.primary().client().post("/api/v1/trim", "{\"before\":" + kept + ",\"force\":true}");

        page.awaitOffsets(kept);
        page.awaitText("#entries-state", "Older entries were trimmed");
    }

    @Test
    void shouldCallANewNodeAddedOnlyOnceItIsAMember() {
        String hasLearner = """
                const real = fetch;
                const url = 'http://node4:8080';
                window.standing = 'learner';
                window.fetch = async (path, options) => {
                  if (path === 'api/v1/cluster/nodes') return Response.json({ url });
                  if (path !== 'api/v1/cluster') return real(path, options);
                  const cluster = await (await real(path)).json();
                  cluster[standing + 's'].push(url);
                  cluster.secondaries.push({ url, state: standing, health: 'HEALTHY', acknowledged: 1 });
                  return Response.json(cluster);
                };
                """;
        page.withScript(hasLearner, () -> {
            page.awaitText("#nodes", "learner, being filled");
            ask("add", "http://node4:8080");
            page.confirm("?");
            page.awaitText("#operated", "it becomes a member once it has the whole log");
            assertThat(page.find("#health").getText()).doesNotContain("not healthy");

            browser.executeScript("standing = 'member'");

            page.awaitText("#operated", "done; it is a member");
        });
    }

    @Test
    void shouldForbidForeignContentInThePage() {
        Map<String, List<String>> headers = cluster.primary().client().get("/").headers();

        assertThat(headers.get("content-security-policy"))
                .containsExactly("default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                        + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
        assertThat(headers.get("x-content-type-options")).containsExactly("nosniff");
    }

    /** Blocks replication to a node, which then reports that it is unhealthy. */
    private static void block(LibertyNode node, boolean isBlocked) {
        node.client().post("/api/test/replication_block", "{\"enable\":" + isBlocked + "}");
    }

    /** Submits one of the operator's forms and confirms it. */
    private static void operate(String form, LibertyNode node) {
        ask(form, node.url());
        page.confirm("?");
    }

    /** Submits one of the operator's forms, without confirming it. */
    private static void ask(String form, String value) {
        if (page.find("#operate").getDomAttribute("open") == null) {
            page.find("#operate summary").click();
        }
        WebElement field = page.find("#operate form[name=" + form + "] :is(select, input)");
        if (field.getTagName().equals("select")) {
            new Select(field).selectByValue(value);
        } else {
            field.clear();
            field.sendKeys(value);
        }
        page.find("#operate form[name=" + form + "] button").click();
        await().until(() -> page.find("#confirm").isDisplayed());
    }

    private static String host(LibertyNode node) {
        return node.url().replace("http://", "");
    }

    @Test
    void shouldNameTheFilesThatNoErasureChanges() throws IOException {
        Path kept = Files.writeString(cluster.primary().data().resolve("cut-<b>.log"), "");
        try {
            page.awaitText("#nodes", "kept files: cut-<b>.log");
        } finally {
            Files.delete(kept);
        }
    }
}
