package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.consumer.SimulatedDatabase.Row;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;

/** Checks the effects in the database against the log. The message of each event is its number. */
final class InboxInvariants implements SimulatedInstance.Observer {

    static final String EFFECT = "each event has its effect, unless it is skipped, a dead letter or reported as lost";
    static final String SKIPPED = "a skipped event stays skipped";
    static final String ORDER = "the effects of a stream are in order";
    static final String NEEDED = "a catch-up has a cause";
    static final String SETTLES = "the consumer reaches the end and rests";
    static final String ONCE = "no database handles an event twice, also after its inbox was pruned";
    static final String CONFLICT = "instances report two databases if, and only if, they have them";
    static final String STOPS = "lost events without an id stop the consumer at the first one";

    final EntryAccounts accounts;

    /** Set by a restore, a trim and a late checkpoint. */
    boolean mayCatchUp;

    /** Counts the restores and deletions, which outdate a comparison that is in flight. */
    int losses;

    private final SimulatedLog log;
    private final SimulatedDatabase database;

    /** The events that need no effect. */
    private final Set<String> excused = new HashSet<>();

    /** The events that later ones may have overtaken. */
    private final Set<String> passed = new HashSet<>();

    private final Set<String> everCommitted = new HashSet<>();

    /** By offset, the entries that only a retry or a rewind may deliver. */
    private final Map<Long, Skip> skips = new HashMap<>();

    /** @param at the offset of the decision in the log */
    private record Skip(long at, long fromGeneration, boolean isDeadLetter) {}

    InboxInvariants(SimulatedLog log, SimulatedDatabase database) {
        this.log = log;
        this.database = database;
        this.accounts = new EntryAccounts(log);
    }

    private String event(long offset) {
        return log.entries.get((int) offset).message();
    }

    private long generation() {
        return log.position().map(StoredPosition::generation).orElse(0L);
    }

    @Override
    public void finished(SimulatedInstance instance, Attempt attempt, boolean isSuccess) {
        if (!isSuccess) {
            passed.add(attempt.message());
        } else if (log.descendsFrom(attempt)) {
            accounts.handled.add(attempt.offset());
        }
    }

    @Override
    public void storing(SimulatedInstance writer, List<Output> output, String message) {
        StoredPosition position = StoredPosition.require(Long.MAX_VALUE, message);
        if (log.position().isEmpty() && writer.options.isFromEnd()) {
            skipped(0, position.next());
        }
        excuse(0, position.setbacks().lostBelow());
        output.forEach(
                record -> deadLettered(entryOf(new Entry(log.id, log.end(), 0, 0, record.stream(), record.message()))));
    }

    private static long entryOf(Entry record) {
        return FailedRecord.parse(record).orElseThrow().offset();
    }

    void deadLettered(long offset) {
        passed.add(event(offset));
        if (!log.position().orElseThrow().plan().isAsked()) {
            skips.put(offset, new Skip(log.end(), generation() + 1, true));
        }
    }

    void excuse(long from, long end) {
        LongStream.range(from, end).filter(log::isOrder).mapToObj(this::event).forEach(excused::add);
    }

    /** The consumer is to receive all entries from {@code end} on, and none of this range. */
    void skipped(long from, long end) {
        excuse(from, end);
        skips.keySet().removeIf(offset -> offset >= end);
        LongStream.range(from, end).forEach(offset -> {
            accounts.skipped.add(offset);
            skips.put(offset, new Skip(log.end(), generation(), false));
        });
    }

    /** A catch-up across trimmed positions may deliver dead letters again. */
    void trimmed() {
        mayCatchUp = true;
        skips.values().removeIf(Skip::isDeadLetter);
    }

    void restored() {
        mayCatchUp = true;
        losses++;
        skips.values().removeIf(skip -> skip.at() >= log.end());
        accounts.forgetFrom(log.end());
    }

    void catchingUp() {
        check(NEEDED, mayCatchUp, log.lastPosition()::toString);
    }

    void committing(Delivery entry) {
        String event = entry.message();
        boolean isFirst = everCommitted.add(event);
        if (entry.logId().equals(log.id)) {
            // A trim can remove the positions that skip an entry, while an instance still has that entry in memory.
            Skip skip = entry.offset() < log.start ? null : skips.get(entry.offset());
            check(
                    SKIPPED,
                    !isFirst || skip == null || entry.generation() < skip.fromGeneration(),
                    () -> entry + " after " + skip);
            check(STOPS, firstLost().isEmpty(), () -> entry + " is handled after the loss of " + firstLost());
        }
        if (!passed.contains(event) && !excused.contains(event) && entry.offset() >= log.start) {
            database.rows()
                    .forEach((other, row) -> check(
                            ORDER,
                            row.isRetry()
                                    || !row.stream().equals(entry.stream())
                                    || Integer.parseInt(other) < Integer.parseInt(event),
                            () -> entry + " follows " + row));
        }
    }

    private OptionalLong firstLost() {
        return database.rows().values().stream()
                .filter(row -> !database.hasIds)
                .map(Row::mark)
                .filter(mark -> mark.offset() >= log.end()
                        || log.entries.get((int) mark.offset()).timestamp() != mark.timestamp())
                .mapToLong(EntryMark::offset)
                .min();
    }

    void followRemedy(long from) {
        check(
                STOPS,
                firstLost().equals(OptionalLong.of(from)),
                () -> "the remedy names " + from + ", not " + firstLost());
        losses++;
        database.forgetFrom(from);
    }

    void checkEffects() {
        Set<Long> deadLetters = deadLetters();
        List<Long> missing = LongStream.range(0, log.end())
                .filter(log::isOrder)
                .filter(offset -> !database.rows().containsKey(event(offset)) && !excused.contains(event(offset)))
                .filter(offset -> !deadLetters.contains(offset) && !accounts.skipped.contains(offset))
                .boxed()
                .toList();
        check(
                EFFECT,
                missing.isEmpty(),
                () -> "the database lacks " + missing + ", and the log starts at " + log.start);
    }

    /** Returns the entries with a record that no retry has asked for, also if it is trimmed. */
    private Set<Long> deadLetters() {
        List<RetryPlan> plans = log.of(BILLING.positionStream())
                .filter(entry -> entry.message().contains("\"retry"))
                .map(entry -> SimulatedLog.parse(entry).plan())
                .toList();
        return Set.copyOf(log.of(BILLING.failedStream())
                .filter(record -> plans.stream().noneMatch(plan -> plan.wants(record.offset())))
                .map(InboxInvariants::entryOf)
                .toList());
    }
}
