package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.faults.DescriptorShortage;
import io.replicatedlog.system.faults.ForceFaults;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes that run out of file descriptors. Each test needs new processes, which have not loaded the classes for errors yet. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class FileDescriptorsIT {

    @BeforeAll
    static void requireFaults() {
        assumeTrue(DescriptorShortage.isPossible() && ForceFaults.arePossible(), "prlimit and strace work");
    }

    @Test
    void shouldNotAcknowledgeAFailedFsyncAfterAShortage() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster(
                "descriptors",
                Map.of("REPLICATEDLOG_SEGMENT_BYTES", "4096", "REPLICATEDLOG_ELECTION_TIMEOUT_MS", "10000"))) {
            cluster.start();
            LogClient writer = cluster.awaitPrimary().admin();
            assertThat(writer.post("/api/v1/trim", "{\"before\":1}").status()).isEqualTo(200);
            for (Member member : cluster.members) {
                DescriptorShortage shortage = new DescriptorShortage(member.node());
                try (shortage) {
                    for (int i = 0; i < 10; i++) { // more than a segment
                        assertThat(writer.append("x".repeat(1_000), 1).status()).isEqualTo(200);
                        Pause.ofMs(300);
                    }
                }
                await("a new connection is accepted")
                        .until(() ->
                                Command.succeeds("curl", "-sfm5", member.node().url() + "/health/ready"));
                writer = cluster.awaitPrimary().admin();
                assertThat(member.node().log()).doesNotContain("Storage has failed", "Node stops");
            }

            Member primary = cluster.awaitPrimary();
            Process tracer = ForceFaults.injectIntoFile(
                    primary.node(), ForceFaults.FAIL, primary.node().lastSegment());
            try {
                LogClient.Answer response = primary.admin().append("its fsync fails", 1, 20_000);
                assertThat(response.status()).as(response.body()).isEqualTo(503);
                await().until(() -> primary.node().log().contains("Input/output error"));
            } finally {
                Command.stop(tracer);
            }

            List<String> expected = cluster.awaitPrimary().admin().messages();
            assertThat(expected).filteredOn(message -> message.startsWith("x")).hasSize(30);
            for (Member member : cluster.members) {
                await().untilAsserted(
                                () -> assertThat(member.admin().messages()).isEqualTo(expected));
            }
        }
    }

    @Test
    void shouldKeepDescriptorsInReserveHoweverManyClientsConnect() throws IOException {
        LibertyNode.Place limited = new LibertyNode.Place("127.0.0.1", List.of("prlimit", "--nofile=2048"), Map.of());
        List<Socket> idle = new ArrayList<>();
        try (LibertyNode node = LibertyCluster.node("descriptors", "capped", Map.of(), limited)) {
            LogClient client = node.launch().awaitReady().client();
            assertThat(client.append("before", 1).status()).isEqualTo(200);
            try {
                for (int i = 0; i < 2_500; i++) {
                    idle.add(new Socket("127.0.0.1", URI.create(node.url()).getPort()));
                }
                assertThat(DescriptorShortage.openFiles(node)).isLessThan(1_400);
                assertThat(client.post("/api/v1/trim", "{\"before\":1}").status())
                        .isEqualTo(200);
            } finally {
                Closing.all(idle);
            }
            await().until(() -> Command.succeeds("curl", "-sf", node.url() + "/health/ready"));
            assertThat(node.log())
                    .contains("HTTP_MAX_CONNECTIONS is 384")
                    .doesNotContainIgnoringCase("too many open files");
        }
    }

    @Test
    void shouldExitIfAClassFailsToLoadAndWorkAfterARestart() {
        // With this option, the server opens the application's archive for each class.
        Map<String, String> settings = Map.of(
                "JVM_ARGS",
                LibertyNode.QUICK_COMPILER + " -Dzip.reaper.quick.pend.min=0 -Dzip.reaper.quick.pend.max=0");
        try (LibertyNode node = LibertyCluster.node("descriptors", "broken", settings)) {
            LogClient client = node.launch().awaitReady().client();
            assertThat(client.append("kept", 1).status()).isEqualTo(200);

            Command.run("prlimit", "--pid=" + node.pid(), "--nofile=3:");
            catchThrowable(() -> client.get("/api/v1/entries?contains=kept"));
            await().atMost(Duration.ofSeconds(30)).until(() -> !node.isRunning());

            assertThat(node.awaitExit()).isEqualTo(70);
            assertThat(node.log()).contains("Node stops, a class failed to load", "ulimit -n");
            assertThat(node.launch().awaitReady().client().messages()).containsExactly("kept");
        }
    }
}
