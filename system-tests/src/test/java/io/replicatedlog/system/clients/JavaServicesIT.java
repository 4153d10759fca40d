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
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Builds {@code examples/services} outside the checkout from the files of a release, and passes orders through all three. */
@Alone
@OutsidePrograms
@Timeout(value = 40, unit = TimeUnit.MINUTES)
@ExtendWith(SharedSecuredCluster.class)
class JavaServicesIT {
    /** With one attempt, each outage that counts as a failure sets an entry aside. */
    private static final Map<String, String> OF_BILLING =
            Map.of("MP_MESSAGING_INCOMING_ORDERS_ATTEMPTS", "1", "MP_MESSAGING_INCOMING_ORDERS_LEASE_MS", "5000");

    private static final Map<String, String> OF_SHIPPING =
            Map.of("REPLICATEDLOG_CONSUMER_SHIPPING_ATTEMPTS", "1", "REPLICATEDLOG_CONSUMER_SHIPPING_LEASE_MS", "5000");

    private final List<ExampleService> services = new ArrayList<>();
    private final List<String> placed = new ArrayList<>();
    private ExampleService orders;
    private ExampleService billing;
    private ExampleService shipping;
    private SecuredCluster cluster;

    @TempDir
    private Path folder;

    @BeforeEach
    void startDatabases(SecuredCluster shared) throws IOException {
        cluster = shared;
        orders = add("orders", "purchases", "/health");
        billing = add("billing", "bills", "/q/health");
        shipping = add("shipping", "shipments", "/actuator/health");
    }

    private ExampleService add(String name, String table, String health) throws IOException {
        ExampleService service = new ExampleService(name, table, health);
        services.add(service);
        return service;
    }

    @AfterEach
    void stop() {
        Closing.all(services);
    }

    @Test
    void shouldPassEachOrderOnceThroughAllFaults() throws IOException {
        Path repository = ReleaseRepository.install(folder);
        Path liberty = orders.build(folder, repository);
        Path quarkus = billing.build(folder, repository);
        Path boot3 = shipping.build(folder, repository, "-Dspring-boot.version=3.5.16");
        Path boot4 = shipping.build(folder, repository);
        refuseAWrongSetting(liberty, quarkus);

        orders.grantAsFor("`mirror orders`");
        for (Path boot : List.of(boot3, boot4)) {
            billing.grantAsFor("a service with Hibernate");
            shipping.grantAsFor("a service with Hibernate");
            orders.start(liberty, cluster, Map.of());
            billing.start(quarkus, cluster, OF_BILLING);
            shipping.start(boot, cluster, OF_SHIPPING);
            grantEachOutboxLate();
            killThePrimary();
            killEachDatabase();
            assertThat(shipping.call("GET", "/actuator/metrics/replicatedlog.listener?tag=name:shipping"))
                    .startsWith("200")
                    .contains("none");
            assertThat(shipping.call("GET", "/actuator/metrics/replicatedlog.listener.failed"))
                    .contains("\"value\":0.0");
            for (ExampleService service : boot.equals(boot3) ? List.of(shipping) : List.of(shipping, billing, orders)) {
                place();
                service.program().killAndStart();
            }
            place();
            assertEachOrderOnce();
            stopAndReleaseTheNames();
        }
    }

    private void refuseAWrongSetting(Path liberty, Path quarkus) throws IOException {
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

    /** Until then, each provider of JPA has only the grant of a service. */
    private void grantEachOutboxLate() throws IOException {
        place();
        for (ExampleService service : services) {
            awaitRows(service);
            awaitHealth(service, "permission denied");
            service.grantAsFor("`outbox shop`");
        }
    }

    private void killThePrimary() {
        SecuredCluster.Member primary = cluster.awaitPrimary();
        place();
        primary.node().kill();
        place();
        awaitRows(shipping);
        cluster.start();
    }

    private void killEachDatabase() {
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
    }

    private void assertEachOrderOnce() {
        services.forEach(this::awaitRows);
        patiently()
                .untilAsserted(() -> assertThat(
                                orders.db.sql(
                                        "SELECT string_agg(data ->> 'type' || ' by ' || writer, ', ' ORDER BY log_offset) FROM history GROUP BY stream"))
                        .hasSameSizeAs(placed)
                        .containsOnly("placed by orders, billed by billing, shipped by shipping"));
        var log = cluster.awaitPrimary().admin();
        for (ExampleService service : services) {
            patiently()
                    .untilAsserted(() -> assertThat(service.health())
                            .startsWith("200")
                            .doesNotContain("outbox:", "mirror:", "consumer:"));
            assertThat(log.messages("failed:" + service.name)).isEmpty();
        }
        assertThat(DatabaseCommands.orders(log)).hasSize(3 * placed.size());
    }

    private void stopAndReleaseTheNames() throws IOException {
        for (ExampleService service : services) {
            service.stop();
            service.db.sql("REVOKE ALL ON outbox, outbox_state, outbox_lost FROM service");
            service.grantAsFor("a service");
        }
        try (LogClient log = LogClient.builder(cluster.awaitPrimary().url())
                .sslContext(cluster.trust)
                .token(() -> cluster.tokens.of("log-admin"))
                .build()) {
            assertThat(new Consumers(log).list())
                    .filteredOn(consumer -> consumer.owner().isEmpty())
                    .map(ConsumerStatus::name)
                    .contains("billing", "shipping");
        }
    }

    /** Like any caller, it repeats a request until the service confirms the order. */
    private void place() {
        for (int i = 0; i < 10; i++) {
            String id = Integer.toString(placed.size());
            patiently()
                    .untilAsserted(() -> assertThat(orders.call("PUT", "/orders/" + id + "?cents=5"))
                            .startsWith("204"));
            placed.add(id);
        }
    }

    private void awaitRows(ExampleService service) {
        patiently()
                .untilAsserted(() -> assertThat(service.rows()).as(service.name).hasSameElementsAs(placed));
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
