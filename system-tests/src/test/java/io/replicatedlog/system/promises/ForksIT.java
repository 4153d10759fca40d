package io.replicatedlog.system.promises;

import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.EventClient;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A restored log knows its parent, and tells each client whether it may continue. */
@Timeout(600)
@Alone
class ForksIT {

    @TempDir
    private Path folder;

    @Test
    void shouldComparePlacesOnEveryNodeThroughTwoRestoresATrimAndARestart()
            throws IOException, GeneralSecurityException {
        try (SecuredCluster cluster = new SecuredCluster("forks", Map.of())) {
            cluster.start();
            LogClient admin = cluster.members.getFirst().admin();
            long secret = admin.append("order-1", "secret", 3, 5_000).offset();
            String first = logId(admin);
            long firstFork = restore(cluster, "first.backup");
            String second = logId(admin);
            long fork = restore(cluster, "second.backup");

            assertComparisons(cluster, first, firstFork);
            assertComparisons(cluster, second, fork);
            assertThat(cluster.command("status", "log-reader").output())
                    .contains("Forked from log " + second + " at offset " + fork);
            assertThat(admin.post("/api/v1/erase", "{\"offset\":" + fork + ",\"logId\":\"" + second + "\"}")
                            .status())
                    .isEqualTo(409);
            post(admin, "erase", "{'offset':" + secret + ",'logId':'" + first + "'}");
            assertThat(cluster.members
                            .getFirst()
                            .admin()
                            .with("")
                            .get("/api/v1/ready")
                            .headers())
                    .doesNotContainKey("Log-Forks");

            post(admin, "trim", "{'before':" + (fork + 1) + ",'force':true}");
            cluster.members.forEach(member -> member.node().kill());
            cluster.members.getFirst().node().moveDataAway();
            cluster.start();

            assertComparisons(cluster, first, firstFork);
        }
    }

    private static void assertComparisons(SecuredCluster cluster, String ancestor, long fork) {
        for (Member member : cluster.members) {
            LogClient writer = member.admin().with(cluster.tokens.of("log-writer:order-*"));
            assertThat(writer.get("/api/v1/history")
                            .json()
                            .getJsonArray("forks")
                            .toString())
                    .contains("{\"logId\":\"" + ancestor + "\",\"offset\":" + fork + "}");
            assertThat(append(writer, "Log-Place", fork + "/" + ancestor).status())
                    .isEqualTo(200);
            assertThat(append(writer, "Log-Known", ancestor).status()).isEqualTo(200);
            assertThat(read(member.admin(), "Log-Place", fork + "/" + ancestor).status())
                    .isEqualTo(200);
            assertThat(read(member.admin(), "Log-Id", ancestor).status())
                    .as("as for 0.11.0")
                    .isEqualTo(409);
            String beyond = fork + 3 + "/" + ancestor;
            assertThat(List.of(append(writer, "Log-Place", beyond), read(member.admin(), "Log-Place", beyond)))
                    .allSatisfy(refusal -> {
                        assertThat(refusal.status()).isEqualTo(409);
                        assertThat(refusal.json().getInt("lostFrom")).isEqualTo(fork);
                        assertThat(refusal.json().getInt("lostBefore")).isEqualTo(fork + 3);
                    });
        }
    }

    /** @return the offset of the fork */
    private long restore(SecuredCluster cluster, String name) {
        long end = cluster.awaitPrimary().admin().end();
        cluster.command("backup " + folder.resolve(name), "log-backup").output();
        cluster.members.forEach(member -> {
            member.node().kill();
            member.node().moveDataAway();
        });
        Program.jar(
                        "restore",
                        folder.resolve(name).toString(),
                        cluster.members.getFirst().node().data().toString())
                .output();
        cluster.start();
        return end;
    }

    @Test
    void shouldKeepIdsTellAnEventSourceAndShunTheOldMachine() {
        try (LibertyNode old = LibertyCluster.node("forks", "old", Map.of());
                LibertyNode restored = LibertyCluster.node("forks", "restored", Map.of())) {
            start(old);
            List.of("kept", "kept too").forEach(message -> old.client().append("order-1", message, 1, 5_000));
            command(old.url(), "backup", folder.resolve("backup").toString()).output();
            List.of("lost", "lost too").forEach(message -> old.client().append("order-1", message, 1, 5_000));
            List<String> eventIds;
            try (EventClient events = new EventClient(old.url(), "")) {
                eventIds =
                        IntStream.range(0, 4).mapToObj(_ -> events.next().id()).toList();
            }
            String parent = logId(old.client());
            command(
                            old.url(),
                            "restore",
                            folder.resolve("backup").toString(),
                            restored.data().toString())
                    .output();
            start(restored);
            List.of("a", "b", "c").forEach(message -> restored.client().append("order-1", message, 1, 5_000));
            String child = logId(restored.client());

            assertThat(firstEvent(restored, eventIds.get(1)).message()).isEqualTo("a");
            assertThat(firstEvent(restored, "3").message()).as("a plain offset").isEqualTo("c");
            EventClient.Event cut = firstEvent(restored, eventIds.get(3));
            assertThat(cut.name() + cut.data()).isEqualTo("cut{\"end\":2}");
            assertThat(firstEvent(restored, cut.id()).message()).isEqualTo("a");
            String ofSibling = firstEvent(restored, "3").id().replace(child, new UUID(1, 1).toString());
            assertThat(firstEvent(restored, ofSibling).data()).isEqualTo(cut.data());

            String ids = command(
                            restored.url(),
                            "consume",
                            "bills",
                            "order-*",
                            "--until-end",
                            "--",
                            "sh",
                            "-c",
                            "echo $REPLICATEDLOG_LOG_ID:$REPLICATEDLOG_OFFSET")
                    .output();
            assertThat(ids).contains(parent + ":0", parent + ":1", child + ":2");

            String both = old.url() + "," + restored.url();
            IntStream.range(0, 4).forEach(_ -> append(both).output());
            command(both, "erase", "order-1", "--yes").output();
            assertThat(restored.client().messages("order-2")).hasSize(4);
            assertThat(old.client().end()).isEqualTo(4);
            assertThat(command(both, "status").output(1))
                    .contains(old.url() + " still runs log " + parent, "Log " + child);
            assertThat(old.client().append("the parent is not fenced", 1).status())
                    .isEqualTo(200);

            old.kill();
            old.moveDataAway();
            start(old);
            String unrelated = logId(old.client());
            assertThat(command(both, "status").output(1)).contains(child, unrelated);
            assertThat(append(both).output(1)).contains(child, unrelated);
            assertThat(old.client().end()).isZero();
            assertThat(restored.client().messages("order-2")).hasSize(4);
        }
    }

    private static void start(LibertyNode node) {
        node.launch().awaitReady();
        soon().until(node::leads);
    }

    private static Program command(String urls, String... arguments) {
        return Program.jar(arguments).with("REPLICATEDLOG_URL", urls);
    }

    private static Program append(String urls) {
        List<String> shell = new ArrayList<>(List.of("sh", "-c", "echo new | \"$@\"", "sh"));
        shell.addAll(Program.jar("append", "order-2").command());
        return new Program(shell.toArray(String[]::new)).with("REPLICATEDLOG_URL", urls);
    }

    private static EventClient.Event firstEvent(LibertyNode node, String lastId) {
        try (EventClient events = new EventClient(node.url(), "", "Last-Event-ID: " + lastId + "\r\n")) {
            return events.next();
        }
    }

    private static String logId(LogClient node) {
        JsonObject history = node.get("/api/v1/history").json();
        return history.getString("logId");
    }

    private static Answer read(LogClient node, String header, String value) {
        return node.send(
                node.request("/api/v1/entries?limit=1").header(header, value).build());
    }

    private static Answer append(LogClient node, String header, String value) {
        return node.send(node.request("/api/v1/streams/order-2")
                .header(header, value)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"message\":\"m\"}"))
                .build());
    }
}
