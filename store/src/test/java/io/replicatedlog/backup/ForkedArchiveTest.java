package io.replicatedlog.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.LastEntry;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The archive has the offsets 0 to 3 of a log in one part, and then continues with logs that are restored from it. */
class ForkedArchiveTest extends RestoresOfANode {

    private UUID parent;

    @BeforeEach
    void fill() throws IOException {
        parent = node.log;
        append("ada", "<ada-0>");
        append("bob", "<bob-1>");
        append("ada", "<ada-2>");
        append("bob", "<bob-3>");
        backUp();
    }

    @Test
    void shouldContinueAfterACompleteRestoreAndEraseInTheOlderParts() throws IOException {
        serve(restore(Range.ALL));
        erase("ada");
        backUp();
        assertThat(node.requests.getLast()).isEqualTo("from=4 " + new LastEntry(3, 1));
        assertThat(bytes(archive)).contains("<ada-0>");

        pass("15d");
        backUp();

        assertThat(bytes(archive)).doesNotContain("<ada-");
        assertThat(tasks.archivedBefore(archive, node.log.toString(), 0, Long.MAX_VALUE))
                .isEqualTo(5);
        Served again = restore(Range.ALL);
        assertThat(messages(again.entries())).containsExactly("<bob-1>", "<bob-3>");
        assertThat(again.lineage()).hasToString("4/" + parent + ",5/" + node.log);
    }

    @Test
    void shouldKeepWhatWasNotRestoredAndEraseItByStreamButNotByOffset() throws IOException {
        serve(restore(until(parent, 2)));
        append("eve", "<eve-2>");
        append("eve", "<eve-3>");
        erase(3);
        erase("ada");
        waitForErasures();

        assertThat(bytes(archive)).doesNotContain("<ada-", "<eve-3>");
        assertThat(messages(restore(all(parent)).entries())).containsExactly("<bob-1>", "<bob-3>");
        assertThat(messages(restore(all(node.log)).entries())).containsExactly("<bob-1>", "<eve-2>");
        tasks.check(archive);
        assertThat(lines)
                .anyMatch(line -> line.contains("also keeps the entries from offset 2 to before 4 of log " + parent));
    }

    @Test
    void shouldRepeatLaterErasuresExceptTheUndoneOne() throws IOException {
        erase("bob");
        erase("ada");
        append("ada", "<ada-6>");
        backUp();
        assertThatThrownBy(() -> restore(until(parent, 4), "3")).hasMessageContaining("--undo 3 names no erasure");

        serve(restore(until(parent, 4), "4"));

        assertThat(messages(node.entries)).containsExactly("<bob-1>", "<bob-3>");
        assertThat(node.lineage).hasToString("4/" + parent);
        assertThat(node.entries.getLast().asErasure()).contains(new Erasure("ada", 4));
        waitForErasures();
        assertThat(bytes(archive)).contains("<bob-1>", "<bob-3>", "<ada-6>").doesNotContain("<ada-0>", "<ada-2>");
    }

    @Test
    void shouldLetNoDrillHarmAParentThatStillRuns() throws IOException {
        Served production = served();
        serve(restore(Range.ALL));
        erase("ada");
        Served drill = served();
        for (int week = 0; week < 3; week++) {
            serve(drill);
            backUp();
            pass("8d");
            backUp();
            serve(production);
            append("bob", "<week-" + week + ">");
            production = served();
            backUp();
        }
        waitForErasures();

        assertThatThrownBy(() -> restore(Range.ALL))
                .hasMessageContainingAll(
                        "--log-id " + parent + " (to before offset 7), which was backed up last",
                        "--log-id " + drill.log());
        assertThat(restore(all(parent)).entries()).isEqualTo(production.entries());
    }

    @Test
    void shouldUndoTheErasuresOfADrillThatWasBackedUpLast() throws IOException {
        Served production = served();
        serve(restore(until(parent, 3)));
        erase("ada");
        backUp();

        assertThat(messages(restore(all(parent)).entries())).containsExactly("<bob-1>", "<bob-3>");
        assertThat(restore(all(parent), node.log.toString()).entries()).isEqualTo(production.entries());
    }

    @Test
    void shouldKeepTheLatestLogIfTheBackupOfARestoredOneIsRefused() throws IOException {
        serve(restore(until(parent, 2)));
        append("eve", "<eve-2>");
        append("eve", "<eve-3>");
        node.start = 3;

        assertThatThrownBy(this::backUp).hasMessageContaining("--accept-gap");

        assertThat(ArchivedLogs.in(archive).latest().orElseThrow().log()).isEqualTo(parent);
    }

    @Test
    void shouldKeepSiblingsApart() throws IOException {
        List<Served> siblings = new ArrayList<>();
        for (Served restored : List.of(restore(Range.ALL), restore(Range.ALL))) {
            serve(restored);
            append("eve", "<of " + node.log + ">");
            backUp();
            siblings.add(served());
        }

        for (Served sibling : siblings) {
            assertThat(restore(all(sibling.log())).entries()).isEqualTo(sibling.entries());
        }
    }

    @Test
    void shouldKnowARestoredLogWithoutEntriesOfItsOwn() throws IOException {
        serve(restore(until(parent, 2)));
        backUp();

        assertThat(lines.getLast()).endsWith("from offset 0 to before 2 of log " + node.log);
        assertThatThrownBy(() -> restore(Range.ALL)).hasMessageContaining("--log-id " + parent);
    }

    @Test
    void shouldRestoreTheLogThatAloneWasBackedUpForDays() throws IOException {
        serve(restore(until(parent, 2)));
        backUp();
        seconds = Instant.now().plus(Duration.ofDays(2)).getEpochSecond();
        append("eve", "<eve-2>");
        backUp();

        assertThat(restore(Range.ALL).entries()).isEqualTo(node.entries);
        assertThat(lines.getLast()).endsWith("of log " + node.log);
    }

    @Test
    void shouldSayThatTheArchiveLacksMessagesWhichAnOlderBackupHasBroughtBack() throws IOException {
        Served restored = restore(Range.ALL);
        erase("ada");
        waitForErasures();

        serve(restored);
        backUp();

        assertThat(lines).anyMatch(line -> line.contains("lacks 2 messages"));
    }

    @Test
    void shouldCopyOneLogAndContinueAnEarlierCopy() throws IOException {
        Path copy = folder.resolve("copy");
        tasks.copy(new ArchiveCopy(archive, Range.ALL, copy));
        serve(restore(Range.ALL));
        append("eve", "<eve-4>");
        backUp();

        tasks.copy(new ArchiveCopy(archive, Range.ALL, copy));
        assertThat(SampleArchive.read(copy)).isEqualTo(node.entries);
        assertThat(Archive.open(copy).lineage()).isEqualTo(node.lineage);

        erase("ada");
        backUp();
        tasks.copy(new ArchiveCopy(archive, all(parent), folder.resolve("old")));
        assertThat(messages(SampleArchive.read(folder.resolve("old")))).containsExactly("<bob-1>", "<bob-3>");
    }

    @Test
    void shouldPruneTheParentWithTheEntriesAfterTheFork() throws IOException {
        append("bob", "<bob-4>");
        backUp();
        serve(restore(until(parent, 2)));
        append("eve", "<eve-2>");
        backUp();
        Prune prune = new Prune(archive, new Cutoff(Age.of("7d"), Long.MAX_VALUE, false), false);
        pass("8d");
        backUp();

        tasks.prune(prune, _ -> true);
        tasks.check(archive);
        assertThat(bytes(archive)).contains("<bob-4>").doesNotContain("<bob-1>");

        append("eve", "<eve-3>");
        backUp();
        tasks.prune(prune, _ -> true);
        tasks.check(archive);
        assertThat(bytes(archive)).doesNotContain("<bob-4>", "<eve-2>");
        assertThat(messages(restore(Range.ALL).entries())).containsExactly("<eve-3>");
    }

    @Test
    void shouldFindDamageInEntriesThatOnlyTheParentHas() throws IOException {
        append("bob", "<bob-4>");
        backUp();
        Path part = parts().getLast().file();
        serve(restore(until(parent, 2)));
        backUp();

        Files.writeString(part, "damaged");

        assertThatThrownBy(() -> tasks.check(archive)).hasMessageContaining(part.toString());
    }

    @Test
    void shouldContinueAfterACrashAtEveryStep() throws IOException {
        Served production = served();
        serve(restore(until(parent, 2)));
        append("eve", "<eve-2>");
        erase("ada");
        Served restored = served();
        List<Path> crashed = new ArrayList<>();
        try (ArchiveWriter writer = new ArchiveWriter(archive, 1, Long.MAX_VALUE, () -> crashed.add(snapshot()))) {
            writer.continueWith(node.log, node.lineage);
            new Save(node.source(true), _ -> {}).to(writer, archive, 0, false);
            new Rewrite(archive, writer, writer.archive().orElseThrow(), reports).run(writer.end());
        }

        assertThat(crashed).hasSizeGreaterThan(10);
        for (Path left : crashed) {
            archive = left;
            tasks.check(archive);
            serve(production);
            backUp();
            assertThat(messages(restore(all(parent)).entries())).contains("<bob-1>", "<bob-3>");
            serve(restored);
            backUp("", "0s");
            assertThat(messages(restore(all(node.log)).entries())).containsExactly("<bob-1>", "<eve-2>");
            assertThat(bytes(archive)).doesNotContain("<ada-");
        }
    }

    private Path snapshot() {
        try {
            return copyOf(archive);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path copyOf(Path directory) throws IOException {
        Path copy = Files.createTempDirectory(folder, "copy");
        for (Path file : SampleArchive.files(directory).keySet()) {
            Files.copy(file, copy.resolve(file.getFileName()));
        }
        return copy;
    }

    /** The fixture was restored at offset 2, and has then got a message and an erasure. */
    @Test
    void shouldOpenTheFirstVersionOfAForkedArchive() throws IOException, URISyntaxException {
        archive = copyOf(Path.of(getClass().getResource("forked-archive").toURI()));
        UUID child = new UUID(7, 1);

        tasks.check(archive);

        assertThat(Archive.open(archive).log()).isEqualTo(child);
        Served restored = restore(all(child));
        assertThat(restored.lineage()).hasToString("2/" + parent + ",4/" + child);
        assertThat(messages(restored.entries())).containsExactly("<bob-1>", "<eve-2>");
        assertThat(messages(restore(all(parent)).entries())).containsExactly("<bob-1>", "<bob-3>");
    }
}
