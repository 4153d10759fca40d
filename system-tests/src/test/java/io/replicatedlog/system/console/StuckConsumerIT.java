package io.replicatedlog.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.openqa.selenium.chrome.ChromeDriver;

/** An operator frees the consumer billing, at a secondary, with TLS and the consumer's own limited token. */
@Timeout(240)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class StuckConsumerIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String PROGRAMS = "system-tests/programs/billing/";
    private static final String CHEQUE = "cheque of Main Street";

    private final List<AutoCloseable> started = new ArrayList<>();
    private final List<String> orders = new ArrayList<>();

    private SecuredCluster cluster;
    private Member primary;
    private Member secondary;
    private String token;
    private BillingService service;

    /** One way to do an operator's work. */
    private interface Tool {

        /** All that the tool says about the consumer. */
        String show();

        void setAside(long offset);

        void retry(long offset);
    }

    @BeforeEach
    void start(SecuredCluster shared) throws IOException {
        cluster = shared;
        findRoles();
        assertThat(primary.admin().post("/api/test/clean", "").status()).isEqualTo(200);
        token = cluster.tokens.named("billing-team", "log-consumer:billing", "log-reader:order-*");
        service = new BillingService();
        started.add(service);
    }

    private void findRoles() {
        cluster.start();
        primary = cluster.awaitPrimary();
        secondary = cluster.members.stream()
                .filter(member -> !member.equals(primary))
                .findFirst()
                .orElseThrow();
    }

    @AfterEach
    void stop() {
        Closing.all(started);
    }

    static Stream<Arguments> ways() {
        return Stream.of("curl", "commands", "console")
                .flatMap(tool ->
                        Stream.of("post", "java", "python", "node").map(consumer -> Arguments.of(tool, consumer)));
    }

    @ParameterizedTest
    @MethodSource("ways")
    void shouldFindFreeAndRetryTheEntry(String toolName, String consumer) {
        Tool tool = tool(toolName);
        order(3);
        long bad = order("order-7", CHEQUE);
        order(20);
        run(consumer);

        await().atMost(SOON)
                .untilAsserted(() -> assertThat(tool.show())
                        .contains("entry " + bad + " of order-7 has failed", BillingService.ERROR + CHEQUE));
        tool.setAside(bad);
        awaitBilled(orders.size() - 1);

        tool.retry(bad);
        order(1);
        awaitBilled(orders.size() - 1);
        await().atMost(SOON).until(() -> service.failedRetries.get() == 1 && !curl("").contains("\"retrying\":true"));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(tool.show())
                        .contains("1 failed", BillingService.ERROR + CHEQUE)
                        .doesNotContain("order-7 has failed", "set aside by an operator", ", retrying"));

        service.isRepaired = true;
        tool.retry(bad);
        awaitBilled(orders.size());
        await().atMost(SOON).untilAsserted(() -> assertThat(curl("")).contains("\"problems\":[]", "\"generation\":0"));
        assertThat(service.billed).containsExactlyInAnyOrderElementsOf(orders);
        assertThat(service.failedRetries).hasValue(1);
    }

    @Test
    void shouldPointToAStuckConsumerInTheStatusAndInEveryView() {
        long bad = order("order-7", CHEQUE);
        run("java");
        awaitShown("Main Street");

        assertThat(connected(Program.jar("status")).output())
                .contains("Consumers with a problem: billing;", "that the token may read");
        assertThat(connected(Program.jar("status"))
                        .with("REPLICATEDLOG_TOKEN", cluster.tokens.named("shop", "log-writer"))
                        .output())
                .contains("Consumers are not checked: the token may not read them");
        Console console = new Console();
        console.page.click("#to-cluster");
        console.page.awaitText("#health", "1 consumer has a problem");
        console.page.click("#health");
        console.page.awaitText("#failing", CHEQUE);

        console.setAside(bad);
        service.isRepaired = true;
        console.retry(bad);
        console.page.awaitText("#health", "Healthy nodes");
    }

    @Test
    void shouldSayThatAnotherEntryStillFails() {
        long bad = order("order-7", CHEQUE);
        long behind = order("order-7", "paid");
        run("post");
        awaitShown("Main Street");

        assertThat(command("set-aside", "billing", "" + behind).output())
                .contains("Entry " + behind + " was not failing; billing still fails at entry " + bad);
        assertThat(command("set-aside", "billing", "" + bad).output()).doesNotContain("not failing");
    }

    @Test
    void shouldKeepTheOrderOnceAWrongSetAsideIsUndone() {
        long bad = order("order-7", CHEQUE);
        long behind = order("order-7", "paid");
        order("order-7", "shipped");
        run("post");
        awaitShown("Main Street");
        assertThat(command("set-aside", "billing", "" + behind).output()).contains("To undo this, dismiss entry");

        command("dismiss", "billing", "" + behind).output();
        command("rewind", "billing", "--to", "" + bad).output();
        service.isRepaired = true;

        awaitBilled(orders.size());
        awaitShown("\"problems\":[]");
        assertThat(service.billed.stream()
                        .map(order -> order.replace(" in a replay", ""))
                        .distinct())
                .containsExactlyElementsOf(orders);
    }

    @Test
    void shouldKeepTheErrorThroughAFailOverAndLoseItWithAnErasure() {
        long erased = order("order-6", CHEQUE);
        long trimmed = order("order-7", "cheque of High Street");
        order(3);
        run("post");
        awaitShown("Main Street", "High Street");

        primary.node().kill();
        findRoles();
        awaitShown("Main Street", "High Street");
        assertThat(primary.admin().get("/api/v1/entries?prefix=consumer:").body())
                .contains("failing")
                .doesNotContain("Street");

        assertThat(primary.admin()
                        .post("/api/v1/erase", "{\"offset\":" + erased + "}")
                        .status())
                .isEqualTo(200);
        assertThat(curl("")).doesNotContain("Main Street").contains("High Street");
        assertThat(curl("/set-aside", "--json", "{\"offset\":" + erased + "}"))
                .contains("cannot-change-consumer")
                .containsAnyOf("erased", "has passed offset " + erased); // the consumer may have noticed the erasure
        assertThat(curl("/set-aside", "--json", "{\"offset\":" + trimmed + "}")).contains("\"entries\":1");
        await().atMost(Duration.ofSeconds(90)).until(() -> !curl("").contains("\"position\":" + erased + ","));
        assertThat(primary.admin()
                        .post("/api/v1/trim", "{\"force\":true,\"before\":" + (trimmed + 1) + "}")
                        .status())
                .isEqualTo(200);

        service.isRepaired = true;
        assertThat(curl("/retry", "--json", "{\"offsets\":[" + trimmed + "]}")).contains("\"entries\":1");
        awaitShown("\"problems\":[]");
        assertThat(service.billed).containsExactlyInAnyOrderElementsOf(orders.subList(1, orders.size()));
    }

    @Test
    void shouldShowNothingOfStreamsThatTheTokenMayNotRead() {
        long salary = order("salary-1", "secret");
        String rewind = "{\"to\":0,\"streams\":\"salary-*\"}";
        assertThat(curl("/rewind", "--json", rewind)).contains("lacks the role log-reader:salary-*");
        assertThat(primary.admin()
                        .post("/api/v1/consumers/billing/rewind", rewind)
                        .body())
                .contains("\"position\":0");

        assertThat(curl("")).doesNotContain("unread", "salary-1");
        assertThat(curl("/set-aside", "--json", "{\"offset\":" + salary + "}"))
                .contains("lacks the role log-reader:salary-*");
        assertThat(curl("/rewind", "--json", "{\"to\":\"end\"}"))
                .contains("\"generation\":1")
                .doesNotContain("passed");
    }

    private void order(int count) {
        IntStream.range(0, count).forEach(i -> order("order-" + orders.size() % 9, "card " + orders.size()));
    }

    private long order(String stream, String message) {
        orders.add(message);
        return primary.admin().append(stream, message, 2, 5_000).offset();
    }

    private void awaitBilled(int count) {
        await().atMost(SOON).untilAsserted(() -> assertThat(service.billed).hasSizeGreaterThanOrEqualTo(count));
    }

    private void awaitShown(String... texts) {
        await().atMost(SOON).untilAsserted(() -> assertThat(curl("")).contains(texts));
    }

    private void run(String consumer) {
        if ("java".equals(consumer)) {
            LogClient log = LogClient.builder(secondary.url())
                    .sslContext(cluster.trust)
                    .token(() -> token)
                    .build();
            started.add(log);
            log.consume(
                    "billing",
                    "order-*",
                    new ConsumerOptions(),
                    entry -> service.bill(entry.message(), entry.generation()));
            return;
        }
        Program program = switch (consumer) {
            case "post" -> Program.jar("consume", "billing", "order-*", "--parallel", "4", "--post", service.url());
            case "node" -> new Program("node", PROGRAMS + "billing.js", service.url());
            default ->
                new Program(Program.python(), "-B", PROGRAMS + "billing.py", service.url())
                        .with("PYTHONPATH", "clients/python/src");
        };
        started.add(connected(program).start());
    }

    private Program connected(Program program) {
        return program.with("REPLICATEDLOG_URL", secondary.url())
                .with("REPLICATEDLOG_CACERT", authority())
                .with("REPLICATEDLOG_TOKEN", token);
    }

    private String authority() {
        return cluster.stores.directory() + "/authority.pem";
    }

    private Program command(String... arguments) {
        return connected(Program.jar(
                Stream.concat(Stream.of("consumers"), Stream.of(arguments)).toArray(String[]::new)));
    }

    private String curl(String route, String... arguments) {
        Stream<String> start = Stream.of(
                "curl",
                "-sS",
                "--cacert",
                authority(),
                "--oauth2-bearer",
                token,
                secondary.url() + "/api/v1/consumers/billing" + route);
        return new Program(Stream.concat(start, Stream.of(arguments)).toArray(String[]::new)).output();
    }

    private Tool tool(String name) {
        return switch (name) {
            case "curl" -> new Curl();
            case "commands" -> new Commands();
            default -> new Console();
        };
    }

    private final class Curl implements Tool {

        @Override
        public String show() {
            return curl("");
        }

        @Override
        public void setAside(long offset) {
            assertThat(curl("/set-aside", "--json", "{\"offset\":" + offset + "}"))
                    .contains("\"entries\":1");
        }

        @Override
        public void retry(long offset) {
            assertThat(curl("/retry", "--json", "{\"offsets\":[" + offset + "]}"))
                    .contains("\"entries\":1");
        }
    }

    private final class Commands implements Tool {

        @Override
        public String show() {
            awaitShown("\"position\"");
            return command("show", "billing").output();
        }

        @Override
        public void setAside(long offset) {
            assertThat(command("set-aside", "billing", "" + offset).output())
                    .startsWith("billing continues without entry " + offset)
                    .contains("later entries of its stream overtake it");
        }

        @Override
        public void retry(long offset) {
            assertThat(command("retry", "billing", "" + offset).output())
                    .startsWith("billing receives 1 failed entry again");
        }
    }

    private final class Console implements Tool {
        private final ConsolePage page;

        Console() {
            ChromeDriver browser = Browser.start();
            started.add(browser::quit);
            page = new ConsolePage(browser);
            page.open(secondary.url() + "/#consumers?name=billing");
            page.enterToken(token);
        }

        @Override
        public String show() {
            return page.find("#consumers-view").getText();
        }

        @Override
        public void setAside(long offset) {
            page.look("stuck");
            assertThat(page.find("#unread").isDisplayed())
                    .as("an offer for any other entry")
                    .isFalse();
            page.click("#failing .set-aside");
            page.awaitText("#confirm", "later entries of its stream overtake it");
            page.confirm("Set entry " + offset + " aside?");
            page.awaitText("#changed", "done at");
        }

        @Override
        public void retry(long offset) {
            page.click("#failed .retry");
            page.confirm("Retry entry " + offset + "?");
            String outcome = service.isRepaired ? "done" : "1 entry has failed again";
            page.awaitText("#changed", "Retry entry " + offset + ": " + outcome);
        }
    }
}
