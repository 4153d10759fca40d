package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.Seeds;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A service in Python commits events at each isolation level, while two relays, two mirrors, the primary and both databases are killed and paused. Both databases and the log are restored, the log is trimmed, and a customer is erased. The model is the service's own table, which counts
 * the events of each order. {@code -Dseeds.first} chooses other faults.
 */
@Timeout(1_200)
@Alone
@OutsidePrograms
class DatabaseFaultsIT {

    private static final int EVENTS = Integer.getInteger("postgres.events", 100_000);
    private static final int ERASED = 7;

    private final Random random = new Random(Seeds.FIRST);
    private final List<AutoCloseable> started = new ArrayList<>();
    private final List<Program> relays = new ArrayList<>();
    private final List<Program> mirrors = new ArrayList<>();

    @TempDir
    private Path folder;

    private SecuredCluster cluster;
    private DatabaseCommands commands;
    private Postgres writing;
    private Postgres reading;
    private Db shop;
    private Db reports;

    private interface Fault {
        void cause() throws IOException, InterruptedException;
    }

    @AfterEach
    void stop() {
        relays.forEach(relay -> System.out.println("relay: " + relay.printed()));
        mirrors.forEach(mirror -> System.out.println("mirror: " + mirror.printed()));
        Collections.reverse(started);
        Closing.all(started);
    }

    private <T extends AutoCloseable> T started(T one) {
        started.add(one);
        return one;
    }

    @Test
    void shouldEndWithTheCommittedRowsLessTheErasedCustomer() throws Exception {
        assumeTrue(Command.succeeds("/usr/bin/python3", "-c", "import psycopg"), "needs psycopg");
        startAll();
        Program service = commands.start(new Program(
                        "/usr/bin/python3",
                        "system-tests/programs/orders/orders.py",
                        shop.url(),
                        "" + EVENTS,
                        "" + Seeds.FIRST)
                .with("PGPASSWORD", Postgres.PASSWORD));

        faultsUntil(25);
        Path dump = reports.dump();
        long trimmed = Long.parseLong(reports.one("SELECT next_offset / 2 FROM orders_state"));
        post(cluster.awaitPrimary().admin(), "trim", "{'force':true,'before':" + trimmed + "}");
        Path backup = folder.resolve("backup");
        commands.of("backup " + backup, "log-admin").output();

        // The erasure is younger than both backups, and selects trimmed entries too.
        int erased = Integer.parseInt(shop.one("SELECT events, outbox_erase('order-" + ERASED
                        + "') FROM (SELECT * FROM orders WHERE id = " + ERASED + " FOR UPDATE) locked")
                .replace("|", ""));
        faultsUntil(50);
        reports.restore(dump);
        faultsUntil(75);
        restoreLog(backup);
        faultsUntil(100);
        assertThat(service.awaitStatus()).as(service.printed()).isZero();

        List<String> model = shop.sql("SELECT 'order-' || id || ' ' || n FROM orders, generate_series(CASE id WHEN "
                + ERASED + " THEN " + erased + " ELSE 0 END + 1, events) n ORDER BY ('order-' || id) COLLATE \"C\", n");
        soon().until(() -> "0".equals(shop.one("SELECT unsent FROM outbox_status")));
        long end = cluster.awaitPrimary().admin().end();
        assertThat(reports.one("SELECT orders_wait(" + (end - 1) + ", timeout => '120 s')"))
                .isEqualTo("t");
        assertThat(erased).isPositive();
        assertThat(model).hasSizeGreaterThanOrEqualTo(EVENTS - erased);
        assertThat(reports.sql("SELECT stream || ' ' || (data ->> 'n') FROM orders ORDER BY stream, log_offset"))
                .isEqualTo(model);
        assertThat(shop.one("SELECT count(*) FROM outbox WHERE NOT erases")).isEqualTo("" + model.size());
        assertThat(shop.one("SELECT * FROM outbox_status")).isEqualTo("0|0|0|0");
        assertThat(reports.sql("SELECT stream || ' ' || n FROM billed")).containsAll(model);
        assertLaterEventOutlivesARestoreOfTheShop();
    }

    private void assertLaterEventOutlivesARestoreOfTheShop() {
        String stream = "order-" + (1 + random.nextInt(50));
        Path dump = shop.dump();
        shop.sql("SELECT outbox_erase('" + stream + "');" + DatabaseCommands.insert(stream + " returned"));
        soon().until(() -> "0".equals(shop.one("SELECT unsent FROM outbox_status")));

        shop.restore(dump);
        soon().until(() -> "0|2".equals(shop.one("SELECT unsent, lost FROM outbox_status")));

        assertThat(shop.sql("SELECT FROM outbox WHERE NOT erases AND stream = '" + stream + "'"))
                .isEmpty();
        assertThat(cluster.awaitPrimary().admin().messages(stream)).containsExactly("returned");
        soon().untilAsserted(() -> assertThat(reports.sql("SELECT message FROM orders WHERE stream = '" + stream + "'"))
                .containsExactly("returned"));
    }

    private void startAll() throws Exception {
        writing = started(new Postgres());
        reading = started(new Postgres());
        cluster = started(new SecuredCluster("database-faults", Map.of("REPLICATEDLOG_ELECTION_TIMEOUT_MS", "3000")));
        cluster.start();
        commands = started(new DatabaseCommands(
                cluster,
                String.join(",", cluster.members.stream().map(Member::url).toList())));
        shop = writing.newDatabase();
        reports = reading.newDatabase();
        shop.sql(
                "CREATE TABLE orders AS SELECT id, 0 AS events FROM generate_series(1, 50) id; CREATE TABLE allowed AS SELECT 0 AS events");
        commands.outbox(shop.url(), "--create --once").output();
        commands.mirror(reports.url(), "--create --once").output();
        reports.sql("""
                CREATE TABLE billed (stream text, n int, UNIQUE (stream, n));
                CREATE FUNCTION bill() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN INSERT INTO billed VALUES (NEW.stream, (NEW.data ->> 'n')::int) ON CONFLICT DO NOTHING; RETURN NULL; END $$;
                CREATE TRIGGER bill AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION bill()""");
        relays.add(commands.start(commands.outbox(shop.url(), "")));
        relays.add(commands.start(commands.outbox(shop.url(writing.startPooler()), "")));
        mirrors.add(commands.start(commands.mirror(reports.url(), "")));
        mirrors.add(commands.start(commands.mirror(reports.url(reading.startPooler()), "")));
    }

    /** Causes each fault once, in a random order. Each one meets a new share of the events. */
    private void faultsUntil(int percent) throws IOException, InterruptedException {
        List<Fault> faults = new ArrayList<>(List.of(
                () -> any(relays).killAndStart(),
                () -> any(mirrors).killAndStart(),
                () -> overtake(any(relays), shop, "outbox_state"),
                () -> overtake(any(mirrors), reports, "orders_state"),
                () -> killOrPause(writing, percent % 50 == 0),
                () -> killOrPause(reading, percent % 50 != 0),
                () -> killOrPausePrimary(percent % 50 != 0)));
        Collections.shuffle(faults, random);
        for (int i = 0; i < faults.size(); i++) {
            long allowed = (long) EVENTS * (percent - 25) / 100 + (long) EVENTS * (i + 1) / 4 / faults.size();
            shop.sql("UPDATE allowed SET events = " + allowed);
            Thread.sleep(200 + random.nextInt(1_000));
            faults.get(i).cause();
            soon().until(() -> Long.parseLong(shop.one("SELECT sum(events) FROM orders")) >= allowed);
        }
        assertThat(relays).allMatch(Program::isAlive);
        assertThat(mirrors).allMatch(Program::isAlive);
    }

    private Program any(List<Program> instances) {
        return instances.get(random.nextInt(instances.size()));
    }

    /** The other instance must go on while this one hangs. */
    private void overtake(Program instance, Db db, String state) {
        Command.run("kill", "-STOP", "" + instance.handle().pid());
        long offset = cluster.awaitPrimary().admin().end() - 1;
        soon().until(() -> Long.parseLong(db.one("SELECT next_offset FROM " + state)) > offset);
        Command.run("kill", "-CONT", "" + instance.handle().pid());
    }

    private void killOrPause(Postgres server, boolean kills) throws InterruptedException {
        if (kills) {
            server.kill();
            server.start();
        } else {
            server.signal("STOP");
            Thread.sleep(random.nextInt(3_000));
            server.signal("CONT");
        }
    }

    private void killOrPausePrimary(boolean kills) {
        LibertyNode primary = cluster.awaitPrimary().node();
        if (kills) {
            primary.kill();
        } else {
            primary.freeze();
        }
        soon().ignoreExceptions()
                .until(() -> cluster.members.stream()
                        .anyMatch(other -> !other.node().equals(primary)
                                && "PRIMARY".equals(other.admin().cluster().getString("role"))));
        cluster.start();
    }

    /** The relays and the mirrors keep running. */
    private void restoreLog(Path backup) throws IOException {
        cluster.members.forEach(member -> member.node().kill());
        cluster.members.forEach(member -> member.node().moveDataAway());
        commands.of("restore " + backup + " " + cluster.members.get(0).node().data())
                .output();
        cluster.start();
    }
}
