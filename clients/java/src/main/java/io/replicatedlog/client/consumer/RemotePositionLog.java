package io.replicatedlog.client.consumer;

import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Sends the requests of {@link CheckpointRules} with the consumer's current client. */
record RemotePositionLog(Supplier<LogClient> client, Assignment assignment) implements PositionLog {

    private static final int PAGE_ENTRIES = 1_000;

    @Override
    public FeedPage last() {
        return Consumers.await(client.get().stream(assignment.positionStream()).readLast());
    }

    @Override
    public Stream<FeedEvent.Entry> read(String stream, long from, long end) {
        return read(client.get().feed(stream), from, end);
    }

    @Override
    public boolean contains(String streams, EntryMark entry) {
        return read(client.get().feed(streams), entry.offset(), entry.offset() + 1)
                .anyMatch(found -> found.timestamp() == entry.timestamp());
    }

    @Override
    public long offsetAt(long timeMs) {
        return Consumers.await(client.get()
                        .feed(assignment.positionStream())
                        .find(Instant.ofEpochMilli(timeMs), Level.LINEARIZABLE))
                .offset();
    }

    private static Stream<FeedEvent.Entry> read(Feed feed, long from, long end) {
        Function<Bookmark, FeedPage> pages = place -> Consumers.await(feed.withErased()
                .read(place, new Bookmark("", end), (int) Math.min(PAGE_ENTRIES, end - from), Level.LINEARIZABLE));
        return from >= end
                ? Stream.empty()
                : Stream.iterate(
                                pages.apply(new Bookmark("", from)),
                                Objects::nonNull,
                                page -> page.hasMore() ? pages.apply(page.next()) : null)
                        .flatMap(page -> page.entries().stream());
    }

    @Override
    public boolean append(String position, Bookmark expected) {
        String stream = assignment.positionStream();
        try {
            Consumers.await(client.get()
                    .appendAll(new AtomicAppend().add(stream, position).expect(stream, expected)));
            return true;
        } catch (RefusedException e) {
            if (Surroundings.Failure.of(e).kind() == Surroundings.Failure.Kind.MOVED) {
                return false;
            }
            throw e;
        }
    }
}
