package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;
import static java.util.stream.Collectors.toSet;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

/** Accounts for each entry of the consumer: it is unread, handled or failed, or a command has said that it skips the entry. */
final class EntryAccounts {

    final Set<Long> handled = new HashSet<>();
    final Set<Long> skipped = new HashSet<>();

    /** The entries that an operator has set aside at some time. An instance may pass those without an attempt. */
    final Set<Long> setAside = new HashSet<>();

    private final SimulatedLog log;

    EntryAccounts(SimulatedLog log) {
        this.log = log;
    }

    /** Call it after a restore, because new entries get those offsets. */
    void forgetFrom(long end) {
        List.of(handled, skipped, setAside).forEach(offsets -> offsets.removeIf(offset -> offset >= end));
    }

    /** The entries of the open records below an offset. */
    Set<Long> openFailed(long end) {
        return log.position().stream()
                .flatMap(position -> log.of(BILLING.failedStream())
                        .filter(record -> record.offset() >= log.start && record.offset() < end)
                        .filter(record -> ConsumerInvariants.isOpen(position, record.offset())))
                .map(record -> FailedRecord.parse(record).orElseThrow().offset())
                .collect(toSet());
    }

    /** Trimmed entries are left to {@link ConsumerInvariants#VISIBLE}. */
    void check() {
        log.position().filter(position -> !position.isDeleted()).ifPresent(position -> {
            Set<Long> failed = openFailed(log.end());
            List<Long> missing = LongStream.range(log.start, log.end())
                    .filter(log::isOrder)
                    .filter(offset -> offset < position.next()
                            || position.setbacks().aside().contains(offset))
                    .filter(offset ->
                            !handled.contains(offset) && !failed.contains(offset) && !skipped.contains(offset))
                    .boxed()
                    .toList();
            ConsumerInvariants.check(
                    ConsumerInvariants.ACCOUNTED, missing.isEmpty(), () -> position + " has lost " + missing);
        });
    }
}
