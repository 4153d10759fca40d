package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.consumer.Attempt.Output;
import io.replicatedlog.client.internal.json.ClientJson;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks each delivery and each stored position against the log. A failure starts with the name of its invariant. */
final class ConsumerInvariants implements SimulatedInstance.Observer {

    static final String NO_GAP = "no gap";
    static final String ORDER = "the order";
    static final String STREAM_ORDER = "an entry begins after the one before in its stream";
    static final String WINDOW = "a parallel consumer stays within its limits";
    static final String OWN_STREAM = "a failing entry delays only its own stream";
    static final String UNCOUNTED = "an unavailable handler uses no attempt";
    static final String EXPLAINED = "an operator sees why a consumer waits";
    static final String ONE_WRITER = "one owner writes positions";
    static final String ONE_ACTIVE = "one instance delivers";
    static final String OUTPUT_ONCE = "output is stored once";
    static final String PROGRESS = "the consumer catches up";
    static final String IDLE = "an idle consumer writes one position an hour";
    static final String THRIFTY = "little work costs one position in a period, and no take-over";
    static final String SAVED = "much work is stored within a second";
    static final String VISIBLE = "an operator sees each failed or lost entry";
    static final String OUTAGE = "time without a log does not count against a lease";
    static final String PROMPT = "a lease that is long over costs no wait";
    static final String RETRY = "the owner carries out a retry";
    static final String BLAME = "only the entry that a position names is blamed for the end of an owner";
    static final String NO_FALSE_LOSS = "a running consumer stays ahead of a trim";

    static final String ACCOUNTED = "each entry is handled, failed, or skipped by a command that said so";
    static final String ALONE = "a change of one entry touches no other one";
    static final String FAILING = "an operator sees the entries that really fail";
    static final String SOUND = "a sound stream makes progress";
    static final String ERASED = "an entry that has waited is not delivered after its erasure";

    /** The stream to which handlers append the offsets of their entries. */
    static final String BILLS = "bills";

    private record Key(String instance, String logId, long generation, long offset) {}

    private final Timeline time;
    private final SimulatedLog log;

    final EntryAccounts accounts;
    final SimulatedOperator operator;

    /** The entries that have had any result but a stored success, as instance and offset. */
    private final Set<String> troubled = new HashSet<>();

    /** The latest attempt at each entry, unless it has failed and must be repeated. */
    private final Map<Key, Attempt> unfailed = new HashMap<>();

    /** The entries that were acknowledged, or have failed for good. */
    private final Set<Key> handled = new HashSet<>();

    private final Set<Key> withOutput = new HashSet<>();

    /** The attempts whose handler has not finished. */
    private final Map<Attempt, SimulatedInstance> running = new HashMap<>();

    /** The numbers of the attempts that have found the handler unavailable, until the next delivery. */
    private final Map<Key, Integer> excused = new HashMap<>();

    ConsumerInvariants(Timeline time, SimulatedLog log) {
        this.time = time;
        this.log = log;
        this.accounts = new EntryAccounts(log);
        this.operator = new SimulatedOperator(time, log, accounts);
    }

    static void check(String invariant, boolean holds, Supplier<String> facts) {
        if (!holds) {
            throw new AssertionError(invariant + ": " + facts.get());
        }
    }

    private static Key key(SimulatedInstance instance, Attempt attempt) {
        return new Key(instance.name, attempt.logId(), attempt.generation(), attempt.offset());
    }

    /** Returns the offsets of the consumer's entries in a range, also of trimmed ones. */
    private List<Long> offsets(long from, long until) {
        return log.entries.subList((int) Math.min(from, until), (int) until).stream()
                .map(Entry::offset)
                .filter(log::isOrder)
                .toList();
    }

    @Override
    public void reported(Map<Long, String> errors) {
        operator.report(errors);
    }

    @Override
    public void delivered(SimulatedInstance instance, Attempt attempt) {
        unfailed.put(key(instance, attempt), attempt);
        withOutput.remove(key(instance, attempt));
        Integer before = excused.remove(key(instance, attempt));
        check(
                UNCOUNTED,
                before == null || attempt.attempt() <= before || instance.options.attempts() < Integer.MAX_VALUE,
                () -> attempt + " has attempt " + attempt.attempt());
        if (instance.options.isParallel()) {
            checkRunning(instance, attempt);
        }
        running.put(attempt, instance);
        if (!attempt.logId().equals(log.id)) {
            return; // the instance cannot know yet
        }
        Optional<StoredPosition> last = log.position();
        check(
                ONE_ACTIVE,
                last.isEmpty()
                        || last.get().owner().equals(instance.name)
                        || last.get().isDeleted()
                        || time.nowMs() < log.unfencedMs + instance.options.leaseMs()
                                && (log.start > 0 || last.get().generation() > 0),
                () -> instance.name + " delivers " + attempt + " after " + last);
        if (last.isEmpty() || last.get().generation() != attempt.generation()) {
            return;
        }
        List<Long> earlierOffsets = offsets(Math.max(log.start, last.get().next()), attempt.offset()).stream()
                .filter(offset -> !accounts.setAside.contains(offset))
                .toList();
        if (instance.options.isParallel()) {
            checkUnhandled(instance, attempt, earlierOffsets);
            return;
        }
        for (long earlier : earlierOffsets) {
            Key key = new Key(instance.name, log.id, attempt.generation(), earlier);
            check(
                    ORDER,
                    unfailed.containsKey(key) && (instance.isAsync || handled.contains(key)),
                    () -> instance.name + " delivers " + attempt + " before offset " + earlier);
        }
    }

    /** A stage that no longer counts may never complete, and the instance gives a hanging call up. */
    private void checkRunning(SimulatedInstance instance, Attempt attempt) {
        List<Attempt> others = running.keySet().stream()
                .filter(other -> running.get(other) == instance)
                .filter(other -> other.state == Attempt.State.OPEN
                        || instance.rules.handling().contains(other))
                .toList();
        check(
                STREAM_ORDER,
                others.stream().noneMatch(other -> other.stream().equals(attempt.stream())),
                () -> attempt + " begins beside " + others);
        check(WINDOW, others.size() < instance.options.parallel(), () -> attempt + " begins beside " + others);
    }

    private void checkUnhandled(SimulatedInstance instance, Attempt attempt, List<Long> earlier) {
        List<Long> unhandled = earlier.stream()
                .filter(offset -> !handled.contains(new Key(instance.name, log.id, attempt.generation(), offset)))
                .filter(offset -> instance.reports.stream()
                        .noneMatch(text -> text.contains(" at offset " + offset + " of") && text.contains("goes to")))
                .toList();
        check(
                STREAM_ORDER,
                unhandled.stream()
                        .noneMatch(offset ->
                                log.entries.get(offset.intValue()).stream().equals(attempt.stream())),
                () -> instance.name + " delivers " + attempt + " before " + unhandled);
        check(
                WINDOW,
                unhandled.isEmpty()
                        || earlier.size() - earlier.indexOf(unhandled.get(0)) < instance.options.maxUnacknowledged(),
                () -> instance.name + " delivers " + attempt + " far ahead of " + unhandled);
    }

    @Override
    public void foundUnavailable(SimulatedInstance instance, Attempt attempt) {
        running.remove(attempt);
        troubled.add(instance.name + " " + attempt.offset());
        unfailed.remove(key(instance, attempt), attempt);
        if (attempt.state == Attempt.State.OPEN) {
            excused.put(key(instance, attempt), attempt.attempt());
        }
    }

    @Override
    public void finished(SimulatedInstance instance, Attempt attempt, boolean isSuccess) {
        running.remove(attempt);
        Key key = key(instance, attempt);
        if (isSuccess && log.descendsFrom(attempt)) {
            accounts.handled.add(attempt.offset());
        }
        if (!isSuccess || attempt.output().stream().anyMatch(one -> SimulatedLog.REFUSED.equals(one.message()))) {
            troubled.add(instance.name + " " + attempt.offset());
        }
        boolean isLast = attempt.attempt() >= instance.options.attempts()
                || attempt.generation() < 0 && instance.options.attempts() == Integer.MAX_VALUE;
        if (isSuccess || isLast && !instance.isStopping) {
            handled.add(key);
            if (unfailed.get(key) == attempt && (!isSuccess || !attempt.output().isEmpty())) {
                withOutput.add(key);
            }
        } else {
            unfailed.remove(key, attempt);
        }
    }

    /** Checks a position whose condition holds, before the log stores it. */
    @Override
    public void storing(SimulatedInstance writer, List<Output> output, String message) {
        StoredPosition position = SimulatedLog.parse(log.end(), message).orElseThrow();
        Optional<Entry> last = log.lastPosition();
        Optional<StoredPosition> old = last.flatMap(entry -> SimulatedLog.parse(entry.offset(), entry.message()));
        if (old.isPresent()) {
            checkWriter(writer, position, last.get());
        }
        checkFailing(writer, position);
        if (old.filter(before -> before.plan().retried() != position.plan().retried()
                        || !before.plan().closed().containsAll(position.plan().closed()))
                .isPresent()) {
            checkRetry(writer, position, old.get(), output);
            return;
        }
        old.ifPresent(before -> checkSetbacks(position, before, output, 0));
        if (old.isEmpty() && !RetryPlan.NONE.equals(position.plan())) {
            return; // the trimmed position may have been that of a retry
        }
        List<Long> passed = offsets(old.map(StoredPosition::next).orElse((long) log.start), position.next());
        List<Long> outputs = output.stream().map(ConsumerInvariants::offsetOf).toList();
        for (long offset : passed) {
            if (accounts.setAside.contains(offset)) {
                continue;
            }
            if (offset < log.start && wasPassed(offset, position.generation())) {
                continue; // a late append has moved the position back, after a trim had removed the fence
            }
            Key key = new Key(writer.name, log.id, position.generation(), offset);
            boolean isReportedLost =
                    offset < log.start && writer.reports.stream().anyMatch(text -> text.contains("may have lost"));
            check(
                    VISIBLE,
                    handled.contains(key)
                            || !isReportedLost
                            || offset < position.setbacks().lostBelow()
                            || isUnfenced(writer)
                            || isBlamed(output, offset, offset),
                    () -> position + " hides the loss of offset " + offset);
            check(
                    NO_GAP,
                    handled.contains(key) || isReportedLost || isBlamed(output, offset, offset),
                    () -> position + " passes offset " + offset);
            check(
                    OUTPUT_ONCE,
                    !withOutput.contains(key) || outputs.contains(offset) || isReportedLost,
                    () -> position + " lacks the output of offset " + offset);
        }
        check(
                OUTPUT_ONCE,
                Set.copyOf(outputs).size() == outputs.size()
                        && outputs.stream()
                                .allMatch(offset -> passed.contains(offset) || old.isEmpty() && offset < log.start),
                () -> position + " after " + old + " has the output of " + outputs);
    }

    /** An instance that has found no position is new, and earlier entries are no loss to it. */
    private static boolean isUnfenced(SimulatedInstance writer) {
        return writer.reports.stream().anyMatch(text -> text.contains("unless it is new"));
    }

    /** Returns whether the output sets an entry aside for having ended its owners. */
    private boolean isBlamed(List<Output> output, long offset, long place) {
        boolean isBlamed =
                output.stream().anyMatch(one -> one.message().contains("fell silent") && offsetOf(one) == offset);
        check(
                BLAME,
                !isBlamed
                        || positions()
                                .anyMatch(earlier -> earlier.attempts() > 0
                                        && (earlier.next() == place
                                                || earlier.plan().from() == place)),
                () -> "no position has named offset " + offset);
        return isBlamed;
    }

    private void checkFailing(SimulatedInstance writer, StoredPosition position) {
        for (StoredPosition.Failing entry : position.remarks().failing()) {
            check(
                    FAILING,
                    troubled.contains(writer.name + " " + entry.offset())
                            || positions()
                                    .anyMatch(earlier -> earlier.attempts() > 0
                                            && (earlier.next() == entry.offset()
                                                    || earlier.plan().from() == entry.record())),
                    () -> position + " blames an entry that has not failed");
        }
    }

    static boolean isOpen(StoredPosition position, long record) {
        return record >= position.plan().retried() && !position.plan().closed().contains(record);
    }

    private void checkRetry(
            SimulatedInstance writer, StoredPosition position, StoredPosition old, List<Output> output) {
        List<Entry> passed = log.of(BILLING.failedStream())
                .filter(record -> isOpen(old, record.offset()) && !isOpen(position, record.offset()))
                .toList();
        check(NO_GAP, position.next() == old.next(), () -> position + " moves on in a retry, after " + old);
        for (Entry record : passed) {
            long offset = FailedRecord.parse(record).orElseThrow().offset();
            check(
                    VISIBLE,
                    handled.contains(new Key(writer.name, log.id, -record.offset(), offset))
                            || record.offset() < position.setbacks().lostBelow()
                            || isBlamed(output, offset, record.offset()),
                    () -> position + " passes the record at offset " + record.offset());
        }
        checkSetbacks(position, old, output, passed.size());
    }

    private static void checkSetbacks(StoredPosition position, StoredPosition old, List<Output> output, int retried) {
        long added = output.stream()
                .filter(one -> one.stream().equals(BILLING.failedStream()))
                .count();
        check(
                VISIBLE,
                position.setbacks().failed() >= old.setbacks().failed() - retried + added
                        && position.setbacks().lostBelow() >= old.setbacks().lostBelow(),
                () -> position + " with " + added + " records follows " + old);
    }

    private Stream<StoredPosition> positions() {
        return log.of(BILLING.positionStream())
                .flatMap(entry -> SimulatedLog.parse(entry.offset(), entry.message()).stream());
    }

    private boolean wasPassed(long offset, long generation) {
        return positions().anyMatch(earlier -> earlier.generation() == generation && earlier.next() > offset);
    }

    private void checkWriter(SimulatedInstance writer, StoredPosition position, Entry last) {
        StoredPosition old = SimulatedLog.parse(last);
        boolean isEntitled = old.owner().isEmpty()
                || old.owner().equals(writer.name)
                || time.nowMs() >= last.timestamp() + old.leaseMs();
        check(
                ONE_WRITER,
                isEntitled && position.generation() == old.generation() && position.next() >= old.next(),
                () -> writer.name + " stores " + position + " " + (time.nowMs() - last.timestamp()) + " ms after "
                        + old);
        if (!old.owner().isEmpty() && !old.owner().equals(writer.name) && !isLongOver(writer, last, old)) {
            // A standby asks six times in a lease, so it can miss that much of each outage.
            long unseenMs = old.leaseMs() / 6 + 1;
            long awayMs = log.outages.stream()
                    .mapToLong(away -> Math.max(
                            0, Math.min(away[1], time.nowMs()) - Math.max(away[0], last.timestamp()) - unseenMs))
                    .sum();
            check(
                    OUTAGE,
                    time.nowMs() - awayMs >= last.timestamp() + old.leaseMs(),
                    () -> writer.name + " takes over from " + old + ", but the log was away for " + awayMs + " ms");
        }
    }

    private boolean isLongOver(SimulatedInstance writer, Entry last, StoredPosition old) {
        return writer.startMs + 5_000 >= last.timestamp() + 2 * old.leaseMs()
                || offsets(Math.max(old.next(), log.start), log.end()).stream()
                        .filter(offset ->
                                writer.isOlder || !old.setbacks().aside().contains(offset))
                        .limit(1)
                        .anyMatch(first ->
                                log.entries.get(first.intValue()).timestamp() >= last.timestamp() + old.leaseMs());
    }

    private static long offsetOf(Output output) {
        return output.stream().equals(BILLING.failedStream())
                ? ClientJson.object(output.message()).getInt("offset")
                : Long.parseLong(output.message());
    }

    /** Checks that the stored position is behind all entries, and that no retry is left. */
    void checkCaughtUp(String invariant) {
        long next = log.position().map(StoredPosition::next).orElse(0L);
        List<Long> unread = offsets(Math.max(next, log.start), log.end());
        check(invariant, unread.isEmpty(), () -> "unread: " + unread);
        check(invariant, !log.position().orElseThrow().plan().isAsked(), log.position()::toString);
        accounts.check();
    }
}
