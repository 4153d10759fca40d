package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.Json;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.eclipse.parsson.JsonProviderImpl;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands and the Java programs of the pages for users. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
@OutsidePrograms
@Gate
class DocumentsIT {

    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @TempDir
    private Path elsewhere;

    private static LibertyCluster cluster;

    @BeforeAll
    static void useCluster(LibertyCluster shared) {
        cluster = shared;
    }

    @BeforeEach
    void emptyLog() {
        SharedCluster.empty(cluster);
    }

    @ParameterizedTest
    @CsvSource({
        "reference/http-api, 12",
        "compliance/archives, 2",
        "compliance/audit-trail, 5",
        "operate/backup, 2",
        "operate/rules, 1",
        "develop/ingest, 3",
        "concepts/overview, 1",
        "develop/consumers, 2",
        "develop/event-sourcing, 3",
        "develop/search-and-export, 4",
        "concepts/guarantees, 1",
        "operate/monitoring, 1",
        "compliance/gdpr-erasure, 3",
        "develop/http-consumers, 1",
        "develop/postgresql, 5"
    })
    void shouldGiveTheDocumentedOutput(String page, int count) throws Exception {
        List<String> urls = cluster.nodes().stream().map(LibertyNode::url).toList();
        List<Recipe> recipes = Recipe.of(Path.of("docs", page + ".md"));
        assumeTrue(
                recipes.stream().noneMatch(recipe -> recipe.script().contains("python3"))
                        || Command.succeeds("python3", "--version"),
                "needs python3");
        Path examples = Files.createSymbolicLink(
                elsewhere.resolve("examples"), Path.of("examples").toAbsolutePath());
        Path bin = Program.installJar(elsewhere);
        try (Postgres postgres = "develop/postgresql".equals(page) ? new Postgres() : null) {
            Map<String, String> databases = postgres == null
                    ? Map.of()
                    : Map.of(
                            "SHOP",
                            postgres.newDatabase().url(),
                            "REPORTS",
                            postgres.newDatabase().url(),
                            "PGPASSWORD",
                            Postgres.PASSWORD);
            for (Recipe recipe : recipes) {
                cluster.awaitAllCaughtUp();
                ProcessBuilder bash = new ProcessBuilder().directory(elsewhere.toFile());
                bash.environment().putAll(Map.of("LOG", urls.get(0), "READ", urls.get(1)));
                bash.environment().put("REPLICATEDLOG_URL", String.join(",", urls));
                bash.environment().putAll(Map.of("PYTHONDONTWRITEBYTECODE", "1"));
                bash.environment().merge("PATH", bin.toString(), (path, first) -> first + ":" + path);
                bash.environment().putAll(databases);
                recipe.cook(bash);
            }
        } finally {
            Files.delete(examples);
        }
        assertThat(recipes).hasSize(count);
    }

    @Test
    void shouldRunTheFirstProgramOfTheJavaClient() throws Exception {
        assertThat(program("docs/develop/java-client.md", "Hello").output())
                .isEqualTo("[Paid[cents=1200], Shipped[]]\n");
    }

    @Test
    void shouldContinueTheServiceOfTheReadmeAfterARestart() throws Exception {
        String own = "order-17 Paid[cents=1200]";
        // Without HOSTNAME, as under systemd.
        Program shipping = program("README.md", "Shipping").with("HOSTNAME", "");
        try (Program service = shipping.start()) {
            awaitOrders(service, own);
            pay("order-18", 500);
            awaitOrders(service, own, "order-18 Paid[cents=500]");
            assertThat(cluster.primary()
                            .client()
                            .get("/api/v1/consumers/shipping")
                            .json()
                            .getString("owner"))
                    .startsWith(new Program("uname", "-n").output().strip() + "/"
                            + service.handle().pid() + "/");
            service.terminate();
            service.awaitStatus();
        }
        pay("order-19", 900);

        try (Program restarted = shipping.start()) {
            awaitOrders(restarted, "order-19 Paid[cents=900]", own); // each start appends its own event
        }
    }

    private static void pay(String order, int cents) {
        String event = "{\"data\":{\"type\":\"paid\",\"cents\":" + cents + "}}";
        assertThat(cluster.primary()
                        .client()
                        .post("/api/v1/streams/" + order, event)
                        .status())
                .isEqualTo(200);
    }

    private static void awaitOrders(Program service, String... lines) {
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(service.printed().lines())
                        .as(service.printed())
                        .filteredOn(line -> line.startsWith("order-"))
                        .containsExactly(lines));
    }

    /** A Java program of a page, which uses the nodes of this cluster. */
    private Program program(String page, String program) throws Exception {
        String source = JAVA.matcher(Files.readString(Path.of(page)))
                .results()
                .map(code -> code.group(1))
                .filter(code -> code.contains("public class " + program + " "))
                .findFirst()
                .orElseThrow();
        String classPath = String.join(
                File.pathSeparator,
                "target/replicated-log-client.jar",
                jarOf(Json.class),
                jarOf(ObjectMapper.class),
                jarOf(JsonFactory.class),
                jarOf(JsonProperty.class),
                jarOf(JsonProviderImpl.class));
        Path file = Files.writeString(elsewhere.resolve(program + ".java"), source);
        return Program.java(classPath, file.toString())
                .with("REPLICATEDLOG_URL", cluster.secondary(1).url());
    }

    /** The jar of a library that the client needs outside of a Jakarta runtime. */
    static String jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }
}
