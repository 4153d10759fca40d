package io.replicatedlog.client.consumer;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogException;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.StreamInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Lists and rewinds the consumers of a log, whether they run or not. Each method blocks, needs a primary, and throws the
 * {@link LogException} of a failed request. Thread-safe.
 */
public final class Consumers {

    private static final int PAGE_ENTRIES = 1_000;

    /** A rewind competes with the positions that the owner stores. */
    private static final int MAX_REWIND_ATTEMPTS = 100;

    private final LogClient log;

    public Consumers(LogClient log) {
        this.log = log;
    }

    /** Returns the consumers that have a position in the log, in the order of their names. */
    public List<ConsumerStatus> list() {
        List<ConsumerStatus> all = new ArrayList<>();
        String after = "";
        while (true) {
            List<StreamInfo> page = await(log.streams(Assignment.POSITIONS, after, PAGE_ENTRIES));
            if (page.isEmpty()) {
                return all;
            }
            for (StreamInfo stream : page) {
                after = stream.name();
                await(log.stream(after).readLast()).entries().forEach(entry -> all.add(status(entry)));
            }
        }
    }

    private ConsumerStatus status(FeedEvent.Entry entry) {
        String name = entry.stream().substring(Assignment.POSITIONS.length());
        try {
            StoredPosition stored =
                    StoredPosition.parse(entry.offset(), entry.message()).orElseThrow(IllegalArgumentException::new);
            return status(new Assignment(name, stored.streams()), stored, entry.logId());
        } catch (IllegalArgumentException e) {
            return new ConsumerStatus(name, "", "", -1, 0, Optional.empty(), false);
        }
    }

    private ConsumerStatus status(Assignment assignment, StoredPosition stored, String logId) {
        Optional<FeedEvent.Entry> unread = Optional.empty();
        boolean mayHaveLost = false;
        long end = Long.MAX_VALUE;
        int limit = 1;
        for (long from = stored.next(); unread.isEmpty() && from < end; ) {
            try {
                FeedPage page = await(
                        log.feed(assignment.streams()).read(new Bookmark(logId, from), limit, Level.LINEARIZABLE));
                unread = page.entries().stream()
                        .filter(entry -> !assignment.skips(entry.stream()))
                        .findFirst();
                from = page.next().offset();
                end = Math.min(end, page.committed());
                limit = Math.min(PAGE_ENTRIES, 10 * limit);
            } catch (RefusedException e) {
                from = e.start().orElseThrow(() -> e);
                mayHaveLost = true;
            }
        }
        return new ConsumerStatus(
                assignment.name(),
                stored.streams(),
                stored.owner(),
                stored.next(),
                stored.generation(),
                unread.map(entry -> Instant.ofEpochMilli(entry.timestamp())),
                mayHaveLost);
    }

    /**
     * Moves a consumer's position, backwards or forwards, and raises its {@linkplain Delivery#generation generation}.
     * An active instance stays active, and continues at the new position.
     *
     * @param offset from the start of the log to its committed end
     * @return the new generation
     * @throws IllegalArgumentException if the offset is outside of the log, or the consumer has no valid position
     */
    public long rewind(String name, long offset) {
        return rewind(name, Optional.empty(), offset);
    }

    /**
     * Sets the position like {@link #rewind(String, long)}, and also what the consumer reads. The consumer need not
     * have a position yet.
     */
    public long rewind(String name, String streams, long offset) {
        return rewind(name, Optional.of(new Assignment(name, streams).streams()), offset);
    }

    private long rewind(String name, Optional<String> streams, long offset) {
        LogStream positions = log.stream(Assignment.positionStream(name));
        for (int attempt = 1; ; attempt++) {
            FeedPage last = await(positions.readLast());
            StoredPosition rewound = rewound(name, last, streams, offset);
            try {
                await(positions.append(rewound.toJson(), new AppendOptions().expectedEnd(last.next())));
                return rewound.generation();
            } catch (RefusedException e) {
                if (!e.type().equals("end-moved") || attempt == MAX_REWIND_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Keeps the owner: a free name would let another instance start while the owner's handler still runs. */
    static StoredPosition rewound(String name, FeedPage last, Optional<String> streams, long offset) {
        if (offset < last.start() || offset > last.committed()) {
            throw new IllegalArgumentException("Invalid offset " + offset + ": the log starts at " + last.start()
                    + " and ends at " + last.committed());
        }
        Optional<FeedEvent.Entry> entry = last.entries().stream().findFirst();
        Optional<StoredPosition> old = entry.flatMap(one -> StoredPosition.parse(one.offset(), one.message()));
        // No generation is above the offset of its entry, so the end of the log is above every unknown one.
        long unknown = entry.isEmpty() && !last.erased() && last.start() == 0 ? 0 : last.committed();
        return new StoredPosition(
                streams.or(() -> old.map(StoredPosition::streams))
                        .orElseThrow(() -> new IllegalArgumentException(
                                "Consumer " + name + " has no valid position; check the name, or give its streams")),
                offset,
                old.map(position -> position.generation() + 1).orElse(unknown),
                old.map(StoredPosition::owner).orElse(""),
                old.map(StoredPosition::leaseMs).orElse(0L),
                0);
    }

    private static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof LogException known ? known : e;
        }
    }
}
