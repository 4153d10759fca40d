package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleaseRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code, the settings and the XML of {@code docs/develop/liberty.md} in the project of the example {@code orders}. */
@Alone
@Timeout(600)
class LibertyPageIT extends BesideDatabase {

    private static final int TAKEOVERS = 10;

    private static final String IMPORTS = """
            package billing;
            import io.replicatedlog.client.*;
            import io.replicatedlog.postgres.messaging.*;
            import jakarta.enterprise.context.*;
            import jakarta.enterprise.event.*;
            import jakarta.inject.*;
            import jakarta.persistence.*;
            import java.util.Objects;
            """;

    @TempDir
    Path folder;

    @Test
    void shouldKeepTheBalanceThroughTakeoversBetweenLiveInstances() throws IOException {
        Postgres.Db bank = postgres.newDatabase();
        bank.sql("CREATE TABLE account (id text PRIMARY KEY, cents bigint); INSERT INTO account VALUES ('ada', 0)");
        Path project = built();
        List<Program> instances = List.of(start(project, bank, "first"), start(project, bank, "second"));

        for (int payment = 0; payment <= TAKEOVERS; payment++) {
            Program frozen = instances.get(payment % 2);
            signal("STOP", frozen);
            pay(payment, bank);
            signal("CONT", frozen);
        }

        assertThat(bank.one("SELECT cents FROM account")).isEqualTo(String.valueOf(100 * (TAKEOVERS + 1)));
        soon().untilAsserted(() -> assertThat(log.messages("bill-" + TAKEOVERS)).hasSize(1));
    }

    private void pay(int order, Postgres.Db bank) {
        String paid = "{\"type\":\"paid\",\"order\":\"%d\",\"account\":\"ada\",\"cents\":100}".formatted(order);
        log.append("order-" + order, paid, 2, 30_000);
        soon().untilAsserted(() -> assertThat(bank.sql("TABLE outbox")).hasSize(order + 1));
    }

    private static void signal(String name, Program instance) {
        new Program("sh", "-c", "kill -" + name + " " + instance.handle().pid()).output();
    }

    private Program start(Path project, Postgres.Db bank, String name) {
        String token = cluster.tokens.named(
                "billing",
                "log-consumer:billing",
                "log-reader:order-*",
                "log-writer:bill-*",
                "log-reader:outbox:billing",
                "log-writer:outbox:billing");
        Program instance = commands.start(new Program("target/liberty/wlp/bin/server", "run", "orders")
                .with("WLP_USER_DIR", project + "/target/usr")
                .with("WLP_OUTPUT_DIR", folder.resolve(name).toString())
                .with("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1")
                .with("PORT", "" + LibertyCluster.freePort())
                .with("DATABASE_URL", bank.jdbcUrl())
                .with("PGUSER", "app")
                .with("PGPASSWORD", Postgres.PASSWORD)
                .with("REPLICATEDLOG_CLIENT_NODES", DatabaseCommands.secondaryOf(cluster))
                .with("REPLICATEDLOG_CLIENT_CA_FILE", cluster.stores.directory() + "/authority.pem")
                .with("REPLICATEDLOG_CLIENT_TOKEN", token)
                .with("REPLICATEDLOG_CONSUMER_BILLING_LEASE_MS", "3000")
                .with("REPLICATEDLOG_CONSUMER_BILLING_POSITION_PERIOD_MS", "1000"));
        soon().untilAsserted(() -> assertThat(instance.printed()).contains("Application orders started"));
        return instance;
    }

    private Path built() throws IOException {
        Path project = folder.resolve("project");
        new Program("cp", "-r", "examples/services/orders", project.toString()).output();
        new Program("rm", "-rf", "target", "src/test", "src/main/java")
                .in(project)
                .output();
        Path main = project.resolve("src/main");
        Path sources = Files.createDirectories(main.resolve("java/billing"));
        for (String name : List.of("Account", "Billing")) {
            Files.writeString(sources.resolve(name + ".java"), IMPORTS + blockWith("public class " + name));
        }
        Files.writeString(main.resolve("resources/META-INF/persistence.xml"), blockWith("<persistence "));
        Files.writeString(
                main.resolve("resources/META-INF/microprofile-config.properties"),
                blockWith("replicatedlog.client.nodes="));
        Path server = main.resolve("liberty/config/server.xml");
        Files.writeString(
                server,
                Files.readString(server)
                        .replaceFirst(
                                "(?s)<dataSource .*</dataSource>",
                                Matcher.quoteReplacement(blockWith("<dataSource "))));
        new ReleaseRepository(folder, Path.of("docs/develop/java-client.md"))
                .maven("-q", "package", "-Dmaven.test.skip")
                .in(project)
                .output();
        return project;
    }

    private static String blockWith(String text) throws IOException {
        return Pattern.compile("(?s)```\\w+\n(.*?)```")
                .matcher(Files.readString(Path.of("docs/develop/liberty.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }
}
