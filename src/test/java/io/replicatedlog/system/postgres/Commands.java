package io.replicatedlog.system.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import jakarta.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Runs the jar beside a database, in a heap of 128 MB, and ends what it has started. */
public final class Commands implements AutoCloseable {

    /** The roles of the manual. */
    public static final String[] OF_OUTBOX = {
        "log-writer:order-*", "log-eraser:order-*", "log-writer:outbox:shop", "log-reader:outbox:shop"
    };

    public static final String[] OF_MIRROR = {"log-reader:order-*", "log-consumer:orders"};

    private final BiFunction<String, String[], Program> program;
    private final List<Program> started = new ArrayList<>();

    /** @param urls of the nodes that the commands know */
    public Commands(SecuredCluster cluster, String urls) {
        this.program = (line, roles) -> cluster.command(line, roles).with("REPLICATEDLOG_URL", urls);
    }

    /** For a node without tokens. */
    Commands(String url) {
        this.program = (line, roles) -> Program.jar(line.split(" ")).with("REPLICATEDLOG_URL", url);
    }

    static String secondaryOf(SecuredCluster cluster) {
        return cluster.members
                .get(cluster.awaitPrimary().equals(cluster.members.get(0)) ? 1 : 0)
                .url();
    }

    public Program of(String line, String... roles) {
        return program.apply(line, roles).with("PGPASSWORD", Postgres.PASSWORD).with("_JAVA_OPTIONS", "-Xmx128m");
    }

    public Program outbox(String url, String options) {
        return of(("outbox shop --database " + url + " " + options).strip(), OF_OUTBOX);
    }

    public Program mirror(String url, String options) {
        return of(("mirror orders order-* --database " + url + " " + options).strip(), OF_MIRROR);
    }

    public Program start(Program command) {
        started.add(command.start());
        return command;
    }

    public static ConditionFactory soon() {
        return Awaitility.await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(200));
    }

    /** The unerased entries of the streams {@code order-*}, each as its stream, a space and its message. */
    static List<String> orders(LogClient log) {
        List<String> all = new ArrayList<>();
        long next = 0;
        JsonObject page;
        do {
            LogClient.Answer answer =
                    log.get("/api/v1/entries?prefix=order-&level=linearizable" + (next == 0 ? "" : "&from=" + next));
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            page = answer.json();
            page.getJsonArray("entries")
                    .getValuesAs(JsonObject.class)
                    .forEach(entry -> all.add(entry.getString("stream") + " " + entry.getString("message")));
            next = page.getInt("next");
        } while (next < page.getInt("end"));
        return all;
    }

    static String insert(String... streamsAndMessages) {
        StringBuilder sql = new StringBuilder();
        for (String row : streamsAndMessages) {
            sql.append("INSERT INTO outbox (stream, message) VALUES ('")
                    .append(row.replaceFirst(" ", "', '"))
                    .append("');");
        }
        return sql.toString();
    }

    static void post(LogClient log, String path, String json) {
        LogClient.Answer answer = log.post("/api/v1/" + path, json.replace('\'', '"'));
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }

    @Override
    public void close() {
        Closing.all(started);
    }
}
