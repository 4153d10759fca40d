package io.replicatedlog.erasure;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.api.read.BackupStream;
import io.replicatedlog.backup.Restore;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.primary.StreamMovedException;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.storage.PeerCopies;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.ManualTime;
import io.replicatedlog.tracing.Tracing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node with files, in virtual time, from the request to the bytes on its disk. */
class ErasingNodeTest {

    private static final ErasureRequests.Cause CAUSE = new ErasureRequests.Cause("request \"4711\"", "alice");

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Map<String, String> settings =
            new HashMap<>(Map.of("replicatedlog.nodes", "http://a:1", "replicatedlog.advertised-url", "http://a:1"));
    private ManualTime time;
    private ReplicatedLogNode node;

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
        assertThat(node.storage().erasing()).isEqualTo(new Storage.Erasing(1, 2));

        time.advance(2_000);
        assertThat(files()).doesNotContain("secret");
        assertThat(node.storage().erasing()).isEqualTo(new Storage.Erasing(0, 4));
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

        assertThat(append("order-1", "placed")).isZero();
        assertThatThrownBy(() -> append("order-1", "placed again", Map.of("order-1", AppendStreams.EMPTY)))
                .isInstanceOf(StreamMovedException.class);
        assertThat(files()).doesNotContain("placed");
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

        node.erasures().eraseStreams("mail-*", Optional.of(until), CAUSE);
        time.advance(2_000);

        assertThat(entries(node.streams().withPrefix("mail-")))
                .extracting(Entry::message)
                .containsExactly("new");
        assertThat(files()).doesNotContain("old ");
        assertRefused(Reason.NOTHING_TO_ERASE, () -> node.erasures().eraseStreams("mail-*", Optional.of(until), CAUSE));
    }

    @Test
    void shouldRefuseWhatWouldEraseNothing() {
        start();
        append("customer-1", "a secret");
        node.erasures().eraseEntry(0, CAUSE);

        assertRefused(Reason.NOTHING_TO_ERASE, () -> node.erasures().eraseEntry(0, CAUSE));
        assertRefused(Reason.CANNOT_ERASE, () -> node.erasures().eraseEntry(1, CAUSE));
        assertRefused(Reason.NOT_COMMITTED, () -> node.erasures().eraseEntry(2, CAUSE));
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
        assertRefused(Reason.NOTHING_TO_ERASE, () -> node.erasures().eraseTrimmedStreams("customer-", CAUSE));
        append("customer-2", "kept");
        node.primaryLog().trim(1);
        assertThatThrownBy(() -> erase("customer-1")).hasMessageContaining("--trimmed");

        finish(node.erasures().eraseTrimmedStreams("customer-1", CAUSE));
        finish(node.erasures().eraseTrimmedEntry(0, CAUSE));
        time.advance(400_000);

        assertThat(Erasure.at(node.storage().log(), 2)).contains(new Erasure("customer-1", 2));
        assertThat(Erasure.at(node.storage().log(), 3)).contains(Erasure.ofEntry(0));
        assertThat(node.storage().log().erasedUntil()).isEqualTo(4);
        assertThat(files()).contains("kept");
    }

    @Test
    void shouldRefuseAnErasureUntilEveryMemberReadsIt() {
        settings.put("replicatedlog.record-version", "2");
        start();
        append("customer-1", "a secret");

        assertRefused(Reason.CANNOT_ERASE, () -> erase("customer-1"));
    }

    @Test
    void shouldExpireEntriesByTheirMeasuredAgeAndAppendNoNeedlessErasure() {
        settings.put("replicatedlog.expire", "mail-*=1h, session=10m");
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

    private void backUp(long from, OutputStream out) throws IOException {
        new BackupStream(
                        node.shown(),
                        node.storage().identity(),
                        node.primaryLog().logId().orElseThrow(),
                        from,
                        node.storage().log().end())
                .write(out);
    }

    private void start() {
        build();
        node.start();
        time.advance(5_000);
        assertThat(node.primaryLog().isEstablished()).isTrue();
    }

    /** A new process on the same disk. The tasks of the earlier one never run again. */
    private void build() {
        long wallClockMs = time == null ? 1_000_000_000_000L : time.wallClockMs();
        time = new ManualTime();
        time.setWallClock(wallClockMs);
        NodeConfig config =
                new NodeConfigReader(name -> Optional.ofNullable(settings.get(name)), 1 << 30, type -> false).read();
        Executor later = task -> time.after(0, task);
        node = new ReplicatedLogNode(
                config,
                new Liveness(),
                new ReadOnlyMode(),
                signals -> open(config, signals),
                ReplicatedLogNode.Connections.NONE,
                new ReplicatedLogNode.Runtime(
                        new ReplicatedLogNode.Threads(later, later, later, Runnable::run),
                        time,
                        time,
                        new Random(1),
                        () -> new UUID(1, 1),
                        0,
                        1_000,
                        5_000),
                Tracing.none(),
                new ReplicatedLogNode.Listener() {});
    }

    private Storage open(NodeConfig config, Storage.Signals signals) {
        Storage.Bounds bounds =
                new Storage.Bounds(new SegmentedLog.Limits(config.storage().segmentBytes(), 0), 5_000);
        try {
            return Storage.inFiles(disk, bounds, new UUID(2, 2), PeerCopies.of(List::of, 1), signals, time, left -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long append(String stream, String message) {
        return append(stream, message, Map.of());
    }

    /** The message is also the key. */
    private long append(String stream, String message, Map<String, Long> expected) {
        Append append = new Append(
                message,
                OptionalLong.empty(),
                List.of(message.getBytes(UTF_8)),
                new AppendStreams(List.of(stream), expected),
                new WriteQuorum(1),
                Set.of(),
                Optional.empty(),
                SpanContext.getInvalid(),
                "shop",
                Entry.Kind.MESSAGE);
        return finish(node.append(append, OptionalInt.empty()).outcome()).offset();
    }

    private void erase(String streams) {
        finish(node.erasures().eraseStreams(streams, Optional.empty(), CAUSE));
    }

    private <T> T finish(CompletionStage<T> stage) {
        time.advance(0);
        assertThat(stage).isCompleted();
        return stage.toCompletableFuture().join();
    }

    private List<String> messages(String stream) {
        return entries(node.streams().named(stream)).stream()
                .map(Entry::message)
                .toList();
    }

    private static List<Entry> entries(EntrySource source) {
        return source.page(0, 1_000, Long.MAX_VALUE).entries();
    }

    private String files() {
        return disk.list().stream()
                .map(name -> new String(disk.content(name), US_ASCII))
                .collect(joining());
    }

    private void assertRefused(Reason reason, ThrowingCallable request) {
        time.advance(0);
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        RequestRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(reason));
    }
}
