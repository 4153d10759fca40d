package io.replicatedlog.consumers;

import io.replicatedlog.log.Entry;
import io.replicatedlog.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The last errors of the entries that consumers are failing on. An error can quote the message, so it stays in the primary's
 * memory, and no file or backup has it. The owner reports its errors again with each position, so a new primary soon knows them.
 * Thread-safe.
 */
public final class HandlerErrors {

    /** Beyond this limit, the oldest report is dropped. */
    private static final int MAX_CONSUMERS = 2_000;

    /** A report comes before its position. */
    private static final long PATIENCE_MS = 60_000;

    private final ConsumerLog log;
    private final Clock clock;
    private final Map<ConsumerName, Report> reports = new LinkedHashMap<>();

    private record Report(long atMs, Map<Long, String> errors) {}

    HandlerErrors(ConsumerLog log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /** @param errors by the offset of each entry */
    public synchronized void report(ConsumerName name, Map<Long, String> errors) {
        Map<Long, String> kept = new HashMap<>();
        errors.forEach((offset, error) -> {
            if (log.header(offset)
                    .filter(entry -> entry.kind() == Entry.Kind.ERASED)
                    .isEmpty()) {
                kept.put(offset, FailedEntry.shortened(error));
            }
        });
        reports.remove(name);
        reports.put(name, new Report(clock.nowMs(), kept));
        if (reports.size() > MAX_CONSUMERS) {
            reports.remove(reports.keySet().iterator().next());
        }
    }

    synchronized Optional<String> of(ConsumerName name, long offset) {
        return Optional.ofNullable(reports.get(name))
                .map(report -> report.errors().get(offset));
    }

    /** Call it for a consumer whose position names no failing entry. */
    synchronized void forgetIfOld(ConsumerName name) {
        reports.computeIfPresent(name, (same, report) -> clock.nowMs() - report.atMs() > PATIENCE_MS ? null : report);
    }

    /** Call it after an erasure. Of a trimmed entry, the log cannot tell whether it is erased. */
    synchronized void forgetErased() {
        reports.values()
                .forEach(report -> report.errors()
                        .keySet()
                        .removeIf(offset -> log.header(offset)
                                .filter(entry -> entry.kind() != Entry.Kind.ERASED)
                                .isEmpty()));
    }
}
