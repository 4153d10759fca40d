package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup removes erased messages when the operator has chosen, and otherwise says that they remain. */
@Tag("slow")
class ErasedMessagesTest extends BackupsOfANode {

    private static final String SECRET = "Main Street";

    @BeforeEach
    void fill() throws IOException {
        append("customer-1", SECRET);
        backUp();
    }

    @Test
    void shouldObeyTheStoredPeriodWithoutTheOption() throws IOException {
        erase("customer-1");
        backUp("", "forever");
        pass("99d");

        backUp();
        assertThat(bytes(archive)).contains(SECRET);

        backUp("", "100d");
        pass("1d");
        backUp();
        assertThat(bytes(archive)).doesNotContain(SECRET);
        assertThat(lines).contains("Until now, " + archive + " kept erased messages forever");
    }

    @Test
    void shouldPassThePeriodToACopy() throws IOException {
        backUp("", "forever");
        Path copy = folder.resolve("copy");

        tasks.copy(new ArchiveCopy(archive, Range.ALL, copy));

        assertThat(lines).endsWith(copy + " keeps erased messages forever");
    }

    @Test
    void shouldNeedAChoiceOnceIfTheArchiveHasAMinimumAge() throws IOException {
        backUp("7y", "");
        erase("customer-1");
        assertThatThrownBy(this::backUp).hasMessageContaining("Choose one once with --erase-after");
        pass("99d");
        assertThatThrownBy(this::backUp).isNotInstanceOf(ArchiveException.class);
        assertThat(SampleArchive.read(archive)).isEqualTo(node.entries);

        backUp("", "14d");
        backUp();

        assertThat(bytes(archive)).doesNotContain(SECRET);
    }

    @Test
    void shouldCountTheErasuresInAnArchiveOfTheLastReleaseFromTheFirstRun() throws IOException {
        List<Entry> recorded = useRecorded("archive");
        backUp();
        pass("13d");
        backUp();
        assertThat(SampleArchive.read(archive)).isEqualTo(recorded);

        pass("1d");
        backUp();

        assertThat(SampleArchive.read(archive)).hasSameSizeAs(recorded).isNotEqualTo(recorded);
    }

    @Test
    void shouldRemoveNothingFromAnArchiveOfTheLastReleaseThatHasOnlyAMinimumAge() throws IOException {
        List<Entry> recorded = useRecorded("kept");

        for (int run = 0; run < 2; run++) {
            assertThatThrownBy(this::backUp).hasMessageContaining("Choose one once");
            pass("99d");
        }

        assertThat(SampleArchive.read(archive)).isEqualTo(recorded);
    }

    /** Continues with an archive that 0.11.0 wrote, and a node without newer entries. */
    private List<Entry> useRecorded(String name) throws IOException {
        archive = Files.createDirectory(folder.resolve("recorded"));
        for (Path file :
                SampleArchive.files(Release.WITH_SUMMARIES.file("data/" + name)).keySet()) {
            Files.copy(file, archive.resolve(file.getFileName()));
        }
        BackupFile.Content tail = Archive.open(archive).tail();
        node.log = tail.log();
        node.start = (int) tail.end();
        node.body = SampleArchive.part(tail.next(RecordFormat.VERSION), List.of());
        return SampleArchive.read(archive);
    }

    @Test
    void shouldSayThatAGapMayHideErasures() throws IOException {
        erase("customer-1");
        append("s", "behind the gap");
        node.start = 2;

        tasks.save(
                node.source(true),
                new ArchiveBackup.Options(archive, true, Optional.empty(), Optional.empty(), Optional.empty()));
        tasks.check(archive);

        assertThat(lines)
                .filteredOn(line -> line.contains("earlier parts may show erased messages: repeat every erasure"))
                .hasSize(2);
    }

    @Test
    void shouldExtendAFileWithErasedMessagesAndThenFail() throws IOException {
        Path file = folder.resolve("file");
        save(file);
        erase("nobody");
        save(file);
        erase("customer-1");

        for (int night = 0; night < 2; night++) {
            append("s", "new");
            assertThatThrownBy(() -> save(file)).hasMessageContaining("keeps messages that were erased");
            assertThat(SampleArchive.read(file)).isEqualTo(node.entries);
        }
    }

    @Test
    void shouldFailUntilTheMovedPartsAreBack() throws IOException {
        append("s", "second");
        backUp();
        List<PartFile> moved = moveFirstParts(1);
        erase("customer-1");
        backUp();
        pass("14d");

        assertFailsUntilTheyAreBack(moved);
    }

    @Test
    void shouldFailIfAnErasureWasMovedAwayBeforeItWasDue() throws IOException {
        erase("customer-1");
        backUp();
        append("s", "newest");
        backUp();
        List<PartFile> moved = moveFirstParts(2);
        backUp();
        pass("14d");

        assertFailsUntilTheyAreBack(moved);
    }

    private void assertFailsUntilTheyAreBack(List<PartFile> moved) throws IOException {
        for (int run = 0; run < 2; run++) {
            append("s", "new");
            assertThatThrownBy(this::backUp)
                    .isNotInstanceOf(ArchiveException.class)
                    .hasMessageContainingAll("erased messages may remain", "from offset 0", "Copy it again");
            assertThat(Archive.open(archive).end()).isEqualTo(node.entries.size());
        }

        for (PartFile part : moved) {
            Files.move(folder.resolve(part.name()), part.file());
        }
        backUp();
        assertThat(bytes(archive)).doesNotContain(SECRET);

        moveFirstParts(moved.size());
        append("s", "without a new erasure");
        backUp();
    }

    private List<PartFile> moveFirstParts(int count) throws IOException {
        List<PartFile> moved = parts().subList(0, count);
        for (PartFile part : moved) {
            Files.move(part.file(), folder.resolve(part.name()));
        }
        return moved;
    }

    private void save(Path file) throws IOException {
        reports.save(() -> node.source(true), file.toString());
    }
}
