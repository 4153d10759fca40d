package io.replicatedlog.backup;

import static io.replicatedlog.log.SampleRecords.messages;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.reading.SampleShown;
import io.replicatedlog.storage.BackupStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup is restored completely or not at all. */
class BackupTest {

    private static final UUID LOG = new UUID(1, 1);
    private static final UUID NODE = new UUID(8, 8);

    @TempDir
    private Path directory;

    private final Log log = new InMemoryLog(10_000_000);
    private final IdentityStore identity = IdentityStore.inMemory(NODE);

    @BeforeEach
    void follow() {
        follow(LOG);
    }

    @Test
    void shouldRestoreEveryEntryUnchanged() throws IOException {
        append(3, "a", "ä€😀");
        append(5, "", "d".repeat(3_000_000), "e");
        Path file = save("whole", 0);

        Content content = Restore.run(file, directory.resolve("data"));

        assertThat(content.soundBytes()).isEqualTo(Files.size(file));
        try (SegmentedLog restored = open("data")) {
            assertThat(restored.failure()).isEmpty();
            assertThat(restored.end()).isEqualTo(log.end());
            assertThat(restored.read(0, 100, 10_000_000).bytes())
                    .isEqualTo(log.read(0, 100, 10_000_000).bytes());
        }
    }

    @Test
    void shouldRestoreALogWithoutAnEpochThatKeepsTheHighestOne() throws IOException {
        append(7, "a", "b");
        Restore.run(save("new", 0), directory.resolve("data"));

        try (DirectoryDisk disk = new DirectoryDisk(directory.resolve("data"))) {
            Identity restored = IdentityFile.open(disk, false, NODE).load();
            assertThat(restored.currentEpoch()).isEmpty();
            assertThat(restored.members()).isEmpty();
            assertThat(restored.node()).isNotEqualTo(NODE);
            assertThat(restored.epoch()).isEqualTo(7);
            assertThat(restored.committed()).isEqualTo(2);
        }
    }

    @Test
    void shouldRestoreATrimmedLog() throws IOException {
        append(3, "a", "b", "c", "d");
        log.trim(2);
        Restore.run(save("trimmed", 2), directory.resolve("data"));

        try (SegmentedLog restored = open("data")) {
            assertThat(restored.start()).isEqualTo(2);
            assertThat(restored.epochAt(1)).hasValue(3);
            assertThat(messages(restored)).containsExactly("c", "d");
        }
    }

    @Test
    void shouldContinueAFile() throws IOException {
        append(3, "a", "b");
        Path file = save("grows", 0);
        append(4, "c");
        Files.write(file, part(2, 3), APPEND);
        Files.write(file, part(3, 3), APPEND); // a part without entries

        Restore.run(file, directory.resolve("data"));

        try (SegmentedLog restored = open("data")) {
            assertThat(messages(restored)).containsExactly("a", "b", "c");
        }
    }

    @Test
    void shouldContinueAnInterruptedPartAfterItsLastWholeRecord() throws IOException {
        append(3, "a", "b", "c");
        byte[] whole = part(0, 3);
        Path file = Files.write(directory.resolve("broken"), Arrays.copyOf(whole, whole.length - 20));
        Content broken = BackupFile.read(file, records -> {}).orElseThrow();
        assertThat(broken.end()).isEqualTo(2);

        byte[] sound = Arrays.copyOf(whole, (int) broken.soundBytes());
        Files.write(file, join(sound, part(2, 3)));

        assertThat(BackupFile.finished(file, records -> {}).end()).isEqualTo(3);
    }

    @Test
    void shouldRefuseAFileThatIsDamagedAtAnyByte() throws IOException {
        append(3, "a", "bc");
        append(4, "d");
        byte[] whole = join(part(0, 2), part(2, 3));

        assertRefusedIfDamaged(whole, whole.length);
    }

    @Test
    void shouldRefuseAFileWhoseFirstPartIsTruncatedAtAnyByte() throws IOException {
        append(3, "a", "bc");
        byte[] whole = part(0, 2);
        for (int length = 0; length < whole.length; length++) {
            assertRefused(length + " bytes", Arrays.copyOf(whole, length));
        }
    }

    @Test
    void shouldKeepTheFinishedPartsIfTheNextOneIsTruncatedAtAnyByte() throws IOException {
        append(3, "a", "bc");
        append(4, "d", "ef");
        byte[] first = part(0, 2);
        byte[] whole = join(first, part(2, 4));
        for (int length = first.length; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertKeeps(first, length + " bytes", cut);
            // The size may be right after a power cut although the last bytes were never written.
            assertKeeps(first, length + " bytes, then zeros", Arrays.copyOf(cut, whole.length));
        }
    }

    @Test
    void shouldKeepTheFinishedPartsIfAPageOfTheNextOneWasNotWritten() throws IOException {
        append(3, "a");
        byte[] first = part(0, 1);
        append(4, "b".repeat(5_000), "c".repeat(5_000));
        byte[] cut = Arrays.copyOf(join(first, part(1, 3)), 9_000);
        Arrays.fill(cut, 4_096, 8_192, (byte) 0);

        assertKeeps(first, "a page of zeros", cut);
    }

    @Test
    void shouldRestoreOnlyTheFinishedPartsOfAnInterruptedFile() throws IOException {
        append(3, "a", "b", "c", "d");
        byte[] second = part(2, 4);
        Path file =
                Files.write(directory.resolve("broken"), join(part(0, 2), Arrays.copyOf(second, second.length - 1)));
        List<Content> announced = new ArrayList<>();

        Content content = Restore.run(file, directory.resolve("data"), announced::add, records -> {});

        assertThat(content.end()).isEqualTo(2);
        assertThat(announced).containsExactly(content);
        try (SegmentedLog restored = open("data")) {
            assertThat(messages(restored)).containsExactly("a", "b");
        }
    }

    @Test
    void shouldRefuseDamageAtAnyByteBeforeAnInterruptedPart() throws IOException {
        append(3, "a", "bc");
        append(4, "d", "ef");
        byte[] finished = join(part(0, 1), part(1, 2));
        byte[] whole = join(finished, Arrays.copyOf(part(2, 4), Part.BEGIN_BYTES + 20));

        assertRefusedIfDamaged(whole, finished.length);
    }

    @Test
    void shouldNameTheDamagedByte() throws IOException {
        append(3, "a", "b", "c");
        byte[] whole = part(0, 3);
        int second = Part.BEGIN_BYTES + 39; // each record has a header of 38 bytes and one letter
        whole[second + 30] ^= 1;
        Path file = Files.write(directory.resolve("damaged"), whole);

        assertThatThrownBy(() -> BackupFile.finished(file, records -> {}))
                .isInstanceOf(DamagedBackupException.class)
                .hasMessageContaining("at byte " + second + ", a record's checksum does not match");
    }

    @Test
    void shouldReturnTheTimestampsOfTheFirstAndTheLastEntry() throws IOException {
        for (long time : new long[] {1_000, 2_000, 3_000}) {
            log.append(3, time, new byte[0], List.of(new byte[] {'a'}));
        }
        Content content = BackupFile.finished(save("times", 0), records -> {});

        assertThat(content.firstMs()).isEqualTo(1_000);
        assertThat(content.lastMs()).isEqualTo(3_000);
    }

    @Test
    void shouldRefuseAPartThatDoesNotFollow() throws IOException {
        append(3, "a", "b", "c");
        byte[] first = part(0, 2);

        assertRefused("gap", join(first, part(3, 3)));
        assertRefused("again", join(first, part(1, 3)));
        follow(new UUID(2, 2));
        assertRefused("of another log", join(first, part(2, 3)));
    }

    @Test
    void shouldWriteNoEndIfTheLogIsReplaced() {
        append(3, "a", "b");
        BackupStream stream = new BackupStream(SampleShown.of(log), identity, LOG, 0, 2);
        follow(new UUID(2, 2));
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        assertThatThrownBy(() -> stream.write(out))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("was replaced by another one");
        assertThat(out.size()).isEqualTo(Part.BEGIN_BYTES);
    }

    @Test
    void shouldNotChangeADirectoryThatIsNotEmpty() throws IOException {
        append(3, "a");
        Path file = save("backup", 0);
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.writeString(data.resolve("something"), "else");

        assertThatThrownBy(() -> Restore.run(file, data))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("is not empty: it has something;");

        assertThat(names(data)).containsExactly("something");
    }

    /** A new file system has such a directory. */
    @Test
    void shouldRestoreIntoANewFileSystem() throws IOException {
        append(3, "a");
        Path file = save("backup", 0);
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.createDirectory(data.resolve("lost+found"));

        assertThat(Restore.run(file, data).end()).isEqualTo(1);
    }

    @Test
    void shouldWriteOnePageAtATime() throws IOException {
        for (int i = 0; i < 40; i++) {
            append(3, "x".repeat(100_000));
        }
        List<Integer> writes = new ArrayList<>();
        new BackupStream(SampleShown.of(log), identity, LOG, 0, 40).write(new OutputStream() {
            @Override
            public void write(int one) {
                writes.add(1);
            }

            @Override
            public void write(byte[] bytes) {
                writes.add(bytes.length);
            }
        });

        assertThat(writes).hasSizeGreaterThan(10).allMatch(bytes -> bytes < 400_000);
    }

    /** Appends each message separately. */
    private void append(long epoch, String... messages) {
        for (String message : messages) {
            SampleRecords.append(log, epoch, message);
        }
        log.force();
    }

    /** Damages each byte below {@code end}, one at a time. */
    private void assertRefusedIfDamaged(byte[] whole, int end) throws IOException {
        for (int position = 0; position < end; position++) {
            byte[] damaged = whole.clone();
            damaged[position] ^= (byte) (1 << position % 8);
            assertRefused("byte " + position, damaged);
        }
    }

    private void assertRefused(String what, byte[] content) throws IOException {
        Path file = Files.write(directory.resolve("refused"), content);
        Path data = directory.resolve("untouched");
        assertThat(catchThrowable(() -> Restore.run(file, data))).as(what).isInstanceOf(DamagedBackupException.class);
        assertThat(data).as(what).doesNotExist();
    }

    private void assertKeeps(byte[] finished, String what, byte[] content) throws IOException {
        Path file = Files.write(directory.resolve("kept"), content);
        assertThat(BackupFile.finished(file, records -> {}))
                .as(what)
                .returns((long) finished.length, Content::soundBytes)
                .returns(log.start(), Content::start);
    }

    private void follow(UUID other) {
        identity.update(before -> before.following(
                new Epoch(other, 9), Optional.of(NODE), Optional.of(URI.create("http://a")), Optional.empty()));
    }

    private Path save(String name, long from) throws IOException {
        return Files.write(directory.resolve(name), part(from, log.end()));
    }

    private byte[] part(long from, long end) throws IOException {
        UUID id = identity.load().currentEpoch().orElseThrow().logId();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new BackupStream(SampleShown.of(log), identity, id, from, end).write(out);
        return out.toByteArray();
    }

    private static byte[] join(byte[] first, byte[] second) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(first);
        out.writeBytes(second);
        return out.toByteArray();
    }

    private SegmentedLog open(String name) throws IOException {
        return new SegmentedLog(new DirectoryDisk(directory.resolve(name)), new SegmentedLog.Limits(1_000_000, 0));
    }

    private static List<String> names(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
