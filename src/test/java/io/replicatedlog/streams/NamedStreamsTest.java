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
import io.replicatedlog.reading.SampleReads;
import java.util.List;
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
        assertThatThrownBy(() -> streams.named("a").page(0, 9, Long.MAX_VALUE)).isInstanceOf(TrimmedException.class);
        assertThatThrownBy(() -> streams.named("b").page(2, 9, Long.MAX_VALUE)).isInstanceOf(TrimmedException.class);
        assertThat(streams.named("b").page(3, 9, Long.MAX_VALUE).entries()).hasSize(1);
    }

    private void append(String... names) {
        for (String name : names) {
            log.append(1, 0, RecordFormat.label("", name), List.of("message".getBytes(UTF_8)));
        }
    }
}
