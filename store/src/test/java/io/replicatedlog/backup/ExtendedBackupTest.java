package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.entries;
import static io.replicatedlog.backup.SampleArchive.files;
import static io.replicatedlog.backup.SampleArchive.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.log.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A backup only grows, and only by the entries that follow it in the same log. It has three entries of the epoch 2. */
@Tag("slow")
class ExtendedBackupTest {

    private static final UUID OTHER = new UUID(3, 4);

    enum Kind {
        FILE,
        ARCHIVE
    }

    private record Fault(String name, String ofFile, String ofArchive, Consumer<SampleSource> change) {

        Fault(String name, String cause, Consumer<SampleSource> change) {
            this(name, cause, cause, change);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static final List<Fault> FAULTS = List.of(
            new Fault("another log", "of another log", node -> node.log = OTHER),
            new Fault("another log, and no state", "a part of log " + OTHER, node -> {
                node.log = OTHER;
                node.state = "";
            }),
            new Fault("a higher epoch", "replaced by an older state", node -> node.entries = entries(0, 6, 3)),
            new Fault("a lower epoch", "replaced by an older state", node -> node.entries = entries(0, 6, 1)),
            new Fault(
                    "log-replaced",
                    "replaced by an older state",
                    node -> node.refuse(409, "{\"type\":\"urn:log-replaced\"}")),
            new Fault("a node that lags", "does not know yet", node -> node.refuse(409, "{}")),
            new Fault("no majority", "status 503", node -> node.refuse(503, "{}")),
            new Fault("a trim", "were trimmed", "use --accept-gap", node -> node.start = 4),
            new Fault("a trim, and no state", "were trimmed", node -> {
                node.start = 4;
                node.state = "";
            }),
            new Fault("an earlier offset", "starts at offset 2", node -> node.body = node.part(2)),
            new Fault("a later offset", "starts at offset 4", node -> node.body = node.part(4)),
            new Fault("no backup", "neither a record nor a part", node -> node.refuse(200, "<html>")),
            new Fault("an empty answer", "broke off", node -> node.refuse(200, "")));

    private final List<String> lines = new ArrayList<>();
    private final Backups backups = new Backups(null, null, lines::add, lines::add, line -> {}, state -> {});

    @TempDir
    private Path folder;

    private SampleSource node;
    private Path backup;

    @BeforeEach
    void open() throws IOException {
        node = new SampleSource();
        node.entries = entries(0, 3, 2);
        backup = folder.resolve("backup");
    }

    @AfterEach
    void close() {
        node.close();
    }

    static Stream<Arguments> faults() {
        return FAULTS.stream().flatMap(fault -> Stream.of(Kind.values()).map(kind -> Arguments.of(kind, fault)));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void shouldFailAndKeepTheBackup(Kind kind, Fault fault) throws IOException {
        saveAndAppend(kind);
        fault.change().accept(node);

        assertRefused(kind, false, kind == Kind.FILE ? fault.ofFile() : fault.ofArchive());
    }

    @Test
    void shouldWaitForAnOverloadedNode() throws IOException {
        saveAndAppend(Kind.ARCHIVE);
        node.overloads.set(1);

        save(Kind.ARCHIVE, true, false);

        assertThat(Archive.open(backup).last().end()).isEqualTo(6);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotExtendADamagedBackup(Kind kind) throws IOException {
        saveAndAppend(kind);
        Path file = Archive.open(backup).last().file();
        byte[] bytes = Files.readAllBytes(file);
        bytes[Part.BEGIN_BYTES + 20] ^= 1;
        Files.write(file, bytes);

        assertRefused(kind, false, "damaged");
    }

    @ParameterizedTest
    @CsvSource({"FILE, 0", "FILE, 1", "ARCHIVE, 0", "ARCHIVE, 1"})
    void shouldKeepNothingThatArrivesDamaged(Kind kind, int inRecord) throws IOException {
        saveAndAppend(kind);
        byte[] part = node.part(3);
        part[inRecord == 1 ? Part.BEGIN_BYTES + 20 : part.length - 1] ^= 1;
        node.body = part;

        assertThatThrownBy(() -> save(kind, true, false)).hasMessageContaining("damaged");

        assertThat(read(backup)).isEqualTo(entries(0, 3, 2));
    }

    @ParameterizedTest
    @CsvSource({
        "FILE, true, null null, from=3 2@2",
        "ARCHIVE, true, null null, from=3 2@2",
        "FILE, false, level=committed null, from=3&level=committed null",
        "ARCHIVE, false, level=committed null, from=3&level=committed null"
    })
    void shouldAskForAMajorityAndNameItsLastEntryUnlessToldOtherwise(
            Kind kind, boolean isConfirmed, String first, String second) throws IOException {
        save(kind, isConfirmed, false);
        node.entries = entries(0, 6, 2);
        node.start = 3; // leaves no gap

        save(kind, isConfirmed, false);

        assertThat(node.requests).containsExactly(first, second);
        assertThat(read(backup)).isEqualTo(node.entries);
    }

    @ParameterizedTest
    @CsvSource({"true, 400", "false, 503"})
    void shouldNotAskAgainAfterARefusal(boolean isConfirmed, int status) {
        node.refuse(status, "{}");

        assertThatThrownBy(() -> save(Kind.FILE, isConfirmed, false)).hasMessageContaining("status " + status);

        assertThat(node.requests).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldLetOnlyItsOwnerReadANewBackup(Kind kind) throws IOException {
        node.start = 1;

        save(kind, true, false);

        try (Stream<Path> files = Files.walk(backup)) {
            assertThat(files)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .endsWith("------"));
        }
        assertThat(Archive.open(backup).accepted()).containsExactly(new Gap(node.log, 0, 1));
    }

    @Test
    void shouldRecordAnAcceptedGapAndNoOther() throws IOException {
        saveAndAppend(Kind.ARCHIVE);
        save(Kind.ARCHIVE, true, true);
        node.entries = entries(0, 9, 2);
        node.start = 7;

        save(Kind.ARCHIVE, true, true);

        assertThat(Archive.open(backup).accepted()).containsExactly(new Gap(node.log, 6, 7));
        assertThat(read(backup)).extracting(Entry::offset).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 7L, 8L);
    }

    @ParameterizedTest
    @CsvSource({"true, 4", "false, 2"})
    void shouldNotCrossAGapIntoALogThatWasReplacedMeanwhile(boolean isOther, int start) throws IOException {
        saveAndAppend(Kind.ARCHIVE);
        node.state = "{\"logId\":\"" + node.log + "\",\"start\":4}";
        node.log = isOther ? OTHER : node.log;
        node.start = start;

        assertRefused(Kind.ARCHIVE, true, "replaced during the backup");
    }

    @Test
    void shouldReportALostPartUnlessItIsAmongTheOldest() throws IOException {
        for (int end = 1; end <= 3; end++) {
            node.entries = entries(0, end, 2);
            save(Kind.ARCHIVE, true, false);
        }
        List<PartFile> parts = Archive.open(backup).parts();

        Files.delete(parts.get(1).file());
        assertRefused(Kind.ARCHIVE, true, "lacks a part");

        Files.delete(parts.get(0).file());
        assertThat(save(Kind.ARCHIVE, true, false))
                .last()
                .asString()
                .contains("holds the entries from offset 2 to before 3");
    }

    @ParameterizedTest
    @CsvSource({"lost+found, true", "20260301T020000Z-7y.keep, true", ".lock, true", "identity, false"})
    void shouldBeginAnArchiveOnlyInADirectoryWithoutOtherFiles(String name, boolean isAccepted) throws IOException {
        Files.createFile(Files.createDirectory(backup).resolve(name));

        assertThat(catchThrowable(() -> save(Kind.ARCHIVE, true, false)) == null)
                .isEqualTo(isAccepted);
        assertThat(Archive.find(backup).isPresent()).isEqualTo(isAccepted);
    }

    private void saveAndAppend(Kind kind) throws IOException {
        save(kind, true, false);
        node.entries = entries(0, 6, 2);
    }

    private void assertRefused(Kind kind, boolean acceptsGaps, String cause) throws IOException {
        Map<Path, String> before = files(folder);
        lines.clear();

        assertThatThrownBy(() -> save(kind, true, acceptsGaps))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(cause);

        assertThat(files(folder)).isEqualTo(before);
        assertThat(lines).isEmpty();
    }

    private List<String> save(Kind kind, boolean isConfirmed, boolean acceptsGaps) throws IOException {
        if (kind == Kind.ARCHIVE) {
            new Archives(backups)
                    .save(
                            node.source(isConfirmed),
                            new ArchiveBackup.Options(
                                    backup, acceptsGaps, Optional.empty(), Optional.empty(), Optional.empty()));
        } else {
            backups.save(() -> node.source(isConfirmed), backup.toString());
        }
        return lines;
    }
}
