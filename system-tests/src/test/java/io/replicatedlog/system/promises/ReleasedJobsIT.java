package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.released.RecordedData;
import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The jar continues a release's evidence of chosen streams, its archives, and its consumers. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestInstance(Lifecycle.PER_CLASS)
@ParameterizedClass
@EnumSource(value = Release.class, from = "WITH_PACKAGES")
@Alone
class ReleasedJobsIT {

    private static final String VERIFY = "audit verify chosen --verifier chosen-verifier.txt";

    @Parameter
    private Release release;

    private Path folder;
    private LibertyNode node;

    @BeforeParameterizedClassInvocation(injectArguments = false)
    void start(@TempDir Path parent) throws IOException {
        RecordedData data = new RecordedData(release);
        folder = data.copyAudit(parent.resolve(release.toString()));
        data.copy("pruned", folder.resolve("pruned"));
        Command.run("chmod", "-R", "go=", folder.toString()); // Git does not keep permissions
        node = LibertyCluster.node("jobs-" + release, "updated", Map.of());
        node.advertise(data.url(RecordedData.ALONE));
        data.copy(RecordedData.ALONE, node.data());
        node.launch().awaitReady();
    }

    @AfterParameterizedClassInvocation(injectArguments = false)
    void stop() {
        node.close();
    }

    @Test
    void shouldContinueEvidenceOfChosenStreams() throws IOException {
        long sealed = Long.parseLong(
                Files.readAllLines(folder.resolve("chosen/checkpoint")).get(1));
        assertThat(run("audit check chosen-receipt.tlog-proof message.txt --verifier chosen-verifier.txt")
                        .output())
                .contains("in stream order-1");
        assertThat(run(VERIFY + " --keep 0s").output())
                .contains((sealed - 2) + " entries and 2 erasures match, 2 of them erased");
        assertThat(run(VERIFY + " --keep 99y").output(1)).contains("erased too early");

        append("stock", "not chosen");
        append("customer-2", "chosen");

        assertThat(run("audit seal chosen --key chosen-test-only.key").output())
                .as("order-3 of the recording, and customer-2")
                .contains("sealed 2 new entries; " + (sealed + 2) + " in all");
        assertThat(run(VERIFY + " --keep 0s").output())
                .contains(sealed + " entries and 2 erasures match, 2 of them erased");
    }

    @Test
    void shouldReadContinueAndPruneAPrunedArchive() throws IOException {
        String recorded = Files.readString(release.file("data/pruned.ndjson"));
        assertThat(Files.readString(release.file("data/archive.ndjson")))
                .endsWith(recorded)
                .isNotEqualTo(recorded);
        assertThat(run("read --backup pruned/ --json").output()).isEqualTo(recorded);

        append("notes", "behind the pruned archive");
        run("backup pruned/").output();

        run("check pruned/").output();
        String continued = run("read --backup pruned/ --json").output();
        assertThat(continued).startsWith(recorded).contains("behind the pruned archive");

        run("prune pruned/ --keep 1s --yes --trust-timestamps").output();

        assertThat(run("read --backup pruned/ --json").output()).isEqualTo(continued.substring(recorded.length()));
    }

    /** The release has handled "done", which is below the position, and both entries that are ahead of it. */
    @Test
    void shouldContinueAParallelConsumerAtItsOldestUnhandledEntry() throws IOException {
        assertThat(run("read consumer:packing --last 1").output()).contains("\"owner\":", "\"takeOvers\":1");

        List<String> handled = consume("packing", "box-*");

        assertThat(handled)
                .containsExactlyInAnyOrder("stuck", "waiting", "ahead 1", "ahead 2")
                .containsSubsequence("stuck", "waiting")
                .containsSubsequence("ahead 1", "ahead 2");
        append("box-2", "new");
        assertThat(consume("packing", "box-*")).containsExactly("new");
    }

    @Test
    void shouldKeepTheAgeOfAnArchive() throws IOException {
        assumeTrue(release.hasGuardsAndLists(), "the release's archives have no age");
        new RecordedData(release).copy("guarded", folder.resolve("guarded"));
        append("notes", "behind the guarded archive");

        run("backup guarded/ --erase-after forever").output();

        assertThat(run("prune guarded/ --keep 6y --yes").output(1)).contains("7 years");
        run("prune guarded/ --keep 7y --dry-run").output();
    }

    @Test
    void shouldReadTheRecordOfATrim() {
        assumeTrue(release.hasGuardsAndLists(), "the release records no trims");

        assertThat(run("read log:trims").output()).contains("{\"from\":0,\"before\":4}");
    }

    /** Each message says what the release has done with its entry. So "dismissed" is never delivered. */
    @Test
    void shouldFollowTheListsOfAPosition() throws IOException {
        assumeTrue(release.hasGuardsAndLists(), "the release's positions have no lists");
        assertThat(run("read consumer:mailing --last 1").output())
                .contains("\"aside\":[", "\"closed\":[", "\"retryOnly\":[");

        assertThat(consume("mailing", "letter-*")).containsExactlyInAnyOrder("retried", "unread 1", "unread 2");

        run("consumers retry mailing").output();
        assertThat(consume("mailing", "letter-*")).containsExactlyInAnyOrder("failed", "set aside");
    }

    private List<String> consume(String name, String streams) throws IOException {
        Path handled = Files.createTempFile(folder, "handled", ".txt");
        Program.jar(
                        "consume",
                        name,
                        streams,
                        "--parallel",
                        "4",
                        "--until-end",
                        "--",
                        "sh",
                        "-c",
                        "grep . >>\"$0\"",
                        handled.toString())
                .with("REPLICATEDLOG_URL", node.url())
                .output();
        return Files.readAllLines(handled);
    }

    private void append(String stream, String message) {
        assertThat(node.client().append(stream, message, 1, 30_000).status()).isEqualTo(200);
    }

    private Program run(String line) {
        return Program.jar(line.split(" ")).in(folder).with("LC_ALL", "C.UTF-8").with("REPLICATEDLOG_URL", node.url());
    }
}
