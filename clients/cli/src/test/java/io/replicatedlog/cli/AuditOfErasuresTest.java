package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.FakeLog.Entry;
import io.replicatedlog.cli.Sandbox.Result;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of {@code audit} on a log of ten entries. The entries 2 and 3 are in {@code mail-1}; entry 4 is in {@code mail-2}. */
@Timeout(60)
@Tag("slow")
class AuditOfErasuresTest {

    private static final String SEAL = "audit seal @evidence --key @key";
    private static final String MAIL = "'streams':'mail-1','before':10";

    @TempDir
    private Path folder;

    private Sandbox box;
    private FakeLog log;

    @BeforeEach
    void fill() {
        box = new Sandbox(folder);
        log = box.log;
        log.fillTo(10, "m");
        log.set(2, new Entry(2, "mail-1", "secret", "shop"));
        log.set(3, new Entry(3, "mail-1", "secret"));
        log.set(4, new Entry(4, "mail-2", "secret"));
    }

    @AfterEach
    void close() {
        box.close();
    }

    private Result run(String line) {
        return box.run(line, InputStream.nullInputStream());
    }

    private String verify(int status) {
        Result result = run("audit verify @evidence --keep 0s --timeout 2");
        assertThat(result.status()).as(result.toString()).isEqualTo(status);
        return result.out();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'streams':'mail-1','before':3 | mail-1 before offset 3 | 3
            'streams':'mail-1','before':9 | mail-1 before offset 9 | 4
            'streams':'mail-*','before':9 | mail-* before offset 9 | 5
            'offset':2                    | entry 2                | 3
            """)
    void shouldAcceptOnlyTheEntriesThatASealedErasureSelects(String selection, String listed, int other) {
        box.seal();
        log.erase(selection, 2);
        assertThat(verify(3)).contains("the erasure at offset 10 is not sealed yet; run audit seal");

        box.succeed(SEAL);
        assertThat(verify(0))
                .contains("11 entries match, 1 of them erased")
                .containsOnlyOnce(
                        "erasure 10 of " + listed + ", at 1970-01-01T00:00:00.010Z, by dpo; reason: request 4711\n");

        log.blank(other);
        assertThat(verify(1)).contains("entry " + other + " is blank, but no sealed erasure selects it");
    }

    @Test
    void shouldNameAWidenedErasureAndAnErasedEntryThatHasMoved() {
        log.erase(MAIL, 2, 3);
        box.seal();
        log.set(10, FakeLog.erasure(10, "'streams':'mail-*','before':10"));
        log.blank(4);
        log.set(3, new Entry(99, "mail-1", "", "", "erased"));

        assertThat(verify(1))
                .contains(
                        "entry 3 is not what was sealed: another time",
                        "entry 4 is blank",
                        "an erasure of mail-* before offset 10 in place of mail-1 before offset 10");
    }

    @Test
    void shouldNoticeAMessageThatBecomesAnErasureAndTheReverse() {
        Entry real = FakeLog.erasure(9, MAIL);
        log.set(9, new Entry(9, real.stream(), real.message(), real.by()));
        log.erase("'offset':4", 4);
        log.erase("'streams':'log:*','before':11");
        box.seal();
        log.set(9, real);
        log.blank(2);
        Entry sealed = FakeLog.erasure(10, "'offset':4");
        log.set(10, new Entry(10, sealed.stream(), sealed.message(), sealed.by()));

        assertThat(verify(1)).contains("entry 2 is blank", "an erasure in place of a message", "no erasure any more");

        log.blank(10);
        assertThat(verify(1)).contains("entry 10 is not what was sealed: no message");
    }

    @ParameterizedTest
    @CsvSource({"planted, ''", "'', ''", "planted, erased"})
    void shouldNoticeAMessageInPlaceOfAnEntryThatWasErasedBeforeItsSeal(String message, String flag) {
        log.erase(MAIL, 2, 3);
        box.seal();
        verify(0);
        log.set(2, new Entry(2, "mail-1", message, "", flag));

        assertThat(verify(1)).contains("entry 2 is not what was sealed: it was erased, and has a message again");
    }

    @Test
    void shouldNotAcceptABlankEntryBySealingIt() {
        log.blank(2);
        box.seal();

        assertThat(verify(1)).contains("entry 2 is blank");
    }

    @Test
    void shouldSealOnAfterTheLastSealedEntryIsErasedAndListATrimmedErasure() {
        box.seal();
        log.erase("'offset':9", 9);
        log.fillTo(12, "m");
        box.succeed(SEAL);
        log.start = 11;

        assertThat(verify(0)).contains("erasure 10 of entry 9", "by dpo; no compared copy has its reason");
    }

    @Test
    void shouldRaiseNoAlarmForAnErasureDuringASealOrAVerification() {
        log.beforePage = from -> {
            log.beforePage = any -> {};
            log.erase("'offset':2", 2);
        };
        box.seal();
        log.beforePage = from -> {
            log.beforePage = any -> {};
            log.erase("'offset':3", 3);
        };

        assertThat(verify(3)).contains("2 entries are erased, but the erasure at offset 11 is not sealed yet");
        box.succeed(SEAL);
        verify(0);
    }

    /** Release 0b6fb25 ignores the flags and the writer, and writes no file {@code writers}. */
    @Test
    void shouldAskTheAuditorAboutAnErasureThatAnEarlierReleaseHasSealed() throws IOException {
        log.erase(MAIL, 2, 3);
        log.forgery = page -> page.replaceAll(",'eras(ed|ure)':true", "").replace("'dpo'", "''");
        box.seal();
        Files.delete(folder.resolve("evidence/writers"));
        log.forgery = page -> page;
        box.succeed(SEAL);

        assertThat(verify(3)).contains("entry 10 is an erasure, but an earlier release", "--accept-replaced 10");
        box.succeed(SEAL + " --accept-replaced 10");
        assertThat(verify(0)).contains("2 of them erased", "by dpo");
    }

    @Test
    void shouldProveAnErasedMessageOnlyIfItWasSealedBefore() throws IOException {
        log.erase("'offset':3", 3);
        box.seal();
        log.erase(MAIL, 2);
        box.succeed(SEAL);
        box.write("message", "secret");
        box.write("2", box.succeed("audit prove @evidence 2"));
        Result proof = run("audit prove @evidence 3");
        box.write("3", proof.out());

        assertThat(box.succeed("audit check @2 @message --verifier @evidence/verifier"))
                .contains("written by shop");
        assertThat(proof.err()).contains("proves no message");
        Result checked = run("audit check @3 @message --verifier @evidence/verifier");
        assertThat(checked.err()).contains("Entry 3 was erased before it was sealed");
        assertThat(checked.status()).isOne();
    }

    @Test
    void shouldVerifyManyErasures() {
        int count = Integer.getInteger("erasures", 5_000);
        log.fillTo(count, "m");
        for (int offset = 0; offset < count; offset++) {
            log.erase("'offset':" + offset, offset);
        }
        box.seal();

        assertThat(verify(0).lines().filter(line -> line.contains("by dpo"))).hasSize(count);
    }
}
