package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.postgres.Schema;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;

/** The running service of {@link MessagingContract}. It knows only a secondary, and its token has only the roles of the manual. */
final class ContractService implements AutoCloseable {

    final Db db;

    /** The database of a second tenant. */
    final Db tenant;

    private final int port = LibertyCluster.freePort();
    private final Program program;

    ContractService(ContractAdapter adapter, Program command, Postgres postgres, SecuredCluster cluster) {
        db = postgres.newDatabase();
        tenant = postgres.newDatabase();
        db.sql("""
                CREATE TABLE effects (n serial, consumer text, text text, stream text, log_offset bigint, log_time bigint);
                CREATE TABLE counter AS SELECT 1 AS id, 1 AS version, 0 AS total;
                """ + new Schema("inbox", "inbox").script());
        List.of(db, tenant).forEach(one -> one.sql(new Schema("outbox", "outbox").script()));
        String[] roles = Stream.concat(
                        Stream.of(DatabaseCommands.OF_OUTBOX), Stream.of("log-reader:order-*", "log-consumer:c*"))
                .toArray(String[]::new);
        // Scenarios end the service's sessions, and the next command must not get one of them.
        program = command.with("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -Dcom.zaxxer.hikari.aliveBypassWindowMs=0")
                .with("CONTROL_PORT", "" + port)
                .with("PORT", "" + LibertyCluster.freePort())
                .with("DATABASE_URL", db.jdbcUrl())
                .with("TENANT_URL", tenant.jdbcUrl())
                .with("PGUSER", "app")
                .with("PGPASSWORD", Postgres.PASSWORD)
                .with("AUTO_COMMIT", "" + adapter.hasAutoCommit)
                .with("NAMING", adapter.hasSnakeCase ? "SNAKE_CASE" : "LOWER_CAMEL_CASE")
                .with("REPLICATEDLOG_CLIENT_NODES", DatabaseCommands.secondaryOf(cluster))
                .with("REPLICATEDLOG_CLIENT_CA_FILE", cluster.stores.directory() + "/authority.pem")
                .with("REPLICATEDLOG_CLIENT_TOKEN", cluster.tokens.named("shop", roles))
                .with("REPLICATEDLOG_OUTBOX_NAME", "shop")
                .with("REPLICATEDLOG_CONSUMER_CRAW_ID_FIELD", "order")
                .with("REPLICATEDLOG_CONSUMER_CTYPED_ID_FIELD", "order")
                .with("REPLICATEDLOG_CONSUMER_CHISTORY_FROM", "start")
                .with("REPLICATEDLOG_CONSUMER_CHISTORY_ERASURES", "false")
                .with("REPLICATEDLOG_CONSUMER_COFF_ENABLED", "false")
                .start();
    }

    void awaitReady() {
        soon().failFast(() -> assertThat(program.isAlive()).as(printed()).isTrue())
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(() -> assertThat(ask("health")).doesNotStartWith("java."));
    }

    void restartWith(String variable, String value) throws IOException {
        program.with(variable, value).killAndStart();
        awaitReady();
    }

    /** The variable is empty at later restarts. */
    void restartOnceWith(String variable, String value) throws IOException {
        restartWith(variable, value);
        program.with(variable, "");
    }

    /** Returns the response of {@code RemoteControl}. */
    String ask(String... words) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(String.join(" ", words).getBytes(UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void run(String... words) {
        assertThat(ask(words)).isEqualTo("ok");
    }

    String printed() {
        return program.printed();
    }

    @Override
    public void close() {
        program.close();
    }
}
