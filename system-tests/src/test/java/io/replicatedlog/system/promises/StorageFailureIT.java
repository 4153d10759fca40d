package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.BitFlip;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Probes;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Damaged files, and files in use by another process: the node reports them, and other nodes supply the damaged entries. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class StorageFailureIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldTruncateATornRecordAndCopyTheEntryFromASecondary() throws IOException {
        primary.append("first", 3);
        primary.append("torn off", 3);
        long end = primary.end();
        cluster.primary().kill();
        try (RandomAccessFile file =
                new RandomAccessFile(cluster.primary().lastSegment().toFile(), "rw")) {
            file.setLength(file.length() - 5);
        }

        cluster.heal();

        assertThat(cluster.primary().logSinceStart())
                .contains("bytes off the end of", "the log ends at offset " + (end - 1))
                .contains("Entries that this node had made durable are gone")
                .contains("Copying the log of");
        assertThat(primary.messages()).endsWith("first", "torn off").hasSize((int) end);
        assertThat(primary.append("next", 3).offset()).isEqualTo(end);
    }

    @Test
    void shouldRefuseADamagedIdentityAndNotServeADamagedLogUntilItIsRepaired() throws IOException {
        primary.append("a message that will be damaged", 3);
        primary.append("intact", 3);
        LibertyNode damaged = cluster.secondary(1);
        cluster.nodes().forEach(LibertyNode::kill);
        assertDoesNotStartWithADamagedIdentity(cluster.secondary(2));
        BitFlip.in(damaged.lastSegment(), 40);

        damaged.launch();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> damaged.logSinceStart().contains("The damage is not repaired yet"));
        await().atMost(Duration.ofSeconds(20)).until(() -> isDown(damaged.client()));

        assertThat(damaged.client().get("/health/live").body())
                .contains(damaged.lastSegment().toString(), "is damaged at offset ", "Move ");
        assertThat(damaged.client().get("/health/ready").status()).isEqualTo(503);
        assertThat(Probes.getsClients(damaged)).isFalse();
        assertThat(Probes.isLeftRunning(damaged)).isTrue();
        assertThat(damaged.client().cluster().getJsonObject("storage").getString("failure"))
                .contains("is damaged at offset ");
        assertProblem(damaged.client().get("/api/v1/messages"));
        assertProblem(damaged.client().get("/api/v1/entries/0"));

        cluster.heal();
        assertThat(damaged.logSinceStart()).contains("is whole again");
        assertThat(damaged.client().messages()).isEqualTo(primary.messages());
        assertThat(cluster.secondary(2).client().messages()).isEqualTo(primary.messages());
    }

    /** Takes a node that is down, and leaves it down with its identity file intact. */
    private static void assertDoesNotStartWithADamagedIdentity(LibertyNode node) throws IOException {
        Path identity = node.data().resolve("identity");
        byte[] before = Files.readAllBytes(identity);
        BitFlip.in(identity, 30);

        int status = node.launch().awaitExit();

        assertThat(status).as("EX_IOERR").isEqualTo(74);
        assertThat(node.logSinceStart())
                .contains("Node stops, its storage cannot be used: " + identity + " is damaged");
        Files.write(identity, before);
    }

    @Test
    void shouldReportASecondaryThatCannotWriteItsIdentity() throws IOException {
        LibertyNode node = cluster.secondary(1);
        Path obstacle = node.data().resolve("identity.new"); // permissions do not stop root
        await().ignoreException(FileAlreadyExistsException.class).until(() -> Files.createDirectory(obstacle) != null);
        Path content = Files.createFile(obstacle.resolve("content"));
        try {
            primary.append("raises the committed offset", 2);

            await().atMost(Duration.ofSeconds(20)).until(() -> isDown(node.client()));
            assertThat(node.client().get("/health/ready").status()).isEqualTo(503);
            assertThat(Probes.getsClients(node)).isFalse();
            assertThat(Probes.isLeftRunning(node)).isTrue();
            String cause = "Cannot write " + node.data().resolve("identity");
            assertThat(node.client().cluster().getJsonObject("storage").getString("failure"))
                    .startsWith(cause);
            await().until(() -> node.logSinceStart().contains("Storage has failed, nothing more is stored: " + cause));
        } finally {
            Files.delete(content);
            Files.deleteIfExists(obstacle);
        }

        assertThat(primary.append("on all nodes again", 3).status()).isEqualTo(200);
        await().until(() -> Probes.getsClients(node));
    }

    @Test
    void shouldRefuseToStartInTheDirectoryOfAnotherProcess() {
        LibertyNode intruder = LibertyCluster.node(
                "storage-failure",
                "intruder",
                Map.of("REPLICATEDLOG_DATA_DIRECTORY", cluster.primary().data().toString()));

        int status = intruder.launch().awaitExit();

        assertThat(status).isEqualTo(74);
        assertThat(intruder.logSinceStart())
                .contains("another process uses the directory "
                        + cluster.primary().data());
        assertThat(primary.append("undisturbed", 3).status()).isEqualTo(200);
    }

    private static boolean isDown(LogClient node) {
        try {
            return node.get("/health/live").status() == 503;
        } catch (java.io.UncheckedIOException e) {
            return false; // the node does not listen yet
        }
    }

    private static void assertProblem(Answer answer) {
        assertThat(answer.status()).as(answer.body()).isEqualTo(503);
        assertThat(answer.problem()).isEqualTo("storage-failed");
    }
}
