package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.entries;
import static io.replicatedlog.backup.SampleArchive.erasure;
import static io.replicatedlog.backup.SampleArchive.files;
import static io.replicatedlog.backup.SampleArchive.message;
import static io.replicatedlog.backup.SampleArchive.part;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.age.Ages;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way to restore obeys the same rules. The backup has two parts, and begins at offset 2. */
@Tag("slow")
class RestoreTest {

    private static final UUID LOG = new UUID(1, 2);

    private static final List<Entry> FIRST = List.of(
            message(2, 2, "mail", "secret of the stream"),
            message(3, 2, "order", "kept"),
            message(4, 2, "order", "secret of one entry"),
            message(
                    5,
                    2,
                    StreamName.FAILED + "c",
                    "{\"stream\":\"mail\",\"offset\":2,\"message\":\"secret of a copy\"}"));

    private static final List<Entry> SECOND = List.of(
            erasure(6, 3, new Erasure("mail", 6)), erasure(7, 3, Erasure.ofEntry(4)), message(8, 3, "mail", "later"));

    enum Way {
        FILE,
        STANDARD_INPUT,
        RANGE_OF_FILE,
        ARCHIVE
    }

    private final List<String> results = new ArrayList<>();

    @TempDir
    private Path folder;

    private Path data;
    private byte[] first = part(LOG, 1, FIRST);
    private byte[] second = part(LOG, 2, SECOND);

    @BeforeEach
    void nameDirectory() {
        data = folder.resolve("data");
    }

    @ParameterizedTest
    @EnumSource
    void shouldBeginANewLogWithoutTheErasedMessages(Way way) throws IOException {
        restore(way);

        assertThat(String.join("", files(data).values()))
                .contains("kept", "later")
                .doesNotContain("secret");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwx------");
        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, NewDirectory.LIMITS)) {
            Identity identity = IdentityFile.read(disk, false).orElseThrow();
            assertThat(identity)
                    .isEqualTo(Identity.restored(identity.node(), 9, 3)
                            .withRecords(RecordFormat.VERSION)
                            .descending(Lineage.NONE.forked(LOG, 9)));
            assertThat(List.of(log.start(), log.epochBefore(2), log.end())).containsExactly(2L, 1L, 9L);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FILE", "ARCHIVE"})
    void shouldCopyWithoutTheErasedMessages(Way way) throws IOException {
        Path copy = folder.resolve("copy");

        new Archives(backups()).copy(new ArchiveCopy(write(way), Range.ALL, copy));

        assertThat(String.join("", files(copy).values()))
                .contains("kept", "later")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotTouchADirectoryWithAFile(Way way) throws IOException {
        Path file = Files.writeString(Files.createDirectory(data).resolve("identity"), "of a node");

        assertThatThrownBy(() -> restore(way)).hasMessageContaining("is not empty");

        assertThat(data.toFile().list()).containsExactly("identity");
        assertThat(file).hasContent("of a node");
    }

    @Test
    void shouldAcceptTheDirectoryOfANewFileSystem() throws IOException {
        Path lostAndFound = Files.createDirectories(data.resolve("lost+found"));

        restore(Way.FILE);

        assertThat(lostAndFound).isDirectory();
        assertThat(String.join("", files(data).values())).contains("kept");
    }

    @Test
    void shouldRestoreARecordThatIsLargerThanTheReadersBuffer() throws IOException {
        String large = "x".repeat(1_100_000);
        second = part(LOG, 2, List.of(message(6, 3, "s", "before"), message(7, 3, "s", large)));

        restore(Way.FILE);

        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, NewDirectory.LIMITS)) {
            assertThat(SampleRecords.messages(log)).endsWith("before", large);
        }
    }

    @Test
    void shouldAcceptNoEmptyStream() throws IOException {
        first = new byte[0];
        second = new byte[0];

        assertRefused(Way.STANDARD_INPUT, "not a backup");
    }

    /** A backup continues behind what the reader has passed on. The second record is cut, or has a wrong checksum or length. */
    @ParameterizedTest
    @CsvSource({"-1, interrupted", "20, damaged", "0, impossible length"})
    void shouldPassOnTheRecordsBeforeAFault(int changedByte, String fault) {
        int position = Part.BEGIN_BYTES + RecordFormat.encode(FIRST.get(0)).length;
        if (changedByte < 0) {
            first = Arrays.copyOf(first, position + 20);
        } else {
            first[position + changedByte] ^= 0x10;
        }
        List<Entry> read = new ArrayList<>();
        BackupReader reader = new BackupReader(
                new ByteArrayInputStream(first),
                Optional.empty(),
                records -> records.forEach(read::add),
                OutputStream.nullOutputStream());

        assertThatThrownBy(reader::readWhole).hasMessageContaining(fault);

        assertThat(read).containsExactly(FIRST.get(0));
    }

    @Test
    void shouldPruneNoBackupFile() throws IOException {
        Path file = write(Way.FILE);
        Prune prune = new Prune(file, new Cutoff(Age.parse("1d").orElseThrow(), Long.MAX_VALUE, true), false);

        assertThatThrownBy(() -> prune.run(backups(), question -> true))
                .hasMessageContaining("not the directory of an archive");

        assertThat(file).hasBinaryContent(joined());
    }

    /** The lock is a link, so taking it creates the file. */
    @Test
    void shouldNotTouchAFileThatAppearsBeforeItHasTheLock() throws IOException {
        Files.createSymbolicLink(Files.createDirectory(data).resolve("lock"), Path.of("identity"));

        assertThatThrownBy(() -> restore(Way.FILE)).hasMessageContaining("is not empty");

        assertThat(data.toFile().list()).containsExactlyInAnyOrder("lock", "identity");
        assertThat(data.resolve("identity")).isEmptyFile();
    }

    /** A folder takes the name of the rewritten segment. */
    @Test
    void shouldKeepNothingIfTheErasuresCannotBeApplied() throws IOException {
        Path file = write(Way.FILE);
        Restore.Announcement obstruction = content -> Files.createDirectories(data.resolve("erasing/taken"));

        assertThatThrownBy(() -> Restore.run(file, data, obstruction, records -> {}))
                .hasMessageContaining("Cannot apply the erasures");

        assertThat(files(data)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptNoDamagedRecord(Way way) throws IOException {
        second[Part.BEGIN_BYTES + 20] ^= 1;

        assertRefused(way, "damaged");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptNoPartOfAnotherLog(Way way) throws IOException {
        second = part(new UUID(3, 4), 2, SECOND);

        assertRefused(way, new UUID(3, 4).toString());
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptNoPartOfAnotherHistory(Way way) throws IOException {
        second = part(LOG, 3, SECOND);

        assertRefused(way, "epoch 3");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptNoFallingEpoch(Way way) throws IOException {
        second = part(LOG, 2, entries(6, 9, 1));

        assertRefused(way, "the epoch is lower");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptNoBackupWithoutAFinishedPart(Way way) throws IOException {
        first = Arrays.copyOf(first, first.length - Part.END_BYTES);
        second = new byte[0];

        assertRefused(way, "interrupted");
    }

    /** Only a file can be continued, so only a file may end inside a part. */
    @ParameterizedTest
    @EnumSource
    void shouldTakeNothingFromAnInterruptedPart(Way way) throws IOException {
        second = Arrays.copyOf(second, second.length - Part.END_BYTES);

        if (way == Way.FILE || way == Way.RANGE_OF_FILE) {
            restore(way);
            assertThat(results).singleElement().asString().contains("from offset 2 to before 6");
            assertThat(String.join("", files(data).values()))
                    .contains("secret of the stream")
                    .doesNotContain("later");
            assertThat(Archive.open(write(way)).erasures(0).isEmpty()).isTrue();
        } else {
            assertRefused(way, "interrupted");
        }
    }

    @Test
    void shouldCopyAnInterruptedFileWithTheErasuresOfItsFinishedParts() throws IOException {
        Path file = write(Way.FILE);
        byte[] third = part(LOG, 3, List.of(erasure(9, 3, new Erasure("order", 9))));
        Files.write(file, Arrays.copyOf(third, third.length - Part.END_BYTES), StandardOpenOption.APPEND);
        Path copy = folder.resolve("copy");

        new Archives(backups()).copy(new ArchiveCopy(file, Range.ALL, copy));

        assertThat(String.join("", files(copy).values()))
                .contains("kept", "later")
                .doesNotContain("secret");
    }

    @Test
    void shouldAcceptNoFileThatShrinksWhileItIsRead() throws IOException {
        Path file = write(Way.FILE);
        byte[] whole = Files.readAllBytes(file);
        Archive archive = Archive.open(file);

        assertThatThrownBy(() -> Restore.run(file, data, content -> Files.write(file, first), records -> {}))
                .hasMessageContaining("changed while it was read");
        assertThatThrownBy(() -> Restore.run(
                        archive,
                        2,
                        9,
                        new Restore.Inherited(Ages.NONE, Optional.empty(), note -> {}),
                        data,
                        records -> {}))
                .hasMessageContaining("changed while it was read");
        assertThat(files(data)).isEmpty();

        Files.write(file, whole);
        assertThat(Restore.run(
                                archive,
                                2,
                                9,
                                new Restore.Inherited(Ages.NONE, Optional.empty(), note -> {}),
                                data,
                                records -> {})
                        .end())
                .isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAcceptNoRecordAndNoEndOutsideOfAPart(boolean isRecord) throws IOException {
        second = isRecord
                ? RecordFormat.encode(SECOND.get(0))
                : Arrays.copyOfRange(first, first.length - Part.END_BYTES, first.length);

        assertRefused(Way.STANDARD_INPUT, "neither a record nor a part");
    }

    @Test
    void shouldKeepTheStartOfABackupWithoutEntries() throws IOException {
        first = part(new Part(LOG, 7, 4, 1), List.of());
        second = new byte[0];

        restore(Way.FILE);

        try (Disk disk = new DirectoryDisk(data);
                SegmentedLog log = new SegmentedLog(disk, NewDirectory.LIMITS)) {
            assertThat(List.of(log.start(), log.epochBefore(7), log.end())).containsExactly(7L, 4L, 7L);
        }
    }

    /** Neither a restore, nor a check, nor a copy reports success. */
    private void assertRefused(Way way, String cause) throws IOException {
        Path backup = write(way);
        Archives archives = new Archives(backups());

        assertThatThrownBy(() -> restore(way)).isInstanceOf(IOException.class).hasMessageContaining(cause);
        assertThatThrownBy(() -> {
                    if (way == Way.ARCHIVE) {
                        archives.check(backup);
                    } else {
                        backups().check(argument(way));
                    }
                })
                .hasMessageContaining(cause);
        if (way != Way.STANDARD_INPUT) {
            assertThatThrownBy(() -> archives.copy(new ArchiveCopy(backup, Range.ALL, folder.resolve("copy"))))
                    .hasMessageContaining(cause);
        }

        assertThat(files(data)).isEmpty();
        assertThat(results).isEmpty();
    }

    private void restore(Way way) throws IOException {
        if (way == Way.FILE || way == Way.STANDARD_INPUT) {
            backups().restore(argument(way), data, null);
        } else {
            new Archives(backups()).restore(write(way), way == Way.ARCHIVE ? Range.ALL : Range.from(2), data, null);
        }
    }

    private String argument(Way way) throws IOException {
        return way == Way.STANDARD_INPUT ? Backups.STANDARD : write(way).toString();
    }

    private Backups backups() {
        return new Backups(new ByteArrayInputStream(joined()), null, results::add, note -> {}, line -> {}, state -> {});
    }

    private byte[] joined() {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    private Path write(Way way) throws IOException {
        if (way != Way.ARCHIVE) {
            return Files.write(folder.resolve("backup"), joined());
        }
        Path archive = Files.createDirectories(folder.resolve("archive"));
        Files.write(archive.resolve(new Gap(LOG, 0, 2).fileName()), new byte[0]);
        Files.write(name(archive, FIRST), first);
        if (second.length > 0) {
            Files.write(name(archive, SECOND), second);
        }
        return archive;
    }

    private static Path name(Path archive, List<Entry> entries) throws IOException {
        Records records = SampleArchive.records(entries);
        Summary summary = new Summary();
        summary.add(records);
        return PartFile.in(archive, LOG, records.first(), records.end(), summary);
    }
}
