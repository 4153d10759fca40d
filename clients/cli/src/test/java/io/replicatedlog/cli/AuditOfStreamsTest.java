package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.FakeLog.Entry;
import io.replicatedlog.cli.Sandbox.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Evidence of chosen streams. Of the first 900 entries, every third is in audit-1, and every ninth but one in ledger. Times are offsets. */
@Timeout(60)
@Tag("slow")
class AuditOfStreamsTest {

    private static final String INIT = "audit init @evidence --key @key --streams audit-*,ledger,audit-1";
    private static final String SEAL = "audit seal @evidence --key @key";
    private static final String TRAIL = "'streams':'audit-*','before':4";

    @TempDir
    private Path folder;

    private Sandbox box;
    private FakeLog log;

    @BeforeEach
    void fill() {
        box = new Sandbox(folder);
        log = box.log;
        box.url = log.url();
        log.fillTo(900, "m");
        for (int offset = 0; offset < 900; offset++) {
            log.set(
                    offset,
                    new Entry(
                            offset,
                            offset % 3 == 0 ? "audit-1" : offset % 9 == 1 ? "ledger" : "customer-1",
                            "m" + offset));
        }
        log.pageEntries = 70;
    }

    @AfterEach
    void close() {
        box.close();
    }

    private void seal() {
        box.succeed(INIT);
        assertThat(box.succeed(SEAL)).isEqualTo("sealed 400 new entries; 400 in all\n");
    }

    private String run(int status, String line) {
        Result result = box.run(line + " --timeout 2", InputStream.nullInputStream());
        assertThat(result.status()).as(result.toString()).isEqualTo(status);
        return result.out() + result.err();
    }

    private String verify(int status, String options) {
        return run(status, ("audit verify @evidence " + options).strip());
    }

    @Test
    void shouldNeitherReadNorKeepOtherStreams() throws IOException {
        seal();
        log.erase("'streams':'customer-1','before':900", 2);
        log.erase("'offset':5", 5);
        log.set(8, new Entry(8, "customer-1", "changed"));
        assertThat(verify(0, "")).contains("0 entries and 1 erasure are unsealed");
        box.succeed(SEAL);

        assertThat(verify(0, "--keep 1s --sealed-within 1s"))
                .contains("400 entries of audit-*,ledger and 1 erasure, signed", "400 entries and 1 erasure match")
                .doesNotContain(": erasure");
        assertThat(log.asked).containsOnly("audit-*", "ledger", "log:erasures");
        assertThat(Files.readString(folder.resolve("evidence/tile/entries/001.p/145"), ISO_8859_1))
                .contains("erases=#5")
                .doesNotContain("customer");
    }

    @Test
    void shouldNameAChangedAMissingAndAnAddedEntry() {
        seal();
        log.set(3, new Entry(3, "audit-1", "changed"));
        log.set(4, new Entry(4, "audit-2", "added"));
        log.set(10, new Entry(10, "customer-1", "m10"));
        log.set(897, new Entry(897, "customer-1", "m897"));
        log.blank(12);

        assertThat(verify(1, ""))
                .contains(
                        "entry 3 is not what was sealed: another message",
                        "entry 4 is in audit-2, and was not there",
                        "entry 10 was sealed in ledger, and is missing",
                        "entry 897 was sealed in audit-1, and is missing",
                        "entry 12 is blank",
                        "396 entries match; 5 differ");
        assertThat(verify(1, "--streams ledger")).contains("99 entries match; 1 differs");
        assertThat(run(1, SEAL)).contains("entry 897 is not what was sealed");
        verify(2, "--streams customer-1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFailForAnEarlyErasureAlsoOnceTheEntriesAreOld(boolean isOfWholeLog) {
        String streams = isOfWholeLog ? " --streams audit-*" : "";
        box.succeed(isOfWholeLog ? "audit init @evidence --key @key" : INIT);
        box.succeed(SEAL);
        log.erase(TRAIL, 0, 3);
        assertThat(verify(1, "--keep 1s" + streams))
                .as("before the seal")
                .contains("2 entries were erased too early, by erasure 900");

        log.fillTo(5_000, "m");
        log.erase("'streams':'audit-1','before':1");
        box.succeed(SEAL);
        log.start = 5_000;

        assertThat(verify(1, "--keep 1s" + streams))
                .contains("2 entries were erased too early, by erasure 900", "younger than 1s");
        verify(0, "--keep 1s --accept-erasure 900" + streams);
        verify(1, "--keep 1s");
        assertThat(verify(1, "")).contains("erased too early, by erasure 900");
        verify(0, "--keep 0s");
    }

    @Test
    void shouldAcceptAnErasureOfOldEntriesButNotOfOneThatWasNeverSealed() {
        seal();
        log.fillTo(2_000, "m");
        log.erase(TRAIL, 0, 3);
        box.succeed(SEAL);
        assertThat(verify(0, "--keep 1s")).contains("erasure 2000 of audit-* before offset 4", "2 of them erased");

        log.fillTo(2_002, "m");
        log.set(2_001, new Entry(2_001, "ledger", "in between"));
        log.erase("'offset':2001", 2_001);
        box.succeed(SEAL);

        assertThat(verify(1, "--keep 1s")).contains("1 entry was erased too early, by erasure 2002");
    }

    @Test
    void shouldStayAheadOfTrimsWhileTheStreamsAreQuietAndRecordAGap() {
        seal();
        log.fillTo(1_000, "m");
        box.succeed(SEAL);
        log.start = 950;
        log.fillTo(1_100, "m");
        box.succeed(SEAL);
        assertThat(verify(1, "--keep 99y")).contains("entry 0 was trimmed too early");

        log.fillTo(1_300, "m");
        log.set(1_250, new Entry(1_250, "ledger", "late"));
        log.start = 1_200;
        assertThat(verify(1, "--sealed-within 1h"))
                .contains("entries 1100 to 1199 were trimmed before any seal", "1 entry is unsealed");
        assertThat(run(1, SEAL)).contains("--accept-gap");
        box.succeed(SEAL + " --accept-gap");

        assertThat(verify(0, "--keep 0s --sealed-within 1h"))
                .containsOnlyOnce("accepted gap: entries 1100 to 1199")
                .contains("1 entry matches");
    }

    @Test
    void shouldContinueAfterARestoreWithoutTheWrongErasure() {
        seal();
        log.erase(TRAIL, 0, 3);
        box.succeed(SEAL);
        log.cutTo(800);
        log.id = "restored";
        log.set(0, new Entry(0, "audit-1", "m0"));
        log.set(3, new Entry(3, "audit-1", "m3"));
        assertThat(run(1, SEAL)).contains("The log was replaced");

        box.succeed(SEAL + " --accept-replaced 800");
        assertThat(verify(0, "--keep 1s")).contains("entries 800 to 900 were superseded", "356 entries match");

        log.fillTo(810, "m");
        log.set(805, new Entry(805, "ledger", "new"));
        box.succeed(SEAL);
        assertThat(verify(0, "--keep 1s")).contains("357 entries match");
    }

    @Test
    void shouldProveAChosenEntryAndNoOther() throws IOException {
        seal();
        box.write("receipt", box.succeed("audit prove @evidence 604"));
        box.write("message", "m604");

        assertThat(box.succeed("audit check @receipt @message --verifier @evidence/verifier"))
                .contains("as entry 604 in stream ledger");
        assertThat(box.run("audit prove @evidence 605", InputStream.nullInputStream())
                        .err())
                .contains("is not sealed");
    }

    @Test
    void shouldNoticeAChangedChoiceAndAnOlderCheckpointWithTheSameLeaves() throws IOException {
        seal();
        Path checkpoint = folder.resolve("evidence/checkpoint");
        Path older = Files.copy(checkpoint, folder.resolve("older"));
        log.fillTo(1_000, "m");
        box.succeed(SEAL);

        Files.writeString(checkpoint, Files.readString(checkpoint).replace("streams audit-*,ledger", "streams ledger"));
        verify(1, "");

        Files.copy(older, checkpoint, StandardCopyOption.REPLACE_EXISTING);
        assertThat(run(1, SEAL)).contains("is older than the last checkpoint");
    }
}
