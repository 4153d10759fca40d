package io.replicatedlog.erasure;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.backup.Restore;
import io.replicatedlog.erasure.ErasureRequests.Preview;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.policy.LoggedRules;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.StreamMovedException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.storage.BackupStream;
import io.replicatedlog.storage.Note;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.time.ManualTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node with files, in virtual time, from the request to the bytes on its disk. */
class ErasingNodeTest extends LoneNode {

    private final SimulatedDisk disk = new SimulatedDisk();

    @Override
    protected Disk disk() {
        return disk;
    }

    @Test
    void shouldHideMessagesAtOnceAndRemoveThemFromTheFilesSoon() {
        start();
        append("customer-1", "a secret");
        append("customer-2", "kept");

        erase("customer-1");
        append("customer-1", "afterwards");

        assertThat(entries(node.wholeLog(ReadLevel.LOCAL)))
                .extracting(Entry::message, Entry::writer)
                .containsExactly(
                        tuple("", ""),
                        tuple("kept", "shop"),
                        tuple("{\"streams\":\"customer-1\",\"before\":2,\"reason\":\"request \\\"4711\\\"\"}", "alice"),
                        tuple("afterwards", "shop"));
        assertThat(messages("customer-1")).containsExactly("afterwards");
        assertThat(files()).contains("a secret");
        assertThat(node.erasing()).isEqualTo(new Storage.Erasing(1, 2));

        time.advance(2_000);
        assertThat(files()).doesNotContain("secret");
        assertThat(node.erasing()).isEqualTo(new Storage.Erasing(0, 4));
    }

    @Test
    void shouldRemoveTrimmedMessagesFromAFileThatStays() {
        start();
        append("mail", "a secret");
        append("mail", "kept");
        trimTo(1);

        time.advance(20_000);

        assertThat(files()).contains("kept").doesNotContain("secret");
    }

    @Test
    void shouldStillHideMessagesAfterAKillBeforeTheRewrite() {
        start();
        append("customer-1", "a secret");
        erase("customer-1");
        assertThat(messages("customer-1")).isEmpty();

        build();

        assertThat(files()).contains("a secret");
        assertThat(node.shown().one(0, ReadLevel.COMMITTED).kindAt(0)).isEqualTo(Entry.Kind.ERASED);
    }

    @Test
    void shouldRememberTheKeyAndTheStreamOfAnErasedEntryAfterARestart() {
        start();
        append("order-1", "placed");
        erase("order-1");
        time.advance(2_000);

        start();

        assertThat(retry("placed", 0, "order-1", "placed")).isZero();
        assertThatThrownBy(() -> append("order-1", "placed again", Map.of("order-1", AppendStreams.EMPTY)))
                .isInstanceOf(StreamMovedException.class);
        assertThat(files()).doesNotContain("placed");
    }

    /** Before and after the rewrite, and for a batch of which one message is erased. */
    @ParameterizedTest
    @CsvSource({"0", "120000"})
    void shouldNeverAcknowledgeANewMessageWithTheKeyOfAnErasedOne(long waitMs) {
        start();
        append("single", List.of("order-1"), List.of("placed"), Map.of());
        append("batch", List.of("order-1", "stock"), List.of("paid", "taken"), Map.of());
        erase("order-1");
        time.advance(waitMs);

        assertRefused(Reason.KEY_REUSED, () -> append("single", List.of("order-1"), List.of("new"), Map.of()));
        assertRefused(Reason.KEY_REUSED, () -> retry("single", 1, "order-1", "new"));
        assertRefused(
                Reason.KEY_REUSED,
                () -> append("batch", List.of("order-1", "stock"), List.of("new", "taken"), Map.of()));
        assertThat(node.storage().log().end()).isEqualTo(4);
    }

    @Test
    void shouldShareTheRewritesOfManyErasures() {
        start();
        IntStream.range(0, 1_000).forEach(i -> append("customer-" + i, "a secret " + i));
        try (LogLines lines = new LogLines(Eraser.class)) {
            for (int i = 0; i < 1_000; i++) {
                erase("customer-" + i);
                time.advance(3_600);
            }
            time.advance(300_000);

            assertThat(lines.all()).hasSizeBetween(2, 14);
        }
        assertThat(files()).doesNotContain("secret");
    }

    @Test
    void shouldReadNeitherOtherFilesNorTheErasedBeginningOfAStream() {
        settings.put("replicatedlog.segment-bytes", "20000");
        start();
        IntStream.range(0, 2_000).forEach(i -> append("mail-1", "message " + i));
        append("customer-1", "a secret");
        time.advance(2_000);
        long before = disk.readBytes();
        erase("customer-1");
        time.advance(2_000);
        assertThat(disk.readBytes() - before).isLessThan(node.storage().log().sizeInBytes());

        erase("mail-*");
        append("mail-1", "new");
        time.advance(301_000);
        before = disk.readBytes();
        EntrySource.Page page = node.streams().named("mail-1").page(0, 10, 1_000);

        assertThat(page.entries()).extracting(Entry::message).containsExactly("new");
        assertThat(page.lacksErased()).isTrue();
        assertThat(disk.readBytes() - before).isLessThan(30_000);
    }

    @Test
    void shouldEraseOnlyEntriesFromBeforeATime() {
        start();
        IntStream.range(0, 150).forEach(i -> append("mail-" + i, "old " + i));
        time.advance(1_000);
        Instant until = Instant.ofEpochMilli(time.wallClockMs());
        append("mail-1", "new");

        node.erasures().ofStreams("mail-*", Optional.of(until), false).append(CAUSE);
        time.advance(2_000);

        assertThat(entries(node.streams().withPrefix("mail-")))
                .extracting(Entry::message)
                .containsExactly("new");
        assertThat(files()).doesNotContain("old ");
        assertRefused(
                Reason.NOTHING_TO_ERASE,
                () -> node.erasures()
                        .ofStreams("mail-*", Optional.of(until), false)
                        .append(CAUSE));
    }

    @Test
    void shouldRefuseWhatWouldEraseNothing() {
        start();
        append("customer-1", "a secret");
        node.erasures().ofEntry(0, false, any -> {}).append(CAUSE);

        assertRefused(
                Reason.NOTHING_TO_ERASE,
                () -> node.erasures().ofEntry(0, false, any -> {}).append(CAUSE));
        assertRefused(
                Reason.CANNOT_ERASE,
                () -> node.erasures().ofEntry(1, false, any -> {}).append(CAUSE));
        assertRefused(
                Reason.NOT_COMMITTED,
                () -> node.erasures().ofEntry(2, false, any -> {}).append(CAUSE));
        for (String streams : List.of("customer-1", "customer-*", "unknown", Erasure.STREAM)) {
            assertRefused(Reason.NOTHING_TO_ERASE, () -> erase(streams));
        }
        assertThatThrownBy(() -> erase("customer-1")).hasMessageContaining("all are erased");
        assertThatThrownBy(() -> erase("customer-*")).hasMessageContaining("all are erased");
        assertThatThrownBy(() -> erase("customer-")).hasMessageContaining("check the name");
        assertThatThrownBy(() -> erase("custmer-*")).hasMessageContaining("check the name");
        assertThat(node.storage().log().end()).isEqualTo(2);
    }

    @Test
    void shouldRecordAnErasureOfTrimmedMessagesOnlyOnRequest() {
        start();
        append("customer-1", "archived");
        assertRefused(
                Reason.NOTHING_TO_ERASE,
                () -> node.erasures()
                        .ofStreams("customer-", Optional.empty(), false)
                        .append(CAUSE));
        append("customer-2", "kept");
        trimTo(1);
        assertThatThrownBy(() -> erase("customer-1")).hasMessageContaining("--trimmed");

        finish(node.erasures().ofStreams("customer-1", Optional.empty(), true).append(CAUSE));
        finish(node.erasures().ofEntry(0, true, any -> {}).append(CAUSE));
        time.advance(400_000);

        assertThat(node.storage().log().erasureAt(2)).contains(new Erasure("customer-1", 2));
        assertThat(node.storage().log().erasureAt(3)).contains(Erasure.ofEntry(0));
        assertThat(node.storage().log().erasedUntil()).isEqualTo(4);
        assertThat(files()).contains("kept");
    }

    @Test
    void shouldNotConfirmAnErasureThatIsNotCommitted() {
        start();
        append("customer-1", "a secret");
        CompletionStage<?> erased =
                node.erasures().ofStreams("customer-1", Optional.empty(), false).append(CAUSE);

        node.primaryLog().stepDown("over");
        time.advance(0);

        assertThatThrownBy(() -> erased.toCompletableFuture().getNow(null)).hasCauseInstanceOf(InDoubtException.class);
    }

    @Test
    void shouldEraseACopyThatIsMadeAfterTheErasure() {
        start();
        append("customer-1", "a secret");
        append("customer-2", "kept");
        erase("customer-1");
        String kept = "{\"stream\":\"customer-2\",\"offset\":1}";
        append("failed:mailer", "{\"stream\":\"customer-1\",\"offset\":0,\"message\":\"a secret\"}");
        append("failed:mailer", kept);

        time.advance(2_000);

        assertThat(messages("failed:mailer")).containsExactly(kept);
    }

    @ParameterizedTest
    @CsvSource({"mail-1, false, true", "mail-2, true, true", "mail-2, false, false"})
    void shouldExpireOnlyWhatTheLogOrAnArchiveHas(String stream, boolean isTrimmed, boolean isAppended) {
        start();
        append("mail-1", "old");

        assertThat(node.erasures()
                        .expire(
                                new Erasure(stream, 1),
                                0,
                                isTrimmed,
                                "expired",
                                node.primaryLog().markRules()))
                .isEqualTo(isAppended);
        assertThat(node.storage().log().end()).isEqualTo(isAppended ? 2 : 1);
    }

    @Test
    void shouldExpireEntriesByTheirMeasuredAgeAndAppendNoNeedlessErasure() {
        settings.put("replicatedlog.expire", "mail-*=1h, session=600s");
        start();
        List.of("mail-1", "session", "audit").forEach(stream -> append(stream, "first " + stream));
        time.setWallClock(time.wallClockMs() + TimeUnit.DAYS.toMillis(400));

        time.advance(590_000);
        assertThat(messages("session")).hasSize(1);
        time.advance(30_000);
        assertThat(messages("session")).isEmpty();
        append("mail-1", "second");

        start(); // the measured time survives
        time.advance(3_100_000);
        assertThat(messages("mail-1")).containsExactly("second");
        time.advance(3 * 3_600_000);
        assertThat(messages("mail-1")).isEmpty();
        assertThat(messages("audit")).hasSize(1);
        assertThat(messages(Erasure.STREAM)).hasSize(3).last().asString().contains("expired after 1h");
    }

    /** The messages at the offsets 1 and 2 expire 20 s apart, which is less than the step between two erasures. */
    @ParameterizedTest
    @CsvSource({"'', 0, 2", "'', 3, 1", "2, 2, 1", "1 2, 0, 0"})
    void shouldExpireWhatTheLogOrAnArchiveStillHas(String erased, long start, int erasures) {
        settings.put("replicatedlog.expire", "mail=1h");
        start();
        append("mail", "first");
        time.advance(20_000);
        append("mail", "second");
        time.advance(10_000);
        for (String offset : erased.isEmpty() ? new String[0] : erased.split(" ")) {
            finish(node.erasures()
                    .ofEntry(Long.parseLong(offset), false, any -> {})
                    .append(CAUSE));
        }
        trimTo(start);

        time.advance(3_600_000 - 15_000);
        assertThat(expiries()).isEqualTo(erasures == 2 ? 1 : 0);
        time.advance(15_000);
        assertThat(expiries()).as("within the step").isEqualTo(erasures == 2 ? 1 : 0);
        time.advance(120_000);
        assertThat(expiries()).isEqualTo(erasures);
    }

    /** Only the clock of the expiry advances, so the node commits nothing. */
    @Test
    void shouldRepeatAnExpiryUntilItIsCommitted() {
        start();
        append("mail", "old");
        ManualTime clock = new ManualTime();
        PrimaryLog primary = node.primaryLog();
        LoggedRules.Source source = new LoggedRules.Source(
                node.storage().log(),
                primary::committed,
                primary::logId,
                List.of(Rule.parse("expire mail 1h")),
                List::of);
        RulesWriter rules = new RulesWriter(new LoggedRules(source, Note.inMemory()), node.intake());
        MeasuredAges ages = new MeasuredAges(
                new MeasuredAges.Source(node.storage().log(), primary::committed, primary::logId),
                Note.inMemory(),
                List.of(),
                clock);
        ages.observe();
        Expiry expiry = new Expiry(rules, node.storage(), node.shown(), node.erasures(), ages, clock);

        for (int run = 0; run < 3; run++) {
            expiry.run();
            clock.advance(3_600_001);
        }
        assertThat(node.storage().log().end()).isEqualTo(3);

        time.advance(0);
        expiry.run();
        assertThat(expiries()).isEqualTo(2);
        assertThat(node.storage().log().end()).isEqualTo(3);
    }

    private long expiries() {
        return node
                .streams()
                .named(Erasure.STREAM)
                .page(node.storage().log().start(), 100, Long.MAX_VALUE)
                .entries()
                .stream()
                .filter(entry -> entry.message().contains("expired after"))
                .count();
    }

    @Test
    void shouldLeaveErasedMessagesOutOfNewBackupsAndOfARestoredOldOne(@TempDir Path directory) throws IOException {
        start();
        append("customer-1", "a secret");
        ByteArrayOutputStream continued = new ByteArrayOutputStream();
        backUp(0, continued);
        erase("customer-1");
        backUp(1, continued);
        ByteArrayOutputStream fresh = new ByteArrayOutputStream();
        backUp(0, fresh);

        Restore.run(Files.write(directory.resolve("backup"), continued.toByteArray()), directory.resolve("data"));

        assertThat(fresh.toString(US_ASCII)).contains("customer-1").doesNotContain("secret");
        assertThat(continued.toString(US_ASCII)).contains("secret");
        assertThat(new String(Files.readAllBytes(directory.resolve("data/00000000000000000000.log")), US_ASCII))
                .contains("4711")
                .doesNotContain("secret");
    }

    @Test
    void shouldNameTheRuleThatProtectsAStream() {
        settings.put("replicatedlog.protect", " audit-* ,ledger,");
        start();
        List.of("audit-1", "ledger", "ledger-2", "other").forEach(stream -> append(stream, "in " + stream));
        finish(node.trims().carryOut(node.trims().check(2), ""));

        for (String streams : List.of("audit-1", "audit-9*", "audit-*", "a*")) {
            assertThatThrownBy(() -> node.erasures().ofStreams(streams, Optional.empty(), true))
                    .hasMessageContaining("the rule audit-*");
        }
        assertThatThrownBy(() -> erase("ledger*")).hasMessageContaining("the rule ledger");
        assertThatThrownBy(() -> node.erasures().ofEntry(2, false, any -> {})).hasMessageContaining("the rule ledger");
        assertRefused(Reason.CANNOT_ERASE, () -> node.erasures().ofEntry(1, true, any -> {}));
        assertThat(node.storage().log().end())
                .as("with the rules and their copy")
                .isEqualTo(6);
        erase("ledger-*");
    }

    @Test
    void shouldCountWhatAnErasureWouldTake() {
        start();
        IntStream.range(0, 2_500).forEach(i -> append("mail-" + i % 1_200, "mail " + i));
        append("mailbox", "other");
        append("failed:sender", "{\"stream\":\"mail-2\",\"offset\":2,\"message\":\"mail 2\"}");
        erase("mail-0");
        finish(node.erasures().ofEntry(1, false, any -> {}).append(CAUSE));
        long end = node.storage().log().end();

        assertThat(node.erasures().ofStreams("mail-*", Optional.empty(), false).preview(1_000))
                .isEqualTo(new Preview(2_496, 1_199, 1, true));
        assertThat(node.erasures().ofStreams("mail-1", Optional.empty(), false).preview(1_000))
                .isEqualTo(new Preview(2, 1, 0, true));
        assertThat(node.erasures().ofEntry(2, false, any -> {}).preview(1_000)).isEqualTo(new Preview(1, 1, 1, true));
        assertThat(node.storage().log().end()).isEqualTo(end);
    }

    @Test
    void shouldEraseThousandsOfCopiesAndTheirCopiesBeforeItAnswers() {
        start();
        append("customer-1", "a secret");
        for (int i = 0; i < 2_100; i++) {
            append(
                    "failed:mailer-" + i % 150,
                    "{\"stream\":\"customer-1\",\"offset\":0,\"attempts\":" + i + ",\"message\":\"a secret\"}");
        }
        append("failed:a", "{\"stream\":\"failed:mailer-0\",\"offset\":1,\"message\":\"a secret\"}");
        append("failed:a", "{\"stream\":\"customer-2\",\"offset\":0}");

        erase("customer-1");

        assertThat(entries(node.streams().withPrefix("failed:")))
                .extracting(Entry::message)
                .containsExactly("{\"stream\":\"customer-2\",\"offset\":0}");
    }

    @Test
    void shouldEraseTheCopyOfAStreamThatIsTrimmed() {
        start();
        append("customer-1", "a secret");
        append("failed:mailer", "{\"stream\":\"customer-1\",\"offset\":0,\"message\":\"a secret\"}");
        time.advance(1_000);
        trimTo(1);

        erase("customer-1");

        assertThat(node.streams()
                        .named("failed:mailer")
                        .page(1, 10, Long.MAX_VALUE)
                        .entries())
                .isEmpty();
    }

    @Test
    void shouldEraseACopyOfACopyThatIsTrimmed() {
        start();
        append("customer-1", "a secret");
        String first = "{\"stream\":\"customer-1\",\"offset\":0,\"message\":\"a secret\"}";
        append("failed:mailer", first);
        append(
                "failed:alerts",
                "{\"stream\":\"failed:mailer\",\"offset\":1,\"message\":\"" + first.replace("\"", "\\\"") + "\"}");
        append("customer-1", "another secret");
        time.advance(1_000);
        trimTo(2);
        EntrySource records = node.streams().named("failed:alerts");
        assertThat(records.page(2, 10, Long.MAX_VALUE).entries()).hasSize(1);

        erase("customer-1");

        assertThat(records.page(2, 10, Long.MAX_VALUE).entries()).isEmpty();
    }

    @Test
    void shouldAppendOnlyTheNarrowerErasuresThatHaveMessagesAlsoAfterATrim() {
        settings.put("replicatedlog.expire", "mail-*=600s,mail-legal-*=10y");
        start();
        List.of("mail-1", "mail-le", "mail-legal-1", "mail-list").forEach(stream -> append(stream, "in " + stream));
        time.advance(70_000);
        trimTo(3);
        start();

        time.advance(3_600_000);
        trimTo(4);
        time.advance(3_600_000);

        assertThat(messages(Erasure.STREAM))
                .extracting(message -> message.split("\"")[3])
                .containsExactlyInAnyOrder("mail-1*", "mail-le", "mail-li*");
    }

    private void backUp(long from, OutputStream out) throws IOException {
        new BackupStream(
                        node.shown(),
                        node.storage().identity(),
                        node.primaryLog().logId().orElseThrow(),
                        from,
                        node.storage().log().end())
                .write(out);
    }

    private String files() {
        return disk.list().stream()
                .map(name -> new String(disk.content(name), US_ASCII))
                .collect(joining());
    }
}
