package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.age.Ages;
import io.replicatedlog.age.AgesFile;
import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only measured time removes something from an archive. Its first part has the only copy of a message. */
@Tag("slow")
class ArchiveAgesTest extends BackupsOfANode {

    private static final String SECRET = "Main Street";

    @BeforeEach
    void fill() throws IOException {
        append("customer-1", SECRET);
        backUp();
    }

    @Test
    void shouldCountFromTheArrivalOfAnErasure() throws IOException {
        erase("customer-1");
        pass("20d");
        node.ages = Ages.NONE.seen(2).after(Age.of("20d").ms());

        backUp();
        assertStaysFor("14d");
    }

    @Test
    void shouldCountForEachErasureAlone() throws IOException {
        append("customer-2", "Side Street");
        backUp();
        erase("customer-2");
        backUp();
        pass("10d");
        erase("customer-1");
        backUp();

        pass("4d");
        backUp();

        assertThat(bytes(archive)).doesNotContain("Side Street");
        assertStaysFor("10d");
    }

    @Test
    void shouldCompareNoUptimesOfDifferentProcesses() throws IOException {
        erase("customer-1");
        backUp();
        pass("4d");
        backUp();

        node.process = UUID.randomUUID();
        pass("99d");
        backUp();

        assertStaysFor("10d");
    }

    @Test
    void shouldCountOnWhenBackupsAlternateBetweenNodes() throws IOException {
        erase("customer-1");
        for (int day = 0; day <= 14; day++) {
            assertThat(bytes(archive)).contains(SECRET);
            node.process = new UUID(0, day % 2);
            backUp();
            pass("1d");
        }

        assertThat(bytes(archive)).doesNotContain(SECRET);
    }

    @Test
    void shouldCountNoTimeTwiceAfterAStaleReading() throws IOException {
        pass("9d");
        erase("customer-1");
        backUp();

        long uptimeMs = node.uptimeMs.getAndSet(0);
        backUp();
        node.uptimeMs.set(uptimeMs);

        assertStaysFor("14d");
    }

    @Test
    void shouldCountAgainWithoutIntactAges() throws IOException {
        erase("customer-1");
        backUp();
        pass("13d");
        backUp();
        Path file = archive.resolve(ArchiveAges.FILE);
        Files.writeString(file, Files.readString(file).replace("\n11", "\n99"));

        backUp();

        assertStaysFor("14d");
    }

    /** Such a node tells no ages, and such a command has stored none. */
    @Test
    void shouldCountTheErasuresOfTheLastReleaseFromTheFirstReading() throws IOException {
        node.process = null;
        Files.delete(archive.resolve(ArchiveAges.FILE));
        erase("customer-1");
        backUp();
        pass("99d");
        backUp();

        node.process = UUID.randomUUID();
        backUp();

        assertStaysFor("14d");
    }

    @Test
    void shouldCountAgainForAnErasureWhosePartWasDeleted() throws IOException {
        erase("customer-1");
        backUp();
        pass("13d");
        backUp();
        Files.delete(parts().getLast().file());

        backUp();

        assertStaysFor("14d");
    }

    @Test
    void shouldPruneAndTrimOnlyWhatIsMeasuredAsOld() throws IOException {
        pass("10d");
        append("s", "second");
        backUp();
        append("s", "newest");
        backUp();
        assertThatThrownBy(() -> prune(archive, "11d")).hasMessageContaining("add --trust-timestamps");
        assertThatThrownBy(() -> trimmableBefore("11d")).hasMessageContaining("add --trust-timestamps");

        pass("1d");
        assertThat(trimmableBefore("11d")).isOne();
        backUp();

        assertThat(prune(archive, "11d")).isOne();
        assertThat(lines)
                .anyMatch(line -> line.startsWith("The entries from offset 1 to before 2 are older than 11 days"));
    }

    @Test
    void shouldPassWhatTheNodeHasMeasuredToACopyAndARestoredLog() throws IOException {
        append("s", "second");
        append("s", "third");
        node.ages = Ages.NONE.seen(3).after(Age.of("7y").ms());
        pass("1h");
        backUp();
        Path copy = folder.resolve("copy");
        Path data = folder.resolve("data");

        tasks.copy(new ArchiveCopy(
                archive, new Range(OptionalLong.empty(), OptionalLong.of(2), OptionalLong.empty()), copy));
        tasks.restore(copy, Range.ALL, data, null);
        tasks.restore(
                archive,
                new Range(OptionalLong.empty(), OptionalLong.of(2), OptionalLong.empty()),
                folder.resolve("until"),
                null);

        assertThat(folder.resolve("until").resolve(AgesFile.NAME)).doesNotExist();
        AgesFile restored = AgesFile.parse(CheckedText.decode(Files.readAllBytes(data.resolve(AgesFile.NAME)))
                .orElseThrow());
        assertThat(restored.ages().marks())
                .containsExactly(new Ages.Mark(2, Age.of("7y").ms()));
        assertThat(prune(archive, "7y")).isOne();
    }

    @Test
    void shouldPruneAndTrimOnTimeAlthoughTheTimestampsAreAhead() throws IOException {
        append("s", "newest");
        backUp();
        pass("1d");
        backUp();
        Cutoff early = new Cutoff(Age.of("1d"), 0, false);

        assertThat(tasks.trimmableBefore(archive, node.log.toString(), 0, early, node.source(true)))
                .isEqualTo(2);
        tasks.prune(new Prune(archive, early, false), question -> true);

        assertThat(Archive.open(archive).start()).isOne();
        Files.writeString(parts().getFirst().file(), "damaged");
        assertThatThrownBy(() -> tasks.trimmableBefore(archive, node.log.toString(), 1, early, node.source(true)))
                .isInstanceOf(ArchiveException.class);
    }

    private void assertStaysFor(String time) throws IOException {
        node.uptimeMs.addAndGet(Age.of(time).ms() - 1);
        backUp();
        assertThat(bytes(archive)).contains(SECRET);

        node.uptimeMs.incrementAndGet();
        backUp();
        assertThat(bytes(archive)).doesNotContain(SECRET);
    }

    /** @return the new start */
    private long prune(Path directory, String keep) throws IOException {
        tasks.prune(new Prune(directory, cutoff(keep), false), question -> true);
        return Archive.open(directory).start();
    }

    private long trimmableBefore(String keep) throws IOException {
        return tasks.trimmableBefore(archive, node.log.toString(), 0, cutoff(keep), node.source(true));
    }

    private static Cutoff cutoff(String keep) {
        return new Cutoff(Age.of(keep), System.currentTimeMillis(), false);
    }
}
