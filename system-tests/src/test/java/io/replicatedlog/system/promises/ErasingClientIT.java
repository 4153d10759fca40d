package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Erased;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Follower;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.Position;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.consumer.ConsumerStatus;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SharedCluster;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Erasures as the Java client, its followers and its consumers see them, through a secondary. */
@Timeout(120)
@ExtendWith(SharedCluster.class)
@OutsidePrograms
class ErasingClientIT {

    private final List<String> received = new CopyOnWriteArrayList<>();
    private LogClient log;

    @BeforeEach
    void connect(LibertyCluster cluster) {
        log = LogClient.of(cluster.secondary(1).url());
    }

    @AfterEach
    void close() {
        log.close();
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private long append(String stream, String message) {
        return join(log.stream(stream).append(message)).offset();
    }

    private ConsumerStatus status(String name) {
        return new Consumers(log)
                .list().stream()
                        .filter(one -> one.name().equals(name))
                        .findAny()
                        .orElseThrow();
    }

    @Test
    void shouldTellErasedEntriesAndErasuresFromMessages() {
        long first = append("mail-1", "");
        append("mail-2", "secret");
        Erased erased = join(log.eraseEntry(first + 1, "request \"4711\""));

        FeedPage page = join(log.feed().read(new Bookmark("", first), 3, Level.LINEARIZABLE));
        assertThat(page.entries()).map(FeedEvent.Entry::erased).containsExactly(false, true, false);
        assertThat(page.entries()).map(FeedEvent.Entry::erasure).containsExactly(false, false, true);
        assertThat(erased.offset()).isEqualTo(first + 2);
        assertThat(join(log.stream("mail-2").readAll()).erased()).isTrue();
        assertThatThrownBy(() -> join(log.erasePrefix("mail-", Instant.EPOCH, "")))
                .hasCauseInstanceOf(RefusedException.class)
                .hasMessageContaining("No message of mail-* from before");
    }

    @Test
    void shouldFollowAStreamAfterAnEntryThatIsErased() {
        append("followed", "secret");
        Bookmark erased =
                join(log.stream("followed").readLast()).entries().get(0).bookmark();
        join(log.erase("followed", ""));
        join(log.stream("followed").readLast()); // the secondary has the erasure

        try (Follower follower = log.feed("followed").follow(erased, event -> {
            if (event instanceof FeedEvent.Entry entry) {
                received.add(entry.message());
            }
        })) {
            append("followed", "later");
            await().until(() -> received.contains("later"));
            assertThat(follower.ended().toCompletableFuture()).isNotDone();
        }
    }

    @Test
    void shouldLeaveNoLagForErasedEntriesAndKeepThatOfOtherStreams() {
        long first = append("job-1", "secret");
        append("job-2", "kept");
        append("job-1", "secret");
        new Consumers(log).rewind("one", "job-1", first);
        new Consumers(log).rewind("all", "job-*", first);
        assertThat(status("one").oldestUnread()).isPresent();

        join(log.erase("job-1", ""));

        assertThat(status("one").oldestUnread()).isEmpty();
        assertThat(status("all").oldestUnread()).isPresent();
        log.consume("all", "job-*", entry -> received.add(entry.message()));
        await().until(() -> status("all").oldestUnread().isEmpty());
        assertThat(received).containsExactly("kept");
    }

    @Test
    void shouldStopRepeatingAnEntryThatIsErased() {
        long poison = append("work", "poison");
        append("work", "next");
        log.consume("worker", "work", entry -> {
            received.add(entry.message());
            if (entry.offset() == poison) {
                throw new IllegalStateException("unreadable");
            }
        });
        await().until(() -> received.contains("poison"));

        join(log.eraseEntry(poison, ""));

        await().until(() -> received.contains("next"));
    }

    @Test
    void shouldSayThatItStartsAgainAfterItsPositionIsErased() {
        long handled = append("news", "again");
        new Consumers(log).rewind("reader", "news", handled + 1);
        join(log.erase("consumer:reader", ""));
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(LogConsumer.class.getName());
        logger.setFilter(line -> lines.add(line.getMessage()));
        try {
            log.consume("reader", "news", entry -> received.add(entry.message()));

            await().until(() -> received.contains("again"));
            assertThat(lines).anyMatch(line -> line.contains("because that was erased; it continues at offset 0"));
        } finally {
            logger.setFilter(null);
        }
    }

    @Test
    void shouldNeitherEraseNorAppendAtABookmarkOfALostHistory() {
        append("reverted", "innocent");
        Bookmark read = join(log.stream("reverted").readAll()).next();
        Bookmark lost = read.withLastEntry(
                new Position(read.lastEntry().offset(), read.lastEntry().epoch() - 1));

        assertThatThrownBy(() -> join(log.eraseBefore("reverted", lost, "")))
                .hasCauseInstanceOf(LogReplacedException.class);
        assertThatThrownBy(() -> join(log.stream("reverted").append("stale", new AppendOptions().expectedEnd(lost))))
                .hasCauseInstanceOf(LogReplacedException.class);

        assertThat(join(log.stream("reverted").readAll()).entries()).hasSize(1);
        assertThat(join(log.eraseBefore("reverted", read, "")).before()).isEqualTo(read.offset());
    }
}
