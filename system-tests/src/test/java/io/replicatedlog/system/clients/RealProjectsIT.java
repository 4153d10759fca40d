package io.replicatedlog.system.clients;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Web services in Python and Node, outside the checkout and with the built packages alone. {@code .ci/install --full} provides
 * the programs {@code with-oldest} and {@code with-newest}, which run a command with those releases of both languages.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class RealProjectsIT {

    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final int PAYMENTS = 400;
    private static final int CALLERS = 16;

    private static final String WHEEL = """
            python -m venv --system-site-packages venv
            venv/bin/pip install -q --no-index "$ROOT"/target/packages/*.whl
            """;

    /** @param check installs the package, and runs the project's own tests */
    private record Project(String check, String passed, String server) {}

    private static final Map<String, Project> PROJECTS = Map.of(
            "django",
            new Project(
                    WHEEL + "venv/bin/python -m pytest -q -p no:replicated_log",
                    "2 passed",
                    "venv/bin/python -m gunicorn --preload --workers 2 --threads 8 --bind 127.0.0.1:$PORT shop"),
            "fastapi",
            new Project(
                    WHEEL + "venv/bin/python -m pytest -q",
                    "2 passed",
                    "venv/bin/python -m uvicorn --port $PORT shop:app"),
            "express",
            new Project("""
                    npm install --silent --no-audit --ignore-scripts "$ROOT"/target/packages/*.tgz
                    npx tsc --module node16 --noEmit
                    npx tsc
                    echo "import { ConflictError } from 'replicated-log'; console.log(new ConflictError('', '').name)" |
                      npx esbuild --bundle --minify --platform=node --format=esm > bundle.mjs
                    [ "$(node bundle.mjs)" = ConflictError ]
                    npx jest dist""", "2 passed", "node dist/shop.js $PORT"));

    /** For the projects' own tests. It prints a line of the JVM before its URL. */
    private static final Map<String, String> TESTS = Map.of(
            "REPLICATEDLOG_JAR", ROOT + "/target/replicated-log.jar",
            "JDK_JAVA_OPTIONS", "-Xlog:gc",
            "REPLICATEDLOG_URL", "http://127.0.0.1:9");

    private static SecuredCluster cluster;

    @TempDir
    private Path folder;

    @BeforeAll
    static void connect(SecuredCluster shared) {
        assumeTrue(Files.isDirectory(Path.of("target/packages")), "needs .ci/clients build");
        assumeTrue(Command.succeeds("with-oldest", "with-newest", "true"), "needs .ci/install --full");
        cluster = shared;
    }

    @AfterAll
    static void restart() {
        if (cluster != null) {
            cluster.start();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "django, oldest",
        "django, newest",
        "fastapi, oldest",
        "fastapi, newest",
        "express, oldest",
        "express, newest"
    })
    void shouldPassItsTestsAndStoreEachEventOnceThroughAKillOfThePrimary(String name, String release)
            throws IOException {
        Project project = PROJECTS.get(name);
        Path home = Program.copy(name, folder);
        Program check = shell(release, project.check(), home);
        TESTS.forEach(check::with);
        assertThat(check.output()).contains(project.passed());

        cluster.start();
        Member primary = cluster.awaitPrimary();
        assertThat(primary.admin().post("/api/test/clean", "").status()).isEqualTo(200);
        int port = LibertyCluster.freePort();
        Path token = Files.writeString(
                home.resolve("token"), cluster.tokens.named(name, "log-writer:order-*", "log-reader:order-*"));
        try (Program server = shell(release, "exec " + project.server(), home)
                .with("PORT", Integer.toString(port))
                .with(
                        "REPLICATEDLOG_URL",
                        cluster.members.stream().map(Member::url).collect(joining(",")))
                .with("REPLICATEDLOG_CACERT", cluster.stores.directory() + "/authority.pem")
                .with("REPLICATEDLOG_TOKEN_FILE", token.toString())
                .start()) {
            try {
                payThroughAKill(new LogClient("http://127.0.0.1:" + port, Duration.ofSeconds(60)), primary, server);
            } finally {
                server.handle().descendants().forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private static Program shell(String release, String script, Path home) {
        return new Program("with-" + release, "bash", "-ec", script).in(home).with("ROOT", ROOT.toString());
    }

    private static void payThroughAKill(LogClient shop, Member primary, Program server) {
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() -> shop.get("/ready").status() == 200);
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        List<CompletableFuture<Answer>> calls = IntStream.range(0, PAYMENTS)
                .mapToObj(id -> CompletableFuture.supplyAsync(
                        () -> shop.post(
                                (id % 2 == 0 ? "/payments/" : "/other-payments/") + id % 21, "{\"id\":" + id + "}"),
                        callers))
                .toList();
        callers.shutdown();
        for (CompletableFuture<Answer> call : calls.subList(0, PAYMENTS / 4)) {
            assertThat(call.join().status()).as(server.printed()).isEqualTo(200);
        }
        primary.node().kill();
        assertThat(calls).as("the kill has hit the load").anyMatch(call -> !call.isDone());

        assertThat(calls)
                .allSatisfy(call ->
                        assertThat(call.join().status()).as(server.printed()).isEqualTo(200));
        List<JsonObject> stored = cluster.members.stream()
                .filter(member -> member != primary)
                .findFirst()
                .orElseThrow()
                .admin()
                .get("/api/v1/entries?prefix=order-&as=json&level=linearizable")
                .json()
                .getJsonArray("entries")
                .getValuesAs(JsonObject.class);
        assertThat(stored)
                .hasSize(PAYMENTS)
                .allSatisfy(entry -> assertThat(
                                calls.get(entry.getJsonObject("data").getInt("id"))
                                        .join()
                                        .offset())
                        .isEqualTo(entry.getInt("offset")));
    }
}
