package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that README's first session and the commands of the tutorial give the documented output. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Alone
class TutorialIT {

    private static final int PORT = 18_920;
    private static final int STEPS = 19;
    private static final Pattern SESSION = Pattern.compile("```console\n(.*?)```", Pattern.DOTALL);

    /** The working directory, in place of the checkout. */
    @TempDir
    private Path checkout;

    private Path bin;

    @BeforeEach
    void checkOut() throws IOException {
        Files.createSymbolicLink(checkout.resolve("cluster"), Path.of("cluster").toAbsolutePath());
        // Hides curl's messages about retries: they appear only if the cluster has no primary at that moment.
        Files.writeString(checkout.resolve(".curlrc"), "silent\n");
        bin = Program.installJar(checkout);
    }

    @AfterEach
    void down() throws Exception {
        Recipe.output(bash().command("./cluster", "down"));
        Files.delete(checkout.resolve("cluster"));
        try (var pids = Files.newDirectoryStream(checkout, "*.pid")) {
            for (Path pid : pids) {
                Recipe.kill(pid);
            }
        }
    }

    @Test
    void shouldGiveTheDocumentedResultsOfTheTutorial() throws Exception {
        List<Recipe> steps = Recipe.of(Path.of("docs/start/tutorial.md"));
        for (Recipe step : steps) {
            new Recipe(here(step.script()), here(step.output())).cook(bash());
        }
        assertThat(steps).hasSize(STEPS);
    }

    @Test
    void shouldGiveTheDocumentedResultsOfReadme() throws Exception {
        Recipe.output(bash().command("./cluster", "up"));
        Matcher session = SESSION.matcher(Files.readString(Path.of("README.md")));
        assertThat(session.find()).isTrue();
        for (String step : session.group(1).split("(?m)^\\$ ")) {
            if (!step.isEmpty()) {
                String[] typed = step.split("\n", 2);
                new Recipe(here(typed[0]), here(typed[1])).cook(bash());
            }
        }
    }

    private static String here(String text) {
        return Pattern.compile("\\b808(\\d)\\b")
                .matcher(text)
                .replaceAll(port -> Integer.toString(PORT + Integer.parseInt(port.group(1))));
    }

    private ProcessBuilder bash() {
        ProcessBuilder bash = new ProcessBuilder().directory(checkout.toFile());
        bash.environment().put("BASE_PORT", Integer.toString(PORT));
        bash.environment()
                .put("CLUSTER_DIRECTORY", checkout.resolve("target/cluster").toString());
        bash.environment().merge("PATH", bin.toString(), (path, first) -> first + ":" + path);
        bash.environment().put("CURL_HOME", checkout.toString());
        bash.environment().put("JVM_ARGS", LibertyNode.QUICK_COMPILER);
        return bash;
    }
}
