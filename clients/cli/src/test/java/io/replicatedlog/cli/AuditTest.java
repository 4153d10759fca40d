package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.cli.FakeLog.Entry;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.log.RecordFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of {@code audit}. In command lines, {@code @} is the test's folder; results have neither it nor the URL. */
@Timeout(120)
@Tag("slow")
class AuditTest {

    private static final String SEAL = "seal @evidence --key @key";
    private static final String VERIFY = "verify @evidence --timeout 2";
    private static final String DIFFERS = "The log is not what was sealed";
    private static final String UNKNOWN = "Cannot tell";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final FakeLog log = new FakeLog();
    private boolean isTerminal;
    private String verifier;

    private record Result(int status, String out, String err) {}

    @BeforeEach
    void init() {
        verifier = succeed("init @evidence --key @key --origin example.com/log").strip();
        log.fillTo(20, "m");
    }

    @AfterEach
    void stop() {
        log.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "init @e",
                "init @e --key @k --origin a+b",
                "seal @evidence",
                SEAL + " --accept-replaced",
                SEAL + " --accept-replaced=-1",
                VERIFY + " --keep 30",
                VERIFY + " --sealed-within soon",
                VERIFY + " --difference-status 0",
                VERIFY + " --difference-status 256",
                VERIFY + " --url nonsense",
                VERIFY + " --backup @b --url http://127.0.0.1:1",
                "verify @evidence --timeout 0",
                "prove @evidence x",
                "check @a @b"
            })
    void shouldShowTheUsageForAWrongCommandLine(String line) {
        Result result = run(line);

        assertThat(result.err()).containsPattern("run: replicated-log audit.* --help");
        assertThat(result.status()).isEqualTo(2);
    }

    @Test
    void shouldSealVerifyProveAndCheckInAnyLocale() throws IOException {
        log.fillTo(1_234, "m");
        log.set(17, new Entry(1_000, "order-1", "paid"));
        Files.writeString(folder.resolve("message"), "paid");
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG"));
        try {
            assertThat(succeed(SEAL)).isEqualTo("sealed 1,234 new entries; 1,234 in all\n");
            assertThat(succeed(SEAL)).isEqualTo("sealed 0 new entries; 1,234 in all\n");
            log.fillTo(1_235, "m");
            assertThat(succeed(SEAL)).isEqualTo("sealed 1 new entry; 1,235 in all\n");
            log.fillTo(1_300, "m");

            assertThat(succeed(VERIFY))
                    .isEqualTo(
                            "evidence: 1,235 entries, signed by " + verifier.substring(0, 24)
                                    + "\nNODE: 65 entries are unsealed, since 1970-01-01T00:00:01.235Z\nNODE: 1,235 entries match\n");
            Files.writeString(folder.resolve("receipt"), succeed("prove @evidence 17"));
            assertThat(succeed("check @receipt @message --verifier " + verifier))
                    .isEqualTo(
                            "message was sealed as entry 17 in stream order-1, with the time 1970-01-01T00:00:01Z\n");
        } finally {
            Locale.setDefault(before);
        }
        assertFailure(run("check @receipt @receipt --verifier " + verifier), 1, "is not the message");
        assertFailure(run("check @message @message --verifier " + verifier), 1, "is not a receipt");
        assertFailure(run("prove @evidence 1235"), 1, "Entry 1235 is not sealed");
        assertFailure(run("prove @evidence 1235 --leaf"), 1, "Leaf 1235 is not sealed");
    }

    @Test
    void shouldNoticeAChangedARemovedAndAnAddedWriter() {
        IntStream.of(1, 2, 4, 5, 6).forEach(offset -> log.set(offset, new Entry(offset, "", "m", "orders")));
        succeed(SEAL);
        assertThat(succeed(VERIFY)).endsWith("NODE: 20 entries match\n").doesNotContain("writer");

        log.set(1, new Entry(1, "", "m", "mail"));
        log.set(2, new Entry(2, "", "m"));
        log.set(3, new Entry(3, "", "m3", "orders"));
        log.set(4, new Entry(4, "by=orders", "m"));
        Result result = run(VERIFY);

        assertFailure(result, 1, DIFFERS);
        assertThat(result.out())
                .contains(
                        "entry 1 is not what was sealed: another writer\n",
                        "entry 2 is not what was sealed: another writer\n",
                        "entry 3 is not what was sealed: another writer\n",
                        "entry 4 is not what was sealed: another stream, another writer\n",
                        "16 entries match; 4 differ");
    }

    @Test
    void shouldSealTheLongestWritersEncodedAndShowThemInReceipts() throws IOException {
        String stream = "s".repeat(200);
        String name = "<b> +%*~\u00fc" + "\u20ac".repeat(82);
        log.fillTo(256, "m");
        IntStream.range(0, 256).forEach(offset -> log.set(offset, new Entry(offset, stream, "paid", name)));
        succeed(SEAL);
        succeed(VERIFY);
        Files.writeString(folder.resolve("message"), "paid");
        Files.writeString(folder.resolve("receipt"), succeed("prove @evidence 17"));

        assertThat(Files.readString(folder.resolve("evidence/tile/entries/000"), ISO_8859_1))
                .contains(stream + " by=%3Cb%3E%20%2B%25%2A~%C3%BC" + "%E2%82%AC".repeat(82) + "\n");
        assertThat(succeed("check @receipt @message --verifier " + verifier)).endsWith(", written by " + name + "\n");
    }

    @Test
    void shouldCountTheWritersThatAnEarlierReleaseHasNotSealed() throws IOException {
        succeed(SEAL);
        log.fillTo(23, "m");
        Path ranges = folder.resolve("evidence/writers");
        String before = Files.readString(ranges);
        succeed(SEAL);
        Files.writeString(ranges, before); // an earlier release knows neither this file nor the writers
        IntStream.of(21, 22).forEach(offset -> log.set(offset, new Entry(offset, "", "m" + offset, "orders")));
        log.fillTo(25, "m");

        assertThat(succeed(SEAL)).startsWith("sealed 2 new entries");
        assertThat(succeed(VERIFY))
                .contains("NODE: 2 entries have writers that an earlier release did not seal", "25 entries match");
        Files.writeString(folder.resolve("message"), "m22");
        Files.writeString(folder.resolve("receipt"), succeed("prove @evidence 22"));
        assertThat(succeed("check @receipt @message --verifier " + verifier)).doesNotContain("written by");

        log.set(23, new Entry(23, "", "m23", "orders"));
        assertThat(run(VERIFY).out()).contains("entry 23 is not what was sealed: another writer");
        log.cutTo(23);
        succeed(SEAL + " --accept-replaced 23"); // repeats the leaf of entry 22
        assertThat(succeed(VERIFY)).contains("2 entries have writers");
    }

    @Test
    void shouldFailIfAnEntryWaitsTooLongForItsSeal() throws IOException {
        succeed(SEAL);
        assertThat(succeed(VERIFY + " --sealed-within 0s")).contains("NODE: 0 entries are unsealed\n");
        log.fillTo(30, "m");
        Instant time = Instant.now().minus(Duration.ofHours(2)).truncatedTo(ChronoUnit.MILLIS);
        log.set(20, new Entry(time.toEpochMilli(), "", "waits"));
        Files.write(folder.resolve("backup"), backup(0, 21));

        assertThat(succeed(VERIFY + " --sealed-within 3h"))
                .contains("NODE: 10 entries are unsealed, since " + time + "\n");
        assertFailure(run(VERIFY + " --sealed-within 1h"), 1, "Entries were not sealed within 1h");
        assertThat(succeed(VERIFY + " --backup @backup"))
                .contains("1 entry is unsealed, since 1970-01-01T00:00:00.020Z");
        assertFailure(run(VERIFY + " --backup @backup --sealed-within 9d"), 1, "not sealed within 9d");

        log.set(20, new Entry(time.plus(Duration.ofDays(1)).toEpochMilli(), "", "from the future"));
        assertFailure(run(VERIFY + " --sealed-within 3h"), 1, "not sealed within 3h");

        log.start = 30;
        assertFailure(run(VERIFY), 1, "Entries were trimmed");
        Result trimmed = run(VERIFY + " --keep 0s --sealed-within 3h");
        assertFailure(trimmed, 1, "not sealed within 3h");
        assertThat(trimmed.out()).contains("NODE: entries 20 to 29 were trimmed before any seal");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --last-checkpoint @elsewhere"})
    void shouldSignNoSecondHistoryAfterAnOldCheckpointIsPutBack(String option) throws IOException {
        Path checkpoint = folder.resolve("evidence/checkpoint");
        assertThat(run(SEAL + option).status()).isZero();
        byte[] old = Files.readAllBytes(checkpoint);
        log.fillTo(600, "m");
        succeed(SEAL + option);
        Files.write(checkpoint, old);
        log.set(25, new Entry(25, "", "other"));

        assertFailure(
                run(SEAL + option),
                1,
                "evidence/checkpoint is older than the last checkpoint of this key: it has 20 entries");

        Files.copy(option.isEmpty() ? lastCheckpoint() : folder.resolve("elsewhere"), checkpoint, REPLACE_EXISTING);
        assertThat(run(VERIFY).out()).contains("entry 25 is not what was sealed", "599 entries match");
    }

    @Test
    void shouldRefuseEvidenceWithAnotherHistoryOfTheSameKey() throws IOException {
        Path checkpoint = folder.resolve("evidence/checkpoint");
        byte[] empty = Files.readAllBytes(checkpoint);
        succeed(SEAL);
        Files.write(checkpoint, empty);
        log.set(3, new Entry(3, "", "other"));
        log.fillTo(300, "m");
        assertThat(run(SEAL + " --last-checkpoint @elsewhere").status()).isZero();

        assertFailure(run(SEAL), 1, "does not continue the last checkpoint of this key");
    }

    @Test
    void shouldSealWithAKeyThatHasNoLastCheckpointOrAnEarlierOne() throws IOException {
        succeed(SEAL);
        Path last = lastCheckpoint();
        byte[] earlier = Files.readAllBytes(last);
        Files.delete(last);
        log.fillTo(300, "m");

        Result first = run(SEAL);

        assertThat(first.status()).isZero();
        assertThat(first.err())
                .startsWith("No last checkpoint of this key was found; trusting evidence with 20")
                .hasLineCount(1);
        Files.write(last, earlier);
        succeed(SEAL);
        assertThat(last).hasSameBinaryContentAs(folder.resolve("evidence/checkpoint"));
    }

    /** Root can write to every directory, so the draft of the copy is in the way. */
    @Test
    void shouldSealAndWarnOnceIfTheLastCheckpointCannotBeWritten() throws IOException {
        Path last = lastCheckpoint();
        Files.delete(last);
        Files.createDirectory(Path.of(last + ".new"));

        Result result = run(SEAL);

        assertThat(result.status()).isZero();
        assertThat(result.out()).isEqualTo("sealed 20 new entries; 20 in all\n");
        assertThat(result.err())
                .startsWith("Cannot keep the last checkpoint")
                .contains("--last-checkpoint")
                .hasLineCount(1);
    }

    @Test
    void shouldSealWithANewKeyUnderAnOldName() throws IOException {
        succeed(SEAL);
        Files.delete(folder.resolve("key"));

        succeed("init @other --key @key");

        assertThat(succeed("seal @other --key @key")).startsWith("sealed 20 new entries");
    }

    private Path lastCheckpoint() {
        return folder.resolve("key." + verifier.split("\\+")[1] + ".checkpoint");
    }

    @Test
    void shouldFailAFollowingSealWhoseReaderIsGone() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        OutputStream head = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                if (toString(UTF_8).lines().count() > 1) {
                    throw new IOException("Broken pipe");
                }
                log.fillTo(21, "m");
            }
        };

        assertThat(run(SEAL + " --follow", head, err)).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("Broken pipe", "21 in all").hasLineCount(1);
    }

    @Test
    void shouldKeepThePrivateKeyToItsOwner() throws IOException {
        Path file = folder.resolve("key");
        String key = Files.readString(file).strip();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        assertThat(Stream.of(
                        "seal @evidence --key " + key,
                        "init @other --key " + key,
                        VERIFY + " --verifier @key",
                        VERIFY + " --verifier " + key,
                        VERIFY + " --backup @key",
                        "check @key @key --verifier " + verifier))
                .allSatisfy(line -> {
                    Result result = run(line);
                    assertThat(result.status()).isNotZero();
                    assertThat(result.out() + result.err()).doesNotContain(key.substring(key.length() - 20));
                });
        assertFailure(run("init @other --key @key"), 1, "key exists");
        assertFailure(run("init @other --key @other/key"), 1, "Keep the private key outside");
        assertFailure(run("init @evidence --key @new"), 1, "is not an empty directory");
        assertThat(folder.resolve("new")).doesNotExist();
        assertThat(file).hasContent(key);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertFailure(run(SEAL), 1, "chmod 600");
    }

    @Test
    void shouldRefuseWrongKeys() throws IOException {
        String other =
                succeed("init @other --key @other-key --origin example.com/log").strip();
        succeed(SEAL);
        Files.writeString(folder.resolve("receipt"), succeed("prove @evidence 0"));
        String check = "check @receipt @receipt --verifier ";

        assertFailure(run("seal @evidence --key @other-key"), 1, "other-key is not the key of this evidence");
        assertFailure(run("seal @evidence --key @evidence/verifier"), 1, "is not a private key");
        assertFailure(run(VERIFY + " --verifier @other/verifier"), 1, "checkpoint is not signed with the key");
        assertFailure(run(check + other), 1, "receipt is not signed with the key");
        assertFailure(run(check + verifier.substring(0, 50)), 1, "is cut off");
        assertFailure(run(check + "x" + verifier), 1, "its id does not match");
        assertFailure(run(check + "@none"), 1, "neither a file nor");

        Files.writeString(folder.resolve("evidence/verifier"), other);
        assertFailure(run("seal @evidence --key @other-key"), 1, "checkpoint is not signed with the key");
        succeed(VERIFY + " --verifier " + verifier);
    }

    @ParameterizedTest
    @ValueSource(strings = {"checkpoint", "tile/0/000.p/20", "tile/entries/000.p/20"})
    void shouldNameDamagedEvidenceAndSignNothing(String name) throws IOException {
        succeed(SEAL);
        log.fillTo(30, "m");
        Path file = folder.resolve("evidence").resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[17] ^= 1;
        Files.write(file, bytes);
        byte[] checkpoint = Files.readAllBytes(folder.resolve("evidence/checkpoint"));

        for (String line : List.of(SEAL, VERIFY, "prove @evidence 3")) {
            assertFailure(
                    run(line), 1, "evidence/" + name + (name.equals("checkpoint") ? " was changed" : " is damaged"));
        }
        assertThat(folder.resolve("evidence/checkpoint")).hasBinaryContent(checkpoint);
    }

    @Test
    @Tag("exhaustive")
    void shouldVerifyEachNodeByItself() {
        succeed(SEAL);
        try (FakeLog forged = new FakeLog();
                FakeLog behind = new FakeLog()) {
            forged.fillTo(20, "m");
            forged.set(3, new Entry(3, "", "other"));
            forged.set(19, new Entry(0, "s", "m19"));
            behind.fillTo(15, "m");
            behind.hasMajority = false;

            Result unknown = run(VERIFY + " --url " + behind.url() + "," + log.url());
            Result differs = run(VERIFY + " --url " + log.url() + "," + forged.url() + "," + behind.url());

            assertFailure(unknown, 3, UNKNOWN);
            assertThat(unknown.out())
                    .contains(
                            behind.url() + ": cannot tell: the node is behind, at offset 15 of 20",
                            behind.url()
                                    + ": 15 entries match\nNODE: 0 entries are unsealed\nNODE: 20 entries match\n");
            assertFailure(differs, 1, DIFFERS);
            assertThat(differs.out().replace(forged.url(), "FORGED")).contains("""
                    NODE: 20 entries match
                    FORGED: entry 3 is not what was sealed: another message
                    FORGED: entry 19 is not what was sealed: another time, another stream
                    FORGED: 0 entries are unsealed
                    FORGED: 18 entries match; 2 differ
                    """);
        }
    }

    @Test
    void shouldFindADifferenceBeforeAndAfterANodeThatAnswersNonsense() {
        succeed(SEAL);
        log.set(3, new Entry(3, "", "other"));
        try (FakeLog liar = new FakeLog()) {
            liar.fillTo(20, "m");
            liar.start = -2;

            for (String urls : List.of(liar.url() + "," + log.url(), log.url() + "," + liar.url())) {
                Result result = run(VERIFY + " --url " + urls);

                assertFailure(result, 1, DIFFERS);
                assertThat(result.out())
                        .contains(liar.url() + ": cannot tell: ", "NODE: entry 3 is not what was sealed");
            }
        }
    }

    @Test
    void shouldKeepAFindingThatItCannotPrint() {
        succeed(SEAL);
        log.set(3, new Entry(3, "", "other"));
        OutputStream failing = new ByteArrayOutputStream() {
            @Override
            public void write(byte[] bytes, int from, int length) {
                super.write(bytes, from, length);
                if (toString(UTF_8).contains("entry 3")) {
                    throw new IllegalStateException("No more output");
                }
            }
        };

        assertThat(run(VERIFY, failing, new ByteArrayOutputStream())).isEqualTo(1);
    }

    @Test
    void shouldNameTenDifferencesAndKeepItsVerdictIfNoOneReadsThem() {
        succeed(SEAL);
        IntStream.range(0, 15).forEach(offset -> log.set(offset, new Entry(offset, "", "other")));
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException("Broken pipe");
            }
        };

        assertThat(run(VERIFY).out()).hasLineCount(13).endsWith("5 entries match; 15 differ\n");
        assertThat(run(VERIFY, closed, new ByteArrayOutputStream())).isEqualTo(1);
    }

    @Test
    void shouldExitWithThreeWheneverItCannotTell() {
        assertUnknown("no sealed entry is left to check");
        succeed(SEAL);
        assertFailure(run("verify @nowhere"), 3, "nowhere has no evidence");
        assertFailure(run(VERIFY + " --token-file @none"), 3, "No such file");
        assertFailure(run(VERIFY + " --backup @none"), 3, UNKNOWN);
        assertFailure(run(VERIFY + " --backup @evidence/checkpoint"), 3, UNKNOWN);

        log.forgery = page -> page.replace("'offset':7,", "'offset':6,");
        assertUnknown("sent entry 6 in place of 7");
        log.forgery = page -> page.replaceFirst("\\[.*]", "[]");
        assertUnknown("no longer shows entry 0");
        log.start = 20;
        assertUnknown("no sealed entry is left to check");
        log.close();
        assertUnknown("Timed out");
    }

    private void assertUnknown(String cause) {
        Result result = run(VERIFY + " --keep 0s");
        assertFailure(result, 3, UNKNOWN);
        assertThat(result.out()).contains("NODE: cannot tell: ", cause);
    }

    @Test
    void shouldListTrimmedEntriesAndFindThoseThatAreTooYoung() {
        log.set(6, new Entry(System.currentTimeMillis() - Duration.ofHours(25).toMillis(), "", "young"));
        succeed(SEAL);
        log.start = 5;
        assertThat(succeed(VERIFY + " --keep 2d"))
                .endsWith(
                        "NODE: entries 0 to 4 were trimmed; not checked\nNODE: 0 entries are unsealed\nNODE: 15 entries match\n");

        log.beforePage = from -> log.start = 9;
        assertThat(succeed(VERIFY + " --keep 1d"))
                .endsWith(
                        "NODE: entries 5 to 8 were trimmed; not checked\nNODE: 0 entries are unsealed\nNODE: 11 entries match\n");

        Result early = run(VERIFY + " --keep 26h");
        assertFailure(early, 1, "Entries were trimmed that are younger than 26h");
        assertThat(early.out()).contains("NODE: entry 6 was trimmed too early");

        assertFailure(run(VERIFY), 1, "Entries were trimmed. To allow that from an age on, pass --keep");
        Result unclear = run(VERIFY + " --keep 6m");
        assertThat(unclear.err()).contains("m means minutes");
        assertThat(unclear.status()).isEqualTo(2);
    }

    @Test
    void shouldStopAtAGapUntilItIsAcceptedAndShowItForEver() throws IOException {
        log.start = 2;
        assertFailure(run(SEAL), 1, "entries 0 to 1 were trimmed before any seal");
        succeed(SEAL + " --accept-gap");
        log.fillTo(30, "m");
        log.start = 30;
        assertThat(run(SEAL + " --accept-gap").err()).contains("the next seal needs --accept-gap too");
        log.fillTo(40, "m");
        assertFailure(run(SEAL), 1, "entries 20 to 29 were trimmed before any seal");

        assertThat(succeed(SEAL + " --accept-gap"))
                .isEqualTo("accepted gap: entries 20 to 29 were never sealed\nsealed 10 new entries; 28 in all\n");

        assertThat(succeed("prove @evidence 31")).contains("\nindex 19\n");
        assertFailure(run("prove @evidence 25"), 1, "Entry 25 is not sealed");
        Files.writeString(folder.resolve("evidence/runs"), "leaf 0 offset 12\n");
        assertThat(succeed(VERIFY + " --keep 0s")).endsWith("""
                evidence: accepted gap: entries 0 to 1 were never sealed
                evidence: accepted gap: entries 20 to 29 were never sealed
                NODE: entries 0 to 29 were trimmed; not checked
                NODE: 0 entries are unsealed
                NODE: 10 entries match
                """);
    }

    @Test
    void shouldReportEntriesInsideAnAcceptedGap() throws IOException {
        log.start = 5;
        succeed(SEAL + " --accept-gap");
        log.start = 2;
        Files.write(folder.resolve("old"), backup(2, 20));
        String unsealed = "3 entries are in an accepted gap and not sealed, from offset 2 on\n";

        assertUnknown(unsealed + "NODE: 15 entries match\n");
        assertThat(succeed(VERIFY + " --backup @old")).endsWith("old: " + unsealed + "old: 15 entries match\n");

        succeed(SEAL + " --accept-replaced 2");
        assertThat(succeed(VERIFY)).endsWith("NODE: 18 entries match\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 19})
    void shouldNotBelieveATrimOfOneEntryAfterOthers(int hidden) {
        succeed(SEAL);
        hide(hidden);

        assertUnknown("called the entries below " + (hidden + 1) + " trimmed, but its log now starts at offset 0");
    }

    @Test
    void shouldNotBelieveAStartThatThePagesDeny() {
        succeed(SEAL);
        log.forgery = page -> page.contains("[]") ? page.replace("'start':0", "'start':5") : page;

        assertUnknown("called the entries below 5 trimmed");
    }

    @Test
    void shouldAcceptNoGapThatTheNextPageDenies() {
        hide(10);

        Result result = run(SEAL + " --accept-gap");

        assertFailure(result, 1, "called the entries below 11 trimmed");
        assertThat(result.out()).isEmpty();
        assertFailure(run("prove @evidence 11"), 1, "Entry 11 is not sealed");
    }

    /** The node calls one entry trimmed, and shows all others. */
    private void hide(int offset) {
        log.pageEntries = 1;
        log.beforePage = from -> log.start = from == offset ? offset + 1 : 0;
        log.forgery = page -> page.replaceFirst("'start':\\d+", "'start':0");
    }

    @Test
    void shouldNotTrustABackupThatIsSwappedWhileItIsRead() throws IOException {
        succeed(SEAL);
        Path file = Files.write(folder.resolve("backup"), backup(2, 20));
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            /** The line about the trimmed entries comes between the two passes. */
            @Override
            public void flush() throws IOException {
                if (toString(UTF_8).endsWith("not checked\n")) {
                    Files.write(file, backup(2, 10));
                }
            }
        };

        assertThat(run(VERIFY + " --keep 0s --backup @backup", out, new ByteArrayOutputStream()))
                .isEqualTo(3);
        assertThat(shortened(out)).contains("backup: cannot tell: the backup changed while it was read");
    }

    /** A backup of one part, with the entries that the log has at first. */
    private static byte[] backup(int start, int end) {
        ByteBuffer part = ByteBuffer.allocate(4_096).putInt(0x89524C43);
        putChecksum(part.putLong(0).putLong(1).putLong(start).putLong(1));
        for (int offset = start; offset < end; offset++) {
            part.put(RecordFormat.encode(new io.replicatedlog.log.Entry(offset, 1, offset, "", "m" + offset)));
        }
        putChecksum(part.putInt(0x89524C45).putLong(end));
        return Arrays.copyOf(part.array(), part.position());
    }

    private static void putChecksum(ByteBuffer part) {
        CRC32C crc = new CRC32C();
        crc.update(part.array(), 0, part.position());
        part.putInt((int) crc.getValue());
    }

    @Test
    void shouldSignWhatItHasReadWhenATrimOvertakesIt() {
        log.pageEntries = 5;
        log.beforePage = from -> log.start = from < 10 ? 0 : 11;

        assertFailure(run(SEAL), 1, "entry 10 was trimmed before any seal");
        assertThat(succeed(SEAL + " --accept-gap"))
                .isEqualTo("accepted gap: entry 10 was never sealed\nsealed 9 new entries; 19 in all\n");
    }

    @Test
    void shouldSealNothingOfALogThatReplacesTheOneThatItReads() {
        log.pageEntries = 5;
        log.beforePage = from -> log.id = from < 10 ? log.id : "second";

        assertFailure(run(SEAL), 1, "Another log");
        assertFailure(run(SEAL), 1, "it has another id, second. The evidence is of log ");
        assertThat(succeed(VERIFY)).endsWith("NODE: 10 entries match\n");
        assertThat(succeed(SEAL + " --accept-replaced 10")).isEqualTo("sealed 10 new entries; 20 in all\n");
        assertThat(succeed(SEAL)).startsWith("sealed 0 ");
    }

    @Test
    void shouldSealAReplacedLogAgainOnlyFromTheAcceptedOffset() throws IOException {
        succeed(SEAL);
        log.cutTo(15);
        log.fillTo(25, "new");
        log.set(2, new Entry(2, "", "smuggled"));
        assertFailure(run(SEAL + " --accept-gap"), 1, "The log was replaced: entry 19 is not what was sealed");
        assertFailure(run(SEAL + " --accept-replaced 21"), 1, "too high: the sealed entries end at offset 20");
        assertFailure(run(SEAL + " --accept-replaced 16"), 1, "too high: entry 15 is not what was sealed");

        assertThat(succeed(SEAL + " --accept-replaced 15")).isEqualTo("sealed 10 new entries; 30 in all\n");
        assertFailure(run(SEAL + " --accept-replaced 15"), 1, "--accept-replaced 15 has nothing to accept");

        assertThat(run(VERIFY).out()).endsWith("""
                evidence: accepted replacement: entries 15 to 19 were superseded at leaf 20
                NODE: entry 2 is not what was sealed: another message
                NODE: 0 entries are unsealed
                NODE: 24 entries match; 1 differs
                """);
        for (Map.Entry<String, String> proof :
                Map.of("17", "new17", "17 --leaf", "m17").entrySet()) {
            Files.writeString(folder.resolve("receipt"), succeed("prove @evidence " + proof.getKey()));
            Files.writeString(folder.resolve("message"), proof.getValue());
            assertThat(succeed("check @receipt @message --verifier " + verifier))
                    .contains("as entry 17,");
        }
    }

    @Test
    void shouldRecordAShortenedLogThatHasNoNewEntry() {
        succeed(SEAL);
        log.cutTo(15);
        Result shortened = run(VERIFY);
        assertFailure(shortened, 1, DIFFERS);
        assertThat(shortened.out()).contains("shorter than what was sealed: entries 15 to 19 were removed");
        assertFailure(run(SEAL), 1, "The log was replaced: the log ends at offset 15");

        assertThat(succeed(SEAL + " --accept-replaced 15")).isEqualTo("sealed 1 new entry; 21 in all\n");

        assertThat(succeed(VERIFY)).endsWith("NODE: 15 entries match\n");
        log.cutTo(0);
        assertFailure(run(SEAL + " --accept-replaced 0"), 1, "The new log is empty");
    }

    @Test
    void shouldSignNoOtherEntryBelowTheAcceptedOffset() {
        succeed(SEAL);
        log.cutTo(15);
        AtomicInteger reads = new AtomicInteger();
        log.forgery =
                page -> page.contains("m14") && reads.incrementAndGet() > 1 ? page.replace("m14", "forged") : page;

        succeed(SEAL + " --accept-replaced 15");

        log.set(14, new Entry(14, "", "forged"));
        assertThat(run(VERIFY).out()).contains("NODE: entry 14 is not what was sealed: another message");
    }

    @Test
    void shouldAcceptAReplacementThatOnlyTheEntryAtItsOffsetShows() {
        succeed(SEAL);
        log.set(7, new Entry(7, "", "other"));
        assertFailure(run(SEAL + " --accept-replaced 6"), 1, "has nothing to accept");
        assertFailure(run(SEAL + " --accept-replaced 8"), 1, "too high: entry 7 is not what was sealed");
        assertFailure(run(SEAL + " --accept-replaced 20"), 1, "has nothing to accept");

        assertThat(succeed(SEAL + " --accept-replaced 7")).isEqualTo("sealed 13 new entries; 33 in all\n");

        assertThat(succeed(VERIFY)).contains("entries 7 to 19 were superseded", "NODE: 20 entries match");
    }

    @Test
    void shouldKeepTheOldIdUntilTheReplacementIsSealed() {
        succeed(SEAL);
        log.id = "second";
        log.forgery = page -> page.replace("'offset':8,", "'offset':9,");
        assertFailure(run(SEAL + " --accept-replaced 7"), 1, "sent entry 9 in place of 8");
        log.forgery = page -> page;
        log.beforePage = from -> log.start = from == 7 ? 20 : 0;
        assertFailure(run(SEAL + " --accept-replaced 7 --accept-gap"), 1, "The new log has no entry to seal");
        log.beforePage = from -> {};
        log.start = 0;
        assertFailure(run(SEAL), 1, "it has another id, second");

        assertThat(succeed(SEAL + " --accept-replaced 7")).isEqualTo("sealed 13 new entries; 33 in all\n");

        assertThat(succeed(SEAL)).startsWith("sealed 0 ");
    }

    @Test
    void shouldSealNoNameThatWouldBreakALeaf() {
        log.set(4, new Entry(4, "a\\n5 5", "m"));

        assertFailure(run(SEAL), 1, "Entry 4 has an invalid name of a stream");
    }

    @Test
    @Tag("exhaustive")
    void shouldSignWhileALongSealRunsAndShowItsProgressOnATerminal() {
        log.fillTo(10_600, "m");
        log.pageEntries = 200;
        List<String> proofs = new CopyOnWriteArrayList<>();
        log.beforePage = from -> {
            if (from > 10_200) {
                proofs.add(run("prove @evidence 9000").out());
            }
        };
        isTerminal = true;

        assertThat(run(SEAL).err()).startsWith("Sealing: 0 of 10,600 entries\n");

        assertThat(proofs).first().asString().contains("example.com/log\n9900\n");
        log.beforePage = from -> {};
        log.pageEntries = 10_000;
        assertThat(run(VERIFY).err()).contains("Checking evidence: 0 of 10,600", "Verifying NODE: 0 of 10,600");
        isTerminal = false;
        succeed(VERIFY);
    }

    @Test
    @Tag("exhaustive")
    void shouldFollowThroughAnOutageAndAcceptOnlyTheFirstGap() {
        log.start = 1;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        CompletableFuture<Integer> follower = CompletableFuture.supplyAsync(
                () -> run(SEAL + " --follow --accept-gap --timeout 3", out, err), Thread.ofPlatform()::start);
        await().atMost(PATIENCE).until(() -> out.toString(UTF_8).contains("19 in all"));

        log.hasMajority = false;
        await().atMost(PATIENCE).until(() -> err.toString(UTF_8).contains("No majority"));
        log.fillTo(25, "m");
        log.hasMajority = true;
        await().atMost(PATIENCE).until(() -> out.toString(UTF_8).contains("sealed 5 new entries; 24 in all"));
        synchronized (log) {
            log.fillTo(30, "m");
            log.start = 27;
        }

        assertThat(follower).succeedsWithin(PATIENCE).isEqualTo(1);
        assertThat(err.toString(UTF_8)).startsWith("Waiting: ").contains("entries 25 to 26 were trimmed");
    }

    private static void assertFailure(Result result, int status, String cause) {
        assertThat(result.err()).startsWith("replicated-log: ").contains(cause).hasLineCount(1);
        assertThat(result.status()).isEqualTo(status);
    }

    private String succeed(String line) {
        Result result = run(line);
        assertThat(result).isEqualTo(new Result(0, result.out(), ""));
        return result.out();
    }

    private Result run(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = run(line, out, err);
        return new Result(status, shortened(out), shortened(err));
    }

    private String shortened(ByteArrayOutputStream text) {
        return text.toString(UTF_8).replace(folder + "/", "").replace(log.url() + ":", "NODE:");
    }

    private int run(String line, OutputStream out, OutputStream err) {
        Map<String, String> environment = Map.of("REPLICATEDLOG_URL", log.url());
        return Program.run(
                new Shell(InputStream.nullInputStream(), out, err, environment, any -> isTerminal),
                Stream.of(("audit " + line).split(" "))
                        .map(word -> word.replace("@", folder + "/"))
                        .toArray(String[]::new));
    }
}
