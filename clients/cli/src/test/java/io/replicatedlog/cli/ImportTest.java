package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.age.Ages;
import io.replicatedlog.age.AgesFile;
import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.identity.CheckedText;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The command {@code import}. Lines have single quotes in place of double ones. */
@Timeout(120)
@Tag("slow")
class ImportTest {

    private static final String FIRST =
            "{'timestamp':'2020-01-01T00:00:00Z','stream':'order-1','message':'caf\u00e9'}\n";
    private static final String CLEAN = FIRST + """
            {'timestamp':1577836800000,'data':{ 'n': 1.50, 'text': 'a\\n\\u001f' },'by':'shop','stream':null}
            {'offset':7,'epoch':3,'timestamp':1609459200000,'message':'','stream':'order-1'}
            """;
    private static final List<String> ENTRIES = List.of(
            "{'offset':0,'timestamp':1577836800000,'message':'caf\u00e9','stream':'order-1'}",
            "{'offset':1,'timestamp':1577836800000,'message':'{\\'n\\':1.50,\\'text\\':\\'a\\\\n\\\\u001F\\'}','by':'shop'}",
            "{'offset':2,'timestamp':1609459200000,'message':'','stream':'order-1'}");

    @TempDir
    private Path folder;

    private Sandbox box;

    @BeforeEach
    void start() {
        box = new Sandbox(folder);
    }

    @AfterEach
    void stop() {
        box.close();
    }

    static Stream<String> spellings() {
        return Stream.of(
                CLEAN,
                CLEAN.replace("\n", "\r\n"),
                "\n" + CLEAN.replace("\n", "\n \r\n\n"),
                CLEAN.strip(),
                "\uFEFF" + CLEAN.replace("\n", "\n\uFEFF"));
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void shouldKeepTimesStreamsAndWriters(String input) {
        Result result = run(input);

        assertThat(result.err()).isEmpty();
        assertThat(result.out())
                .endsWith("data now has 3 entries, from 2020-01-01T00:00:00Z to 2021-01-01T00:00:00Z\n");
        assertThat(entries()).isEqualTo(ENTRIES);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            '2020-01-01T01:00:00.123456+01:00'
            '2020-01-01 01:00:00.123+01'
            '2020-01-01 05:30:00.123 +0530'
            '2020-01-01t00:00:00.123z'
            '1577836800123'
            1577836800123.456
            """)
    void shouldReadTimesAsDatabasesWriteThem(String time) {
        assertThat(run("{'message':'m','timestamp':" + time + "}").out()).contains("from 2020-01-01T00:00:00.123Z");
    }

    @Test
    void shouldReadShortTimes() {
        assertThat(
                        run("{'message':'m','timestamp':'2020-01-01T00:00-01:00'}\n{'message':'m','timestamp':'2020-01-01T01:00:00.5Z'}")
                                .out())
                .contains("from 2020-01-01T01:00:00Z to 2020-01-01T01:00:00.500Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'timestamp':'2019-12-31T23:59:59.999Z','message':'m'}      | is before that of line 1
            {'timestamp':'2999-01-01T00:00:00Z','message':'m'}          | is in the future
            {'timestamp':1609459200000000,'message':'m'}                | is in the future
            {'timestamp':1609459200,'message':'m'}                      | multiply seconds by 1000
            {'timestamp':'2021-01-01T00:00:00','message':'m'}           | has no zone
            {'timestamp':'2021-02-30T00:00:00Z','message':'m'}          | is neither
            {'timestamp':'01/02/2021','message':'m'}                    | is neither
            {'timestamp':null,'message':'m'}                            | is neither
            {'timestamp':'1969-01-01T00:00:00Z','message':'m'}          | is before 1970
            {'message':'m'}                                             | has no "timestamp"
            {'timestamp':1609459200000}                                 | has no "message"
            {'timestamp':1609459200000,'message':{}}                    | any other value as "data"
            {'timestamp':1609459200000,'message':'m','data':1}          | more than one
            {'timestamp':1609459200000,'message':'\\ud800'}             | unpaired surrogate
            {'timestamp':1609459200000,'message':'123456789'}           | longer than 8 bytes
            {'timestamp':1609459200000,'message':'m','stream':'a b'}    | Its stream is "a b"
            {'timestamp':1609459200000,'message':'m','type':'paid'}     | unknown field "type"
            {'timestamp':1609459200000,'message':'m'}{}                 | not one JSON object
            {'timestamp':1609459200000,'message':'m'                    | not one JSON object
            'm'                                                         | not one JSON object
            """)
    void shouldNameABadLineAndLeaveNoLog(String line, String cause) {
        Result result = box.run("import - @data --max-line-bytes 8", in(utf8(FIRST + "\n" + line + "\n" + FIRST)));

        assertThat(result.err())
                .startsWith("replicated-log: Line 3: ")
                .contains(cause)
                .hasLineCount(1);
        assertThat(result.status()).isEqualTo(1);
        assertThat(files()).isEmpty();
        assertThat(run(CLEAN).status()).isZero();
    }

    @Test
    void shouldNameAnotherEncoding() {
        String text = CLEAN.replace('\'', '"').replace("order-1", "o");

        assertThat(run(text.getBytes(UTF_16)).err()).contains("Line 1 is not valid UTF-8");
        assertThat(run(text.getBytes(ISO_8859_1)).err()).contains("Line 1 is not valid UTF-8");
        assertThat(run(text.replace('\u00e9', 'e').getBytes(UTF_16LE)).err()).contains("Line 1", "UTF-16");
    }

    @Test
    void shouldLeaveOutWhatRefersToTheOldLog() {
        Result result = run(Stream.of("log:rules", "log:trims", "log:erasures", "consumer:a", "failed:a")
                        .map(stream -> FIRST.replace("order-1", stream))
                        .collect(Collectors.joining())
                + "{'timestamp':1577836800000,'message':'','erased':true}\n" + CLEAN);

        assertThat(result.err())
                .contains("log:rules, from line 1 on", "trims, from line 2 on", "consumers, from line 4");
        assertThat(entries()).isEqualTo(ENTRIES);
    }

    /** The events are years old, but no clock can confirm more than the time up to the newest one. */
    @Test
    void shouldCountAgesUpToTheNewestEvent() throws IOException {
        long count = 100_000;
        long stepMs = 60_000;
        run(LongStream.range(0, count)
                .mapToObj(n -> "{'timestamp':" + (1_577_836_800_000L + n * stepMs) + ",'message':'m'}\n")
                .collect(Collectors.joining()));

        byte[] stored = Files.readAllBytes(folder.resolve("data").resolve(AgesFile.NAME));
        Ages ages = AgesFile.parse(CheckedText.decode(stored).orElseThrow()).ages();
        for (long offset = 0; offset < count; offset++) {
            long ageMs = (count - 1 - offset) * stepMs;
            assertThat(ages.ageMs(offset)).isBetween(ageMs - ageMs / Ages.RESOLUTION, ageMs);
        }
        assertThat(ages.marks()).hasSizeLessThan(10_000);
    }

    @Test
    void shouldWarnIfTheNodeWillTrimAtOnce() throws IOException {
        box.init();
        Files.writeString(
                folder.resolve("prod/n1/node.env"), "REPLICATEDLOG_RETENTION=30d\n", StandardOpenOption.APPEND);

        assertThat(box.run("import - --config @prod/n1", in(utf8(CLEAN))).err())
                .contains("REPLICATEDLOG_RETENTION=30d, the node will trim the oldest 2 entries");
    }

    /** Ctrl-C ends the writer of the pipe too, so the input looks complete. */
    @Test
    void shouldLeaveNoLogAfterASignal() throws Exception {
        Process process = startImport();

        Sandbox.signal("INT", process);
        process.getOutputStream().close();

        assertThat(box.finish(process).err()).contains("Stopped by a signal; nothing was imported");
        assertThat(files()).isEmpty();
    }

    @Test
    void shouldLeaveADirectoryThatNoNodeAcceptsAfterAKill() throws Exception {
        startImport().destroyForcibly().waitFor();

        try (Disk disk = new DirectoryDisk(folder.resolve("data"))) {
            assertThatThrownBy(() -> IdentityFile.read(disk, !SegmentedLog.hasEntries(disk)))
                    .hasMessageContaining("is missing, but the log has entries");
        }
    }

    @Test
    void shouldBeNamedByAnAppendThatWouldDropATime() {
        Result result = box.run("append --json", in(utf8(FIRST)));

        assertThat(result.err()).contains("ine 1", "replicated-log import");
        assertThat(result.status()).isEqualTo(1);
        assertThat(box.node.appended()).isEmpty();
    }

    /** Returns once the first line is stored, and the command waits for the next. */
    private Process startImport() throws IOException {
        Process process = box.start("", "import - data");
        process.getOutputStream().write(utf8(FIRST));
        process.getOutputStream().flush();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> files().stream().anyMatch(file -> file.getName().endsWith(".log") && file.length() > 0));
        return process;
    }

    private List<File> files() {
        return Stream.ofNullable(folder.resolve("data").toFile().listFiles())
                .flatMap(Stream::of)
                .filter(file -> !DirectoryDisk.isLock(file.getName()))
                .toList();
    }

    private List<String> entries() {
        box.succeed("salvage @data @backup");
        return box.succeed("read --backup @backup --json")
                .replace('"', '\'')
                .replaceAll("'epoch':\\d+,", "")
                .lines()
                .toList();
    }

    private Result run(String input) {
        return run(utf8(input));
    }

    private Result run(byte[] input) {
        return box.run("import - @data", in(input));
    }

    private static ByteArrayInputStream in(byte[] input) {
        return new ByteArrayInputStream(input);
    }

    private static byte[] utf8(String lines) {
        return lines.replace('\'', '"').getBytes(UTF_8);
    }
}
