package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.age.AgeReading;
import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.Part;
import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the command {@code trim} asks a node to delete. The log has ten entries. */
@Timeout(60)
class TrimTest {

    private static final UUID LOG = new UUID(1, 1);
    private static final UUID OTHER_LOG = new UUID(1, 2);

    @TempDir
    private Path folder;

    private final StubNode node = new StubNode();
    private Sandbox box;

    @BeforeEach
    void open() {
        box = new Sandbox(folder);
        box.url = node.url();
    }

    @AfterEach
    void close() {
        node.close();
        box.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0 --yes                                 | {'before':0,'force':false}
            10 --yes                                | {'before':10,'force':false}
            10 --force --yes                        | {'before':10,'force':true}
            10 --dry-run --yes                      | {'before':10,'dryRun':true}
            --archived @archive --keep 0s           | {'before':3,'force':false,'archived':true}
            --archived @archive --keep 36h          | {'before':2,'force':false,'archived':true}
            --archived @archive --keep 4d           | {'before':0,'force':false,'archived':true}
            --archived @archive --keep 0s --dry-run | {'before':3,'dryRun':true}
            """)
    void shouldAskOnlyForEntriesThatAreNamedOrArchivedAndOld(String arguments, String body) throws IOException {
        archiveThreeDays();
        state(LOG).on("/trim", 200, "{'start':0}");

        box.succeed("trim " + arguments);

        assertThat(sent()).containsExactly(body);
    }

    @ParameterizedTest
    @CsvSource({"''", "5 --keep 1d", "5 --archived @archive", "5 --archived @archive --keep 1d", "--archived @archive"})
    void shouldRejectAnUnclearSelection(String arguments) {
        assertThat(run("trim " + arguments).err()).contains("Give either");
        assertThat(node.requests).isEmpty();
    }

    @Test
    void shouldRejectAnAgeThatMayMeanMonths() throws IOException {
        archiveThreeDays();
        state(LOG).on("/trim", 200, "{'start':0}");

        assertThat(run("trim --archived @archive --keep 6m").status()).isEqualTo(2);
        assertThat(sent()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-1, at least 0", "11, beyond the end"})
    void shouldSendNothingForAnOffsetOutsideOfTheLog(long offset, String cause) {
        state(LOG);

        assertThat(run("trim --yes " + offset).err()).contains(cause);
        assertThat(sent()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, is an archive of log", "true, replaced meanwhile"})
    void shouldNotTrustTheArchiveOfAnotherLog(boolean isSameAtFirst, String cause) throws IOException {
        archiveThreeDays();
        if (isSameAtFirst) {
            state(LOG);
        }
        state(OTHER_LOG);

        Result result = run("trim --archived @archive --keep 0s");

        assertThat(result.err()).contains(cause);
        assertThat(result.status()).isOne();
        assertThat(sent()).isEmpty();
    }

    /** Such a node is of 0.11.0. */
    @Test
    void shouldTrimByTimestampsOnlyOnRequestIfTheNodeTellsNoAges() throws IOException {
        node.on("/ages", 404, "").on("/ages", 404, "");
        archiveThreeDays();
        state(LOG).on("/trim", 200, "{'start':0}");

        assertThat(run("trim --archived @archive --keep 36h").err()).contains("add --trust-timestamps");
        assertThat(sent()).isEmpty();

        box.succeed("trim --archived @archive --keep 36h --trust-timestamps");
        assertThat(sent()).containsExactly("{'before':2,'force':false,'archived':true}");
    }

    @Test
    void shouldNotAskWhatIsConfirmed() {
        state(LOG).on("/trim", 200, "{'start':5}");

        assertThat(box.onTerminal("n", "trim", "5", "--yes")).doesNotContain("[y/N]");

        assertThat(sent()).containsExactly("{'before':5,'force':false}");
    }

    @Test
    void shouldAskBeforeATrimByAnArchive() throws IOException {
        archiveThreeDays();
        state(LOG).on("/trim", 200, "{'start':0}");

        assertThat(box.onTerminal("n", "trim", "--archived", folder + "/archive", "--keep", "60h"))
                .contains("Delete 1 of 10 entries", "Not confirmed");
        assertThat(sent()).containsExactly("{'before':1,'dryRun':true}");
    }

    @ParameterizedTest
    @CsvSource({"403, forbidden", "409, " + AdminCalls.CANNOT_TRIM})
    void shouldNeitherAskNorPromiseWhatTheNodeRefuses(int status, String type) {
        state(LOG).on("/trim", status, "{'type':'" + type + "','detail':'refused'}");

        assertThat(box.onTerminal("y", "trim", "5")).contains("refused").doesNotContain("[y/N]");
        assertThat(run("trim 5 --dry-run"))
                .extracting(Result::status, Result::out)
                .containsExactly(1, "");
        assertThat(sent()).containsOnly("{'before':5,'dryRun':true}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            3                             | 'protect':['audit-*'],'complete':true | needs --force
            3                             | 'complete':false                      | needs --force
            3                             | 'complete':true                       | [y/N]
            3 --force                     | 'protect':['audit-*'],'complete':true | [y/N]
            --archived @archive --keep 0s | 'protect':['audit-*'],'complete':true | [y/N]
            --archived @archive --keep 0s | 'consumers':['mail'],'complete':true  | needs --force
            """)
    void shouldNotAskForATrimThatLacksForce(String arguments, String losses, String outcome) throws IOException {
        archiveThreeDays();
        state(LOG).on("/trim", 200, "{'start':0,'entries':3," + losses + "}");

        assertThat(box.onTerminal("n", ("trim " + arguments.replace("@", folder + "/")).split(" ")))
                .contains(outcome);
    }

    private StubNode state(UUID log) {
        return node.on("/cluster", 200, """
                {'role':'PRIMARY','url':'%s','mode':'READ_WRITE','logId':'%s','epoch':2,'start':0,'end':10,
                'committed':10,'secondaries':[]}""".formatted(node.url(), log));
    }

    /** Archives the first three entries, which are three, two and one day old. */
    private void archiveThreeDays() throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        backup.write(new Part(LOG, 0, 0, 1).encode().array());
        for (int offset = 0; offset < 3; offset++) {
            long timestamp =
                    System.currentTimeMillis() - Duration.ofDays(3 - offset).toMillis();
            backup.write(RecordFormat.encode(new Entry(offset, 1, timestamp, "", "m")));
        }
        CRC32C crc = new CRC32C();
        crc.update(backup.toByteArray());
        backup.write(Part.end(3, crc).array());
        Files.write(folder.resolve("backup"), backup.toByteArray());
        box.succeed("copy @backup @archive");
        long dayMs = Duration.ofDays(1).toMillis();
        Ages ages = Ages.NONE.seen(1).after(dayMs).seen(2).after(dayMs).seen(3).after(dayMs);
        node.on("/ages", 200, new AgeReading(LOG, ages, LOG, 0).text());
    }

    private Result run(String line) {
        return box.run(line, InputStream.nullInputStream());
    }

    private List<String> sent() {
        return node.requests.stream()
                .filter(request -> request.line().startsWith("POST"))
                .map(request -> request.body().replace('"', '\''))
                .toList();
    }
}
