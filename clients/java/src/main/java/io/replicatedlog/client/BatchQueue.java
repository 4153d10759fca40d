package io.replicatedlog.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The batches that wait for a request, in the order of the appends. Decides which of them the next request carries.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link Appender}.
 */
final class BatchQueue {

    /** The time after which the client tries a {@link SharedRequest} again, once a node has refused one. */
    static final long UNSHARED_MS = 2_000;

    /** The time after which a batch is sent alone. Only such a request can find the primary: a secondary forwards a shared one. */
    static final long SHARED_MS = 3_000;

    /** The HTTP status for a request that exceeds the size limit of the log. */
    private static final int TOO_LARGE = 413;

    /** The HTTP status for a request with a stream that the token may not write. */
    private static final int FORBIDDEN = 403;

    /** The type of the refusal of a request that would create a stream beyond the limit of the log. */
    private static final String TOO_MANY_STREAMS = "too-many-streams";

    private final Appender.Limits limits;
    private final Pace pace;

    /** Only the last batch grows. */
    private final Deque<MessageBatch> batches = new ArrayDeque<>();

    /** For each erasure without an outcome, the batches between it and the next erasure. */
    private final Deque<Deque<MessageBatch>> held = new ArrayDeque<>();

    private long unsharedUntilMs = Long.MIN_VALUE;
    private long sharedUntilMs = Long.MIN_VALUE;

    /** The size of the largest message that the log has stored for this client. */
    private int largestStored;

    BatchQueue(Appender.Limits limits, Pace pace) {
        this.limits = limits;
        this.pace = pace;
    }

    /** Returns the number of batches that may be sent. */
    int size() {
        return batches.size();
    }

    /** Keeps the batches from now on back, until {@link #release} has been called as often as this method. */
    void hold() {
        held.add(new ArrayDeque<>());
    }

    /** @param deadlineMs of the released batches, whose wait does not count */
    void release(long deadlineMs) {
        held.element().forEach(batch -> batch.postponeDeadline(deadlineMs));
        batches.addAll(held.remove());
    }

    boolean isHolding() {
        return !held.isEmpty();
    }

    private Deque<MessageBatch> newest() {
        return held.isEmpty() ? batches : held.getLast();
    }

    /** Returns the last batch if a message of this size can join it; otherwise a new last batch. */
    MessageBatch batchFor(AppendOptions options, int messageBytes, long deadlineMs) {
        MessageBatch last = newest().peekLast();
        return last != null && last.accepts(options, messageBytes, limits.requestMessages(), pace.maxRequestBytes())
                ? last
                : newBatch(options, deadlineMs);
    }

    MessageBatch newBatch(AppendOptions options, long deadlineMs) {
        MessageBatch batch = new MessageBatch(options, deadlineMs);
        newest().add(batch);
        return batch;
    }

    /** Removes the batches of the next request; several need a {@link SharedRequest}. The queue must not be empty. */
    List<MessageBatch> take(long nowMs) {
        while (batches.element().isDivisible() && batches.element().bodyBytes() > 2L * pace.requestBytes()) {
            putBack(batches.remove().split());
        }
        // The log continues after a refused line, which a client that ends after a failure must prevent.
        boolean mayShare = !limits.endsAfterFailure() && nowMs >= unsharedUntilMs && nowMs < sharedUntilMs;
        int count = mayShare ? countShared() : 1;
        if (count == 1) {
            sharedUntilMs = Long.MAX_VALUE;
            return List.of(batches.remove());
        }
        sharedUntilMs = Math.min(sharedUntilMs, nowMs + SHARED_MS);
        List<MessageBatch> lines = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            lines.addAll(batches.remove().splitByStream());
        }
        return lines;
    }

    /** Returns the number of batches that can share a request; 1 if all of them are plain messages. */
    private int countShared() {
        int count = 0;
        int lines = 0;
        long entries = 0;
        long bytes = 0;
        boolean isPlain = true;
        for (MessageBatch batch : batches) {
            lines += batch.lineCount();
            entries += batch.entryCount();
            bytes += batch.lineBytes();
            boolean mustBeLast = mustBeLast(batch);
            if (lines > SharedRequest.MAX_LINES
                    || entries > limits.requestMessages()
                    || bytes > pace.requestBytes()
                    || mustBeLast && batch.lineCount() > 1) {
                break;
            }
            count++;
            isPlain &= batch.isOpenRun();
            if (mustBeLast) {
                break;
            }
        }
        return isPlain ? 1 : count;
    }

    /**
     * Returns whether the log may refuse a batch and store its messages later, which would be behind the next lines. That happens if the
     * log reaches an expected end before a repetition, and if the client splits a run with a message that is too large.
     */
    private boolean mustBeLast(MessageBatch batch) {
        return batch.expectsEndOfLog() || batch.messageCount() > 1 && batch.largestMessage() > largestStored;
    }

    void stored(MessageBatch batch) {
        largestStored = Math.max(largestStored, batch.largestMessage());
    }

    /** Puts batches before all others. */
    void putBack(List<MessageBatch> first) {
        for (int i = first.size() - 1; i >= 0; i--) {
            batches.addFirst(first.get(i));
        }
    }

    /**
     * Puts the halves of a batch back, if the log has refused it for its size or for some of its streams.
     *
     * @return false if the log would refuse each message alone, too
     */
    boolean putBackHalves(MessageBatch batch, RefusedException refused) {
        boolean isTooLarge = refused.status() == TOO_LARGE && batch.messageCount() > 1;
        boolean isForAStream = refused.status() == FORBIDDEN || refused.type().equals(TOO_MANY_STREAMS);
        if (!isTooLarge && !(isForAStream && batch.lineCount() > 1)) {
            return false;
        }
        List<MessageBatch> halves = batch.split();
        if (isTooLarge) {
            pace.limitTo(Math.max(halves.get(0).bodyBytes(), halves.get(1).bodyBytes()));
        }
        putBack(halves);
        return true;
    }

    /**
     * Records that a shared request was refused as a whole. Unless it was too large, a proxy may not know the path, or the
     * cause may be in one line. Each batch then gets its own request, and its own answer.
     */
    void refusedTogether(List<MessageBatch> lines, RefusedException refused, long nowMs) {
        if (refused.status() == TOO_LARGE) {
            pace.limitTo(lines.stream().mapToInt(MessageBatch::lineBytes).sum() / 2);
        } else {
            unsharedUntilMs = nowMs + UNSHARED_MS;
        }
    }

    List<MessageBatch> removeAll() {
        List<MessageBatch> all = new ArrayList<>(batches);
        held.forEach(all::addAll);
        batches.clear();
        held.forEach(Deque::clear);
        return all;
    }
}
