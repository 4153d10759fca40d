package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import jakarta.json.Json;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MirrorIT extends BesideDatabase {

    private static final String ROWS =
            "SELECT stream || ' ' || coalesce(message, data::text) FROM orders ORDER BY log_offset";

    private String mirror(String options) {
        return embedded(commands.mirror(db.url(), "--create --once --timeout 60 " + options))
                .output();
    }

    /** Launches the jar, whose heap is small. */
    private void mirrorWithTheJar() {
        commands.mirror(db.url(), "--create --once --timeout 60").output();
    }

    private long append(String stream, String message) {
        return log.post(
                        "/api/v1/streams/" + stream,
                        Json.createObjectBuilder()
                                .add("message", message)
                                .build()
                                .toString())
                .offset();
    }

    @Test
    void shouldKeepEveryTextAndStopAtNone() {
        List<String> texts = List.of(
                "plain",
                "",
                "{\"a\":\"\\u0000\"}",
                "\"\\ud800\"",
                "1e1000000",
                "[".repeat(100_000) + "]".repeat(100_000),
                "\uFEFF{}",
                "'); DROP TABLE orders; --",
                "NULL",
                "{a,\"b\\\\\"}\r\n😀",
                "$1 ? ${table}");
        texts.forEach(text -> append("order-1", text));
        append("order-2", "\"a\0b\"");
        append("order-3", "{\"id\": \"" + "long ".repeat(100_000) + "\", \"cents\": 12}");
        append("order-4", "null");
        append("other", "{}");

        mirrorWithTheJar();

        assertThat(
                        db.sql(
                                "SELECT message FROM orders WHERE stream = 'order-1' AND data IS NULL AND bytes IS NULL ORDER BY log_offset"))
                .isEqualTo(texts);
        assertThat(
                        db.sql(
                                "SELECT message, bytes, data -> 'cents', jsonb_typeof(data), abs(extract(epoch FROM now() - at)) < 200 FROM orders WHERE stream <> 'order-1' ORDER BY log_offset"))
                .containsExactly("\"a\uFFFDb\"|\\x2261006222|||t", "||12|object|t", "|||null|t");
    }

    @Test
    void shouldLoadLargeMessagesAfterSmallOnesInASmallHeap() {
        post(log, "streams/order-1", "{'messages':[" + String.join(",", Collections.nCopies(300, "'1'")) + "]}");
        IntStream.range(0, 40).forEach(i -> append("order-2", "[\"€" + "\",\"".repeat(340_000) + "\"]"));

        mirrorWithTheJar();

        assertThat(db.one("SELECT count(*), count(data) FROM orders")).isEqualTo("340|340");
    }

    @Test
    void shouldKeepTrimmedRowsUntilTheyAreErased() {
        long single = append("order-1", "one");
        List.of("order-2", "order-21", "order-3", "order-31", "order-4").forEach(stream -> append(stream, "old"));
        commands.start(commands.mirror(db.url(), "--create"));
        soon().ignoreExceptions().until(() -> db.sql(ROWS).size() == 6);
        long end = log.append("last", 3).offset();
        soon().until(() -> "t".equals(db.one("SELECT orders_wait(" + end + ")")));
        post(log, "trim", "{'force':true,'before':" + end + "}");

        post(log, "erase", "{'offset':" + single + ",'trimmed':true}");
        post(log, "erase", "{'streams':'order-2','trimmed':true}");
        post(log, "erase", "{'streams':'order-3*','trimmed':true}");
        append("order-2", "{\"id\": \"e7\"}");

        assertThat(
                        db.one(
                                "SELECT orders_wait(id => 'e7', timeout => '60 s'), orders_wait(id => 'e8', timeout => '20 ms'), orders_wait(999, timeout => '0'), orders_wait(0, log_id => 'other', timeout => '0')"))
                .isEqualTo("t|f|f|f");
        assertThat(db.sql(ROWS)).containsExactly("order-21 old", "order-4 old", "order-2 {\"id\": \"e7\"}");
        assertThatThrownBy(() -> db.sql("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT orders_wait(0)"))
                .hasMessageContaining("cannot see new rows");
    }

    @Test
    void shouldShowAFailingTriggerAsAFailingHandler() {
        mirror("");
        db.sql("""
                CREATE FUNCTION bill() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN IF NEW.message = 'cheque' THEN RAISE 'no cheques'; END IF; RETURN NULL; END $$;
                CREATE TRIGGER bill AFTER INSERT ON orders FOR EACH ROW EXECUTE FUNCTION bill()""");
        IntStream.range(0, 5).forEach(i -> append("order-1", "card"));
        long bad = append("order-2", "cheque");
        append("order-3", "card");
        Program mirror = commands.start(commands.mirror(db.url(), ""));

        soon().untilAsserted(
                        () -> assertThat(log.get("/api/v1/consumers/orders").body())
                                .contains("entry " + bad + " of order-2 has failed", "no cheques"));
        assertThat(db.sql(ROWS)).hasSize(5);
        assertThat(log.messages("consumer:orders")).noneMatch(position -> position.contains("cheques"));
        assertThat(log.post("/api/v1/consumers/orders/rewind", "{\"to\":0}").body())
                .contains("is a mirror");
        assertThat(log.post("/api/v1/consumers/orders/set-aside", "{\"offset\":" + bad + "}")
                        .body())
                .contains("is a mirror");

        db.sql("DROP TRIGGER bill ON orders");
        soon().untilAsserted(() ->
                assertThat(log.get("/api/v1/consumers/orders").body()).contains("\"problems\":[]", "\"count\":0"));
        assertThat(db.sql(ROWS)).hasSize(7);

        postgres.kill();
        try {
            soon().untilAsserted(() ->
                    assertThat(log.get("/api/v1/consumers/orders").body()).contains("waits for its handler: database"));
            append("order-4", "card");
        } finally {
            postgres.start();
        }
        soon().until(() -> db.sql(ROWS).size() == 8 && mirror.printed().endsWith("Working again\n"));
    }

    @Test
    void shouldReportRarelyAndAtItsEnd() {
        Program mirror = commands.start(commands.mirror(db.url(), "--create"));
        soon().until(() -> !log.messages("consumer:orders").isEmpty());
        for (int i = 0; i < 8; i++) {
            append("order-1", "steady");
            Pause.ofMs(500);
        }
        soon().until(() -> db.sql(ROWS).size() == 8);
        assertThat(log.messages("consumer:orders")).hasSize(1);

        mirror.terminate();
        mirror.awaitStatus();

        assertThat(log.get("/api/v1/consumers/orders").body()).contains("\"count\":0");
    }

    @Test
    void shouldLeaveThePositionOfAnotherConsumer() {
        append("order-1", "a");
        post(log, "consumers/orders/rewind", "{'to':0,'streams':'order-*'}");

        assertThat(mirror("")).contains("another consumer has that name");
        assertThat(log.messages("consumer:orders")).hasSize(1);
        embedded(commands.of(
                        "mirror orders order-* --once --consumer copy --database " + db.url(),
                        "log-reader",
                        "log-consumer:copy"))
                .output();
        assertThat(log.messages("consumer:copy")).singleElement().asString().contains("\"mirror\":true");
    }

    @Test
    void shouldRefuseAConsumerAndShowASecondMirrorUnderItsName() {
        append("order-1", "a");
        mirror("");

        assertThat(commands.of("consume orders order-* --until-end -- cat", DatabaseCommands.OF_MIRROR)
                        .output(1))
                .contains("belongs to a mirror");
        assertThat(commands.of("consume orders order-* -- cat", DatabaseCommands.OF_MIRROR)
                        .output(1))
                .contains("consumers delete orders");
        assertThat(log.get("/api/v1/consumers/orders").body()).contains("\"problems\":[]", "\"owner\":\"mirror\"");

        String first = db.name;
        db = postgres.newDatabase();
        assertThat(mirror("")).contains("Another mirror, " + first);
        assertThat(log.get("/api/v1/consumers/orders").body()).contains("two mirrors share this name", first, db.name);
    }

    @Test
    void shouldPreviewARebuildAndKeepNoTrimmedRowOfAnotherStream() {
        List.of("order-1", "order-12", "order-2").forEach(stream -> append(stream, "a"));
        mirror("");
        trimAll();
        String narrower = "mirror orders order-1* --once --rebuild --trimmed keep --database " + db.url();

        assertThat(embedded(commands.of(narrower + " --dry-run", DatabaseCommands.OF_MIRROR))
                        .output())
                .contains("from order-* to order-1*", "would delete 1 of 3 rows");
        assertThat(db.sql(ROWS)).hasSize(3);

        embedded(commands.of(narrower, DatabaseCommands.OF_MIRROR)).output();
        assertThat(db.sql(ROWS)).containsExactly("order-1 a", "order-12 a");
    }

    @Test
    void shouldStopAtATrimPastItsPositionAndDropNoRowUnasked() {
        append("order-1", "kept");
        append("order-2", "erased later");
        mirror("");
        append("order-3", "missed");
        trimAll();
        append("order-4", "new");
        post(log, "erase", "{'streams':'order-2','trimmed':true}");

        assertThat(embedded(commands.mirror(db.url(), "")).output(1))
                .contains("the log is trimmed", "--rebuild --trimmed keep");
        assertThat(embedded(commands.mirror(db.url(), "--rebuild")).output(1))
                .contains("has 2 rows below offset", "nothing was changed");
        mirror("--rebuild --trimmed keep");
        assertThat(db.sql(ROWS)).containsExactly("order-1 kept", "order-4 new");
        mirror("--rebuild --trimmed drop");
        assertThat(db.sql(ROWS)).containsExactly("order-4 new");
    }

    @Test
    void shouldGoOnBesideARebuildThatHangsWithItsLock() throws SQLException {
        mirror("");
        Program rebuild;
        try (Connection blocker = db.connect()) {
            blocker.setAutoCommit(false);
            Postgres.run(blocker, "SELECT FROM orders_state FOR UPDATE");
            rebuild = commands.start(commands.mirror(db.url(), "--rebuild"));
            soon().until(() -> !db.sql("SELECT FROM pg_locks WHERE NOT granted").isEmpty());
            Command.run("kill", "-STOP", "" + rebuild.handle().pid());
        }
        append("order-1", "a");

        mirror("");
        assertThat(db.sql(ROWS)).containsExactly("order-1 a");
    }

    @Test
    void shouldChangeOnlyTheDifferencesInARebuildThroughAPooler() throws IOException {
        List.of("order-1", "order-1", "order-2").forEach(stream -> append(stream, "a"));
        String pooled = db.url(postgres.startPooler());
        embedded(commands.mirror(pooled, "--create --once")).output();
        db.sql("CREATE VIEW counted AS SELECT count(*) FROM orders");
        String narrower = "mirror orders order-1 --once --database " + pooled;

        assertThat(embedded(commands.of(narrower, DatabaseCommands.OF_MIRROR)).output(1))
                .contains("mirrors order-*, not order-1");
        assertThat(embedded(commands.of(narrower + " --rebuild", DatabaseCommands.OF_MIRROR))
                        .output())
                .contains("deleted 1 rows, and inserted 0");
        assertThat(db.one("SELECT * FROM counted")).isEqualTo("2");

        post(log, "erase", "{'streams':'order-*'}");
        embedded(commands.of(narrower, "log-reader:order-1")).output();
        assertThat(db.sql(ROWS)).isEmpty();
    }
}
