package io.replicatedlog.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Excerpt;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.ReadRequest;
import io.replicatedlog.reading.SampleReads;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NamedStreamsTest {

    private final InMemoryLog log = new InMemoryLog(100_000);
    private final SampleReads node = new SampleReads(log);
    private final CommittedOffset committed = node.committed;
    private final NamedStreams streams = node.streams;

    @Test
    void shouldReadCommittedEntriesPageByPage() {
        append("a", "b", "a", "a");
        committed.raise(3);

        EntrySource.Page first = streams.named("a").page(0, 1, Long.MAX_VALUE);
        EntrySource.Page second = streams.named("a").page(first.next(), 9, Long.MAX_VALUE);

        assertThat(first.entries()).extracting(Entry::offset).containsExactly(0L);
        assertThat(first.next()).isEqualTo(1);
        assertThat(second.entries()).extracting(Entry::offset).containsExactly(2L);
        assertThat(second.next()).as("everything committed was examined").isEqualTo(3);
        assertThat(streams.named("a").newest().entries())
                .extracting(Entry::offset)
                .containsExactly(2L);
        assertThat(streams.named("c").newest().entries()).isEmpty();
    }

    @Test
    void shouldBeBuildingItsIndexUntilReadsPass() {
        NamedStreams restored = SampleStreams.of(log, committed, new IndexLimits(128, 100, 2, 100, 0));
        append("a", "a", "a");
        assertThat(restored.isIndexBuilding()).as("before the commit is known").isTrue();
        committed.raise(3);
        assertThat(restored.isIndexBuilding()).isTrue();

        restored.follow();

        assertThat(restored.isIndexBuilding()).isFalse();
        assertThat(restored.countEntries("a", 0, 9)).isEqualTo(3);
    }

    @Test
    void shouldNotBeBuildingAnIndexThatHasFailed() {
        FaultyStore store = new FaultyStore();
        store.setUnreadable(true);
        NamedStreams broken = new NamedStreams(
                new NamedStreams.Source(new ShownRecords(log, node.readers, () -> {}), Optional::empty, () -> true),
                store,
                new IndexLimits(128, 100, 2, 100, 0),
                new ManualTime(),
                Runnable::run);
        append("a", "a", "a");
        committed.raise(3);

        broken.follow();

        assertThat(broken.knownEnd()).isNegative();
        assertThat(broken.isIndexBuilding()).isFalse();
    }

    @Test
    void shouldWakeOnlyReadersOfAStreamWithNewEntries() {
        CompletableFuture<Void> reader = streams.named("a").await(0);
        CompletableFuture<Void> ahead = streams.named("a").await(5);
        CompletableFuture<Void> other = streams.named("b").await(0);

        append("a", "");
        node.readers.moved();
        assertThat(reader).as("not committed").isNotDone();
        committed.raise(2);
        node.readers.moved();

        assertThat(reader).isDone();
        assertThat(List.of(ahead, other)).noneMatch(CompletableFuture::isDone);
        assertThat(streams.named("a").await(0)).as("already there").isDone();
        assertThat(node.readers.size()).isEqualTo(2);
    }

    @Test
    void shouldTellReadersOnlyOfTrimmedEntriesOfTheirStream() {
        append("a", "b", "b", "b");
        committed.raise(4);
        streams.beforeTrim();
        log.trim(3);

        assertThat(streams.named("a").page(1, 9, Long.MAX_VALUE).entries()).isEmpty();
        assertThat(streams.named("a").page(0, 9, Long.MAX_VALUE).entries())
                .as("forgotten")
                .isEmpty();
        assertThatThrownBy(() -> streams.named("b").page(2, 9, Long.MAX_VALUE)).isInstanceOf(TrimmedException.class);
        assertThat(streams.named("b").page(3, 9, Long.MAX_VALUE).entries()).hasSize(1);
    }

    @Test
    void shouldTellAReaderOfAQuietStreamThatItMissedNothingAfterATrimAndAPowerCut() {
        FaultyStore store = new FaultyStore();
        append("quiet", "busy", "busy", "busy");
        committed.raise(4);
        SampleStreams.of(log, node.readers, store).beforeTrim();
        log.trim(3);

        store.loseUnforcedWrites();

        NamedStreams restarted = SampleStreams.of(log, node.readers, store);
        assertThat(restarted.named("quiet").page(1, 9, Long.MAX_VALUE).entries())
                .isEmpty();
    }

    @Test
    void shouldSayThatAStreamIsNotWholeInEveryKindOfRead() {
        append("half", "whole", "half");
        committed.raise(3);
        streams.beforeTrim();
        log.trim(1);
        ReadRequest all = new ReadRequest(ReadRequest.START, 9, true, 0, TimeRange.ALL);

        Excerpt half = node.read(streams.named("half"), all).join();

        assertThat(half.isTrimmed()).isTrue();
        assertThat(half.first().entries()).extracting(Entry::offset).containsExactly(2L);
        assertThat(node.read(streams.named("whole"), all).join().isTrimmed()).isFalse();
        assertThatThrownBy(() -> node.read(streams.named("half"), new ReadRequest(0, 9, true, 0, TimeRange.ALL)))
                .isInstanceOf(TrimmedException.class);
    }

    @Test
    void shouldWaitForAPrefixOverEntriesOfOtherStreams() {
        CompletableFuture<Excerpt> read =
                node.read(streams.withPrefix("order-"), new ReadRequest(0, 9, true, 500, TimeRange.ALL));
        CompletableFuture<Excerpt> quiet =
                node.read(streams.withPrefix("none"), new ReadRequest(0, 9, true, 500, TimeRange.ALL));

        node.commit(1, "order", "");
        assertThat(read).isNotDone();
        node.commit(1, "order-2", "stock", "order-1");
        node.time.advance(500);

        assertThat(read.join().first().entries()).extracting(Entry::stream).containsExactly("order-2", "order-1");
        assertThat(quiet.join().until()).isEqualTo(5);
        assertThat(node.readers.size()).isZero();
    }

    @Test
    void shouldBoundTheWorkForAPageOfAPrefixButNotEndLinesEarly() throws IOException {
        InMemoryLog large = new InMemoryLog(2 * LogPages.MAX_EXAMINED_BYTES);
        SampleReads reads = new SampleReads(large);
        while (large.sizeInBytes() < LogPages.MAX_EXAMINED_BYTES + (2 << 20)) {
            large.append(1, 0, new byte[0], List.of(new byte[1 << 20]));
        }
        reads.commit(1, "a1", "a2", "a3");
        EntrySource prefix = reads.streams.withPrefix("a");
        List<Entry> lines = new ArrayList<>();

        Excerpt page = reads.read(prefix, new ReadRequest(0, 2, true, 0, TimeRange.ALL))
                .join();
        reads.read(prefix, new ReadRequest(0, 2, false, 0, TimeRange.ALL))
                .join()
                .read(lines::add);

        assertThat(page.first().entries()).isEmpty();
        assertThat(page.until()).isBetween(1L, large.end() - 4);
        assertThat(lines).extracting(Entry::stream).containsExactly("a1", "a2");
    }

    private void append(String... names) {
        for (String name : names) {
            log.append(1, 0, RecordFormat.label("", name), List.of("message".getBytes(UTF_8)));
        }
    }
}
