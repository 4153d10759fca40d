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

/** Checks each delivery and each stored position against the log. A failure starts with the name of its invariant. */
final class ConsumerInvariants {

    static final String NO_GAP = "no gap";
    static final String ORDER = "the order";
    static final String ONE_WRITER = "one owner writes positions";
    static final String ONE_ACTIVE = "one instance delivers";
    static final String OUTPUT_ONCE = "output is stored once";
    static final String PROGRESS = "the consumer catches up";
    static final String IDLE = "an idle consumer writes nothing";

    /** The stream to which handlers append the offsets of their entries. */
    static final String BILLS = "bills";

    private record Key(String instance, String logId, long generation, long offset) {}

    private final Timeline time;
    private final SimulatedLog log;

    /** The latest attempt at each entry, unless it has failed and must be repeated. */
    private final Map<Key, Attempt> unfailed = new HashMap<>();

    /** The entries that were acknowledged, or have failed for good. */
    private final Set<Key> handled = new HashSet<>();

    private final Set<Key> withOutput = new HashSet<>();

    ConsumerInvariants(Timeline time, SimulatedLog log) {
        this.time = time;
        this.log = log;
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
                .filter(entry -> entry.stream().startsWith("order-"))
                .map(Entry::offset)
                .toList();
    }

    void delivered(SimulatedInstance instance, Attempt attempt) {
        unfailed.put(key(instance, attempt), attempt);
        withOutput.remove(key(instance, attempt));
        if (!attempt.logId().equals(log.id)) {
            return; // the instance cannot know yet
        }
        Optional<StoredPosition> last = log.lastPosition().map(SimulatedLog::parse);
        check(
                ONE_ACTIVE,
                last.isEmpty()
                        || last.get().owner().equals(instance.name)
                        || time.nowMs() < log.unfencedMs + instance.options.leaseMs() && log.start > 0,
                () -> instance.name + " delivers " + attempt + " after " + last);
        if (last.isEmpty() || last.get().generation() != attempt.generation()) {
            return;
        }
        for (long earlier : offsets(Math.max(log.start, last.get().next()), attempt.offset())) {
            Key key = new Key(instance.name, log.id, attempt.generation(), earlier);
            check(
                    ORDER,
                    unfailed.containsKey(key) && (instance.isAsync || handled.contains(key)),
                    () -> instance.name + " delivers " + attempt + " before offset " + earlier);
        }
    }

    void finished(SimulatedInstance instance, Attempt attempt, boolean isSuccess) {
        Key key = key(instance, attempt);
        if (isSuccess || attempt.attempt() >= instance.options.attempts()) {
            handled.add(key);
            if (unfailed.get(key) == attempt && (!isSuccess || !attempt.output().isEmpty())) {
                withOutput.add(key);
            }
        } else {
            unfailed.remove(key, attempt);
        }
    }

    /** Checks a position whose condition holds, before the log stores it. */
    void storing(SimulatedInstance writer, List<Output> output, String message) {
        StoredPosition position = StoredPosition.parse(log.end(), message).orElseThrow();
        Optional<Entry> last = log.lastPosition();
        Optional<StoredPosition> old = last.flatMap(entry -> StoredPosition.parse(entry.offset(), entry.message()));
        if (old.isPresent()) {
            checkWriter(writer, position, last.get());
        }
        List<Long> passed = offsets(old.map(StoredPosition::next).orElse((long) log.start), position.next());
        List<Long> outputs = output.stream().map(ConsumerInvariants::offsetOf).toList();
        for (long offset : passed) {
            if (offset < log.start && wasPassed(offset, position.generation())) {
                continue; // a late append has moved the position back, after a trim had removed the fence
            }
            Key key = new Key(writer.name, log.id, position.generation(), offset);
            boolean isReportedLost =
                    offset < log.start && writer.reports.stream().anyMatch(text -> text.contains("may have lost"));
            check(NO_GAP, handled.contains(key) || isReportedLost, () -> position + " passes offset " + offset);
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

    private boolean wasPassed(long offset, long generation) {
        return log.of(BILLING.positionStream())
                .map(SimulatedLog::parse)
                .anyMatch(earlier -> earlier.generation() == generation && earlier.next() > offset);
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
    }

    private static long offsetOf(Output output) {
        return output.stream().equals(BILLING.failedStream())
                ? ClientJson.object(output.message()).getInt("offset")
                : Long.parseLong(output.message());
    }

    /** Checks that the stored position is behind all entries. */
    void checkCaughtUp() {
        long next = log.lastPosition()
                .map(SimulatedLog::parse)
                .map(StoredPosition::next)
                .orElse(0L);
        List<Long> unread = offsets(Math.max(next, log.start), log.end());
        check(PROGRESS, unread.isEmpty(), () -> "unread: " + unread);
    }
}
