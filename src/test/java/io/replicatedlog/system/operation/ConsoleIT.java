package io.replicatedlog.system.operation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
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
class ConsoleIT {

    /** The directory for the documentation's pictures; without it the test takes no pictures. */
    private static final String PICTURES = System.getProperty("console.pictures");

    private static final int MEGABYTE = 1_000_000;

    private static LibertyCluster cluster;
    private static ChromeDriver browser;

    @BeforeAll
    static void start(LibertyCluster shared) {
        cluster = shared;
        browser = Browser.start();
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
        awaitText("#lead", host(cluster.primary()) + " is the primary");
    }

    @Test
    void shouldShowWhichNodesAcknowledgeAnAppend() {
        append("from the browser", "3");

        awaitText("#appended", "stored on 3 of 3 requested nodes");
        awaitText("#appended", host(cluster.secondary(2)) + " has stored it");
        awaitText("#entries", "from the browser");
        assertThat(find("#summary").getText()).containsPattern("version \\d+\\.\\d+\\.\\d+");
        assertThat(cluster.secondary(2).client().messages()).contains("from the browser");
        assertThat(browser.manage().logs().get(LogType.BROWSER).getAll())
                .as("messages in the log of the browser")
                .extracting(LogEntry::getMessage)
                .isEmpty();
    }

    @Test
    void shouldShowConsumersAndWhatTheyHaveNotRead() {
        long next = appendTo("ticket-1", "handled") + 1;
        appendTo("consumer:tickets", "{\"streams\":\"ticket-*\",\"next\":" + next + ",\"owner\":\"<b>a/1\"}");
        appendTo("consumer:wrong", "hello");
        awaitText("#consumers tbody", "tickets ticket-* <b>a/1");
        awaitText("#consumers tbody td:last-child", "none");
        awaitText("#consumers tbody", "invalid position: not a JSON object");

        appendTo("ticket-2", "unread");

        awaitText("#consumers tbody td:last-child", "s old");
        picture("consumers");

        appendTo("failed:tickets", "{}");
        appendTo("consumer:wrong", "{\"deleted\":true}");
        awaitText("#consumers tbody td:nth-child(5)", "1");
        appendTo("consumer:tickets", "{\"streams\":\"ticket-*\",\"next\":0,\"failed\":2,\"lostBelow\":1}");
        awaitText("#consumers tbody td:nth-child(5)", "2");
        awaitText("#consumers tbody td:last-child", "may have lost");
        assertThat(find("#consumers tbody").getText()).doesNotContain("wrong");

        appendTo("consumer:tickets", "{\"deleted\":true}");
        await().atMost(Duration.ofSeconds(30)).until(() -> !find("#consumers").isDisplayed());
    }

    @Test
    void shouldShowNodesThatAreCutOffUntilTheyReturn() {
        try {
            block(cluster.secondary(2), true);
            append("beside one that hangs", "2");
            awaitText("#appended", "stored on 2 of 2 requested nodes");
            awaitText("#appended", host(cluster.secondary(2)) + " not yet");
            awaitText("#nodes li:nth-child(3)", "unreachable");
            awaitText("#nodes li:nth-child(3)", "1 behind");
            assertThat(find("#trouble").isDisplayed()).isFalse();

            block(cluster.secondary(1), true);
            awaitText(
                    "#trouble",
                    "Read-only\nAppends are refused: no quorum: 1 of 3 nodes are healthy and follow, 2 needed");
            assertThat(browser.getTitle()).startsWith("READ-ONLY");
            append("refused", "1");
            awaitText("#appended", "Refused: The log is read-only");
            picture("read-only");
        } finally {
            block(cluster.secondary(1), false);
            block(cluster.secondary(2), false);
        }

        awaitText("#nodes li:nth-child(2)", "follows");
        awaitText("#nodes li:nth-child(3)", "follows");
        await().until(() -> !find("#trouble").isDisplayed());
        assertThat(browser.getTitle()).isEqualTo("Replicated Log");
    }

    @Test
    void shouldShowOnASecondaryWhatThePrimaryKnows() {
        show(cluster.secondary(1));
        long end = cluster.primary().client().append("for all", 3).offset() + 1;
        awaitText("#nodes li:nth-child(3)", String.format("%s\nfollows\nup to %,d", host(cluster.secondary(2)), end));
        try {
            block(cluster.secondary(2), true);
            awaitText("#nodes li:nth-child(3)", "unreachable");
            awaitText("#epoch", "2 of 3 nodes are healthy");
        } finally {
            block(cluster.secondary(2), false);
        }
    }

    @Test
    void shouldNotCallALogEmptyWhileItsEntriesLoad() {
        Object shown = browser.executeAsyncScript("""
                const done = arguments[0];
                import('./console/tail.js').then(({ Tail }) => done([0, 5].map((end) => {
                  const [rows, box, state] = ['ol', 'div', 'p'].map((tag) => document.createElement(tag));
                  const tail = new Tail(rows, box, state, () => {});
                  tail.showEnd({ start: 0, end });
                  tail.run.abort();
                  return state.textContent.split(' · ')[0];
                })));
                """);

        assertThat(shown).isEqualTo(List.of("The log is empty: append the first message above", "Loading …"));
    }

    @Test
    void shouldDescribeAndCallTheApiBehindAPathPrefix() throws IOException {
        String page = find("footer a").getDomAttribute("href");
        try (PrefixProxy proxy = new PrefixProxy(cluster.primary().url())) {
            browser.get(proxy.url() + "/" + page);
            awaitText("#description", "Show the cluster");

            for (String button : List.of("[data-path='/api/v1/ready']", ".try-out__btn", ".execute")) {
                await().ignoreExceptions().untilAsserted(() -> find(button).click());
            }

            awaitText(".request-url", proxy.url() + "/api/v1/ready");
            awaitText(".live-responses-table", "\"ready\": true");
        }
    }

    @Test
    void shouldFollowAFailOver() {
        LibertyNode dies = cluster.primary();
        LibertyNode next = cluster.secondary(1);
        append("before", "3");
        awaitText("#entries", "before");
        String pageOfThePrimary = browser.getWindowHandle();
        browser.switchTo().newWindow(WindowType.TAB);
        show(next);
        awaitText("#lead", host(dies) + " is the primary");
        awaitText("#nodes li:nth-child(2)", host(next) + " this node\nfollows");
        append("by way of a secondary", "3");
        awaitText("#appended", "stored on 3 of 3 requested nodes");

        dies.kill();
        awaitText("#trouble", "No primary\nAppends are refused");
        assertThat(browser.getTitle()).startsWith("NO PRIMARY");
        assertThat(find("#trouble a").getDomProperty("href")).isEqualTo(dies.url() + "/");
        append("refused", "1");
        awaitText("#appended", "Refused: No primary is known");

        operate("lead", next);
        awaitText("#operated", "Make " + host(next) + " the primary: done");
        awaitText("#lead", host(next) + " is the primary");
        awaitText("#events li:nth-child(1)", host(next) + " became the primary");
        awaitText("#events li:nth-child(2)", "No primary");
        append("after", "2");
        awaitText("#appended", "stored on 2 of 2 requested nodes");
        awaitText("#nodes li:nth-child(1)", "primary, accepts appends");
        await("the entries of the previous epoch have their own shade")
                .until(() -> !browser.findElements(By.cssSelector("#nodes .earlier-1"))
                        .isEmpty());

        String pageOfTheNext = browser.getWindowHandle();
        browser.switchTo().window(pageOfThePrimary);
        awaitText("#trouble", "No contact\nwith this node since");
        cluster.heal();
        await().atMost(Duration.ofSeconds(20)).until(() -> !find("#trouble").isDisplayed());
        awaitText("#lead", host(next) + " is the primary");
        awaitText("#entries", "after");
        assertThat(offsets())
                .as("no entry is missing or duplicated")
                .isEqualTo(Stream.iterate(offsets().get(0), offset -> offset + 1)
                        .limit(offsets().size())
                        .toList());

        operate("lead", dies);
        awaitText("#lead", host(dies) + " is the primary");
        browser.switchTo().window(pageOfTheNext).close();
        browser.switchTo().window(pageOfThePrimary);
    }

    @Test
    void shouldAskForConfirmationBeforeAnOperation() {
        cluster.primary().client().append("to be trimmed", 3);
        long end = cluster.primary().client().end();

        ask("trim", Long.toString(end));
        awaitText("#confirm", "Every node deletes the entries below that offset.");
        press(Keys.ESCAPE);
        await().until(() -> !find("#confirm").isDisplayed());
        assertThat(find("#operated").getText()).as("not confirmed").isEmpty();

        ask("trim", Long.toString(end));
        confirm();
        awaitText("#operated", ": done at ");
        ask("trim", Long.toString(end + 1));
        confirm();
        awaitText("#operated", ": refused. ");
        awaitText("#log .start", String.format("start %,d", end));
    }

    @Test
    void shouldAppendAndTrimByKeyboard() {
        press(Keys.TAB);
        assertThat(focused().getText()).isEqualTo("Skip to the entries");
        tabTo("#message");
        press("typed by keyboard");
        tabTo("#append-form button.main");
        press(Keys.ENTER);
        awaitText("#entries", "typed by keyboard");

        long end = cluster.primary().client().end();
        tabTo("#tail .skip"); // each entry may have a button
        press(Keys.ENTER);
        tabTo("#operate summary");
        press(Keys.ENTER);
        tabTo("#before");
        press(Long.toString(end), Keys.ENTER);
        awaitText("#confirm", "Every node deletes the entries below that offset.");
        assertThat(focused().getText()).as("the harmless choice").isEqualTo("Cancel");
        press(Keys.TAB, Keys.ENTER);
        awaitText("#log .start", String.format("start %,d", end));
    }

    private static void press(CharSequence... keys) {
        new Actions(browser).sendKeys(keys).perform();
    }

    private static WebElement focused() {
        return browser.switchTo().activeElement();
    }

    /** Presses the tabulator until this element has the focus. */
    private static void tabTo(String selector) {
        for (int presses = 0; !focused().equals(find(selector)); presses++) {
            assertThat(presses).as("presses until " + selector).isLessThan(30);
            press(Keys.TAB);
        }
        assertThat(focused().getCssValue("outline-style")).as("visible focus").isNotEqualTo("none");
    }

    @Test
    void shouldShowEveryMessageAsText() {
        String html = "<img src=x onerror=\"document.title='run'\"><script>document.title='run'</script><b>bold</b>";

        append(html, "1");

        awaitText("#entries", html);
        assertThat(browser.findElements(By.cssSelector("#entries img, #entries b, #entries script")))
                .isEmpty();
        assertThat(browser.getTitle()).isEqualTo("Replicated Log");
    }

    @Test
    void shouldShortenLargeMessagesAlsoOnAPhone() {
        asPhone(() -> {
            cluster.primary().client().append("x".repeat(MEGABYTE), 1);

            awaitText("#entries li:last-child button", "Show all 1,000,000 characters");
            WebElement message = find("#entries li:last-child .message");
            assertThat(message.getDomProperty("textContent")).hasSize(500);
            assertThat(message.getRect().getWidth()).as("readable").isGreaterThan(250);
            // Not a click, which aims at a position: the sections above change their height while a node catches up.
            find("#entries li:last-child button").sendKeys(Keys.ENTER);
            awaitText("#entries li:last-child button", "Show less");
            assertThat(browser.executeScript("return arguments[0].textContent.length", message))
                    .isEqualTo((long) MEGABYTE);
        });
    }

    @Test
    void shouldPauseJumpSearchAndCopy() {
        for (String message : List.of("red apple", "green apple", "red pear")) {
            cluster.primary().client().append(message, 1);
        }
        long end = cluster.primary().client().end();
        awaitText("#entries", "red pear");

        find("#search").sendKeys("GREEN");
        assertThat(find("#entries").getText()).contains("green apple").doesNotContain("red");
        find("#search").clear();
        find("#search").sendKeys(" ");

        find("#pause").click();
        cluster.primary().client().append("while it is paused", 1);
        awaitText("#tail-state", "Paused, 1 new entries");
        assertThat(find("#entries").getText()).doesNotContain("while it is paused");
        find("#pause").click();
        awaitText("#entries", "while it is paused");

        find("#jump").sendKeys(Long.toString(end - 1));
        find("#jump-form button").click();
        awaitOffsets(end - 1, end);
        find("#tail-curl").click();
        assertThat(find("#tail .command").getDomProperty("value"))
                .isEqualTo("curl '" + cluster.primary().url() + "/api/v1/entries?from=" + (end - 1)
                        + "&limit=1000&level=local'");
    }

    @Test
    void shouldFollowAStreamByKeyboard() {
        LogClient client = cluster.primary().client();
        long first = appendTo("console-17", "placed");
        client.post("/api/v1/append", LogClient.bulk("between", 1_000, 3));
        long second = appendTo("console-17", "paid");
        appendTo("console-18", "another order");
        awaitText("#entries li:last-child", "console-18");

        tabTo("#stream");
        press("console-1");
        await("suggestions")
                .ignoreExceptions() // the page replaces them meanwhile
                .until(() -> suggestions().equals(List.of("console-17", "console-18")));
        press("7", Keys.ENTER);
        awaitOffsets(first, second);
        assertThat(find("#level").isDisplayed()).isFalse();
        appendTo("console-18", "unseen");
        long third = appendTo("console-17", "sent");
        awaitOffsets(first, second, third);

        find("#jump").sendKeys(Long.toString(first + 1), Keys.ENTER);
        awaitOffsets(second, third);
        find("#tail-curl").click();
        assertThat(find("#tail .command").getDomProperty("value"))
                .isEqualTo("curl '" + cluster.primary().url() + "/api/v1/streams/console-17?from=" + (first + 1)
                        + "&limit=1000'");

        find("#stream").sendKeys(Keys.ESCAPE);
        awaitText("#entries", "unseen");
        assertThat(find("#level").isDisplayed()).isTrue();
    }

    @Test
    void shouldFollowAPrefix() {
        long first = appendTo("parcel-1", "packed");
        appendTo("pallet-1", "another kind");
        cluster.primary().client().post("/api/v1/append", LogClient.bulk("between", 1_000, 3));
        long second = appendTo("parcel-2", "packed");

        find("#stream").sendKeys("parcel-*", Keys.ENTER);
        awaitOffsets(first, second);
        appendTo("pallet-1", "unseen");
        long third = appendTo("parcel-1", "sent");
        awaitOffsets(first, second, third);

        find("#jump").sendKeys(Long.toString(first + 1), Keys.ENTER);
        awaitOffsets(second, third);
        find("#tail-curl").click();
        assertThat(find("#tail .command").getDomProperty("value"))
                .isEqualTo("curl '" + cluster.primary().url() + "/api/v1/entries?prefix=parcel-&from=" + (first + 1)
                        + "&limit=1000'");

        find("#entries li:last-child .stream").sendKeys(Keys.ENTER);
        awaitOffsets(first, third);
    }

    @Test
    void shouldFormatJsonAsTextAndJumpToATime() {
        appendTo("timed", "earlier");
        Instant second = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
        await().until(() -> Instant.now().isAfter(second));
        long offset = appendTo("timed", "{\"id\":12345678901234567890,\"who\":[\"<b>Zo\\u00eb</b>\"],\"none\":{}}");

        ((JavascriptExecutor) browser)
                .executeScript(
                        "arguments[0].value = arguments[1]",
                        find("#time"),
                        LocalDateTime.ofInstant(second, ZoneId.systemDefault()).toString());
        find("#time-form button").click();
        awaitOffsets(offset);
        find("#entries li button:not(.stream)").click();

        assertThat(find("#entries .message").getDomProperty("textContent")).isEqualTo("""
                {
                  "id": 12345678901234567890,
                  "who": [
                    "<b>Zoë</b>"
                  ],
                  "none": {}
                }""");
    }

    /** @return the offset */
    private static long appendTo(String stream, String message) {
        return cluster.primary()
                .client()
                .post("/api/v1/streams/" + stream, LogClient.body(message, 3))
                .offset();
    }

    private static List<String> suggestions() {
        return browser.findElements(By.cssSelector("#streams option")).stream()
                .map(option -> option.getDomProperty("value"))
                .toList();
    }

    @Test
    void shouldAppendToAStreamAndOpenItOnAPhone() {
        asPhone(() -> {
            find("#append-stream").sendKeys("console:phone");
            find("#message").sendKeys("moved");
            find("#append-curl").click();
            assertThat(find("#append-form .command").getDomProperty("value"))
                    .isEqualTo("curl --json '{\"message\":\"moved\",\"stream\":\"console:phone\",\"w\":2}' '"
                            + cluster.primary().url() + "/api/v1/append'");
            append("moved", "3");

            awaitText("#entries li:last-child .stream", "console:phone");
            find("#entries li:last-child .stream").sendKeys(Keys.ENTER);
            await().until(() -> offsets().size() == 1);
            awaitText("#entries", "moved");
            assertThat(find("#stream").getDomProperty("value")).isEqualTo("console:phone");
            assertThat(focused()).isEqualTo(find("#entries-box"));
        });
    }

    @Test
    void shouldShowAHundredThousandEntries() {
        LogClient client = cluster.primary().client();
        for (int bulk = 0; bulk < 10; bulk++) {
            assertThat(client.post("/api/v1/append", LogClient.bulk("one of many", 10_000, 3))
                            .status())
                    .isEqualTo(200);
        }

        awaitText("#log .end", String.format("end %,d", client.end()));
        awaitText("#nodes li:nth-child(3)", String.format("up to %,d", client.end()));
        awaitText("#tail-state", "next offset " + client.end());
        assertThat(offsets()).hasSizeLessThanOrEqualTo(1_000).contains(client.end() - 1);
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
                () -> asPhone(() -> {
                    awaitText("#nodes li:nth-child(5)", "learner, being filled, about 42 s left");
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

    @Test
    void shouldForbidForeignContentInThePage() {
        Map<String, List<String>> headers = cluster.primary().client().get("/").headers();

        assertThat(headers.get("content-security-policy"))
                .containsExactly("default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                        + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
        assertThat(headers.get("x-content-type-options")).containsExactly("nosniff");
    }

    /** The picture in README: a minute of traffic, three epochs, a consumer, and a node that has just died. */
    @Test
    void shouldBeWorthAPicture() {
        assumeTrue(PICTURES != null, "pictures are wanted");
        cluster.primary().client().post("/api/test/clean", "");
        cluster.awaitAllCaughtUp();
        ScheduledExecutorService traffic = Executors.newSingleThreadScheduledExecutor();
        AtomicInteger order = new AtomicInteger(4711);
        String[] states = {"placed", "paid", "packed", "sent"};
        traffic.scheduleWithFixedDelay(
                () -> cluster.secondary(1)
                        .client()
                        .append(
                                "order-" + order.incrementAndGet() / 4,
                                "{\"state\":\"" + states[order.get() % 4] + "\"}",
                                2,
                                10_000),
                0,
                150,
                TimeUnit.MILLISECONDS);
        try (io.replicatedlog.client.LogClient log =
                io.replicatedlog.client.LogClient.of(cluster.secondary(1).url())) {
            log.consume("billing", "order-*", entry -> {});
            awaitEnd(200);
            operate("lead", cluster.secondary(1));
            awaitText("#lead", host(cluster.secondary(1)) + " is the primary");
            awaitEnd(320);
            operate("lead", cluster.primary());
            awaitText("#lead", host(cluster.primary()) + " is the primary");
            show(cluster.primary());
            find("#stream").sendKeys("order-*", Keys.ENTER);
            browser.manage().window().setSize(new Dimension(1280, 1420));
            awaitEnd(500);
            cluster.secondary(2).kill();
            awaitText("#nodes li:nth-child(3)", "unreachable");
            awaitEnd(512);
            picture("console");
        } finally {
            traffic.shutdownNow();
        }
    }

    /** Blocks replication to a node, which then reports that it is unhealthy. */
    private static void block(LibertyNode node, boolean isBlocked) {
        node.client().post("/api/test/replication_block", "{\"enable\":" + isBlocked + "}");
    }

    private static void awaitEnd(long end) {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> cluster.secondary(1).client().end() >= end);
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
        Object script = browser.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", source))
                .get("identifier");
        try {
            browser.navigate().refresh();
            test.run();
        } finally {
            browser.executeCdpCommand("Page.removeScriptToEvaluateOnNewDocument", Map.of("identifier", script));
        }
    }

    private static void asPhone(Runnable test) {
        Map<String, Object> phone = Map.of("width", 390, "height", 844, "deviceScaleFactor", 1, "mobile", true);
        browser.executeCdpCommand("Emulation.setDeviceMetricsOverride", phone);
        try {
            test.run();
            assertThat((Long) browser.executeScript(
                            "return document.documentElement.scrollWidth - document.documentElement.clientWidth"))
                    .as("pixels beyond the width of the screen")
                    .isLessThanOrEqualTo(0);
        } finally {
            browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    /** Submits one of the operator's forms and confirms it. */
    private static void operate(String form, LibertyNode node) {
        ask(form, node.url());
        confirm();
    }

    /** Submits one of the operator's forms, without confirming it. */
    private static void ask(String form, String value) {
        if (find("#operate").getDomAttribute("open") == null) {
            find("#operate summary").click();
        }
        WebElement field = find("#operate form[name=" + form + "] :is(select, input)");
        if (field.getTagName().equals("select")) {
            new Select(field).selectByValue(value);
        } else {
            field.clear();
            field.sendKeys(value);
        }
        find("#operate form[name=" + form + "] button").click();
        await().until(() -> find("#confirm").isDisplayed());
    }

    private static void confirm() {
        find("#confirm button[value=confirmed]").click();
    }

    private static void show(LibertyNode node) {
        browser.get(node.url() + "/");
    }

    private static String host(LibertyNode node) {
        return node.url().replace("http://", "");
    }

    private static void append(String message, String w) {
        new Select(find("#w")).selectByValue(w);
        find("#message").clear();
        find("#message").sendKeys(message);
        find("#append-form button").click();
    }

    private static WebElement find(String selector) {
        return browser.findElement(By.cssSelector(selector));
    }

    /** The offsets of all loaded entries, read by one script because new entries arrive meanwhile. */
    @SuppressWarnings("unchecked")
    private static List<Long> offsets() {
        return (List<Long>)
                browser.executeScript(
                        "return [...document.querySelectorAll('#entries .offset')].map((offset) => Number(offset.textContent))");
    }

    private static void awaitOffsets(Long... offsets) {
        await().atMost(Duration.ofSeconds(30)).until(ConsoleIT::offsets, List.of(offsets)::equals);
    }

    private static void awaitText(String selector, String text) {
        await(selector + " says " + text)
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions() // the page may redraw the element meanwhile
                .until(() -> find(selector).getText(), shown -> shown.contains(text));
    }

    private static void picture(String name) {
        if (PICTURES == null) {
            return;
        }
        try {
            Files.write(
                    Files.createDirectories(Path.of(PICTURES)).resolve(name + ".png"),
                    browser.getScreenshotAs(OutputType.BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldTakeAnErasedMessageOffThePage() {
        appendTo("console-gone", "a secret");
        awaitText("#entries li:last-child", "a secret");

        cluster.primary().client().post("/api/v1/erase", "{\"streams\":\"console-gone\",\"reason\":\"<b>4711</b>\"}");

        awaitText("#entries li.erasure:last-child", "<b>4711</b>");
        awaitText("#entries li.erased", "console-gone");
        assertThat(find("#entries").getText()).doesNotContain("a secret");
        find("#stream").sendKeys("console-gone", Keys.ENTER);
        awaitText("#entries", "Erased entries are left out");
    }

    @Test
    void shouldNameTheFilesThatNoErasureChanges() throws IOException {
        Path kept = Files.writeString(cluster.primary().data().resolve("cut-<b>.log"), "");
        try {
            awaitText("#nodes", "files that no erasure changes: cut-<b>.log");
        } finally {
            Files.delete(kept);
        }
    }
}
