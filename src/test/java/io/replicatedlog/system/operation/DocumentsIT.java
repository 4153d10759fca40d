package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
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
import io.replicatedlog.system.fixture.SharedCluster;
import jakarta.json.Json;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

/** Runs the commands and the Java program of the pages for users. */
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
        assertThat(cluster.primary().client().post("/api/test/clean", "").status())
                .isEqualTo(200);
        cluster.awaitAllCaughtUp();
    }

    @ParameterizedTest
    @CsvSource({
        "api, 13",
        "archive, 2",
        "audit, 5",
        "backup, 2",
        "collect-events, 3",
        "concepts, 1",
        "consume, 3",
        "events, 5",
        "evidence, 1",
        "find, 3",
        "guarantees, 1",
        "monitoring, 1",
        "operations, 1",
        "personal-data, 3",
        "positions, 1",
        "postgres, 5",
        "upgrade, 1"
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
        Path bin = Recipe.installProgram(elsewhere);
        try (Postgres postgres = "postgres".equals(page) ? new Postgres() : null) {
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
        assertThat(run("Hello")).isEqualTo("[Paid[cents=1200], Shipped[]]\n");
    }

    /** Event sourcing with optimistic locking. */
    @Test
    void shouldShipAnOrderOnce() throws Exception {
        assertThat(run("Ship", "17")).contains("not paid");
        cluster.primary().client().post("/api/v1/streams/order-17", "{\"messages\":[\"placed\",\"paid\"]}");

        assertThat(run("Ship", "17").strip()).isEqualTo("shipped");
        assertThat(run("Ship", "17")).contains("shipped already");
        assertThat(cluster.primary().client().messages("order-17")).containsExactly("placed", "paid", "shipped");
    }

    /** Runs a program of the page about the Java client, with the nodes of this cluster. */
    private String run(String program, String... arguments) throws Exception {
        String source = JAVA.matcher(Files.readString(Path.of("docs/java-client.md")))
                .results()
                .map(code -> code.group(1))
                .filter(code -> code.contains("public class " + program + " "))
                .findFirst()
                .orElseThrow();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                String.join(
                        File.pathSeparator,
                        "target/replicated-log-client.jar",
                        jarOf(Json.class),
                        jarOf(ObjectMapper.class),
                        jarOf(JsonFactory.class),
                        jarOf(JsonProperty.class),
                        jarOf(JsonProviderImpl.class)),
                Files.writeString(elsewhere.resolve(program + ".java"), source).toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder java = new ProcessBuilder(command);
        java.environment().put("REPLICATEDLOG_URL", cluster.secondary(1).url());
        return Recipe.output(java);
    }

    /** The jar of a library that the client needs outside of a Jakarta runtime. */
    static String jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }
}
