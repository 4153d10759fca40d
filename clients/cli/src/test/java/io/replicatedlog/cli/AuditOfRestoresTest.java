package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.cli.FakeLog.Entry;
import io.replicatedlog.cli.Sandbox.Result;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The auditor of a log that is restored. The log {@code first} has 20 entries, of which 3 and 9 are in the stream {@code trail}. */
@Timeout(120)
@Tag("slow")
class AuditOfRestoresTest {

    private static final String INIT = "audit init @evidence --key @key";
    private static final String CHOSEN = " --streams trail";
    private static final String SEAL = "audit seal @evidence --key @key";
    private static final String VERIFY = "audit verify @evidence";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private Sandbox box;
    private FakeLog log;

    @BeforeEach
    void fill() {
        box = new Sandbox(folder);
        log = box.log;
        box.url = log.url();
        log.fillTo(20, "m");
        log.set(3, new Entry(3, "trail", "m3"));
        log.set(9, new Entry(9, "trail", "m9"));
    }

    @AfterEach
    void close() {
        box.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", CHOSEN})
    void shouldContinueAfterRestoresThatLoseNoSealedEntry(String streams) throws IOException {
        seal(streams);
        box.write("receipt", box.succeed("audit prove @evidence 9"));
        box.write("message", "m9");
        String second = restore(20);
        log.fillTo(24, "second");
        String third = restore(22);

        assertThat(box.succeed(SEAL)).startsWith(second + third + "sealed ");

        assertThat(box.succeed(SEAL)).startsWith("sealed 0 ");
        assertThat(box.succeed(VERIFY)).contains(second, third).doesNotContain("accepted");
        assertThat(box.succeed("audit check @receipt @message --verifier @evidence/verifier"))
                .contains("was sealed as entry 9");
    }

    @Test
    void shouldNameTheLostRangeAndNeedItsAcceptance() {
        seal("");
        String fork = restore(15);
        log.fillTo(25, "m"); // the same entries again

        assertThat(fail(SEAL)).contains("entries 15 to 19 were lost", "use --accept-replaced 15");
        assertThat(fail(SEAL + " --accept-replaced 16")).contains("too high: entries 15 to 19 were lost");
        assertThat(box.succeed(SEAL + " --accept-replaced 15")).isEqualTo(fork + "sealed 10 new entries; 30 in all\n");

        assertThat(box.succeed(VERIFY)).contains(fork, "entries 15 to 19 were superseded", "25 entries match");
    }

    @Test
    void shouldAskAboutChosenStreamsOnlyIfOneOfTheirEntriesIsLost() {
        seal(CHOSEN);
        String fork = restore(10);
        log.fillTo(12, "new");
        log.set(11, new Entry(11, "trail", "below the examined end"));

        assertThat(box.succeed(SEAL)).isEqualTo(fork + "sealed 1 new entry; 3 in all\n");
        assertThat(box.succeed(VERIFY)).contains(fork, "3 entries match").doesNotContain("accepted");

        restore(9);
        assertThat(fail(SEAL)).contains("entries 9 to 11 were lost");
        box.succeed(SEAL + " --accept-replaced 9");
        assertThat(box.succeed(VERIFY)).contains("accepted replacement: entries 9 to 11", "1 entry matches");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", CHOSEN})
    void shouldNotTakeANodesWordForTheSealedEntries(String streams) {
        log.cutTo(10);
        seal(streams);
        restore(10);
        log.set(9, new Entry(9, "trail", "forged"));

        assertThat(fail(SEAL)).contains("entry 9 is not what was sealed");
    }

    @Test
    void shouldReturnToTheParentOnlyIfTheAuditorSaysSo() {
        seal("");
        String fork = restore(20);
        box.succeed(SEAL);
        log.id = "first";
        log.forks = "";
        log.fillTo(22, "m");

        assertThat(fail(SEAL)).contains("which was restored from it", "--accept-replaced 20");
        box.succeed(SEAL + " --accept-replaced 20");

        assertThat(box.succeed(SEAL)).isEqualTo("sealed 0 new entries; 22 in all\n");
        assertThat(box.succeed(VERIFY)).contains(fork);
    }

    @Test
    void shouldContinueInASecondRestoreOfTheSameBackup() {
        seal("");
        restore(20);
        box.succeed(SEAL);
        log.id = "first";
        log.forks = "";
        String sibling = restore(20);

        assertThat(box.succeed(SEAL)).startsWith(sibling + "sealed 0 ");
    }

    @Test
    void shouldLetNobodyHideAFork() throws IOException {
        seal("");
        Path checkpoint = folder.resolve("evidence/checkpoint");
        String before = Files.readString(checkpoint);
        restore(20);
        box.succeed(SEAL);

        Files.writeString(checkpoint, Files.readString(checkpoint).replaceFirst("forks/v1 .*\n", ""));
        assertThat(fail(VERIFY)).contains("sign");
        Files.writeString(checkpoint, before);
        assertThat(fail(SEAL)).contains("is older than the last checkpoint");
    }

    @Test
    void shouldFollowThroughARestoreBetweenTwoPagesAndStopAtALoss() {
        box.succeed(INIT);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CompletableFuture<Result> follower = CompletableFuture.supplyAsync(
                () -> box.run(SEAL + " --follow", InputStream.nullInputStream(), out), Thread.ofPlatform()::start);
        await().atMost(PATIENCE).until(() -> out.toString(UTF_8).contains("20 in all"));

        log.pageEntries = 5;
        log.beforePage = from -> {
            if (from == 25 && log.forks.isEmpty()) {
                restore(26);
                log.fillTo(32, "new");
            }
        };
        log.fillTo(30, "m");
        await().atMost(PATIENCE).until(() -> out.toString(UTF_8).contains("32 in all"));
        restore(31);

        assertThat(out.toString(UTF_8)).containsOnlyOnce("fork at offset 26");
        assertThat(follower)
                .succeedsWithin(PATIENCE)
                .extracting(Result::err)
                .asString()
                .contains("entry 31 was lost");
    }

    private void seal(String streams) {
        box.succeed(INIT + streams);
        box.succeed(SEAL);
    }

    /** @return the line for the fork */
    private String restore(int end) {
        String parent = log.id;
        log.restore(end);
        return "fork at offset " + end + ": log " + log.id + " was restored from log " + parent + "\n";
    }

    private String fail(String line) {
        Result result = box.run(line, InputStream.nullInputStream());
        assertThat(result.status()).as(result.out()).isEqualTo(1);
        return result.err();
    }
}
