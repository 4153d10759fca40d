package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An entry's time in seconds is its offset. */
@Tag("slow")
class MergeTest extends BackupsOfANode {

    @Test
    void shouldKeepFewFilesWhenEachBackupAddsOneEntry() throws IOException {
        for (int second = 0; second < 100; second++) {
            if (second == 40) {
                erase("nobody");
            } else {
                append("s", "m" + second);
            }
            backUp();
            assertThat(parts()).hasSizeLessThan(Merge.MIN_PARTS);
        }

        tasks.check(archive);
        assertThat(SampleArchive.read(archive)).isEqualTo(node.entries);
        assertThat(SampleArchive.files(archive).keySet())
                .filteredOn(file -> file.toString().endsWith(".erasures"))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1000000, 86400000, 1", "1000000, 40000, 2", "1000000, 30000, 80", "1000, 86400000, 80"})
    void shouldKeepTheLimitsOfAPart(long bytes, long ms, int count) throws IOException {
        addSmallParts(80);

        try (ArchiveWriter writer = new ArchiveWriter(archive, bytes, ms)) {
            new Merge(archive, writer).run();
        }

        assertThat(parts()).hasSize(count);
    }

    @Test
    void shouldNotWriteALargePartAgainForAFewSmallOnes() throws IOException {
        append("s", "large ".repeat(10_000));
        backUp();
        PartFile large = parts().getFirst();
        addSmallParts(Merge.MIN_PARTS);

        backUp();

        assertThat(parts()).hasSize(2).startsWith(large);
    }

    @Test
    void shouldFinishAfterAKillAtEveryStep() throws IOException {
        addSmallParts(Merge.MIN_PARTS);
        List<Path> killed = new ArrayList<>();

        merge(archive, () -> killed.add(copy("killed-" + killed.size())));

        assertThat(killed).hasSizeGreaterThan(2 * Merge.MIN_PARTS);
        for (Path left : killed) {
            tasks.check(left);
            assertThat(SampleArchive.read(left)).isEqualTo(node.entries);
            merge(left, () -> {});
            assertThat(Archive.open(left).parts()).hasSize(1);
            assertThat(SampleArchive.read(left)).isEqualTo(node.entries);
        }
    }

    @Test
    void shouldLetAReaderContinueInTheMergedPart() throws IOException {
        addSmallParts(Merge.MIN_PARTS);
        Archive before = Archive.open(archive);
        List<Entry> read = new ArrayList<>();

        before.read(Archive.Selection.from(0), (previousEpoch, records) -> {
            records.forEach(read::add);
            merge(archive, () -> {});
        });

        assertThat(read).isEqualTo(node.entries);
        assertThat(before.check(records -> {})).isEmpty();
    }

    @Test
    void shouldKeepAnInnerPartThatHasTheLastCopyOfAMessage() throws IOException {
        addSmallParts(2);
        SampleArchive.add(
                archive,
                node.log,
                List.of(node.entries.get(0), node.entries.get(1).erased()),
                Long.MAX_VALUE);

        merge(archive, () -> {});

        assertThat(parts()).extracting(part -> part.from() + "-" + part.end()).containsExactly("0-2", "1-2");
    }

    @Test
    void shouldKeepAllPartsIfOneIsDamaged() throws IOException {
        addSmallParts(Merge.MIN_PARTS);
        List<PartFile> before = parts();
        Files.writeString(before.get(5).file(), "damaged");

        assertThatThrownBy(this::backUp)
                .isNotInstanceOf(ArchiveException.class)
                .hasMessageContaining(before.get(5).name());

        assertThat(parts()).isEqualTo(before);
    }

    @Test
    void shouldNotSearchTheWholeArchiveAgainAfterMergingAnErasure() throws IOException {
        append("s", "large ".repeat(10_000));
        backUp();
        erase("nobody");
        backUp("", "0s");
        Path large = parts().getFirst().file();
        FileTime time = Files.getLastModifiedTime(large);
        Files.write(large, new byte[(int) Files.size(large)]);
        Files.setLastModifiedTime(large, time);
        addSmallParts(Merge.MIN_PARTS);

        backUp();
        backUp();

        assertThat(parts()).hasSize(2);
    }

    /** The unit of 0.11.0 uploads by itself, and would leave the small parts in the bucket. */
    @Test
    void shouldLeaveAnUploadedArchiveToTheBackupsThatUpload() throws IOException {
        addSmallParts(Merge.MIN_PARTS);
        Files.writeString(archive.resolve(".folder"), "20260301T020000Z\n");

        backUp();

        assertThat(parts()).hasSize(Merge.MIN_PARTS);
    }

    private static void merge(Path directory, Runnable afterStep) throws IOException {
        try (ArchiveWriter writer = new ArchiveWriter(directory, Long.MAX_VALUE, Long.MAX_VALUE, afterStep)) {
            new Merge(directory, writer).run();
        }
    }

    private Path copy(String name) {
        try {
            Path copy = Files.createDirectory(folder.resolve(name));
            for (Path file : SampleArchive.files(archive).keySet()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
