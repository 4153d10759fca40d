package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Appended;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The Java client, consumers, commands and the console need no more than a role for their streams. All reach only a secondary. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedSecuredCluster.class)
class LimitedTokensIT {

    private static final AppendOptions PLAIN = new AppendOptions();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static SecuredCluster cluster;
    private static Member primary;
    private static Member secondary;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start(SecuredCluster shared) {
        cluster = shared;
        primary = cluster.awaitPrimary();
        secondary = cluster.members.get(primary == cluster.members.get(0) ? 1 : 0);
    }

    @Test
    void shouldAppendReadFollowAndConsumeWithoutARefusal() throws Exception {
        double refused = refusals();
        try (LogClient writer = client("orders", "log-writer:order-*");
                LogClient reader = client("report", "log-reader:order-*");
                LogClient all = client("auditor", "log-reader");
                LogClient billing =
                        client("billing", "log-consumer:billing", "log-reader:order-*", "log-writer:bills")) {
            LogStream order = writer.stream("order-1");
            long since = join(writer.end(Level.COMMITTED));
            long first = join(order.append("placed", PLAIN.key("k").since(since).expectedEmpty()))
                    .offset();
            assertThat(join(order.append("placed", PLAIN.key("k").since(since).expectedEmpty()))
                            .offset())
                    .isEqualTo(first);
            join(writer.appendAll(new AtomicAppend().add("order-1", "paid").add("order-2", "placed")));
            assertThatThrownBy(() -> join(order.append("again", PLAIN.expectedEmpty())))
                    .cause()
                    .isInstanceOfSatisfying(RefusedException.class, moved -> {
                        assertThat(moved.stream()).hasValue("order-1");
                        assertThat(moved.end()).isEmpty();
                    });

            List<FeedEvent.Entry> entries =
                    join(reader.stream("order-1").readAll()).entries();
            assertThat(entries).map(FeedEvent.Entry::by).containsExactly("orders", "orders");
            Instant paid = Instant.ofEpochMilli(entries.get(1).timestamp());
            for (Instant time : List.of(Instant.EPOCH, paid, paid.plusSeconds(3_600))) {
                for (Feed feed : List.of(reader.feed("order-*"), reader.feed("order-2"), reader.feed("order-none"))) {
                    assertThat(join(feed.find(time, Level.LINEARIZABLE)))
                            .isEqualTo(join(all.feed().find(time, Level.LINEARIZABLE)));
                }
            }
            BlockingQueue<Object> events = new LinkedBlockingQueue<>();
            reader.feed("order-*").follow(Bookmark.START, events::add);
            assertThat(((FeedEvent.Entry) events.take()).by()).isEqualTo("orders");

            billing.consume("billing", "order-*", entry -> entry.append("bills", "for " + entry.by()));
            await().atMost(PATIENCE)
                    .until(() -> join(all.stream("bills").readAll()).entries().size() == 3);
            assertThat(join(all.stream("bills").readAll()).entries())
                    .map(bill -> bill.by() + " " + bill.message())
                    .containsOnly("billing for orders");
        }
        assertThat(refusals()).isEqualTo(refused);
    }

    @Test
    void shouldRunCommandsWithoutARefusal() throws Exception {
        double refused = refusals();
        String writer = cluster.tokens.named("mail", "log-writer:mail-*");
        String reader = cluster.tokens.named("report", "log-reader:mail-*");
        String consumer = cluster.tokens.named("sender", "log-consumer:sender", "log-reader:mail-*");

        run(0, writer, "echo hello | log append mail-1 && log status");
        assertThat(run(
                        0,
                        reader,
                        "log streams && log read 'mail-*' --json --since 2020-01-01T00:00:00Z | tee exported"))
                .contains("\nmail-1 ", "\"stream\":\"mail-1\",\"by\":\"mail\"}");
        run(0, cluster.tokens.named("copier", "log-writer:mail-2"), "log append --json mail-2 <exported");
        assertThat(secondary
                        .admin()
                        .get("/api/v1/streams/mail-2?level=linearizable")
                        .body())
                .contains("\"by\":\"copier\"");
        assertThat(run(
                        0,
                        consumer,
                        "log consumers rewind sender --streams 'mail-*' --since 2020-01-01T00:00:00Z && log consumers"))
                .containsPattern("\nsender +mail-\\* ");
        run(0, cluster.tokens.named("backup", "log-backup"), "log backup log.backup");

        assertThat(folder.resolve("log.backup")).isNotEmptyFile();
        assertThat(refusals()).isEqualTo(refused);
        assertThat(run(1, consumer, "log read consumer:other 2>&1")).contains("lacks the role log-consumer:other");
    }

    @Test
    void shouldRetryAFailedEntryAfterThePrintedUndoOfADeletion() throws Exception {
        String[] roles = {"log-consumer:packer", "log-reader:parcel", "log-writer:parcel"};
        String token = cluster.tokens.named("packer", roles);
        try (LogClient log = client("packer", roles)) {
            long failed = join(log.stream("parcel").append("failed", PLAIN)).offset();
            join(log.stream("parcel").append("passed", PLAIN));
            new Consumers(log).rewind("packer", "parcel", failed);
            run(0, token, "log consumers set-aside packer " + failed);
            assertThat(run(0, token, "log consumers rewind packer --since '2999-01-01 9:00 UTC'"))
                    .containsSubsequence("in the future", "would pass 1 unhandled entry", "it passes 1");

            String undo = run(0, token, "log consumers delete packer")
                    .split("to undo that: ")[1]
                    .strip();
            run(0, token, "log " + undo + " && log consumers retry packer");

            List<String> handled = new CopyOnWriteArrayList<>();
            join(log.stream("parcel").append("new", PLAIN));
            log.consume("packer", "parcel", entry -> handled.add(entry.message()));
            await().atMost(PATIENCE).until(() -> handled.contains("new"));
            assertThat(handled).containsExactly("failed", "new");
        }
        assertThat(run(
                        0,
                        cluster.tokens.named("privacy", "log-eraser:consumer:*"),
                        "log erase 'consumer:pack*' --until now --yes"))
                .containsSubsequence("positions of consumers", "messages of 1 stream) at", "Erased");
    }

    @Test
    void shouldTellACommandWhatItLacks() throws Exception {
        String writer = cluster.tokens.named("mail", "log-writer:mail-*");

        assertThat(run(1, writer, "log trim 1 --yes")).contains("the role log-trimmer or log-admin");
        assertThat(run(1, writer, "echo m | log append salary")).contains("the role log-writer:salary");
        assertThat(run(1, "", "log streams; log status").lines())
                .hasSize(2)
                .allMatch(line -> line.endsWith("(see --token-file)"));
    }

    /** Plain messages share one append. With keys, each one is a line of a shared request. */
    @Test
    void shouldFailOnlyTheForbiddenAppends() {
        try (LogClient log = client("stock", "log-writer:stock")) {
            for (boolean hasKeys : List.of(false, true)) {
                List<CompletionStage<Appended>> answers = new ArrayList<>();
                for (int i = 0; i < 12; i++) {
                    answers.add(log.stream(i % 4 == 2 ? "salary" : "stock")
                            .append("m", hasKeys ? PLAIN.key("k" + i) : PLAIN));
                }
                for (int i = 2; i < 12; i += 4) {
                    CompletionStage<Appended> forbidden = answers.get(i);
                    assertThatThrownBy(() -> join(forbidden))
                            .cause()
                            .isInstanceOf(RefusedException.class)
                            .hasMessageContaining("log-writer:salary");
                }
                answers.removeIf(answer -> answer.toCompletableFuture().isCompletedExceptionally());
                assertThat(answers)
                        .map(answer -> join(answer).offset())
                        .hasSize(9)
                        .isSorted();
            }
        }
    }

    private static double refusals() {
        return cluster.members.stream()
                .mapToDouble(member -> Metrics.of(member.admin()).value("replicatedlog_refused_requests_total"))
                .sum();
    }

    private static LogClient client(String name, String... roles) {
        String token = cluster.tokens.named(name, roles);
        return LogClient.builder(secondary.url())
                .sslContext(cluster.trust)
                .token(() -> token)
                .build();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    /** Returns the output and the errors of a script, in which {@code log} is the program. */
    private String run(int status, String token, String script) throws Exception {
        String program = "log() { \"$JAVA\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar \"$JAR\" \"$@\"; }; ";
        Path output = folder.resolve("output.txt");
        ProcessBuilder bash = new ProcessBuilder("bash", "-o", "pipefail", "-c", program + script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        bash.environment()
                .putAll(Map.of(
                        "JAVA", System.getProperty("java.home") + "/bin/java",
                        "JAR",
                                Path.of("target/replicated-log.jar")
                                        .toAbsolutePath()
                                        .toString(),
                        "REPLICATEDLOG_URL", secondary.url(),
                        "REPLICATEDLOG_CACERT",
                                cluster.stores
                                        .directory()
                                        .resolve("authority.pem")
                                        .toString()));
        if (!token.isEmpty()) {
            bash.environment().put("REPLICATEDLOG_TOKEN", token);
        }
        int actual = bash.start().waitFor();
        String text = Files.readString(output);
        assertThat(actual).as(text).isEqualTo(status);
        return text;
    }
}
