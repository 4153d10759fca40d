package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerStatus;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds {@code examples/services} outside the checkout from the files of a release, and passes orders through all three. */
@Alone
@OutsidePrograms
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class JavaServicesIT {
    private static final int ORDERS = 2_000;
    private static final int BATCH = 100;

    /** A request's trace id is this prefix and its order, padded to eight digits. */
    private static final String TRACE = "abcdef".repeat(4);

    private static final String CALLER_SPAN = "1234567890abcdef";

    private final List<ExampleService> services = new ArrayList<>();
    private final List<String> placed = new ArrayList<>();
    private ExampleService orders;
    private ExampleService billing;
    private ExampleService shipping;
    private SecuredCluster cluster;
    private final long beganNs = System.nanoTime();

    @TempDir
    private Path folder;

    @BeforeEach
    void startDatabases() throws IOException {
        new Program("rm", "-rf", ExampleService.LOGS.toString()).output();
        Files.createDirectories(ExampleService.LOGS);
        orders = add("orders", "purchases", "/health");
        billing = add("billing", "bills", "/q/health");
        shipping = add("shipping", "shipments", "/actuator/health");
    }

    private ExampleService add(String name, String table, String health) throws IOException {
        ExampleService service = new ExampleService(name, table, health, folder);
        services.add(service);
        return service;
    }

    @AfterEach
    void stop() {
        Closing.all(Stream.<AutoCloseable>concat(services.stream(), Stream.ofNullable(cluster))
                .toList());
    }

    @Test
    void shouldPassEachOrderOnceThroughAllFaults() throws IOException, GeneralSecurityException {
        ExampleBuilds builds = new ExampleBuilds(folder);
        phase("build for Liberty");
        Path liberty = builds.build("liberty", orders);
        phase("build for Quarkus");
        Path quarkus = builds.build("quarkus", billing);
        phase("build for Spring Boot 3");
        Path boot3 = builds.build("boot3", shipping, "-Pboot-3");
        phase("build for Spring Boot 4");
        Path boot4 = builds.build("boot4", shipping);
        phase("start the cluster");
        cluster = new SecuredCluster("java-services", Map.of("REPLICATEDLOG_ELECTION_TIMEOUT_MS", "3000"));
        cluster.start();
        refuseAWrongSetting(liberty, quarkus);

        startAll(liberty, quarkus, boot3);
        killThePrimary();
        killEachDatabase();
        killAndFailHandlers(shipping);
        assertMetrics();

        replaceShipping(boot4);
        killEachDatabase();
        killOrders();
        killAndFailHandlers(billing);
        killAndFailHandlers(shipping);
        pause(billing, quarkus);
        pause(shipping, boot4);
        assertEventsInOrder();
        restoreTheLog();
        restoreTheBillingDatabase();

        assertEachOrderOnce();
        assertOneTracePerOrder();
        assertMetrics();
        stopAndReleaseTheNames(services, "billing", "shipping");
    }

    private void phase(String name) throws IOException {
        System.out.printf(
                "JavaServicesIT at %d s, %d orders: %s%n",
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNs), placed.size(), name);
        for (ExampleService service : services) {
            service.saveLogs();
        }
    }

    /** With one attempt, each outage that counts as a failure causes a dead letter. */
    private static Map<String, String> withAttempts(ExampleService service, int attempts) {
        String prefix = "REPLICATEDLOG_CONSUMER_" + service.name.toUpperCase(Locale.ROOT);
        return Map.of(prefix + "_ATTEMPTS", "" + attempts, prefix + "_LEASE_MS", "5000");
    }

    private void startAll(Path liberty, Path quarkus, Path boot) throws IOException {
        phase("start the services, with Spring Boot 3");
        orders.grantAsFor("`mirror orders`");
        billing.grantAsFor("a service with an inbox");
        shipping.grantAsFor("a service with an inbox");
        orders.start(liberty, cluster, Map.of());
        billing.start(quarkus, cluster, withAttempts(billing, 1));
        shipping.start(boot, cluster, withAttempts(shipping, 1));
        grantEachOutboxLate(services);
        assertEventsInOrder();
        assertOneTracePerOrder();
    }

    private void replaceShipping(Path boot) throws IOException {
        stopAndReleaseTheNames(List.of(shipping), "shipping");
        phase("start Spring Boot 4");
        shipping.db.sql("REVOKE ALL ON outbox, outbox_state, outbox_lost FROM service");
        shipping.grantAsFor("a service");
        shipping.start(boot, cluster, withAttempts(shipping, 1));
        grantEachOutboxLate(List.of(shipping));
    }

    private void refuseAWrongSetting(Path liberty, Path quarkus) throws IOException {
        phase("reject wrong settings");
        orders.start(liberty, cluster, Map.of("REPLICATEDLOG_CLIENT_CA_FILE", "missing.pem"));
        billing.start(quarkus, cluster, Map.of("REPLICATEDLOG_OUTBOX_KEEP", "6m"));

        assertThat(billing.program().awaitStatus()).isNotZero();
        assertThat(billing.program().printed()).contains("replicatedlog.outbox.keep cannot be");
        patiently().until(() -> orders.program().printed().matches("(?s).*CWWKZ00(01I|02E|04E|12I).*"));
        assertThat(orders.program().printed())
                .contains("replicatedlog.client.ca-file cannot be")
                .doesNotContain("CWWKZ0001I");
        billing.stop();
        orders.stop();
    }

    /** Until then, the typed outbox has only the grant of a service. */
    private void grantEachOutboxLate(List<ExampleService> waiting) throws IOException {
        place();
        for (ExampleService service : waiting) {
            awaitRows(service);
            awaitHealth(service, "permission denied");
            service.grantAsFor("`outbox shop`");
        }
    }

    private void killThePrimary() throws IOException {
        phase("kill the primary");
        SecuredCluster.Member primary = cluster.awaitPrimary();
        place();
        primary.node().kill();
        place();
        awaitRows(shipping);
        cluster.start();
    }

    private void killEachDatabase() throws IOException {
        phase("kill each database");
        billing.postgres.kill();
        place();
        awaitHealth(billing, "the database is unavailable");
        shipping.postgres.kill();
        billing.postgres.start();
        awaitHealth(shipping, "the database is unavailable");
        orders.postgres.kill();
        shipping.postgres.start();
        awaitHealth(orders, "Waiting for the database");
        orders.postgres.start();
        awaitRows(shipping);
    }

    private void killOrders() throws IOException {
        phase("kill orders");
        place();
        orders.program().killAndStart();
    }

    /** SIGKILL hits an open transaction. After the restart, every tenth order fails once with a checked exception. */
    private void killAndFailHandlers(ExampleService service) throws IOException {
        phase("kill " + service.name + ", and throw checked exceptions");
        for (int ahead = BATCH / 2 + 1; ahead < BATCH; ahead += 10) {
            Files.createFile(service.faults.resolve("throw-" + (placed.size() + ahead)));
        }
        Path held = placeAndHold(service);
        withAttempts(service, 5).forEach(service.program()::with);
        service.program().killAndStart();
        Files.delete(held);
        awaitRows(service);
        assertThat(service.faults).as("faults that never happened").isEmptyDirectory();
    }

    /** The paused instance wakes up with uncommitted writes for an order that its successor has handled. */
    private void pause(ExampleService service, Path built) throws IOException {
        phase("pause " + service.name);
        Path held = placeAndHold(service);
        service.signal("STOP");
        service.start(built, cluster, withAttempts(service, 5));
        awaitRows(service);

        phase("resume " + service.name);
        Files.delete(held);
        service.signal("CONT");
        awaitHealth(service, "status");
        service.stop();
        place();
        awaitRows(service);
    }

    /** Holds the handler in the middle of a batch, after its writes. Deleting the returned file releases it. */
    private Path placeAndHold(ExampleService service) throws IOException {
        Files.createFile(service.faults.resolve("hold-" + (placed.size() + BATCH / 2)));
        place();
        Path held = service.faults.resolve("held");
        patiently().untilAsserted(() -> assertThat(held).exists());
        return held;
    }

    /** The backup lacks a batch that every service has handled, so all three outboxes resend it, and the mirror repairs itself. */
    private void restoreTheLog() throws IOException {
        phase("restore the log");
        Path backup = folder.resolve("backup");
        cluster.command("backup " + backup, "log-admin").output();
        place();
        awaitEvents(3 * placed.size());
        cluster.members.forEach(member -> member.node().kill());
        cluster.members.forEach(member -> member.node().moveDataAway());
        cluster.command("restore " + backup + " "
                        + cluster.members.get(0).node().data())
                .output();
        cluster.start();
        place();
        awaitRows(shipping);
        awaitEvents(3 * placed.size());
    }

    /** No new order wakes Billing up. It bills the lost batch again, and Shipping must drop those events. */
    private void restoreTheBillingDatabase() throws IOException {
        phase("restore the billing database");
        Path dump = billing.db.dump();
        place();
        awaitEvents(3 * placed.size());
        billing.db.restore(dump);
        awaitEvents(3 * placed.size() + BATCH);
        patiently()
                .untilAsserted(() -> assertThat(billing.db.one("SELECT unsent, lost FROM outbox_status"))
                        .isEqualTo("0|0"));
    }

    /** Holds only until a restore, after which each outbox resends on its own. */
    private void assertEventsInOrder() {
        awaitEvents(3 * placed.size());
        assertThat(
                        orders.db.sql(
                                "SELECT DISTINCT string_agg(data ->> 'type' || ' by ' || writer, ', ' ORDER BY log_offset) FROM history GROUP BY stream"))
                .containsExactly("placed by orders, billed by billing, shipped by shipping");
    }

    /** The last orders follow all duplicates in the log, so no duplicate can still be waiting. */
    private void assertEachOrderOnce() throws IOException {
        phase("place the remaining orders, and count");
        do {
            place();
        } while (placed.size() < ORDERS);
        awaitEvents(3 * ORDERS + BATCH);
        assertThat(orders.db.sql("""
                SELECT data ->> 'type', writer, count(DISTINCT stream), count(DISTINCT data ->> 'eventId'), count(*)
                FROM history GROUP BY 1, 2"""))
                .containsExactlyInAnyOrder(
                        "placed|orders|2000|2000|2000",
                        "billed|billing|2000|2000|2100",
                        "shipped|shipping|2000|2000|2000");
        var log = cluster.awaitPrimary().admin();
        for (ExampleService service : services) {
            assertThat(service.rows()).as(service.name).hasSize(ORDERS);
            patiently()
                    .untilAsserted(() -> assertThat(service.health())
                            .startsWith("200")
                            .doesNotContain("outbox:", "mirror:", "consumer:"));
            assertThat(log.messages("failed:" + service.name)).isEmpty();
        }
        assertThat(DatabaseCommands.orders(log)).hasSize(3 * ORDERS + BATCH);
    }

    /** A service without a tracer would pass the incoming span on, so the spans must differ. */
    private void assertOneTracePerOrder() {
        assertThat(orders.db.sql("""
                SELECT stream, string_agg(writer || ' ' || span, ', ' ORDER BY log_offset)
                FROM (SELECT *, coalesce(data ->> 'traceparent', 'none') AS span FROM history) AS events GROUP BY stream
                HAVING bool_or(split_part(span, '-', 2) <> '%s' || lpad(data ->> 'order', 8, '0'))
                    OR count(DISTINCT nullif(split_part(span, '-', 3), '%s')) <> count(*)
                LIMIT 5""".formatted(TRACE, CALLER_SPAN)))
                .as("orders with a broken trace")
                .isEmpty();
    }

    private void assertMetrics() {
        patiently()
                .untilAsserted(() -> assertThat(
                                shipping.call("GET", "/actuator/metrics/replicatedlog.listener?tag=name:shipping"))
                        .startsWith("200")
                        .contains("none"));
        assertThat(shipping.call("GET", "/actuator/metrics/replicatedlog.listener.failed"))
                .contains("\"value\":0.0");
    }

    private void stopAndReleaseTheNames(List<ExampleService> running, String... names) throws IOException {
        phase("shut down " + String.join(" and ", names));
        for (ExampleService service : running) {
            service.stop();
        }
        try (LogClient log = LogClient.builder(cluster.awaitPrimary().url())
                .sslContext(cluster.trust)
                .token(() -> cluster.tokens.of("log-admin"))
                .build()) {
            assertThat(new Consumers(log).list())
                    .filteredOn(consumer -> consumer.owner().isEmpty())
                    .map(ConsumerStatus::name)
                    .contains(names);
        }
    }

    /** Places a batch. Like any caller, it retries a request until the service confirms the order. */
    private void place() {
        for (int i = 0; i < BATCH; i++) {
            int id = placed.size();
            Map<String, String> trace = Map.of("traceparent", "00-%s%08d-%s-01".formatted(TRACE, id, CALLER_SPAN));
            patiently()
                    .untilAsserted(() -> assertThat(orders.call("PUT", "/orders/" + id + "?cents=5", trace))
                            .startsWith("204"));
            placed.add(Integer.toString(id));
        }
    }

    private void awaitRows(ExampleService service) {
        patiently().untilAsserted(() -> {
            Set<String> stored = new HashSet<>(service.rows());
            assertThat(placed.stream().filter(id -> !stored.contains(id)))
                    .as("orders that %s lacks; see %s", service.name, ExampleService.LOGS)
                    .isEmpty();
        });
        assertThat(service.rows()).as(service.name).doesNotHaveDuplicates().hasSameSizeAs(placed);
    }

    private void awaitEvents(int count) {
        services.forEach(this::awaitRows);
        patiently()
                .untilAsserted(() -> assertThat(orders.db.one("SELECT count(*) FROM history"))
                        .as("events in the mirror")
                        .isEqualTo("" + count));
    }

    private static void awaitHealth(ExampleService service, String text) {
        patiently()
                .untilAsserted(
                        () -> assertThat(service.health()).as(service.name).contains(text));
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(3)).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(500));
    }
}
