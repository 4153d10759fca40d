package io.replicatedlog.client.consumer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import java.util.List;
import java.util.stream.Stream;

/** The blocking requests of {@link CheckpointRules} on a simulated log. */
record SimulatedPositionLog(SimulatedLog log, SimulatedDatabase.Calls calls, Runnable onCatchUp)
        implements PositionLog {

    @Override
    public FeedPage last() {
        return calls.run(log::readLast);
    }

    @Override
    public Stream<Entry> read(String stream, long from, long end) {
        String prefix = stream.replace("*", "");
        return from >= end
                ? Stream.empty()
                : calls.run(() -> {
                    if (from < log.start || end > log.end()) {
                        throw new HandlerUnavailableException("the log lacks these offsets");
                    }
                    return List.copyOf(log.entries.subList((int) from, (int) end)).stream()
                            .filter(entry -> entry.stream().startsWith(prefix))
                            .map(entry -> log.erased.contains(entry.offset())
                                    ? new Entry(log.id, entry.offset(), 0, entry.timestamp(), entry.stream(), "")
                                    : entry);
                });
    }

    @Override
    public long offsetAt(long timeMs) {
        return calls.run(() -> log.entries.stream()
                .takeWhile(entry -> entry.timestamp() < timeMs)
                .count());
    }

    @Override
    public boolean contains(String streams, EntryMark entry) {
        return read(streams, entry.offset(), entry.offset() + 1)
                .anyMatch(found -> found.timestamp() == entry.timestamp());
    }

    @Override
    public boolean append(String position, Bookmark expected) {
        return calls.run(() -> {
            boolean isAccepted = log.check(List.of(), expected).isEmpty();
            if (isAccepted) {
                log.append(SimulatedLog.BILLING.positionStream(), position);
                onCatchUp.run();
            }
            return isAccepted;
        });
    }
}
