package io.replicatedlog.system.clients;

import static io.replicatedlog.system.clients.JavaDriver.join;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Services in Python and Node, outside the checkout and with the built packages alone, on nodes with TLS and tokens. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class PackagedClientsIT {

    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final int ORDERS = 300;

    @TempDir
    private static Path folder;

    private final List<Program> running = new ArrayList<>();
    private SecuredCluster cluster;
    private String urls;
    private LogClient shop;

    @BeforeAll
    static void install() {
        assumeTrue(Files.isDirectory(Path.of("target/packages")), "needs .ci/clients build");
        shell("""
                cp "$ROOT"/examples/shipping/*/* .
                "$PYTHON" -m venv --system-site-packages venv
                venv/bin/pip install -q --no-index --no-deps "$ROOT"/target/packages/*.whl
                npm install --silent --no-audit "$ROOT"/target/packages/*.tgz
                """).output();
    }

    private static Program shell(String script) {
        return new Program("bash", "-ec", script)
                .in(folder)
                .with("ROOT", ROOT.toString())
                .with("PYTHON", Program.python());
    }

    @BeforeEach
    void connect(SecuredCluster shared) throws IOException {
        cluster = shared;
        cluster.start();
        Member primary = cluster.awaitPrimary();
        assertThat(primary.admin().post("/api/test/clean", "").status()).isEqualTo(200);
        urls = Stream.concat(cluster.members.stream().filter(member -> member != primary), Stream.of(primary))
                .map(Member::url)
                .collect(joining(","));
        shop = LogClient.builder(urls.split(","))
                .caFile(cluster.stores.directory().resolve("authority.pem"))
                .tokenFile(token("shop", "log-admin"))
                .build();
    }

    @AfterEach
    void disconnect() {
        running.forEach(Program::close);
        shop.close();
        cluster.start();
    }

    @Test
    void shouldShipEachOrderOnceThroughAKillOfThePrimary() throws IOException {
        start(service("python", "python"));
        Program node = start(service("node", "node"));
        soon().until(() -> new Consumers(shop).list().size() == 2);

        pay(0, ORDERS / 2);
        soon().until(() -> events(0).size() == 2);
        cluster.awaitPrimary().node().kill();
        pay(ORDERS / 2, ORDERS);

        soon().until(() -> new Consumers(shop)
                .list().stream().allMatch(status -> status.oldestUnread().isEmpty()));
        assertThat(IntStream.range(0, ORDERS).mapToObj(this::events))
                .allSatisfy(events ->
                        assertThat(events).hasSize(2).last().asString().contains("shipped"))
                .map(events -> events.get(1).by())
                .isSubsetOf("python", "node");

        // One service may have won every race.
        node.terminate();
        assertThat(node.awaitStatus()).isZero();
        pay(ORDERS, ORDERS + 1);
        soon().untilAsserted(() ->
                assertThat(events(ORDERS)).map(event -> event.by()).containsExactly("shop", "python"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "node"})
    void shouldTakeOverFromAKilledJavaInstanceAndHandBack(String language) throws IOException {
        Program java = start(secured(
                Program.jar(
                        "consume",
                        "shipping",
                        "order-*",
                        "--lease",
                        "2",
                        "--",
                        "sh",
                        "-c",
                        "echo began; exec sleep 20"),
                "java",
                "shipping"));
        pay(0, 1);
        soon().until(() -> java.printed().contains("began"));
        Program other = start(service(language, "shipping"));
        await().during(Duration.ofSeconds(5)).until(() -> events(0).size() == 1);

        running.remove(java);
        java.close();

        soon().until(() -> events(0).size() == 2);
        other.terminate();
        assertThat(other.awaitStatus()).isZero();
        assertThat(new Consumers(shop).list()).singleElement().satisfies(status -> {
            assertThat(status.owner()).isEmpty();
            assertThat(status.position()).isPositive();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"venv/bin/python -m pytest -q test_shipping.py", "node --test shipping.test.js"})
    void shouldPassItsOwnTestAndLeaveNothingBehind(String command) throws IOException {
        Path temporary = Files.createTempDirectory(folder, "temporary");

        assertThat(shell(command)
                        .with("REPLICATEDLOG_JAR", ROOT + "/target/replicated-log.jar")
                        .with("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + temporary)
                        .output())
                .containsPattern("2 passed|pass 1");
        assertThat(temporary).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "node"})
    void shouldNameAnUnknownAuthorityAtOnce(String language) throws IOException {
        assertThat(service(language, "blind").with("REPLICATEDLOG_CACERT", "").output(1))
                .contains("unknown authority", "REPLICATEDLOG_CACERT");
    }

    @Test
    void shouldTrustAnIntermediateAuthority() {
        String port = Integer.toString(LibertyCluster.freePort());
        shell("""
                new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -out $1.pem -subj /CN=$1 "${@:2}"; }
                new root
                new intermediate -CA root.pem -CAkey root.key
                new localhost -CA intermediate.pem -CAkey intermediate.key -addext subjectAltName=IP:127.0.0.1
                """).output();
        Program server = start(new Program("node", "-e", """
                https.createServer({ key: fs.readFileSync('localhost.key'), cert: fs.readFileSync('localhost.pem') },
                    (_, answer) => answer.end('{"streams":[{"name":"found","first":0,"last":0}]}'))
                  .listen(process.argv[1], '127.0.0.1', () => console.log('listening'))""", port).in(folder));
        soon().until(() -> server.printed().contains("listening"));

        assertThat(shell("""
                        venv/bin/python -c 'from replicated_log import Log; print(next(Log.from_env().streams()).name)'
                        node -e 'require("replicated-log").Log.fromEnv().streams().next().then(({ value }) => console.log(value.name))'
                        """)
                        .with("REPLICATEDLOG_URL", "https://127.0.0.1:" + port)
                        .with("REPLICATEDLOG_CACERT", "intermediate.pem")
                        .output())
                .isEqualToIgnoringWhitespace("found found");
    }

    @Test
    void shouldPackTheCodeForNodeFromAClone() {
        assertThat(shell("""
                        mkdir clone && git -C "$ROOT" archive HEAD:clients/node | tar -x -C clone && cd clone
                        npm ci --silent --no-audit && npm pack --silent && tar tzf *.tgz
                        """).output()).contains("package/dist/index.js", "package/dist/cjs/index.js");
    }

    /** A program that consumes must still run when its time is over. */
    @ParameterizedTest
    @ValueSource(strings = {"develop/python-and-node", "develop/consumers", "../README"})
    void shouldRunTheProgramsOfAPage(String page) throws IOException {
        pay(0, 1);
        var blocks = Pattern.compile("(?s)```(python|js)\\n(.*?)```")
                .matcher(Files.readString(Path.of("docs", page + ".md")))
                .results()
                .toList();

        assertThat(blocks).isNotEmpty().allSatisfy(block -> {
            Path file = Files.writeString(
                    folder.resolve("python".equals(block.group(1)) ? "page.py" : "page.js"), block.group(2));
            String output = runBriefly(file, page.matches("develop/consumers|.*README") ? 124 : 0);
            assertThat(output).doesNotContain("Error");
            if (page.endsWith("README")) {
                assertThat(output).contains("order-17 {'type': 'paid', 'cents': 1200}");
            }
        });
    }

    @Test
    void shouldShowItsOwnWriteInTheViewOfTheExample() {
        assertThat(runBriefly(Path.of("examples/cache/view.py").toAbsolutePath(), 0))
                .matches("[1-9]\\d*\n");
    }

    private String runBriefly(Path program, int status) {
        return shell("timeout -s INT 5 " + (program.toString().endsWith(".py") ? "venv/bin/python -u " : "node ")
                        + program)
                .with("REPLICATEDLOG_URL", urls)
                .with("REPLICATEDLOG_CACERT", cluster.stores.directory() + "/authority.pem")
                .with("REPLICATEDLOG_TOKEN", cluster.tokens.named("reader", "log-admin"))
                .output(status);
    }

    @Test
    void shouldInstallFromAGitUrl() {
        assertThat(shell("""
                        venv/bin/pip install -q --no-index --no-deps --no-build-isolation --target from-git \\
                          "git+file://$ROOT#subdirectory=clients/python"
                        ls from-git/replicated_log
                        """).output()).contains("py.typed");
    }

    private void pay(int from, int until) {
        AtomicAppend orders = new AtomicAppend();
        for (int order = from; order < until; order++) {
            orders = orders.add("order-" + order, "{\"type\":\"paid\"}");
        }
        join(shop.appendAll(orders));
    }

    private List<FeedEvent.Entry> events(int order) {
        return join(shop.stream("order-" + order).readAll()).entries();
    }

    private Program service(String language, String name) throws IOException {
        Program program = "python".equals(language)
                ? new Program(folder + "/venv/bin/python", "shipping.py", name)
                : new Program("node", "shipping.js", name);
        return secured(program.in(folder), language, name);
    }

    private Program secured(Program program, String writer, String consumer) throws IOException {
        Path token = token(writer, "log-consumer:" + consumer, "log-reader:order-*", "log-writer:order-*");
        return program.with("REPLICATEDLOG_URL", urls)
                .with("REPLICATEDLOG_CACERT", cluster.stores.directory() + "/authority.pem")
                .with("REPLICATEDLOG_TOKEN_FILE", token.toString());
    }

    private Path token(String name, String... roles) throws IOException {
        return Files.writeString(folder.resolve(name + ".token"), cluster.tokens.named(name, roles) + "\r\n");
    }

    private Program start(Program program) {
        running.add(program);
        return program.start();
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(200));
    }
}
