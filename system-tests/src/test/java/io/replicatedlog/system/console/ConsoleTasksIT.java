package io.replicatedlog.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import io.replicatedlog.system.fixture.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Point;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;

/** The everyday tasks in the console of a secondary, with TLS and tokens. It also takes the pictures of the manual. */
@Timeout(240)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class ConsoleTasksIT {

    private SecuredCluster cluster;
    private Member primary;
    private Member secondary;
    private ChromeDriver browser;
    private ConsolePage page;

    @BeforeEach
    void start(SecuredCluster shared) {
        browser = Browser.start();
        browser.manage().window().setSize(new Dimension(1280, 860));
        page = new ConsolePage(browser);
        cluster = shared;
        cluster.start();
        primary = cluster.awaitPrimary();
        secondary = cluster.members.stream()
                .filter(member -> member != primary)
                .findFirst()
                .orElseThrow();
        assertThat(primary.admin().post("/api/test/clean", "").status()).isEqualTo(200);
    }

    @AfterEach
    void stop() {
        if (browser != null) {
            browser.quit();
            cluster.start();
        }
    }

    private void enter(String address, String token) {
        page.open(secondary.url() + "/" + address);
        page.enterToken(token);
    }

    private void enterAsAdministrator(String address) {
        enter(address, cluster.tokens.named("operations", "log-admin"));
    }

    private long append(String writer, String stream, String message) {
        return primary.admin()
                .with(cluster.tokens.named(writer, "log-writer"))
                .append(stream, message, 3, 5_000)
                .offset();
    }

    /** @return the offset of the payment */
    private long order(int number) {
        String order = "order-" + number;
        append(
                "orders",
                order,
                "{\"type\":\"placed\",\"correlationId\":\"order-%d\",\"customer\":\"customer-%d\",\"items\":[{\"product\":\"lamp\",\"count\":%d}],\"total\":%d.50}"
                        .formatted(number, number % 7, 1 + number % 3, 24 * (1 + number % 3)));
        append(
                "orders",
                "audit-orders",
                "{\"action\":\"order.create\",\"user\":\"clerk-3\",\"order\":%d}".formatted(number));
        return append("payments", order, "{\"type\":\"paid\",\"method\":\"card\"}");
    }

    @Test
    void shouldFindAnOrderAndGiveAColleagueItsLink() {
        enterAsAdministrator("");
        page.awaitText("#entries-state", "The log has no entries yet");
        page.picture("empty");
        for (int number = 11; number < 17; number++) {
            order(number);
        }
        long paid = order(17);
        order(18);
        browser.navigate().refresh();
        page.awaitText("#caller", "operations, valid until");
        page.awaitText("#health", "Healthy");
        page.awaitText("#streams", "order-*");
        page.click("#entries li:nth-child(6) button");
        page.awaitText("#entries pre", "\"product\": \"lamp\"");
        page.look("console");

        page.click("#entries li:nth-child(4) .stream");
        page.awaitOffsets(paid, paid - 2);
        page.click("#copy-link");
        String link = page.find("#entries-command").getDomProperty("value");
        assertThat(link).isEqualTo(secondary.url() + "/#entries?stream=order-17");

        browser.switchTo().newWindow(WindowType.TAB);
        enter(link.substring(link.indexOf('#')), cluster.tokens.named("support", "log-reader:order-*"));
        page.awaitOffsets(paid, paid - 2);
    }

    @Test
    void shouldDownloadWhatOneServiceHasRecordedInARangeOfTime(@TempDir Path downloads) throws IOException {
        append("orders", "audit-orders", "too early");
        LocalDateTime since = nextSecond();
        long first = append("orders", "audit-orders", "{\"id\":12345678901234567890}");
        append("payments", "audit-orders", "another service");
        long last = append("orders", "order-1", "Zoë\non two lines");
        LocalDateTime until = nextSecond();
        append("orders", "audit-orders", "too late");
        saveIn(downloads);
        enterAsAdministrator("");
        page.awaitText("#entries", "too late");

        page.fill("#since", since.toLocalDate());
        page.fill("#since-time", since.toLocalTime());
        page.fill("#until", until.toLocalDate());
        page.fill("#until-time", until.toLocalTime());
        page.find("#by").sendKeys("orders");
        page.click("#download");

        page.awaitOffsets(last, first);
        page.awaitText("#downloaded", "Saved 2 entries as log_orders_");
        Path file = saved(downloads);
        assertThat(Files.readAllLines(file))
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("{\"offset\":" + first)
                                .contains("12345678901234567890"),
                        line -> assertThat(line).contains("Zoë\\non two lines", "\"by\":\"orders\""));
    }

    private static LocalDateTime nextSecond() {
        Instant second = Instant.now().plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
        await().until(() -> Instant.now().isAfter(second));
        return LocalDateTime.ofInstant(second, ZoneId.systemDefault());
    }

    @Test
    void shouldFindByAValueAnIdAndAPastedLine() {
        long placed =
                append("orders", "order-17", "{\"type\":\"placed\",\"id\":\"e-1\",\"correlationId\":\"order-17\"}");
        long billed = append(
                "billing",
                "invoice-3",
                "{\"type\":\"billed\",\"correlationId\":\"order-17\",\"to\":{\"name\":\"Zo\\u00eb\"}}");
        long other = append("billing", "invoice-4", "{\"type\":\"billed\",\"correlationId\":\"order-170\"}");
        enterAsAdministrator("");

        page.click("#entries li:first-child .type");
        page.awaitOffsets(other, billed);
        assertThat(browser.getTitle()).isEqualTo("type=billed · Replicated Log");
        assertThat(page.find("#entries mark").getText()).isEqualTo("billed");
        assertThat(page.find("#entries li:last-child .message").getText()).startsWith("…\"to\":");
        page.click("#entries-curl");
        assertThat(page.find("#entries-command").getDomProperty("value")).contains("where=type%3Dbilled");

        page.click("#entries li:last-child .message");
        page.click("#entries pre a.id");
        page.awaitOffsets(billed, placed);

        page.find("#text").clear();
        page.find("#text").sendKeys("\"name\": \"Zoë\"", Keys.ENTER);
        page.awaitOffsets(billed);
        page.awaitText("#conditions", "to.name=Zoë");
        page.click("#entries .message");
        page.look("search");
        browser.setPermission("clipboard-read", "granted");
        page.click("#entries .copy");
        page.awaitText("#entries .copy", "Copied");
        assertThat(browser.executeScript("return navigator.clipboard.readText()"))
                .asString()
                .endsWith("\"Zo\\u00eb\"}}");
        page.click("#conditions a");
        page.awaitOffsets(other, billed, placed);
        page.click("#entries li:first-child .by");
        page.awaitOffsets(other, billed);
        page.click("#conditions .clear");
        page.awaitOffsets(other, billed, placed);
    }

    @Test
    void shouldTakeADateForMidnightAndDownloadTheChosenColumns(@TempDir Path downloads) throws IOException {
        append("payments", "order-1", "{\"type\":\"paid\",\"name\":\"=Zoë\\n\",\"amount\":12.50}");
        append("payments", "consumer:c", "{\"deleted\":true}");
        append("orders", "order-1", "{\"type\":\"placed\"}");
        saveIn(downloads);
        enterAsAdministrator("#entries?by=payments");
        page.awaitText("#entries-state", "1 entry");

        page.find("#period").sendKeys("Last m");
        page.awaitText("#entries-state", "No entry matches");
        assertThat(page.find("#until").getDomProperty("value"))
                .isEqualTo(LocalDate.now().withDayOfMonth(1).toString());
        page.fill("#until", LocalDate.now().plusDays(2));
        page.click("#download-csv");
        page.click("#fields [value=type]");
        page.look("spreadsheet");
        page.click("#spreadsheet [value=confirmed]");

        page.awaitText("#downloaded", "Saved 1 entry as log_payments_");
        Path file = saved(downloads);
        assertThat(Files.readString(file))
                .startsWith("\uFEFF\"offset\",")
                .contains("\"writer\",\"name\",\"amount\"\r\n")
                .endsWith(",\"order-1\",\"payments\",\"'=Zoë\n\",12.50\r\n");

        page.click("#download-csv");
        page.fill("#more-fields", "amout, ,amount,nmae");
        page.click("#decimal-comma");
        page.click("#spreadsheet [value=confirmed]");
        page.awaitText("#downloaded", "None of these entries has a value for amout, nmae;");
    }

    @Test
    void shouldKeepTheSelectionWhilePaging(@TempDir Path downloads) {
        primary.admin().post("/api/v1/append", io.replicatedlog.system.fixture.LogClient.bulk("match", 1_500, 3));
        saveIn(downloads);
        enterAsAdministrator("#entries?text=match");

        for (long oldest = 1_400; oldest > 200; oldest -= 100) {
            page.awaitText("#entries li:last-child .offset", Long.toString(oldest));
            page.click("#older");
        }
        page.awaitText("#entries-state", "1,000 entries; newer ones are not on this page");
        page.click("#download");

        page.awaitText("#downloaded", "Saved 1,500 entries");
        assertThat(browser.getCurrentUrl()).endsWith("#entries?text=match");
        page.click("#newest");
        page.awaitText("#entries li:first-child .offset", "1499");
        browser.navigate().refresh();
        page.awaitText("#entries-state", "The newest 100");
    }

    @Test
    void shouldShowAMessageWithHalfASurrogatePair() {
        append("shop", "order-1", "{\"type\":\"cut \\ud83d\",\"name\":\"\\udc00\"}");
        enterAsAdministrator("");

        page.click("#entries .message");

        page.awaitText("#entries pre", "\"name\"");
    }

    @Test
    void shouldShowEveryEntryOfAPeriodThatEndsDuringAPause() {
        long first = append("shop", "order-1", "first");
        enterAsAdministrator("");
        page.awaitOffsets(first);
        browser.get(secondary.url() + "/#entries?until="
                + Instant.now().plusSeconds(8).truncatedTo(ChronoUnit.SECONDS));
        await().until(() -> !page.find("#until").getDomProperty("value").isEmpty());
        page.awaitText("#entries-state", "following");

        page.click("#pause");
        long second = append("shop", "order-1", "second");

        page.awaitOffsets(second, first);
    }

    @Test
    void shouldNotAskToRewindAConsumerThatThePageHasLeft() {
        order(1);
        List.of("billing", "shipping")
                .forEach(name -> append(name, "consumer:" + name, "{\"streams\":\"order-*\",\"next\":3}"));
        enterAsAdministrator("#consumers?name=billing");
        page.awaitText("#consumers-table", "billing");
        browser.executeScript("""
                const original = fetch;
                window.fetch = async (url, options) => {
                  const answer = await original(url, options);
                  if (String(url).endsWith('/rewind')) {
                    const preview = await answer.json();
                    await new Promise((go) => { window.release = go; });
                    answer.json = async () => preview;
                  }
                  return answer;
                };""");
        page.find("#rewind-offset").sendKeys("0", Keys.ENTER);
        await().until(() -> browser.executeScript("return window.release !== undefined"), Boolean.TRUE::equals);
        browser.get(secondary.url() + "/#consumers?name=shipping");
        page.awaitText("#consumers-table", "shipping");

        browser.executeAsyncScript("release(); setTimeout(arguments[0])");

        assertThat(page.find("#confirm").isDisplayed()).isFalse();
    }

    @Test
    void shouldOfferEveryFieldAndDownloadAnyKey(@TempDir Path downloads) throws IOException {
        append(
                "shop",
                "wide",
                IntStream.range(0, 120)
                        .mapToObj("\"f%d\":1"::formatted)
                        .collect(Collectors.joining(",", "{", ",\"q[0]\":\"a\",\" x<\":\"b\"}")));
        saveIn(downloads);
        enterAsAdministrator("");
        page.awaitText("#entries-state", "1 entry");

        page.click("#download-csv");
        page.awaitText("#too-many-fields", "deselect 22");
        page.click("#no-fields");
        List.of("f119", "q[0]", " x<").forEach(field -> page.click("#fields [value='" + field + "']"));
        page.click("#spreadsheet [value=confirmed]");

        assertThat(saved(downloads))
                .content()
                .contains("\"f119\",\"q[0]\",\" x<\"\r\n")
                .endsWith(",1,\"a\",\"b\"\r\n");
    }

    private void saveIn(Path downloads) {
        browser.executeCdpCommand(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", downloads.toString()));
    }

    private Path saved(Path downloads) {
        page.awaitText("#downloaded", "Saved ");
        Path file = downloads.resolve(page.find("#downloaded").getText().replaceAll(".* as |\\.$", ""));
        await().until(() -> Files.exists(file));
        return file;
    }

    @Test
    void shouldKeepResultsAndActionsInReachOnAPhoneAndByKeyboard() {
        order(1);
        enterAsAdministrator("");
        page.awaitText("#streams", "order-1");
        browser.navigate().refresh();
        page.awaitText("#entries-state", "All 3");
        page.press(Keys.TAB, Keys.ENTER);
        assertThat(page.focused()).isEqualTo(page.find("#entries .message"));

        page.asPhone(() -> {
            page.click("#search summary");
            page.find("#text").sendKeys("paid", Keys.ENTER);
            page.awaitText("#entries-state", "1 entry");
            assertThat(page.top("#entries li")).isBetween(0, 500);
            assertThat(browser.findElements(By.cssSelector("#entry-tools button")))
                    .allMatch(
                            button -> button.getRect().getX() + button.getRect().getWidth() <= 390);
            page.picture("results-narrow");
            page.click("#to-cluster");
            page.click("#operate summary");
            assertThat(page.find("#next").getRect().getWidth())
                    .as("room for a whole name")
                    .isGreaterThan(300);
        });
    }

    @Test
    void shouldKeepThePlaceNeedFewKeysAndShowEntriesFirstOnAPhone() {
        primary.admin().post("/api/v1/streams/order-1", "{\"messages\":[\"1\u202E23\",\" \"],\"w\":3}");
        primary.admin().post("/api/v1/append", io.replicatedlog.system.fixture.LogClient.bulk("newer", 250, 3));
        browser.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", "delete AbortSignal.any"));
        enterAsAdministrator("");
        page.awaitText("#entries-state", "The newest 100");

        page.press("j", Keys.END, Keys.ARROW_DOWN, Keys.ENTER);
        page.awaitText("#entries-state", "The newest 200");
        assertThat(page.focused()).isEqualTo(page.find("#entries li:nth-child(101) .message"));
        page.press(Keys.END, Keys.ARROW_DOWN, Keys.ENTER);
        page.awaitText("#entries li:last-child", "1\\u202e23");
        page.press("j", Keys.END);
        int top = page.top("#entries li:last-child");
        page.click("#entries li:last-child .stream");
        page.awaitOffsets(1L, 0L);
        browser.navigate().back();

        page.awaitText("#entries-state", "All 252");
        await().untilAsserted(
                        () -> assertThat(page.top("#entries li:last-child")).isCloseTo(top, within(2)));
        page.asPhone(() -> {
            browser.get(secondary.url() + "/#entries?stream=order-1");
            page.awaitOffsets(1L, 0L);
            assertThat(page.top("#entries li")).isBetween(0, 400);
        });
    }

    @Test
    void shouldGiveAnOverviewAndHaveNoFindingOfAxe() throws IOException {
        for (int number = 1; number < 9; number++) {
            order(number);
        }
        append("orders", "order-1", " ");
        append("billing", "consumer:billing", "{\"streams\":\"order-*\",\"next\":0}");
        page.open(secondary.url());
        page.awaitText("#token-form", "requires a bearer token");
        page.requireAccessible();
        enterAsAdministrator("#overview");

        page.awaitText("#traffic-state", "The newest 25 entries");
        page.awaitText("#kinds", "order-* 17 orders, payments");
        page.awaitText("#size", "KiB on localhost");
        page.look("overview");
        page.requireAccessible();
        page.click("#to-entries");
        page.click("#entries li:nth-child(2) .message");
        page.click("#open-append");
        page.requireAccessible();
        page.click("#to-consumers");
        page.awaitText("#consumers-table", "billing");
        page.requireAccessible();
        page.click("#to-rules");
        page.awaitText("#rules-state", "There are no rules");
        page.requireAccessible();
        page.click("#to-cluster");
        page.awaitText("#lead", "is the primary");
        page.requireAccessible();
    }

    @Test
    void shouldShowWhyAConsumerFailsAndRetryDismissAndRewindIt() {
        List<Long> handled = new CopyOnWriteArrayList<>();
        AtomicBoolean isMended = new AtomicBoolean();
        long bad = order(1);
        try (LogClient log = connect()) {
            log.consume("billing", "order-*", new ConsumerOptions().attempts(2), entry -> {
                if (entry.message().contains("paid") && !isMended.get()) {
                    throw new IllegalStateException("no account for <b>card</b>");
                }
                handled.add(entry.offset());
            });
            enter("#consumers", cluster.tokens.named("billing-team", "log-consumer:billing", "log-reader:order-*"));
            page.awaitText("tbody .problem", "1 failed");
            page.click("tbody .failed a");
            page.awaitText("#failed", "no account for <b>card</b>");
            page.look("consumer");
            page.click("#failed a");
            page.awaitText("#entries pre", "\"type\": \"paid\"");
            browser.navigate().back();

            page.click("#failed .retry");
            page.confirm("Retry entry " + bad + "?");
            page.awaitText("#changed.bad", "1 entry has failed again");

            isMended.set(true);
            page.click("#retry");
            page.confirm("Retry 1 failed entry?");
            page.awaitText("#changed.good", "done, and no entry has failed again");
            page.awaitText("#failed-title", "No entry is set aside");
            assertThat(handled).containsExactly(bad - 2, bad);

            // An entry that fails while the question is open is not dismissed with the others.
            isMended.set(false);
            order(2);
            page.awaitText("#failed", "of order-2");
            page.click("#dismiss");
            order(3);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> new Consumers(log).reports().get(0).failed() == 2);
            page.confirm("Dismiss 1 failed entry?");
            page.awaitText("#changed", "done at");
            page.awaitText("#failed li:only-child", "of order-3");
            assertThat(new Consumers(log).reports().get(0).failed()).isOne();

            isMended.set(true);
            page.find("#rewind-offset").sendKeys(Long.toString(bad), Keys.ENTER);
            page.confirm("also those that it has handled");
            await().atMost(Duration.ofSeconds(30)).until(() -> handled.size() == 4 + 5);
            assertThat(handled.get(4)).isEqualTo(bad);
        }
    }

    @Test
    void shouldCallARetryRequestedWhileNoInstanceRunsAndSayWhereAProgramsOutputIs() {
        showDeadLetter();
        page.awaitText("#failed", "in the output of \"replicated-log consume\"");
        requestRetry();
    }

    /** Returns the offset of the dead letter. No instance of its consumer runs. */
    private long showDeadLetter() {
        long bad = order(1);
        long letter = append(
                "billing",
                "failed:billing",
                "{\"offset\":%d,\"stream\":\"order-1\",\"attempts\":1,\"error\":\"the program ended with status 3\"}"
                        .formatted(bad));
        append(
                "billing",
                "consumer:billing",
                "{\"streams\":\"order-*\",\"next\":%d,\"failed\":1}".formatted(letter + 1));
        enterAsAdministrator("#consumers?name=billing");
        page.awaitText("#failed", "of order-1");
        return letter;
    }

    private void requestRetry() {
        page.click("#retry");
        page.confirm("once an instance runs");
        page.awaitText("#changed", "requested; waiting for an instance of the consumer to start");
    }

    @Test
    void shouldSayThatARetriedEntryWasDismissedMeanwhile() {
        showDeadLetter();
        requestRetry();

        primary.admin().post("/api/v1/consumers/billing/dismiss", "{}");

        page.awaitText("#changed.bad", "1 failed entry was dismissed meanwhile, without being handled");
    }

    @Test
    void shouldSayThatTheDeadLetterOfARetryWasTrimmed() {
        long letter = showDeadLetter();
        requestRetry();

        primary.admin().post("/api/v1/trim", "{\"force\":true,\"before\":%d}".formatted(letter + 1));

        try (LogClient log = connect()) {
            log.consume("billing", "order-*", new ConsumerOptions(), _ -> {});
            page.awaitText("#changed.bad", "a trim has deleted dead letters or entries, which were never handled");
        }
    }

    private LogClient connect() {
        return LogClient.builder(secondary.url())
                .sslContext(cluster.trust)
                .token(() -> cluster.tokens.of("log-admin"))
                .build();
    }

    @Test
    void shouldNotTakeADoubleTapForAConfirmation() {
        showDeadLetter();
        page.asPhone(() -> {
            page.click("#dismiss");
            Rectangle button = page.find("#confirm [value=confirmed]").getRect();
            Point middle = new Point(
                    button.getX() + button.getWidth() / 2,
                    page.top("#confirm [value=confirmed]") + button.getHeight() / 2);
            page.click("#confirm [value='']");

            page.click("#dismiss");
            page.tap(middle);

            assertThat(page.find("#confirm").isDisplayed()).isTrue();
            await().pollDelay(Duration.ofSeconds(1))
                    .until(() -> page.find("#changed").getText(), String::isEmpty);
            page.tap(middle);
            page.awaitText("#changed", "done at");
        });
    }

    @Test
    void shouldPutAFieldIntoTheSpreadsheetThatOnlyOlderEntriesHave(@TempDir Path downloads) throws IOException {
        append("shop", "order-1", "{\"coupon\":\"spring\"}");
        primary.admin().post("/api/v1/append", io.replicatedlog.system.fixture.LogClient.bulk("newer", 250, 3));
        saveIn(downloads);
        enterAsAdministrator("");
        page.awaitText("#entries-state", "The newest 100");

        page.asPhone(() -> {
            page.click("#download-csv");
            page.awaitText("#fields", "coupon");
            assertThat(page.top("#spreadsheet [value=confirmed]")).isBetween(0, 800);
            page.click("#spreadsheet [value=confirmed]");
        });

        assertThat(saved(downloads)).content().contains("\"writer\",\"coupon\"", "\"spring\"");
    }

    @Test
    void shouldKeepTwoConditionsOnOneFieldAndSayWhyNothingMatches() {
        long both = append("shop", "order-1", "{\"tags\":[\"red\",\"new\"]}");
        long one = append("shop", "order-2", "{\"tags\":[\"new\"]}");
        enterAsAdministrator("#entries?where=tags=red");
        page.awaitOffsets(both);

        page.find("#where").sendKeys("tags=new", Keys.ENTER);
        page.awaitText("#conditions", "tags=new");
        page.awaitOffsets(both);
        page.find("#where").sendKeys("tags=old", Keys.ENTER);
        page.awaitText("#entries-state", "No entry matches. All conditions must match");

        page.find("#conditions .clear").sendKeys(Keys.ENTER);
        page.awaitOffsets(one, both);
        assertThat(page.focused()).isEqualTo(page.find("#entries-state"));
        page.find("#where").sendKeys("tags=red, tags=new", Keys.ENTER);
        page.awaitText("#entries-state", "No entry matches. Enter one condition at a time");
    }

    @Test
    void shouldShowNothingOldAfterATrimOfEverything() {
        long end = order(1) + 1;
        enterAsAdministrator("");
        page.awaitText("#streams", "order-1");

        primary.admin().post("/api/v1/trim", "{\"before\":%d}".formatted(end));

        page.awaitText("#entries-state", "The log has no entries. Older entries were trimmed");
        await().until(() -> page.find("#streams").getText(), "All streams"::equals);
        page.click("#to-overview");
        page.awaitText("#traffic-state", "No entries since the last trim");
    }

    @Test
    void shouldFollowATenantAsTheManualShows() throws IOException {
        String follow = Files.readString(Path.of("examples/follow.js"));
        append("shop", "acme:order-1", "first");
        page.open(secondary.url());

        browser.executeScript(
                follow
                        + "window.shown = []; follow(location.origin, () => arguments[0], 0, (entry) => shown.push(entry.message));",
                cluster.tokens.named("acme", "log-reader:acme:*"));
        append("shop", "acme2:order-1", "of another tenant");
        append("shop", "acme:order-2", "second");

        await().until(() -> browser.executeScript("return shown"), List.of("first", "second")::equals);
    }

    @Test
    void shouldForceATrimOnlyAfterNamingTheConsumersThatLoseEntries() {
        long end = order(1) + 1;
        append("billing", "consumer:billing", "{\"streams\":\"order-*\",\"next\":0}");
        enterAsAdministrator("#cluster");

        page.click("#operate summary");
        page.find("#before").sendKeys(Long.toString(end), Keys.ENTER);
        page.awaitText("#confirm", "lose unread or failed entries: billing");
        page.confirm("Force a trim before " + end);

        page.awaitText("#log .start", "start " + end);
    }

    @Test
    void shouldSayWhichNodeIsUnhealthyAndSinceWhen() {
        for (int number = 1; number < 9; number++) {
            order(number);
        }
        enterAsAdministrator("");
        page.awaitText("#health", "Healthy");
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);

        primary.node().kill();

        String host = primary.url().replace("https://", "");
        page.awaitText("#health", host + " is not healthy");
        page.click("#health");
        page.awaitText("#nodes .bad", host + "\nunreachable since ");
        page.awaitText("#nodes .bad", "connection refused");
        page.awaitText("#events", host + " stopped answering");
        assertThat(Instant.parse(page.find("#events time").getDomAttribute("datetime")))
                .isBetween(before, Instant.now());
        secondary.admin().append("order-9", "after the fail-over", 2, 5_000);
        page.awaitText("#log .end", "end 25");
        assertThat(page.find("#nodes .bad").getText())
                .as("the new primary knows no lag")
                .doesNotContain("behind");
        page.look("cluster");
    }

    @Test
    void shouldOfferALimitedTokenOnlyWhatItMayDoAndCauseNoRefusal() {
        long paid = order(1);
        append("billing", "consumer:billing", "{\"streams\":\"invoice-*\",\"next\":0}");
        String refused = missingRoles();
        enter("", cluster.tokens.named("<b>support", "log-reader:order-*", "log-reader:consumer:*"));

        page.awaitOffsets(paid, paid - 2);
        page.awaitText("#caller", "<b>support");
        assertThat(page.find("#streams").getText()).doesNotContain("audit", "All streams");
        assertThat(page.find("#open-append").isDisplayed()).isFalse();
        browser.get(secondary.url() + "/#entries?stream=audit-orders");
        page.awaitText("#entries-state", "Your token may not read audit-orders");
        browser.get(secondary.url() + "/#consumers?name=billing");
        page.awaitText("#may-not-change", "log-consumer:billing");
        page.awaitText("tbody .lag", "the token may not read its streams");
        assertThat(page.find("#rewind").isDisplayed()).isFalse();
        page.click("#to-cluster");
        page.awaitText("#lead", "is the primary");
        assertThat(page.find("#operate").isDisplayed()).isFalse();

        assertThat(missingRoles()).isEqualTo(refused);
    }

    private String missingRoles() {
        return secondary
                .admin()
                .get("/metrics")
                .body()
                .lines()
                .filter(line -> line.contains("missing-role"))
                .findAny()
                .orElseThrow();
    }

    @Test
    void shouldSayThatATokenHasExpiredAndForgetATokenOnRequest() {
        long paid = order(1);
        enter("#entries?stream=order-1", cluster.tokens.of("log-admin", Tokens.ISSUER, Duration.ofMinutes(-10)));
        page.awaitText("#token-problem", "The token expired at");
        page.look("expired");

        page.fill("#token", " Bearer " + cluster.tokens.of("log-reader"));
        page.find("#token").sendKeys(Keys.ENTER);
        page.awaitOffsets(paid, paid - 2);

        page.click("#caller summary");
        page.awaitText("#roles", "log-reader");
        page.click("#forget");
        page.awaitText("#token-form", "requires a bearer token");
        assertThat(browser.executeScript("return sessionStorage.length")).isEqualTo(0L);
    }
}
