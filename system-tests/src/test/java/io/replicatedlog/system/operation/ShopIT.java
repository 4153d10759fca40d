package io.replicatedlog.system.operation;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerStatus;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Tokens;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The shop and the connector on Liberty, run by the commands of the shop's page. The tests share the servers, in their order. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Alone
class ShopIT {

    private static final int ORDERS = 5_000;
    private static final int LOG_PORT = 18_940;
    private static final int SHOP_PORT = 18_950;
    private static final String SHOP = "examples/shop/shop";
    private static final String SIGNATURES = "io/replicatedlog/connector/signatures/";
    private static final String PROGRAM =
            "REPLICATEDLOG_TOKEN=$TOKEN '" + Path.of(System.getProperty("java.home"), "bin", "java")
                    + "' -XX:TieredStopAtLevel=1 -jar target/replicated-log.jar";
    private static final Path FILES = Path.of("target", "system-tests", "shop").toAbsolutePath();
    private static final Path KEY = FILES.resolveSibling("shop-issuer.pem");
    private static final Path SERVERS = FILES.resolve("shop/servers");

    private static final Tokens TOKENS = new Tokens();
    private static final String ADMIN = TOKENS.named("operator", "log-admin");

    /** The start, two steps with an order, and three faults. */
    private static List<Recipe> page;

    private static LogClient log;

    @BeforeAll
    static void start() throws Exception {
        page = Recipe.of(Path.of("examples/shop/README.md"));
        assertThat(page).hasSize(6);
        log = LogClient.builder(url(LOG_PORT), url(LOG_PORT + 1), url(LOG_PORT + 2))
                .token(() -> ADMIN)
                .build();
        TOKENS.writePublicKey(KEY);
        run(SHOP + " down; ./cluster down; " + SHOP + " wipe; ./cluster wipe");
        cook(page.get(0));
    }

    @AfterAll
    static void stop() throws Exception {
        log.close();
        run(SHOP + " down; ./cluster down");
    }

    @Test
    @Order(1)
    void shouldGiveTheDocumentedResultsOfAnOrder() throws Exception {
        cook(page.get(1));
        cook(page.get(2));

        assertThat(log.stream("order-17").readAll().toCompletableFuture().join().entries())
                .map(FeedEvent.Entry::by)
                .containsExactly("orders", "billing", "orders");
    }

    /** With the application in the connector's tests, on the server of Orders. */
    @Test
    @Order(2)
    void shouldRunProcessorsAndManualAcknowledgementsThroughARedeployment() throws Exception {
        long noted = append("manual", "first");
        long thrown = append("manual", "error");
        append("manual", "last");
        Stream.of("{\"text\":\"a\"}", "not JSON", "{\"text\":\"error\"}", "{\"text\":\"b\"}")
                .forEach(word -> append("words", word));
        Path war = deployChannels();

        soon().until(() -> messages("echoes").size() >= 2);
        soon().until(() -> !messages("notes").isEmpty());
        soon().until(() -> consumer("notes").position() == thrown
                && consumer("notes").owner().isEmpty());
        assertThat(messages("notes")).containsExactly("manual " + noted);
        assertThat(console("orders")).contains("Consumer notes stops and releases its name");

        new Consumers(log).rewind("notes", thrown + 1);
        deployChannels();
        soon().until(() -> messages("starts").size() == 2);
        append("words", "{\"text\":\"c\"}");
        soon().until(() -> messages("echoes").size() >= 3);
        Files.delete(war);
        soon().until(() -> consumer("echo").owner().isEmpty());

        assertThat(messages("echoes"))
                .map(echo -> object(echo).getString("text"))
                .containsExactly("a in channels", "b in channels", "c in channels");
        assertThat(messages("failed:echo"))
                .map(ShopIT::object)
                .map(failed -> failed.getInt("attempts") + " " + failed.getString("message"))
                .containsExactly("2 not JSON", "2 {\"text\":\"error\"}");
        assertThat(messages("failed:echo").get(1)).contains("IllegalStateException: no echo");
        assertThat(console("orders")).doesNotContain("Consumer echo stops");
    }

    @Test
    @Order(3)
    void shouldBillEachOrderOnceWhileBillingOrdersAndThePrimaryAreKilled() throws Exception {
        // The first survivor certainly has the file of the database open, so it is killed too.
        Recipe killSurvivor = new Recipe(SHOP + " kill active", "billing… has been killed");
        List<Recipe> faults = List.of(page.get(3), page.get(4), page.get(5), killSurvivor);
        try (Customers customers = new Customers(url(SHOP_PORT))) {
            for (Recipe fault : faults) {
                customers.startOrders(ORDERS / faults.size());
                cook(fault);
                customers.awaitOrders();
            }
            assertThat(customers.repeats())
                    .as("orders that met the dead server")
                    .isPositive();
        }
        Map<String, Integer> prices = new TreeMap<>(Map.of("17", 1200, "18", 500, "19", 900));
        for (int number = 0; number < ORDERS; number++) {
            prices.put("c" + number, number + 1);
        }
        soon().until(() -> consumer("billing").oldestUnread().isEmpty());
        assertOneBillForEach(prices);

        sql("DELETE FROM bills WHERE order_id = 'c7'"); // as if the database had lost a commit
        new Consumers(log).rewind("billing", 0);
        cook(new Recipe("curl -s -d cents=1 http://localhost:8180/orders/last; ship last", "placed\nshipped"));
        prices.put("last", 1);
        assertOneBillForEach(prices);
    }

    private static void assertOneBillForEach(Map<String, Integer> prices) throws Exception {
        soon().until(() -> sql("SELECT * FROM outbox").contains("(0 rows"));
        List<String> expected = prices.entrySet().stream()
                .map(order -> order.getKey() + " " + order.getValue())
                .toList();
        assertThat(bills()).map(ShopIT::orderAndPrice).isEqualTo(expected);
        Map<String, List<String>> events = messages("order-*").stream()
                .map(ShopIT::object)
                .collect(groupingBy(event -> event.getString("type"), mapping(ShopIT::orderAndPrice, toList())));
        assertThat(events.get("placed").stream().sorted()).isEqualTo(expected);
        assertThat(events.get("billed").stream().sorted()).isEqualTo(expected);
        assertThat(messages("audit").stream()
                        .map(command -> object(command).getString("order"))
                        .distinct()
                        .sorted())
                .isEqualTo(List.copyOf(prices.keySet()));
    }

    @Test
    @Order(4)
    void shouldSendOldRowsOfTheOutboxOnceAfterManyOtherMessages() throws Exception {
        AppendOptions plain = new AppendOptions();
        String key = UUID.randomUUID().toString();
        String token = TOKENS.named("billing", "log-writer:report"); // the keys of a limited token belong to its name
        try (LogClient billing = LogClient.builder(url(LOG_PORT), url(LOG_PORT + 1), url(LOG_PORT + 2))
                .token(() -> token)
                .build()) {
            billing.stream("report")
                    .append("sent", plain.key(key))
                    .toCompletableFuture()
                    .join();
        }
        for (int i = 0; i < 11; i++) {
            log.appendAll(Collections.nCopies(10_000, "x"), plain)
                    .toCompletableFuture()
                    .join();
        }

        sql("INSERT INTO outbox (id, stream, message, since) VALUES ('" + key
                + "', 'report', 'sent', 0), (RANDOM_UUID(), 'report', 'unsent', 0)");

        soon().until(() -> sql("SELECT * FROM outbox").contains("(0 rows"));
        assertThat(messages("report")).containsExactly("sent", "unsent");
    }

    @Test
    @Order(5)
    void shouldEraseACustomerWhileANodeIsDown(@TempDir Path auditor) throws Exception {
        String price = "918273645";
        String place = "curl -s -d cents=" + price + " http://localhost:8180/orders/gone";
        String audit = PROGRAM + " audit %s " + auditor.resolve("evidence");
        String key = " --key " + auditor.resolve("key");
        String urls = " --url " + url(LOG_PORT) + "," + url(LOG_PORT + 1) + "," + url(LOG_PORT + 2);
        String seal = audit.formatted("seal") + key + urls;
        run("./cluster up");
        cook(new Recipe(place + "; ship gone", "placed\nshipped"));
        run(audit.formatted("init") + key + "; " + seal);
        for (String node : List.of("node1", "node2", "node3")) {
            soon().until(() -> !filesWith(price, FILES.resolve(node)).isEmpty());
        }
        soon().until(() -> sql("SELECT * FROM outbox").contains("(0 rows"));

        run("./cluster stop node3");
        String timedOut = run(PROGRAM + " erase order-gone --reason 'request 4711' --wait --yes --timeout 5" + urls
                + " || echo status $?");
        assertThat(timedOut).contains((LOG_PORT + 2) + " did not answer", "status 1");
        assertThat(filesWith(price, FILES.resolve("node3"))).isNotEmpty();
        run("./cluster start node3");
        assertThat(run(PROGRAM + timedOut.replaceFirst("(?s).*, run( erase [^\n]*).*", "$1") + urls))
                .contains("The messages are gone")
                .doesNotContain("did not answer");

        run(PROGRAM + " backup " + auditor.resolve("backup") + urls);
        for (Path folder : List.of(FILES.resolve("node1"), FILES.resolve("node2"), FILES.resolve("node3"), auditor)) {
            assertThat(filesWith(price, folder)).isEmpty();
        }
        cook(new Recipe(
                place + "; curl -s http://localhost:8180/orders/gone",
                "exists already\n…order-gone has erased entries, so its state is unknown…"));
        cook(new Recipe("curl -s -d cents=1 http://localhost:8180/orders/next; ship next", "placed\nshipped"));
        assertThat(run(seal + "; " + audit.formatted("verify") + " --keep 0s" + urls))
                .containsPattern(
                        "erasure \\d+ of order-gone before offset \\d+, at \\S+ by operator; reason: request 4711")
                .contains("3 of them erased");
    }

    private static List<String> filesWith(String text, Path folder) throws Exception {
        return run("grep -rlsF " + text + " " + folder + " || true").lines().toList();
    }

    /** Starts the instance of Billing that was killed last. */
    @Test
    @Order(6)
    void shouldFailTheDeploymentAndNameTheProperty() throws Exception {
        assertThat(run("! MP_MESSAGING_INCOMING_ORDERS_PAYLOAD=shop.Missing " + SHOP + " up"))
                .contains("has not started", "mp.messaging.incoming.orders.payload cannot be \"shop.Missing\"");
        assertThat(run(SHOP + " status")).containsOnlyOnce("active").containsOnlyOnce("stopped");
    }

    @Test
    @Order(7)
    void shouldReleaseTheNameAtAStop() throws Exception {
        run(SHOP + " down");

        assertThat(consumer("billing").owner()).isEmpty();
        assertThat(console("billing1") + console("billing2")).doesNotContain("stops and releases");
    }

    /** Entry 2 of 3 throws. Afterwards the server stops, first beside a working log and then without one. */
    @Test
    @Order(8)
    void shouldLoseNoEntryWithAnySignatureOrAtAStop(@TempDir Path folder) throws Exception {
        String source = Files.readString(Path.of("clients/connector/src/test/java/" + SIGNATURES + "Signatures.java"));
        List<String> channels = Pattern.compile("@Incoming\\(\"(\\w+)")
                .matcher(source)
                .results()
                .map(found -> found.group(1))
                .toList();
        StringBuilder settings = new StringBuilder("mp.messaging.outgoing.burst.connector=replicated-log\n");
        for (String channel :
                Stream.concat(channels.stream(), Stream.of("slow", "trigger")).toList()) {
            String incoming = "mp.messaging.incoming." + channel;
            settings.append(incoming + ".connector=replicated-log\n" + incoming + ".consumer=" + channel + "\n");
            settings.append(incoming + (channels.contains(channel) ? ".stream=signatures\n" : ".attempts=1\n"));
            if (source.contains(channel + "Out")) {
                settings.append("mp.messaging.outgoing." + channel + "Out.connector=replicated-log\n");
            }
        }
        append("signatures", "first");
        long thrown = append("signatures", "error");
        append("signatures", "last");
        log.stream("slow")
                .appendAll(Collections.nCopies(600, "work"), new AppendOptions())
                .toCompletableFuture()
                .join();
        deploy(SIGNATURES, settings.toString(), ADMIN);

        run(SHOP + " up");
        for (String channel : channels) {
            soon().alias(channel)
                    .until(() -> Pattern.compile("Consumer " + channel + "(: attempt 2| stops)")
                            .matcher(console("orders"))
                            .find());
        }
        run(SHOP + " down");

        assertThat(channels)
                .hasSize(23)
                .filteredOn(channel -> consumer(channel).position() > thrown)
                .isEmpty();
        assertThat(messages("failed:slow")).isEmpty();
        assertThat(consumer("slow").oldestUnread()).isPresent();

        append("trigger", folder.resolve("marker").toString());
        run(SHOP + " up");
        soon().until(() -> console("orders").contains("Waiting to send"));
        run("./cluster down");
        Files.createFile(folder.resolve("marker"));
        soon().until(() -> console("orders").contains("Sent all messages"));
        run(SHOP + " down");

        assertThat(console("orders"))
                .contains("All messages have an answer", "Channel burst stops; 640 messages got a nack");
    }

    private static Path deployChannels() throws IOException {
        String token = TOKENS.named(
                "channels",
                "log-consumer:echo",
                "log-consumer:notes",
                "log-reader:words",
                "log-reader:manual",
                "log-writer:starts",
                "log-writer:echoes",
                "log-writer:notes");
        return deploy(
                "io/replicatedlog/connector/application/",
                Files.readString(Path.of("clients/connector/src/test/resources/channels.properties")),
                token);
    }

    private static Path deploy(String classes, String settings, String token) throws IOException {
        WebArchive application = ShrinkWrap.create(WebArchive.class)
                .addAsLibrary(new File("clients/java/target/replicated-log-client.jar"))
                .addAsLibrary(new File("clients/connector/target/replicated-log-connector.jar"))
                .addAsResource(new File("clients/connector/target/test-classes/" + classes), classes)
                .addAsResource(
                        new StringAsset(settings + "\nconfig_ordinal=500\nreplicatedlog.client.token=" + token),
                        "META-INF/microprofile-config.properties");
        Path war = FILES.resolve("channels.war");
        application.as(ZipExporter.class).exportTo(war.toFile(), true);
        return Files.move(war, SERVERS.resolve("orders/dropins/channels.war"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The rows of the database, from the active instance. */
    private static List<JsonObject> bills() throws Exception {
        int port = SHOP_PORT + (run(SHOP + " status").contains("billing1  active") ? 1 : 2);
        try (JsonReader reader = Json.createReader(new StringReader(run("curl -sf " + url(port) + "/bills")))) {
            return reader.readArray().getValuesAs(JsonObject.class);
        }
    }

    private static String sql(String statement) throws Exception {
        return Recipe.output(new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dh2.bindAddress=127.0.0.1",
                "-cp",
                "examples/shop/billing/target/h2.jar",
                "org.h2.tools.Shell",
                "-url",
                "jdbc:h2:" + FILES.resolve("shop/database/billing") + ";AUTO_SERVER=TRUE",
                "-sql",
                statement));
    }

    private static String orderAndPrice(JsonObject json) {
        return json.getString("order") + " " + json.getInt("cents");
    }

    private static JsonObject object(String json) {
        try (JsonReader reader = Json.createReader(new StringReader(json))) {
            return reader.readObject();
        }
    }

    private static long append(String stream, String message) {
        return log.stream(stream).append(message).toCompletableFuture().join().offset();
    }

    private static List<String> messages(String streams) {
        List<String> messages = new ArrayList<>();
        FeedPage part = null;
        while (part == null || part.hasMore()) {
            part = log.feed(streams)
                    .read(part == null ? Bookmark.START : part.next(), 10_000, Level.LINEARIZABLE)
                    .toCompletableFuture()
                    .join();
            part.entries().stream().map(FeedEvent.Entry::message).forEach(messages::add);
        }
        return messages;
    }

    private static ConsumerStatus consumer(String name) {
        return new Consumers(log)
                .list().stream()
                        .filter(consumer -> consumer.name().equals(name))
                        .findAny()
                        .orElseThrow();
    }

    private static String console(String server) throws IOException {
        return Files.readString(SERVERS.resolve(server).resolve("console.log"));
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofMillis(300));
    }

    /** Runs a step in a shell that has the page's function {@code ship}. */
    private static void cook(Recipe step) throws Exception {
        String ship = page.get(1).script().lines().findFirst().orElseThrow();
        String script =
                step.script().replace("http://localhost:8080/", "--oauth2-bearer $TOKEN http://localhost:8080/");
        new Recipe(here(ship + "\n" + script), here(step.output())).cook(bash());
    }

    private static String run(String script) throws Exception {
        return Recipe.output(bash().command("bash", "-ec", script));
    }

    /** Replaces the ports of the page, without their last digit. */
    private static String here(String text) {
        return Pattern.compile("localhost:8([01])8")
                .matcher(text)
                .replaceAll(port -> "localhost:" + (port.group(1).equals("0") ? LOG_PORT : SHOP_PORT) / 10);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static ProcessBuilder bash() {
        ProcessBuilder bash = new ProcessBuilder();
        bash.environment().put("BASE_PORT", Integer.toString(LOG_PORT));
        bash.environment().put("SHOP_PORT", Integer.toString(SHOP_PORT));
        bash.environment().put("CLUSTER_DIRECTORY", FILES.toString());
        bash.environment().put("JVM_ARGS", LibertyNode.QUICK_COMPILER);
        bash.environment().put("WLP_SKIP_BOOTSTRAP_AGENT", "1"); // for the shop's servers
        bash.environment().put("CLIENT_AUTHENTICATION", "jwt");
        bash.environment().put("MP_JWT_VERIFY_ISSUER", Tokens.ISSUER);
        bash.environment().put("MP_JWT_VERIFY_AUDIENCES", "ALL_AUDIENCES");
        bash.environment().put("MP_JWT_VERIFY_PUBLICKEY_LOCATION", KEY.toString());
        bash.environment().put("TOKEN", ADMIN);
        bash.environment()
                .put(
                        "ORDERS_TOKEN",
                        TOKENS.named("orders", "log-writer:order-*", "log-reader:order-*", "log-writer:audit"));
        // The stream report is only for the test of the outbox.
        bash.environment()
                .put(
                        "BILLING_TOKEN",
                        TOKENS.named(
                                "billing",
                                "log-consumer:billing",
                                "log-reader:order-*",
                                "log-writer:order-*",
                                "log-reader:report",
                                "log-writer:report"));
        return bash;
    }
}
