package io.replicatedlog.consumers;

import static io.replicatedlog.consumers.ConsumerName.POSITIONS;

import io.replicatedlog.streams.StreamSummary;
import io.replicatedlog.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads the positions of consumers, and finds the unread, failing, failed and lost entries of each. Needs no running instance.
 * Metrics and routes share its searches. A consumer must not vanish with a trim, so the survey remembers the positions, and has a
 * trimmed one appended again.
 *
 * <p>Knows one log and one epoch. Thread-safe: its monitor guards the watched consumers. May wait for the disk.
 */
public final class ConsumerSurvey {

    /** The time between two surveys. */
    public static final long PERIOD_MS = 5_000;

    /** The limit of consumers with metrics, and of one page of a list. */
    public static final int MAX_CONSUMERS = 1_000;

    /** The time of one call for its searches. The next call continues an unfinished search. */
    static final long SEARCH_MS = 250;

    /** The limit of watched names, with those of deleted consumers. */
    private static final int MAX_NAMES = 10 * MAX_CONSUMERS;

    /** Each consumer gets its oldest unread entry before any gets a count, and a low count before any gets a high one. */
    private static final List<Integer> COUNTS = List.of(1, UnreadSearch.MAX_COUNTED / 10, UnreadSearch.MAX_COUNTED);

    private final ConsumerLog log;
    private final Keeper keeper;
    private final Clock clock;
    private final HandlerErrors errors;

    /** By the stream of each consumer's positions. */
    private final Map<String, WatchedConsumer> watched = new HashMap<>();

    /** The survey knows the erasures below this offset. */
    private long erasuresEnd;

    /** Appends a position, unless its stream has an entry from an offset on. Does not wait; the next survey tries again. */
    public interface Keeper {
        Keeper NONE = (stream, message, expected) -> {};

        void append(String stream, String message, long expected);
    }

    /**
     * Some consumers, in the order of their names.
     *
     * @param hasMore true if further consumers follow
     */
    public record Page(List<ConsumerState> consumers, boolean hasMore) {

        /** Returns whether all consumers are here, and each has a valid position and a known oldest entry. */
        public boolean isComplete() {
            return !hasMore
                    && consumers.stream()
                            .allMatch(one -> one.unread()
                                    .filter(ConsumerState.Unread::isKnown)
                                    .isPresent());
        }
    }

    /**
     * One consumer, with a page of its failed entries.
     *
     * @param end the committed end of the log; newer records are not counted
     */
    public record Details(ConsumerState state, List<FailedEntry> failed, long end) {}

    public ConsumerSurvey(ConsumerLog log, Keeper keeper, Clock clock) {
        this.log = log;
        this.keeper = keeper;
        this.clock = clock;
        this.errors = new HandlerErrors(log, clock);
    }

    public HandlerErrors errors() {
        return errors;
    }

    /** The regular survey. It counts no unread entries. */
    public synchronized Page run() {
        List<WatchedConsumer> found = find("", MAX_CONSUMERS + 1, any -> true);
        boolean hasMore = found.size() > MAX_CONSUMERS;
        List<WatchedConsumer> all = new ArrayList<>(found.subList(0, Math.min(found.size(), MAX_CONSUMERS)));
        watched.values().removeIf(one -> isTrimmed(one) && !keep(one, all));
        long end = log.end();
        for (WatchedConsumer one : all) {
            if (one.position().failing().isEmpty()) {
                errors.forgetIfOld(one.name);
            }
            if (one.position().isUsable() && !isTrimmed(one)) {
                one.correctedPosition(end).ifPresent(position -> append(one, position));
            }
        }
        return new Page(states(all, end, COUNTS.subList(0, 1)), hasMore);
    }

    private boolean isTrimmed(WatchedConsumer one) {
        return one.position().offset() < log.start();
    }

    /** @return false if the consumer is to be forgotten */
    private boolean keep(WatchedConsumer trimmed, List<WatchedConsumer> all) {
        if (log.newest(trimmed.name.positions()).isPresent()) {
            return true; // its instance has stored another position
        }
        if (trimmed.position().isUsable()) {
            append(trimmed, trimmed.keptPosition());
            if (!all.contains(trimmed)) {
                all.add(trimmed);
            }
        }
        return trimmed.position().isUsable();
    }

    private void append(WatchedConsumer one, String position) {
        keeper.append(one.name.positions(), position, one.position().offset() + 1);
    }

    /** @param after the list begins behind this name; empty for the first page */
    public synchronized Page list(String after, int most, Predicate<ConsumerName> isShown) {
        List<WatchedConsumer> found = find(after.isEmpty() ? "" : POSITIONS + after, most + 1, isShown);
        return new Page(states(found.subList(0, Math.min(found.size(), most)), log.end(), COUNTS), found.size() > most);
    }

    /**
     * @param from the offset of the first failed record to list
     * @return empty if the consumer has no position, or is deleted
     */
    public synchronized Optional<Details> show(ConsumerName name, long from, int mostFailed) {
        noteErasures();
        return log.streams().list(name.positions(), "", 1).stream()
                .filter(stream -> stream.name().equals(name.positions()))
                .map(this::watch)
                .filter(one -> !one.position().isDeleted())
                .findAny()
                .map(one -> {
                    long end = log.end();
                    return new Details(
                            states(List.of(one), end, COUNTS).get(0),
                            one.position().isUsable() ? one.failedEntries(from, end, mostFailed) : List.of(),
                            end);
                });
    }

    /** The consumers that have an unread or a failed entry below an offset, or may have one. Call it after {@link #run}. */
    synchronized List<String> withEntriesBefore(long offset) {
        return watched.values().stream()
                .filter(one -> one.position().isUsable() && one.hasEntryBefore(offset))
                .map(one -> one.name.text())
                .sorted()
                .toList();
    }

    /** The first consumers behind a stream that are not deleted, each with its newest position. */
    private List<WatchedConsumer> find(String after, int most, Predicate<ConsumerName> isWanted) {
        noteErasures();
        List<WatchedConsumer> found = new ArrayList<>();
        List<StreamSummary> names = log.streams().list(POSITIONS, after, MAX_CONSUMERS);
        while (!names.isEmpty() && found.size() < most) {
            for (int i = 0; i < names.size() && found.size() < most; i++) {
                if (isWanted.test(ConsumerName.ofPositions(names.get(i).name()))) {
                    Optional.of(watch(names.get(i)))
                            .filter(one -> !one.position().isDeleted())
                            .ifPresent(found::add);
                }
            }
            names = names.size() < MAX_CONSUMERS
                    ? List.of()
                    : log.streams().list(POSITIONS, names.get(MAX_CONSUMERS - 1).name(), MAX_CONSUMERS);
        }
        return found;
    }

    private WatchedConsumer watch(StreamSummary stream) {
        WatchedConsumer one = watched.get(stream.name());
        if (one == null) {
            one = new WatchedConsumer(log, ConsumerName.ofPositions(stream.name()), stream.last(), clock);
            if (watched.size() < MAX_NAMES) {
                watched.put(stream.name(), one);
            }
        }
        one.refresh(stream.last());
        return one;
    }

    private void noteErasures() {
        long end = log.end();
        if (end > erasuresEnd && log.shown().log().erasures(erasuresEnd, end).length > 0) {
            watched.values().forEach(WatchedConsumer::noteErasure);
            errors.forgetErased();
        }
        erasuresEnd = end;
    }

    private List<ConsumerState> states(List<WatchedConsumer> consumers, long end, List<Integer> counts) {
        List<WatchedConsumer> order = new ArrayList<>(consumers);
        Collections.shuffle(order); // a long search does not always keep the same consumers waiting
        long untilMs = clock.nowMs() + SEARCH_MS;
        for (int enough : counts) {
            order.forEach(one -> one.search(end, enough, () -> clock.nowMs() < untilMs));
        }
        return consumers.stream().map(one -> one.state(end, errors)).toList();
    }
}
