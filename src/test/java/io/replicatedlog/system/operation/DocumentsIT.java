package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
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
    @CsvSource({"docs/api.md, 11", "docs/collect-events.md, 3"})
    void shouldGiveTheDocumentedAnswersOfTheApi(Path page, int count) throws Exception {
        List<String> urls = cluster.nodes().stream().map(LibertyNode::url).toList();
        List<Recipe> recipes = Recipe.of(page);
        for (Recipe recipe : recipes) {
            cluster.awaitAllCaughtUp();
            ProcessBuilder bash = new ProcessBuilder().directory(elsewhere.toFile());
            bash.environment().putAll(Map.of("LOG", urls.get(0), "READ", urls.get(1)));
            recipe.cook(bash);
        }
        assertThat(recipes).hasSize(count);
    }

    @Test
    void shouldRunTheFirstProgramOfTheJavaClient() throws Exception {
        assertThat(run("Hello")).contains("appended at offset 0", "0: hello");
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
        for (int i = 0; i < cluster.nodes().size(); i++) {
            source = source.replace(
                    "http://localhost:808" + i, cluster.nodes().get(i).url());
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                String.join(
                        File.pathSeparator,
                        "target/replicated-log-client.jar",
                        jarOf(Json.class),
                        jarOf(JsonProviderImpl.class)),
                Files.writeString(elsewhere.resolve(program + ".java"), source).toString()));
        command.addAll(List.of(arguments));
        return Recipe.output(new ProcessBuilder(command));
    }

    /** The jar of a library that the client needs outside of a Jakarta runtime. */
    static String jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }
}
