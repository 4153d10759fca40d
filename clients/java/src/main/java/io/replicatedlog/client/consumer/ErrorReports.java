package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.Backlog.Trouble;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells the primary the errors of the failing entries. The primary keeps them only in memory, so they go with each position, but
 * unchanged ones at most once a second. Not thread-safe.
 */
final class ErrorReports {

    private static final long PERIOD_MS = 1_000;

    private final Surroundings world;

    private Map<Long, String> sent = Map.of();
    private long sentMs;

    ErrorReports(Surroundings world) {
        this.world = world;
    }

    void send(List<Trouble> troubles) {
        Map<Long, String> errors = new LinkedHashMap<>();
        troubles.forEach(one -> errors.put(one.entry().offset(), FailedRecord.shortened(one.error())));
        if (!errors.isEmpty() && (!errors.equals(sent) || world.nowMs() >= sentMs + PERIOD_MS)) {
            sent = errors;
            sentMs = world.nowMs();
            world.reportErrors(errors);
        }
    }
}
