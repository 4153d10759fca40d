package io.replicatedlog.api.admin;

import io.replicatedlog.consumers.ConsumerLog;
import io.replicatedlog.consumers.ConsumersBehind;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.StreamSummary;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.time.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * The losses of a trim that an operator may not expect.
 *
 * @param protect the rules of protection whose streams have entries among the trimmed ones
 * @param consumers those with unread or failed entries among them
 * @param isComplete false if a search has failed, or has ended at its limit
 */
record TrimEffects(List<String> protect, List<String> consumers, boolean isComplete) {

    static final TrimEffects NONE = new TrimEffects(List.of(), List.of(), true);

    private static final long SEARCH_MS = 1_000;
    private static final int STREAMS_AT_ONCE = 1_000;

    /** May wait for the disk. Never fails, because a forced trim must be possible with a damaged index. */
    static TrimEffects of(long before, List<String> rules, ConsumerLog log, Clock clock) {
        NamedStreams streams = log.streams();
        List<String> protect = new ArrayList<>();
        try {
            long untilMs = clock.nowMs() + SEARCH_MS;
            boolean isComplete = true;
            for (String rule : rules) {
                StreamPattern pattern = StreamPattern.of(rule);
                List<StreamSummary> some = streams.list(pattern.start(), "", pattern.isPrefix() ? STREAMS_AT_ONCE : 1);
                while (!hasEntryBefore(some, pattern, before)
                        && some.size() == STREAMS_AT_ONCE
                        && clock.nowMs() < untilMs) {
                    some = streams.list(
                            pattern.start(), some.get(STREAMS_AT_ONCE - 1).name(), STREAMS_AT_ONCE);
                }
                if (hasEntryBefore(some, pattern, before)) {
                    protect.add(rule);
                } else if (some.size() == STREAMS_AT_ONCE) {
                    isComplete = false;
                }
            }
            ConsumersBehind behind = ConsumersBehind.of(before, log, clock);
            return new TrimEffects(protect, behind.names(), isComplete && behind.isComplete());
        } catch (ReplicatedLogException e) {
            return new TrimEffects(protect, List.of(), false);
        }
    }

    /** @throws RequestRefusedException if there is a loss, or may be one */
    void requireNone() {
        List<String> losses = new ArrayList<>();
        if (!protect.isEmpty()) {
            losses.add("some are of protected streams (" + String.join(", ", protect) + ")");
        }
        if (!consumers.isEmpty()) {
            losses.add("consumers would lose unread or failed entries (" + String.join(", ", consumers) + ")");
        }
        if (!isComplete) {
            losses.add("the primary could not check all protected streams and consumers");
        }
        if (!losses.isEmpty()) {
            throw new RequestRefusedException(
                    RequestRefusedException.Reason.CANNOT_TRIM,
                    "No entry was deleted, because " + String.join(", and ", losses)
                            + ". To delete them anyway, use trim --force, or send \"force\":true");
        }
    }

    private static boolean hasEntryBefore(List<StreamSummary> streams, StreamPattern rule, long offset) {
        return streams.stream().anyMatch(stream -> stream.first() < offset && rule.covers(stream.name()));
    }
}
