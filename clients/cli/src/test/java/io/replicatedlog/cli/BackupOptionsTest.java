package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.age.AgeReading;
import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.Archive;
import io.replicatedlog.backup.Part;
import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.syntax.Erasure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each option of the commands around backups does what it says, and nothing happens without it. The log has one entry each day from
 * 1970 on, so each entry gets a part of its own.
 */
@Timeout(60)
@Tag("slow")
class BackupOptionsTest {

    private static final UUID LOG = new UUID(1, 2);
    private static final long DAY_MS = 86_400_000;

    @TempDir
    private Path folder;

    private Sandbox box;
    private final StubNode node = new StubNode();

    /** The file {@code log} ends with an erasure of its first four entries, which {@code archive} has as they were. */
    @BeforeEach
    void open() throws IOException {
        box = new Sandbox(folder);
        box.url = node.url();
        Files.write(folder.resolve("early"), part(LOG, 0, messages(0, 4)));
        List<Entry> all = new ArrayList<>(messages(0, 6));
        all.add(erasure(6, 1, 4));
        Files.write(folder.resolve("log"), part(LOG, 0, all));
        box.succeed("copy @early @archive");
    }

    @AfterEach
    void close() {
        node.close();
        box.close();
    }

    @ParameterizedTest
    @CsvSource({
        "copy @log @new, 0, to before 7",
        "copy @log @new --from 2 --until 5, 0, offset 2 to before 5",
        "copy @log @new --until 1970-01-03T00:00:00Z, 0, offset 0 to before 2",
        "copy @log @archive, 1, --accept-erased",
        "copy @log @archive --accept-gap, 1, --accept-erased",
        "copy @log @archive --accept-erased, 0, offset 0 to before 7",
        "copy @log @archive --from 5 --until 6, 1, use --accept-gap",
        "copy @log @archive --from 5 --until 6 --accept-erased, 1, use --accept-gap",
        "copy @log @archive --from 5 --until 6 --accept-gap, 0, offset 0 to before 6",
        "restore @log @new, 0, offset 0 to before 7",
        "restore @log @new --from 2, 0, offset 2 to before 7",
        "restore @log @new --until 5, 0, offset 0 to before 6",
        "restore @log @new --until 5 --undo 6, 0, offset 0 to before 5",
        "restore @log @new --undo 6, 2, --undo needs --until",
        "restore @archive @new --log-id 00000000-0000-0009-0000-000000000009, 1, has no entry of log",
        "read --backup @archive --log-id 00000000-0000-0009-0000-000000000009, 1, has no entry of log",
        "restore @archive @new, 0, offset 0 to before 4",
        "restore @archive @new --from 1 --until 1970-01-04T00:00:00Z, 0, offset 1 to before 3",
        "restore - @new --from 1, 1, cannot read standard input",
        "check @archive, 0, offset 0 to before 4",
        "check @log, 0, offset 0 to before 7",
        "backup @new --erase-after 1d, 2, --erase-after needs an archive",
        "backup @archive --erase-after 6m, 2, m means minutes",
        "backup @new --upload s3:logs, 2, --upload needs an archive",
        "prune @archive --keep 1d --yes, 1, add --trust-timestamps",
        "backup @new --follow, 2, need an archive",
        "backup @new --accept-gap, 2, need an archive"
    })
    void shouldPassOnTheOptions(String line, int status, String output) {
        Result result = run(line);

        assertThat(result.status()).as(result.err()).isEqualTo(status);
        assertThat(status == 0 ? result.out() : result.err()).contains(output);
    }

    @ParameterizedTest
    @CsvSource({"13, false", "15, true"})
    void shouldRemoveErasedMessagesAfterTwoWeeks(long days, boolean isRemoved) {
        Entry erasure = new Entry(
                4,
                1,
                0,
                0,
                "",
                Erasure.STREAM,
                RecordFormat.UNKNOWN_PREVIOUS,
                new Erasure("s", 4).message(""),
                Entry.Kind.ERASURE,
                "");
        state(node, "READ_WRITE", 0, 5)
                .on("/backup", 200, part(LOG, 1, List.of(erasure)))
                .on("/backup", 200, part(new Part(LOG, 5, 1, RecordFormat.VERSION), List.of()))
                .on("/ages", 200, new AgeReading(LOG, Ages.NONE, LOG, 0).text())
                .on("/ages", 200, new AgeReading(LOG, Ages.NONE, LOG, days * DAY_MS).text());
        assertThat(run("backup @archive").err()).isEmpty();

        Result result = run("backup @archive");

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.err().contains("Removed erased messages")).isEqualTo(isRemoved);
    }

    @Test
    void shouldApplyTheErasuresOfASuccessor() throws IOException {
        List<Entry> restored = new ArrayList<>(messages(0, 2));
        restored.add(erasure(2, 2, 1));
        Files.write(folder.resolve("successor"), part(new UUID(3, 4), 0, restored));

        box.succeed("copy @archive @new --erasures-of @successor");

        assertThat(box.succeed("read s --backup @new")).isEqualTo("m1\nm2\nm3\n");
    }

    @ParameterizedTest
    @CsvSource({
        "n, --keep 1d, 0",
        "'', --keep 1d, 0",
        "y, --keep 1d, 3",
        "n, --keep 1d --yes, 3",
        "y, --keep 1d --dry-run, 0",
        "y, --keep 1d --dry-run --yes, 0",
        "y, --keep 999y --yes, 0"
    })
    void shouldPruneOnlyWithConsent(String answer, String options, long start) throws IOException {
        onTerminal(answer, "prune @archive --trust-timestamps " + options);

        assertThat(archive().start()).isEqualTo(start);
    }

    @ParameterizedTest
    @CsvSource({"n, --new-log, true, true", "y, --new-log, false, false", "y, --refill, true, false"})
    void shouldBeginANewLogOnlyWithConsent(String answer, String option, boolean keepsLog, boolean isUnchanged)
            throws IOException {
        box.succeed("restore @log @data");
        URI self = URI.create("http://n1:8080");
        UUID id = new UUID(8, 8);
        Identity before = Identity.create(id)
                .voted(new Vote(5, id))
                .leading(new Epoch(LOG, 5), self, Members.of(List.of(self, URI.create("http://n2:8080"))))
                .complete();
        try (Disk disk = new DirectoryDisk(folder.resolve("data"))) {
            IdentityFile.create(disk, before);
            assertThat(run("reverted @data " + option).status())
                    .as("while the node runs")
                    .isOne();
        }

        onTerminal(answer, "reverted @data " + option);

        try (Disk disk = new DirectoryDisk(folder.resolve("data"))) {
            Identity after = IdentityFile.read(disk, false).orElseThrow();
            assertThat(after.isOf(LOG)).isEqualTo(keepsLog);
            assertThat(after.equals(before)).isEqualTo(isUnchanged);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "@early, ?from=4",
        "@archive, ?from=4",
        "@early --level committed, ?from=4&level=committed",
        "@archive --level committed, ?from=4&level=committed"
    })
    void shouldAskForAMajorityUnlessToldOtherwise(String arguments, String query) throws IOException {
        state(node, "READ_WRITE", 0, 6).on("/backup", 200, part(LOG, 1, messages(4, 6)));
        box.write("token", "secret");

        assertThat(box.succeed("backup " + arguments + " --token-file @token")).contains("offset 0 to before 6");

        assertThat(node.requests)
                .filteredOn(request -> request.line().startsWith("GET /api/v1/backup"))
                .containsExactly(new StubNode.Request("GET /api/v1/backup" + query, "Bearer secret", null, ""));
    }

    @Test
    void shouldSaveFromTheNodeWithTheMostCommittedEntries() {
        try (StubNode behind = new StubNode()) {
            state(behind, "READ_ONLY", 0, 5).on("/backup", 200, part(LOG, 1, messages(4, 5)));
            state(node, "READ_ONLY", 0, 6).on("/backup", 200, part(LOG, 1, messages(4, 6)));
            box.url = behind.url() + "," + node.url();

            assertThat(box.succeed("backup @archive --level committed")).contains("to before 6");
        }
    }

    @Test
    void shouldAcceptAGapOnlyOnRequestAndOnlyOnce() throws IOException {
        // A backup asks for the state three times.
        for (int i = 0; i < 6; i++) {
            state(node, "READ_WRITE", 5, 6);
        }
        state(node, "READ_WRITE", 7, 8)
                .on("/backup", 200, part(LOG, 1, messages(5, 6)))
                .on("/backup", 200, part(LOG, 1, messages(7, 8)));

        assertThat(run("backup @archive").err()).contains("use --accept-gap");
        assertThat(archive().end()).isEqualTo(4);

        Result followed = run("backup @archive --accept-gap --follow --every 1s");

        assertThat(followed.err()).contains("trimmed the entries from offset 6 to before 7");
        assertThat(followed.status()).isOne();
        assertThat(archive().end()).isEqualTo(6);
    }

    @Test
    void shouldSalvageIntoANewFileOfANewLog() throws IOException {
        box.succeed("restore @early @data");
        Files.createSymbolicLink(folder.resolve("link"), folder.resolve("elsewhere"));
        String[] names = folder.resolve("data").toFile().list();

        assertThat(run("salvage @data @link").err()).contains("exists");
        assertThat(box.succeed("salvage @data @new"))
                .contains("offset 0 to before 4")
                .doesNotContain(LOG.toString());

        assertThat(folder.resolve("elsewhere")).doesNotExist();
        assertThat(folder.resolve("data").toFile().list()).containsExactlyInAnyOrder(names);
    }

    private Archive archive() throws IOException {
        return Archive.open(folder.resolve("archive"));
    }

    private Result run(String line) {
        return box.run(line, InputStream.nullInputStream());
    }

    private void onTerminal(String answer, String line) {
        box.onTerminal(
                answer,
                Stream.of(line.split(" "))
                        .map(word -> word.replace("@", folder + "/"))
                        .toArray(String[]::new));
    }

    private static StubNode state(StubNode stub, String mode, long start, long end) {
        return stub.on(
                "/cluster",
                200,
                "{'mode':'%s','logId':'%s','start':%d,'committed':%d}".formatted(mode, LOG, start, end));
    }

    private static List<Entry> messages(long from, long end) {
        return LongStream.range(from, end)
                .mapToObj(offset -> entry(offset, 1, "s", "m" + offset, Entry.Kind.MESSAGE))
                .toList();
    }

    private static Entry erasure(long offset, long epoch, long before) {
        return entry(offset, epoch, Erasure.STREAM, new Erasure("s", before).message(""), Entry.Kind.ERASURE);
    }

    private static Entry entry(long offset, long epoch, String stream, String message, Entry.Kind kind) {
        return new Entry(
                offset, epoch, offset * DAY_MS, 0, "", stream, RecordFormat.UNKNOWN_PREVIOUS, message, kind, "");
    }

    private static byte[] part(UUID log, long previousEpoch, List<Entry> entries) {
        return part(new Part(log, entries.get(0).offset(), previousEpoch, RecordFormat.VERSION), entries);
    }

    private static byte[] part(Part header, List<Entry> entries) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(header.encode().array());
        entries.forEach(entry -> bytes.writeBytes(RecordFormat.encode(entry)));
        CRC32C crc = new CRC32C();
        crc.update(bytes.toByteArray());
        bytes.writeBytes(Part.end(header.from() + entries.size(), crc).array());
        return bytes.toByteArray();
    }
}
