package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A shop with the manual's model, grants, tokens and trigger. A customer is erased and returns, while each database and the log are restored. */
@Timeout(900)
@Alone
@OutsidePrograms
class DjangoBillingIT {
    private static final int ORDERS_OF_ROUND = 100;
    private static final String[] OF_OUTBOX = {
        "log-writer:order-*",
        "log-writer:customer-*",
        "log-eraser:customer-*",
        "log-writer:outbox:shop",
        "log-reader:outbox:shop"
    };
    private static final List<String> MIRRORED = List.of("order", "customer");

    @TempDir
    private Path folder;

    private DatabaseCommands commands;
    private Db shop;
    private Db reports;
    private int port;
    private int orders;

    @Test
    void shouldBillEachOrderOnceAndKeepOnlyTheLaterEventsOfAnErasedCustomer() throws Exception {
        assumeTrue(Command.succeeds("/usr/bin/python3", "-c", "import django, psycopg2"), "needs Django and psycopg2");
        try (Postgres postgres = new Postgres();
                SecuredCluster cluster =
                        new SecuredCluster("django-billing", Map.of("REPLICATEDLOG_ELECTION_TIMEOUT_MS", "3000"))) {
            cluster.start();
            try (DatabaseCommands atSecondary = new DatabaseCommands(cluster, DatabaseCommands.secondaryOf(cluster))) {
                commands = atSecondary;
                createTables(postgres);
                restoreEverything(cluster);
            }

            assertThat(shop.sql("SELECT count(*), level FROM payments GROUP BY level"))
                    .containsExactly(orders + "|serializable");
            assertThat(reports.one("SELECT count(*), count(DISTINCT stream) FROM invoices"))
                    .isEqualTo(orders + "|" + orders);
            assertThat(DatabaseCommands.orders(cluster.awaitPrimary().admin())).hasSize(orders);
            assertThat(List.of(
                            shop.sql(
                                    "SELECT message FROM outbox WHERE stream = 'customer-7' AND NOT erases ORDER BY log_offset"),
                            reports.sql("SELECT message FROM customers ORDER BY log_offset"),
                            cluster.awaitPrimary().admin().messages("customer-7")))
                    .containsOnly(List.of("returned", "stayed"));
        }
    }

    private void restoreEverything(SecuredCluster cluster) {
        Program relay = commands.start(relay(""));
        List<Program> mirrors =
                MIRRORED.stream().map(kind -> commands.start(mirror(kind, ""))).toList();
        serve(ORDERS_OF_ROUND, "address");
        Path ofReports = reports.dump();
        commands.of("backup " + folder.resolve("backup"), "log-admin").output();
        serve(ORDERS_OF_ROUND);
        Path ofShop = shop.dump();
        serve(0, "erase"); // younger than all three backups

        shop.restore(ofShop);
        serve(ORDERS_OF_ROUND, "returned");
        assertThat(shop.sql("DELETE FROM outbox_lost RETURNING erases")).containsExactly("customer-7");
        reports.restore(ofReports);
        serve(ORDERS_OF_ROUND);

        cluster.members.forEach(member -> member.node().kill());
        cluster.members.forEach(member -> member.node().moveDataAway());
        commands.of("restore " + folder.resolve("backup") + " "
                        + cluster.members.get(0).node().data())
                .output();
        cluster.start();
        soon().until(() -> mirrors.stream().allMatch(mirror -> mirror.printed().contains("Deleted their")));
        serve(ORDERS_OF_ROUND, "stayed");
        assertThat(mirrors.getFirst().printed()).contains("Deleted their 300 rows");
        assertThat(relay.isAlive()).as(relay.printed()).isTrue();
    }

    private void createTables(Postgres postgres) throws IOException {
        List.of("service", "relay", "copier")
                .forEach(role ->
                        postgres.administer("CREATE ROLE " + role + " LOGIN PASSWORD '" + Postgres.PASSWORD + "'"));
        port = postgres.port;
        shop = postgres.newDatabase();
        reports = postgres.newDatabase();
        shop.sql(Program.jar("outbox", "--print-schema").output() + ManualPages.grants("a service", "service")
                + ManualPages.grants("`outbox shop`", "relay")
                + "CREATE TABLE payments (id int, level text); GRANT INSERT ON payments TO service");
        for (String kind : MIRRORED) {
            reports.sql(Program.jar("mirror", kind + "s", "--print-schema").output()
                    + ManualPages.grants("`mirror orders`", "copier").replace("order", kind));
        }
        reports.sql(ManualPages.block("sql") + "GRANT INSERT ON invoices TO copier");
        Files.writeString(
                Files.createDirectory(folder.resolve("shop")).resolve("models.py"),
                "from django.db import models\n" + ManualPages.block("python"));
    }

    private Program relay(String options) {
        return commands.of("outbox shop --pin --database " + shop.url().replace("app@", "relay@") + options, OF_OUTBOX);
    }

    private Program mirror(String kind, String options) {
        return commands.of(
                "mirror " + kind + "s " + kind + "-* --database "
                        + reports.url().replace("app@", "copier@") + options,
                "log-reader:" + kind + "-*",
                "log-consumer:" + kind + "s");
    }

    /** Runs the service, and waits until both mirrors have its events. */
    private void serve(int count, String... steps) {
        new Program(Stream.concat(
                                Stream.of(
                                        "/usr/bin/python3",
                                        "system-tests/programs/orders/django_shop.py",
                                        "" + port,
                                        shop.name,
                                        "" + orders,
                                        "" + count),
                                Stream.of(steps))
                        .toArray(String[]::new))
                .with("PYTHONPATH", folder.toString())
                .with("PGPASSWORD", Postgres.PASSWORD)
                .output();
        orders += count;
        soon().until(() -> "0".equals(shop.one("SELECT unsent FROM outbox_status")));
        String last = shop.one("SELECT next_offset - 1 FROM outbox_state");
        MIRRORED.forEach(kind -> assertThat(reports.one("SELECT " + kind + "s_wait(" + last + ", timeout => '90 s')"))
                .isEqualTo("t"));
    }
}
