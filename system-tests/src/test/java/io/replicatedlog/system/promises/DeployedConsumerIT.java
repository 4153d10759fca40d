package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command {@code consume} and a real web service through deployments and crashes, with TLS and limited tokens. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class DeployedConsumerIT {

    private static final int ORDERS = 10_000;
    private static final int STREAMS = 1_000;

    private final List<Program> running = new ArrayList<>();
    private final int port = LibertyCluster.freePort();
    private SecuredCluster cluster;
    private String urls;

    @TempDir
    private Path folder;

    @BeforeEach
    void connect(SecuredCluster shared) throws IOException {
        assumeTrue(Command.succeeds("python3", "--version"), "needs python3");
        cluster = shared;
        cluster.start();
        Member primary = cluster.awaitPrimary();
        urls = Stream.concat(cluster.members.stream().filter(member -> member != primary), Stream.of(primary))
                .map(Member::url)
                .collect(joining(","));
        Files.writeString(folder.resolve("taken.txt"), "");
        Files.writeString(folder.resolve("service.token"), "\uFEFFof-the-service\r\n");
    }

    @AfterEach
    void disconnect() {
        running.forEach(Program::close);
        cluster.start();
    }

    @Test
    void shouldDeliverEveryGoodOrderInTheOrderOfItsStream() throws IOException {
        List<String> orders = IntStream.range(0, ORDERS)
                .mapToObj(i -> i + (i % 997 == 500 ? "-bad" : ""))
                .toList();
        append("sale-", STREAMS, orders);
        Program service = start(service("HTTP/1.1"));
        Program first = start(consume("sale", "--parallel 32 --attempts 3 --lease 3"));
        awaitTaken(1_000);
        start(consume("sale", "--parallel 32 --attempts 3 --lease 3"));

        kill(service);
        soon().untilAsserted(() -> assertThat(operate("consumers"))
                .containsPattern("sale .* waits for its handler: cannot connect to 127.0.0.1:.*refused"));
        service = start(service("HTTP/1.0"));
        awaitTaken(3_000);
        kill(first);
        awaitTaken(6_000);
        cluster.awaitPrimary().node().kill();
        awaitTaken(8_000);
        service.killAndStart();

        soon().untilAsserted(() -> assertThat(operate("consumers")).containsPattern("sale .* - +10 failed\n"));
        assertThat(taken().stream().map(line -> line[2]).distinct()).containsExactlyInAnyOrderElementsOf(orders);
        Map<String, Integer> newest = new HashMap<>();
        for (String[] line : taken()) {
            int number = Integer.parseInt(line[2].replace("-bad", ""));
            assertThat(number).isLessThanOrEqualTo(newest.getOrDefault(line[0], number % STREAMS - STREAMS) + STREAMS);
            newest.merge(line[0], number, Math::max);
        }
        assertThat(operate("read failed:sale")
                        .lines()
                        .map(line -> line.replaceAll(".*422: no such product in |\",.*", "")))
                .containsExactlyElementsOf(
                        orders.stream().filter(order -> order.endsWith("bad")).toList());
    }

    @Test
    void shouldSetAsideOnlyTheOrderThatCrashesTheService() throws IOException {
        append(
                "crash-",
                40,
                IntStream.range(0, 80)
                        .mapToObj(i -> i == 25 ? "crash" : "good-" + i)
                        .toList());
        Program consumer = start(consume("crash", "--parallel 16 --attempts 2"));
        Program service = start(service("HTTP/1.1"));

        soon().until(() -> {
            if (!service.isAlive()) {
                service.killAndStart();
            }
            return taken().stream().map(line -> line[2]).distinct().count() == 80
                    && consumer.printed().contains("the entry goes to failed:crash");
        });

        soon().untilAsserted(() -> assertThat(operate("consumers")).containsPattern("crash .* - +1 failed\n"));
        assertThat(operate("read failed:crash")).hasLineCount(1).contains("\"message\":\"crash\"");
    }

    @Test
    void shouldEndAJobInALongOutageAndMarkAReplay() throws IOException {
        append("job-", 1, List.of("first", "second-bad"));
        String options = "--until-end --attempts 1 --wait-on 401 --timeout 5";
        assertThat(consume("job", options).output(1)).contains("has waited for its handler for 5 s", "refused");

        start(service("HTTP/1.0"));
        consume("job", options).output();
        operate("consumers rewind job --to " + operate("read job-0 --json").replaceAll("(?s)^\\{\"offset\":|,.*", ""));
        consume("job", options).output();

        assertThat(taken())
                .map(line -> line[1] + " " + line[2])
                .containsExactly("0 first", "0 second-bad", "1 first", "1 second-bad");
        assertThat(operate("read failed:job")).contains("no such product");
        operate("erase job-0 --yes");
        assertThat(operate("read failed:job")).doesNotContain("no such product");
    }

    @Test
    void shouldSayWhyTheLogCannotBeReachedAndWhenItIsBack() {
        Program distrustful = start(Program.jar("consume", "blind", "idle-*", "--url", urls, "--", "true"));
        Member node = cluster.members.stream()
                .filter(member -> urls.startsWith(member.url()))
                .findAny()
                .orElseThrow();
        Program idle = start(consume("idle", "--url " + node.url()));
        soon().untilAsserted(() -> assertThat(operate("consumers")).containsPattern("idle +idle-\\* +\\S*/"));

        soon().untilAsserted(() -> assertThat(distrustful.printed())
                .containsPattern("waits for the log to read its position: .*certific"));

        node.node().kill();
        soon().until(() -> idle.printed().contains("cannot reach the log"));
        cluster.start();

        soon().until(() -> idle.printed().contains("reaches the log again"));
        assertThat(idle.printed()).hasLineCount(2).contains("connection refused");
    }

    @ParameterizedTest
    @ValueSource(strings = {"replaced", "removed"})
    void shouldExitAfterAnUpdateOfJavaAndLoseNoEntry(String name) throws IOException {
        Path home = copyOfJava();
        Program restarted = as(
                "log-consumer:%s log-reader:%<s-*".formatted(name),
                "consume %s %<s-* --attempts 1 -- tee -a taken.txt".formatted(name));
        List<String> command = new ArrayList<>(restarted.command());
        command.set(0, home.resolve("bin/java").toString());
        Program updated = new Program(command.toArray(String[]::new)).in(folder);
        restarted.environment().forEach(updated::with);
        start(updated);
        append(name + "-", 1, List.of("before\n"));
        awaitTaken(1);

        Path helper = home.resolve("lib/jspawnhelper");
        String program = Files.readString(helper, ISO_8859_1);
        Files.delete(helper);
        if ("replaced".equals(name)) {
            String version = Runtime.version().toString();
            Files.writeString(helper, program.replace(version, "9".repeat(version.length())), ISO_8859_1);
            assertThat(helper.toFile().setExecutable(true)).isTrue();
        }
        append(name + "-", 1, List.of("after\n"));

        soon().until(() -> !updated.isAlive());
        assertThat(updated.awaitStatus()).isOne();
        assertThat(updated.printed()).contains("Java can start no program", "Restart this command");
        start(restarted);
        awaitTaken(2);
        assertThat(taken()).map(line -> line[0]).containsExactly("before", "after");
    }

    /** Java finds its home by the real paths of three files, so the others can be links. */
    private Path copyOfJava() {
        new Program("sh", "-ec", """
                cp -rs "$0/." java
                for file in bin/java lib/libjli.so lib/server/libjvm.so; do
                    cp --remove-destination "$0/$file" "java/$file"
                done""", System.getProperty("java.home"))
                .in(folder)
                .output();
        return folder.resolve("java");
    }

    private void append(String prefix, int streams, List<String> messages) {
        String token = cluster.tokens.named("shop", "log-writer:*");
        try (LogClient shop = LogClient.builder(urls.split(","))
                .sslContext(cluster.trust)
                .token(() -> token)
                .build()) {
            CompletableFuture.allOf(IntStream.range(0, messages.size())
                            .mapToObj(i -> shop.stream(prefix + i % streams)
                                    .append(messages.get(i))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        }
    }

    /** The stream, the generation and the message of each request. */
    private List<String[]> taken() throws IOException {
        String text = Files.readString(folder.resolve("taken.txt"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" "))
                .toList();
    }

    private void awaitTaken(int count) {
        soon().until(() -> taken().size() >= count);
    }

    private Program service(String version) {
        Path script =
                Path.of("system-tests/src/test/resources/order_service.py").toAbsolutePath();
        return new Program("python3", script.toString(), Integer.toString(port), version).in(folder);
    }

    private Program consume(String name, String options) {
        return as(
                "log-consumer:%s log-reader:%<s-*".formatted(name),
                "consume %s %<s-* --post http://127.0.0.1:%d/orders --post-token-file service.token %s"
                        .formatted(name, port, options));
    }

    private String operate(String line) {
        return as("log-admin", line).output();
    }

    private Program as(String roles, String line) {
        return Program.jar(line.split(" "))
                .in(folder)
                .with("REPLICATEDLOG_URL", urls)
                .with(
                        "REPLICATEDLOG_CACERT",
                        cluster.stores.directory().resolve("authority.pem").toString())
                .with("REPLICATEDLOG_TOKEN", cluster.tokens.named("team", roles.split(" ")));
    }

    private Program start(Program program) {
        running.add(program);
        return program.start();
    }

    private void kill(Program program) {
        running.remove(program);
        program.close();
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(300));
    }
}
