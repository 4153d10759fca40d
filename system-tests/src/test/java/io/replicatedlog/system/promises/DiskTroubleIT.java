package io.replicatedlog.system.promises;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.faults.ForceFaults;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Full disks and failing forces. These tests need the permission to mount a file system and to trace a process; without it they are
 * skipped.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
@Alone
@OutsidePrograms
class DiskTroubleIT {

    @TempDir
    private Path mountPoint;

    @Test
    void shouldRefuseAppendsWhileTheDiskIsFullAndResumeAutomatically() throws Exception {
        assumeTrue(
                Command.succeeds(
                        "mount", "-t", "tmpfs", "-o", "size=96m", "replicated-log-test", mountPoint.toString()),
                "a file system can be mounted");
        LibertyNode node = LibertyCluster.node(
                "disk-trouble", "full", Map.of("REPLICATEDLOG_DATA_DIRECTORY", mountPoint + "/data"));
        try {
            LogClient primary = node.launch().awaitReady().client();
            assertThat(primary.append("before", 1).status()).isEqualTo(200);
            saveAnIndexOfStreams(node);
            Path filler = leaveFree(8 << 20);
            String message = "x".repeat(100_000);
            int stored = 0;
            Answer answer = primary.append("large", message, 1, 30_000);
            while (answer.status() == 200 && ++stored < 300) {
                answer = primary.append("large", message, 1, 30_000);
            }

            assertThat(answer.status()).isEqualTo(507);
            assertThat(primary.cluster().getJsonObject("storage").getBoolean("full"))
                    .isTrue();
            assertThat(answer.problem()).isEqualTo("log-full");
            assertThat(answer.json().getString("appended")).isEqualTo("no");
            assertThat(answer.json().getString("detail")).contains("free disk space");
            long end = primary.end();
            assertThat(primary.append("refused", 1).status()).isEqualTo(507);
            assertThat(primary.messages()).hasSize((int) end).startsWith("before");
            assertThat(primary.get("/health/live").status()).isEqualTo(200);

            Files.delete(filler);
            assertThat(primary.cluster().getJsonObject("storage")).doesNotContainKey("full");

            assertThat(primary.append("after", 1).offset()).isEqualTo(end);

            node.kill();
            filler = leaveFree(1 << 20);
            assertThat(node.launch().awaitReady().client().messages())
                    .hasSize((int) end + 1)
                    .startsWith("before")
                    .endsWith("after")
                    .doesNotContain("refused");
            assertThat(primary.messages("order-17")).containsExactly("placed");
            assertThat(primary.messages("large")).hasSize(stored);
            Files.delete(filler);
            String create = "{\"entries\":[{\"stream\":\"%s\",\"message\":\"new\"}],\"expect\":{\"%<s\":null}}";
            assertThat(Stream.of("order-17", "large", "unused"))
                    .map(stream -> primary.post("/api/v1/append", create.formatted(stream))
                            .status())
                    .containsExactly(412, 412, 200);
        } finally {
            node.close();
            Command.succeeds("umount", mountPoint.toString());
        }
    }

    @Test
    void shouldNameTheInodesAndTrimWithoutAny() throws IOException {
        assumeTrue(
                Command.succeeds(
                        "mount",
                        "-t",
                        "tmpfs",
                        "-o",
                        "size=96m,nr_inodes=200",
                        "replicated-log-test",
                        mountPoint.toString()),
                "a file system can be mounted");
        LibertyNode node = LibertyCluster.node(
                "disk-trouble",
                "inodes",
                Map.of("REPLICATEDLOG_DATA_DIRECTORY", mountPoint + "/data", "REPLICATEDLOG_SEGMENT_BYTES", "4096"));
        try {
            LogClient primary = node.launch().awaitReady().client();
            String segment = "x".repeat(3_000);
            for (int i = 0; i < 10; i++) {
                assertThat(primary.append(segment, 1).status()).isEqualTo(200);
            }
            takeAllInodes();

            Answer rejected = primary.append(segment, 1);
            assertThat(rejected.status()).isEqualTo(507);
            assertThat(rejected.json().getString("detail")).contains("inodes");
            assertThat(primary.cluster().getJsonObject("storage")).containsKey("full");
            assertThat(primary.post("/api/v1/trim", "{\"before\":1}").status()).isEqualTo(200);

            node.kill();
            takeAllInodes();
            node.launch().awaitReady(); // its election writes the identity
            takeAllInodes();

            Answer trimmed = primary.post("/api/v1/trim", "{\"before\":9}");
            assertThat(trimmed.status()).as(trimmed.body()).isEqualTo(200);
            assertThat(primary.append(segment, 1).offset()).isEqualTo(10);
        } finally {
            node.close();
            Command.succeeds("umount", mountPoint.toString());
        }
    }

    private void takeAllInodes() {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 200; i++) {
                        Files.createTempFile(mountPoint, "other", "");
                    }
                })
                .isInstanceOf(IOException.class);
    }

    private static void saveAnIndexOfStreams(LibertyNode node) {
        String entries = IntStream.range(0, 10_000) // as many as the index buffers
                .mapToObj("{\"stream\":\"order-%d\",\"message\":\"placed\"}"::formatted)
                .collect(joining(",", "{\"entries\":[", "]}"));
        assertThat(node.client().post("/api/v1/append", entries).status()).isEqualTo(200);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> Files.exists(node.data().resolve("stream-index").resolve("CURRENT")));
    }

    /** @return the file that takes the rest of the disk */
    private Path leaveFree(int bytes) throws IOException {
        return Files.write(
                mountPoint.resolve("filler"), new byte[(int) mountPoint.toFile().getUsableSpace() - bytes]);
    }

    @Test
    void shouldNotTrustASuccessfulForceAfterAFailedOne(LibertyCluster cluster) throws Exception {
        assumeTrue(ForceFaults.arePossible(), "a process can be traced");
        LogClient primary = cluster.primary().client();
        assertThat(primary.append("before", 3).status()).isEqualTo(200);
        long epoch = primary.cluster().getJsonNumber("epoch").longValue();
        Process strace = ForceFaults.inject(cluster.primary(), ForceFaults.FAIL);
        Answer inDoubt = primary.append("in doubt", 3, 5_000);
        try (Load load = Load.start(primary)) {
            load.history().isThere(List.of("in doubt", "after"));
            await().atMost(Duration.ofSeconds(20))
                    .until(() -> primary.get("/health/live").status() == 503);
            Answer refused = primary.append("refused", 1);
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.json().getString("appended")).isEqualTo("no");
            assertThat(primary.messages()).as("the node still serves reads").startsWith("before");

            Command.stop(strace);
            await().atMost(Duration.ofSeconds(20)).until(primary::mode, "READ_WRITE"::equals);

            assertThat(primary.append("after", 3).status()).isEqualTo(200);
            load.stop();
            cluster.awaitAllCaughtUp();
            load.check(cluster.nodes(), 1);
        }
        assertThat(inDoubt.status()).isEqualTo(503);
        assertThat(inDoubt.problem()).isEqualTo("outcome-unknown");
        assertThat(inDoubt.json().getString("appended")).isEqualTo("unknown");
        assertThat(primary.cluster().getJsonNumber("epoch").longValue()).isGreaterThan(epoch);
        assertThat(primary.messages()).contains("before", "after").doesNotContain("refused");
        for (LibertyNode secondary : cluster.secondaries()) {
            assertThat(secondary.client().messages()).isEqualTo(primary.messages());
        }
    }

    @Test
    void shouldReportAHangingDiskAndNeverBlockOnIt() {
        assumeTrue(ForceFaults.arePossible(), "a process can be traced");
        try (LibertyCluster cluster = LibertyCluster.start(
                "disk-hangs",
                2,
                LibertyCluster.fixedPrimary(
                        Map.of("REPLICATEDLOG_DISK_TIMEOUT_MS", "1000", "REQUEST_TIMEOUT_MILLISECONDS", "1000")))) {
            LogClient primary = cluster.primary().client();
            assertThat(primary.append("before", 3).status()).isEqualTo(200);

            LibertyNode secondary = cluster.secondary(1);
            Process strace = ForceFaults.inject(secondary, ForceFaults.HANG);
            assertThat(primary.append("without it", 3, 500).status()).isEqualTo(202);
            cluster.awaitHealth(secondary, "UNHEALTHY");
            assertThat(secondary.log()).contains("The disk hangs, nothing more is stored: the disk under ");
            assertThat(secondary.client().cluster().getString("role")).isEqualTo("SECONDARY");
            assertThat(secondary.client().get("/metrics").status()).isEqualTo(200);
            assertThat(primary.append("of two", 2).status()).isEqualTo(200);
            Command.stop(strace);
            cluster.awaitAllCaughtUp();
            assertThat(secondary.log()).contains("The disk answers again");

            Process ofPrimary = ForceFaults.inject(cluster.primary(), ForceFaults.HANG);
            CompletableFuture<Answer> waits = primary.appendAsync("in doubt", 2);
            await().atMost(Duration.ofSeconds(20)).until(primary::mode, "READ_ONLY"::equals);
            assertThat(primary.cluster().getString("readOnlyReason")).contains("has not answered for");
            assertThat(primary.get("/health/live").status()).isEqualTo(503);
            Answer refused = primary.append("refused", 1);
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.json().getString("appended")).isEqualTo("no");
            assertThat(primary.messages()).as("the node still serves reads").contains("before");
            assertThat(primary.get("/metrics").status()).isEqualTo(200);
            Command.stop(ofPrimary);

            assertThat(waits.join().status()).isEqualTo(200);
            cluster.awaitAllCaughtUp();
            assertThat(primary.messages()).contains("in doubt").doesNotContain("refused");
        }
    }
}
