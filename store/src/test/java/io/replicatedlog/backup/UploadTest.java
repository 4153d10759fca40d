package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.syntax.Age;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads with the real rclone. {@code ArchiveGuardsIT} has a real S3 server with versions. */
@Tag("exhaustive")
class UploadTest extends BackupsOfANode {

    private static final String SECRET = "Main Street";

    private SampleBucket bucket;

    @BeforeEach
    void open() throws IOException {
        bucket = new SampleBucket();
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, "rclone"))),
                "needs rclone");
    }

    @AfterEach
    void close() {
        bucket.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3", "b2"})
    void shouldUploadNewPartsAndLeaveNoErasedMessage(String api) throws IOException {
        uploadAndErase(api);

        backUp("", "0s");
        append("s", "later");
        backUp();

        assertThat(bucket.bytes()).contains("later").doesNotContain(SECRET);
        assertHasTheLocalParts();
        assertThat(node.results).noneMatch(result -> result.contains("failed"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3", "b2"})
    void shouldUploadNewPartsAndThenFailWhileOldVersionsMayRemain(String api) throws IOException {
        bucket.versionsError = "AccessDenied";
        bucket.isLocked = true;
        uploadAndErase(api);

        for (String text : new String[] {"earlier", "later"}) {
            append("s", text);
            assertThatThrownBy(() -> backUp("", "0s")).isInstanceOf(IOException.class);
            assertThat(bucket.bytes()).contains(text);
            assertThat(node.results.getLast()).endsWith("&failed=true");
        }

        bucket.versionsError = "NotImplemented";
        bucket.isLocked = false;
        backUp();
        assertThat(bucket.bytes()).doesNotContain(SECRET);
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3", "b2"})
    void shouldDeleteMergedPartsSoThatAnErasureReachesAllCopies(String api) throws IOException {
        upload = Optional.of(bucket.remote(api));
        append("customer-1", SECRET);
        backUp();
        addSmallParts(Merge.MIN_PARTS);

        backUp();
        assertThat(parts()).hasSize(1);
        assertHasTheLocalParts();

        erase("customer-1");
        backUp("", "0s");
        assertThat(bucket.bytes()).doesNotContain(SECRET);
    }

    @Test
    void shouldDeleteNoMergedPartAndCountNoBackupWhileTheUploadFails() throws IOException {
        upload = Optional.of(bucket.remote("s3"));
        append("s", "large ".repeat(10_000));
        backUp();
        addSmallParts(1);
        backUp();
        PartFile small = parts().getLast();
        Path large = parts().getFirst().file();
        byte[] intact = Files.readAllBytes(large);
        Files.writeString(large, "damage ".repeat(10_000));
        addSmallParts(Merge.MIN_PARTS);

        assertThatThrownBy(this::backUp)
                .hasMessageContainingAll(
                        "The upload to", "Run check", large.getFileName().toString());

        assertThat(node.results).endsWith("failed=true");
        assertThat(bucket.parts()).contains(small.name());
        assertThat(bucket.bytes()).doesNotContain("damage");

        Files.write(large, intact);
        backUp();
        assertHasTheLocalParts();
    }

    @Test
    void shouldFailIfARewrittenPartWasDeletedBeforeItsUpload() throws IOException {
        uploadAndErase("s3");
        upload = Optional.empty();
        backUp("", "0s");
        Files.delete(parts().getFirst().file());
        upload = Optional.of(bucket.remote("s3"));

        assertThatThrownBy(this::backUp).hasMessageContaining("was deleted before its upload");
    }

    @Test
    void shouldPruneNoPartThatTheBucketLacks() throws IOException {
        upload = Optional.of(bucket.remote("s3"));
        append("s", "uploaded");
        backUp();
        addSmallParts(2);
        Prune all = new Prune(archive, new Cutoff(Age.of("0s"), Long.MAX_VALUE, true), false);

        assertThatThrownBy(() -> tasks.prune(all, question -> true))
                .hasMessageContaining("from offset 1 on are not uploaded yet");
        assertThat(parts()).hasSize(3);

        backUp();
        tasks.prune(all, question -> true);
        assertThat(parts()).hasSize(1);
    }

    @Test
    void shouldContinueInTheSameFolderAfterARestore() throws IOException {
        upload = Optional.of(bucket.remote("s3"));
        append("s", "restored");
        append("customer-1", SECRET);
        backUp();
        node.lineage = Lineage.NONE.forked(node.log, 1);
        node.log = new UUID(3, 4);
        node.entries = node.entries.subList(0, 1);
        erase("customer-1");

        backUp("", "0s");

        assertThat(bucket.bytes()).contains("restored", node.lineage.toString()).doesNotContain(SECRET);
        assertHasTheLocalParts();
    }

    private void uploadAndErase(String api) throws IOException {
        upload = Optional.of(bucket.remote(api));
        append("customer-1", SECRET);
        backUp();
        assertThat(bucket.bytes()).contains(SECRET, Files.readString(archive.resolve(ArchiveAges.FILE)));
        erase("customer-1");
    }

    private void assertHasTheLocalParts() throws IOException {
        assertThat(bucket.parts())
                .isEqualTo(parts().stream().map(PartFile::name).toList());
    }
}
