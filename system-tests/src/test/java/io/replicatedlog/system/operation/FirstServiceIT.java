package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleaseRepository;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes the files of the page into an empty folder, and runs them. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
@OutsidePrograms
class FirstServiceIT {

    private static final Path PAGE = Path.of("docs/start/first-service.md");
    private static final Pattern FILE = Pattern.compile("(?m)^`(?:\\S*/)?([\\w.]+)`.*:\n\n```\\w+\n(?s:(.*?))```");
    private static final Path TARGET = Path.of("target").toAbsolutePath();

    @TempDir
    private Path folder;

    private String classPath;

    @BeforeEach
    void writeFiles() throws IOException {
        for (MatchResult file : FILE.matcher(Files.readString(PAGE)).results().toList()) {
            Files.writeString(folder.resolve(file.group(1)), file.group(2));
        }
        classPath = folder + ":" + System.getProperty("java.class.path");
    }

    @Test
    void shouldBuildWithTheMavenRepositoryOfARelease() throws IOException {
        for (String name : List.of("src/main/java/Shipping.java", "src/test/java/ShippingTest.java")) {
            Path file = folder.resolve(name);
            Files.createDirectories(file.getParent());
            Files.move(folder.resolve(file.getFileName()), file);
        }

        assertThat(new ReleaseRepository(folder, PAGE).maven("test").in(folder).output())
                .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }

    @Test
    void shouldGiveEachTestInJavaAnEmptyLog() throws IOException {
        Path test = folder.resolve("ShippingTest.java");
        // The service gets a client that is older than the test's log.
        Files.writeString(
                test,
                Files.readString(test)
                        .replace("@Test", "@org.junit.jupiter.api.RepeatedTest(2)")
                        .replace("Shipping.ship(orders", "Shipping.ship(Run.EARLY.events(Shipping.OrderEvent.class)"));
        Files.writeString(folder.resolve("Run.java"), """
                import org.junit.platform.engine.discovery.DiscoverySelectors;
                import org.junit.platform.launcher.core.*;

                public class Run {
                    static final io.replicatedlog.client.LogClient EARLY = io.replicatedlog.client.LogClient.fromEnvironment();

                    public static void main(String[] arguments) {
                        var summary = new org.junit.platform.launcher.listeners.SummaryGeneratingListener();
                        LauncherFactory.create().execute(
                                LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass("ShippingTest")).build(),
                                summary);
                        summary.getSummary().getFailures().forEach(failure -> failure.getException().printStackTrace());
                        System.out.println(summary.getSummary().getTestsSucceededCount() + " passed");
                        System.out.println(ProcessHandle.current().children().count() + " nodes");
                    }
                }
                """);
        compile("Shipping.java", "ShippingTest.java", "Run.java");

        assertThat(Program.java(classPath, "Run")
                        .with("REPLICATEDLOG_URL", "http://127.0.0.1:" + LibertyCluster.freePort())
                        .with("REPLICATEDLOG_JAR", TARGET + "/replicated-log.jar")
                        .output())
                .contains("2 passed\n0 nodes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "node", "java"})
    void shouldShipAPaidOrder(String language, LibertyCluster cluster) throws Exception {
        assertThat(cluster.primary().client().post("/api/test/clean", "").status())
                .isEqualTo(200);
        cluster.awaitAllCaughtUp();
        String url = cluster.secondary(1).url();
        ProcessBuilder bash = new ProcessBuilder().directory(folder.toFile());
        bash.environment().put("REPLICATEDLOG_URL", url);
        bash.environment().merge("PATH", Program.installJar(folder).toString(), (path, first) -> first + ":" + path);

        try (Program service =
                service(language).in(folder).with("REPLICATEDLOG_URL", url).start()) {
            Recipe.of(PAGE).get(0).cook(bash);
            assertThat(service.isAlive()).as(service.printed()).isTrue();
        }
    }

    private Program service(String language) {
        if ("java".equals(language)) {
            compile("Shipping.java");
            return Program.java(classPath, "Shipping", "shipping");
        }
        assumeTrue(Files.isDirectory(TARGET.resolve("packages")), "needs .ci/clients build");
        boolean isPython = "python".equals(language);
        String install = isPython
                ? "$1 -m zipfile -e \"$0\"/*.whl ."
                : "echo '{\"type\":\"module\"}' >package.json && npm install --silent --no-audit \"$0\"/*.tgz";
        new Program("bash", "-ec", install, TARGET + "/packages", Program.python())
                .in(folder)
                .output();
        return isPython
                ? new Program(Program.python(), "shipping.py", "shipping")
                : new Program("node", "shipping.js", "shipping");
    }

    private void compile(String... files) {
        String javac = System.getProperty("java.home") + "/bin/javac";
        new Program("sh", "-c", "\"$0\" -proc:none -cp \"$1\" " + String.join(" ", files), javac, classPath)
                .in(folder)
                .output();
    }
}
