package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Consumers in Java, Python and the shell, with TLS and limited tokens. Each asks a secondary first. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedSecuredCluster.class)
@Alone
@OutsidePrograms
class AnyLanguageIT {

    private final List<Program> running = new ArrayList<>();
    private final List<String> orders = new ArrayList<>();
    private SecuredCluster cluster;
    private Member primary;
    private String urls;
    private LogClient shop;

    @TempDir
    private Path folder;

    @BeforeEach
    void connect(SecuredCluster shared) {
        cluster = shared;
        cluster.start();
        primary = cluster.awaitPrimary();
        urls = Stream.concat(cluster.members.stream().filter(member -> member != primary), Stream.of(primary))
                .map(Member::url)
                .collect(joining(","));
        String token = cluster.tokens.named("shop", "log-writer:*");
        shop = LogClient.builder(urls.split(","))
                .sslContext(cluster.trust)
                .token(() -> token)
                .build();
    }

    @AfterEach
    void disconnect() {
        running.forEach(Program::close);
        shop.close();
    }

    @Test
    void shouldMissNoOrderThroughKillsAndDeliverAFailedOneAgain() throws IOException {
        assumeTrue(Command.succeeds("python3", "--version"), "needs python3");
        String mail = script("""
                message=$(cat)
                [ "$message" != poison ] || [ -e fixed ] || exit 1
                echo "$REPLICATEDLOG_STREAM $message"
                """);
        Program java = consumer(
                "billing",
                "order-*",
                Program.java(
                        System.getProperty("java.class.path"),
                        "-Djavax.net.ssl.trustStore=" + cluster.stores.trust(),
                        "-Djavax.net.ssl.trustStorePassword=" + KeyStores.PASSWORD,
                        PrintingConsumer.class.getName(),
                        "billing",
                        "order-*"));
        Program python = consumer("report", "order-*", python("consumer.py", "report", "order-*"));
        Program shell = consumer(
                "mailer",
                "order-*",
                Program.jar("consume", "mailer", "order-*", "--attempts", "3", "--lease", "3", "--", mail)
                        .in(folder));
        for (Program victim : List.of(java, python, shell)) {
            order(20);
            soon().until(() -> victim.printed().contains(orders.get(orders.size() - 20)));
            victim.killAndStart();
        }
        order(20);
        primary.node().kill();
        append("order-0", "poison");
        order(20);

        for (Program consumer : running) {
            soon().untilAsserted(() -> assertThat(handled(consumer)
                            .filter(line -> !line.endsWith("poison"))
                            .distinct())
                    .containsExactlyElementsOf(orders));
        }
        assertThat(List.of(java, python))
                .allSatisfy(each -> assertThat(handled(each)).contains("order-0 poison"));
        assertThat(handled(shell)).doesNotContain("order-0 poison");
        cluster.start();
        primary = cluster.awaitPrimary();
        awaitMetric("failed_entries", "mailer", "1.0");
        assertThat(operate("consumers"))
                .containsPattern("mailer .* 1 failed\n")
                .containsPattern("report +order-\\* +- +\\d+ +0 +-");

        Files.createFile(folder.resolve("fixed"));
        assertThat(operate("consumers", "retry", "mailer")).startsWith("mailer receives 1 failed entry again");
        soon().until(() -> handled(shell).anyMatch("order-0 poison"::equals));
        awaitMetric("failed_entries", "mailer", "0.0");

        long before = handled(python).count();
        operate("consumers", "rewind", "report", "--to", "0");
        soon().until(() -> handled(python).count() > before + orders.size());
    }

    @Test
    void shouldPostEachEntryUntilTheServiceTakesItAndEndWhenNothingIsUnread() throws IOException {
        List<Headers> requests = new CopyOnWriteArrayList<>();
        List<String> bodies = new CopyOnWriteArrayList<>();
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            requests.add(exchange.getRequestHeaders());
            bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(requests.size() == 1 ? 503 : 204, -1);
            exchange.close();
        });
        service.start();
        long first = primary.admin()
                .post("/api/v1/append", "{\"stream\":\"posted\",\"data\":{\"price\": 1.50}}")
                .offset();
        append("posted", "Grüße");
        String url = "http://127.0.0.1:" + service.getAddress().getPort();
        try {
            for (int run = 0; run < 2; run++) {
                as(
                                "hook",
                                Program.jar("consume", "hook", "posted", "--until-end", "--post", url),
                                "log-consumer:hook",
                                "log-reader:posted")
                        .output();
            }
        } finally {
            service.stop(0);
        }

        assertThat(bodies).containsExactly("{\"price\":1.50}", "{\"price\":1.50}", "Grüße");
        assertThat(requests.get(1).getFirst("ce-id"))
                .endsWith(":" + first)
                .isEqualTo(requests.get(0).getFirst("ce-id"));
        assertThat(requests.get(2).getFirst("ce-by")).isEqualTo("shop");
        assertThat(requests).noneMatch(headers -> headers.containsKey("Authorization"));
    }

    @Test
    void shouldFinishTheEntryAndReleaseTheNameAtSigterm() throws IOException {
        append("slow-jobs", "first");
        append("slow-jobs", "second");
        String job = script("echo \"began $(cat)\"; until [ -e go ]; do sleep 0.1; done; echo ended\n");
        Program worker = consumer(
                "worker",
                "slow-jobs",
                Program.jar("consume", "worker", "slow-jobs", "--lease", "3000", "--", job)
                        .in(folder));
        soon().until(() -> worker.printed().contains("began first"));

        worker.terminate();
        await().during(Duration.ofSeconds(2)).until(() -> !worker.printed().contains("handled"));
        Files.createFile(folder.resolve("go"));
        worker.awaitStatus();

        assertThat(worker.printed()).contains("ended").doesNotContain("second");
        assertThat(operate("consume", "worker", "slow-jobs", "--until-end", "--", "cat"))
                .isEqualTo("second");
    }

    /** The message is larger than the buffer of a pipe. */
    @Test
    void shouldGiveAProgramTheWholeMessageAndLeaveNoFileIfTheCommandIsKilled() throws IOException {
        append("orphaned", "x".repeat(200_000));
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        String job = script("until [ -z \"$(ls tmp)\" ]; do sleep 0.1; done; kill -9 $PPID; wc -c >count\n");

        consume("orphaned", job, temporary).output(137);

        soon().untilAsserted(() -> assertThat(folder.resolve("count")).hasContent("200000"));
        assertThat(temporary).isEmptyDirectory();
        assertThat(consume("orphaned", job, folder.resolve("absent")).output(2)).contains("absent is not writable");
    }

    private Program consume(String name, String job, Path temporary) {
        return as("operator", Program.jar("consume", name, name, "--", job), "log-admin")
                .with("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + temporary)
                .in(folder);
    }

    /** Ctrl-C and systemd signal the program and the command. Here the program has ended before the command learns of its signal. */
    @Test
    void shouldCountNoAttemptIfASignalEndsTheProgramToo() throws IOException {
        append("signalled", "work");
        String job = script("(sleep 0.2; kill $PPID) &\nkill $$\n");

        as("operator", Program.jar("consume", "signalled", "signalled", "--attempts", "1", "--", job), "log-admin")
                .output(143);

        assertThat(operate("consume", "signalled", "signalled", "--until-end", "--", "cat"))
                .isEqualTo("work");
    }

    @Test
    void shouldNeverOverdrawAnAccountThroughAFailOver() throws IOException {
        assumeTrue(Command.succeeds("python3", "--version"), "needs python3");
        append("account-1", "{\"cents\":1000}");
        String loop = "for i in 1 2 3 4 5 6 7 8; do python3 -B examples/python/withdraw.py account-1 70 || exit; done";
        String token = cluster.tokens.named("teller", "log-reader:account-*", "log-writer:account-*");
        Path file = Files.writeString(folder.resolve("teller.token"), "\uFEFF" + token + "\r\n");
        for (int i = 0; i < 3; i++) { // the file wins over the variable, whose token has no role
            running.add(as("nobody", new Program("sh", "-c", loop))
                    .with("REPLICATEDLOG_TOKEN_FILE", file.toString())
                    .start());
        }
        soon().until(() -> running.stream().anyMatch(teller -> teller.printed().contains("withdrawn")));
        primary.node().kill();

        assertThat(running)
                .allSatisfy(teller ->
                        assertThat(teller.awaitStatus()).as(teller.printed()).isZero());
        List<String> results =
                running.stream().flatMap(teller -> teller.printed().lines()).toList();
        assertThat(Collections.frequency(results, "withdrawn")).isEqualTo(1000 / 70);
        assertThat(operate("read", "account-1").lines()).hasSize(1 + 1000 / 70);
    }

    private void order(int count) {
        for (int i = 0; i < count; i++) {
            String stream = "order-" + (1 + i % 3);
            String message = "number " + (1000 + orders.size());
            append(stream, message);
            orders.add(stream + " " + message);
        }
    }

    private void append(String stream, String message) {
        shop.stream(stream)
                .append(message, new AppendOptions())
                .toCompletableFuture()
                .join();
    }

    private static Stream<String> handled(Program consumer) {
        return consumer.printed().lines().filter(line -> line.startsWith("order-"));
    }

    private String script(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("handle.sh"), "#!/bin/sh\n" + text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"))
                .toString();
    }

    private static Program python(String file, String name, String streams) {
        return new Program("python3", "-B", "examples/python/" + file, name, streams);
    }

    private Program consumer(String name, String streams, Program program) {
        running.add(as(name, program, "log-consumer:" + name, "log-reader:" + streams)
                .start());
        return program;
    }

    private String operate(String... arguments) {
        return as("operator", Program.jar(arguments), "log-admin").output();
    }

    private Program as(String name, Program program, String... roles) {
        return program.with("REPLICATEDLOG_URL", urls.replace(",", "/,") + "/")
                .with(
                        "REPLICATEDLOG_CACERT",
                        cluster.stores.directory().resolve("authority.pem").toString())
                .with("REPLICATEDLOG_TOKEN", cluster.tokens.named(name, roles));
    }

    private void awaitMetric(String name, String consumer, String value) {
        String pattern = "replicatedlog_consumer_" + name + "\\{consumer=\"" + consumer + "\".* " + value;
        soon().until(() -> primary.admin()
                .get("/metrics?scope=application")
                .body()
                .lines()
                .anyMatch(line -> line.matches(pattern)));
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60));
    }
}
