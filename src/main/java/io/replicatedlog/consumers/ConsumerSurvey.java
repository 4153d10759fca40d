package io.replicatedlog.consumers;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.StreamSummary;
import io.replicatedlog.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the positions of consumers, and finds the unread, failed and lost entries of each. Needs no running instance of a
 * consumer. A consumer must not vanish with a trim, so the survey remembers the positions, and has a trimmed one appended again.
 *
 * <p>Knows one log and one epoch. Not thread-safe; may wait for the disk.
 */
public final class ConsumerSurvey {

    static final int MAX_CONSUMERS = 500;

    /** Only a search through the log finds the entries of a prefix. The next survey continues an unfinished search. */
    static final long SEARCH_MS = 250;

    /** The limit of names, with those of deleted consumers. */
    private static final int MAX_NAMES = 10 * MAX_CONSUMERS;

    private static final int MAX_COUNTED = 10_000;
    private static final String POSITIONS = "consumer:";
    private static final String FAILED = "failed:";
    private static final int PAGE_ENTRIES = 100;
    private static final int PAGE_BYTES = 64 * 1024;

    private final Log log;
    private final NamedStreams streams;
    private final Keeper keeper;
    private final Clock clock;

    /** By the stream of each consumer. Its last entry may be large, so that is read only once. */
    private Map<String, Search> searches = Map.of();

    /** Appends a position, unless its stream has an entry from an offset on. Does not wait; the next survey tries again. */
    interface Keeper {
        void append(String stream, String message, long expected);
    }

    /**
     * @param owner empty for none
     * @param unreadSeconds the age of the oldest unread entry; 0 for none, and NaN while it is unknown
     * @param failed the entries that were set aside, and are neither retried nor dismissed
     */
    public record Consumer(
            String name, String owner, long position, double unreadSeconds, long failed, boolean mayHaveLost) {}

    /**
     * @param invalid for each consumer without a valid position, one word for what is wrong
     * @param isComplete false if there are too many consumers, or one has an invalid position or an unknown age
     */
    public record Result(List<Consumer> consumers, Map<String, String> invalid, boolean isComplete) {}

    ConsumerSurvey(Log log, NamedStreams streams, Keeper keeper, Clock clock) {
        this.log = log;
        this.streams = streams;
        this.keeper = keeper;
        this.clock = clock;
    }

    Result run() {
        boolean isComplete = readPositions();
        List<Search> order = new ArrayList<>(searches.values());
        Collections.shuffle(order); // a long search does not always keep the same consumers waiting
        long untilMs = clock.nowMs() + SEARCH_MS;
        List<Consumer> consumers = new ArrayList<>();
        Map<String, String> invalid = new HashMap<>();
        for (Search search : order) {
            if (search.isValid()) {
                consumers.add(search.proceed(untilMs));
            } else if (!search.position.isDeleted()) {
                invalid.put(search.name, search.position.invalid());
            }
        }
        return new Result(
                consumers,
                invalid,
                isComplete
                        && invalid.isEmpty()
                        && consumers.stream().noneMatch(one -> Double.isNaN(one.unreadSeconds())));
    }

    /** @return false if there are too many */
    private boolean readPositions() {
        List<StreamSummary> names = streams.list(POSITIONS, "", MAX_NAMES);
        Map<String, Search> current = new HashMap<>();
        int count = 0;
        for (int i = 0; i < names.size() && count <= MAX_CONSUMERS; i++) {
            Search search = search(names.get(i));
            count += search.position.isDeleted() ? 0 : 1;
            if (count <= MAX_CONSUMERS) {
                current.put(names.get(i).name(), search);
            }
        }
        boolean isComplete = count <= MAX_CONSUMERS && names.size() < MAX_NAMES;
        searches.forEach((stream, search) -> {
            if (isComplete
                    && search.isValid()
                    && search.position.offset() < log.start()
                    && !current.containsKey(stream)) {
                current.put(stream, search);
                keeper.append(stream, search.position.copy(search.handledEnd), search.position.offset() + 1);
            }
        });
        searches = current;
        return isComplete;
    }

    private Search search(StreamSummary stream) {
        Search known = searches.get(stream.name());
        if (known != null && known.position.offset() == stream.last() && !known.isValid()) {
            return known;
        }
        EntrySource.Page newest = streams.named(stream.name()).newest();
        if (newest.entries().isEmpty()) {
            return known != null && !newest.lacksErased()
                    ? known // trimmed meanwhile
                    : new Search(stream.name(), ConsumerPosition.invalid(stream.last(), "erased"));
        }
        Entry entry = newest.entries().get(0);
        return known != null && known.position.offset() == entry.offset()
                ? known
                : new Search(stream.name(), ConsumerPosition.of(entry));
    }

    /** The search for the first entry behind one position. */
    private final class Search {
        private final String name;
        private final ConsumerPosition position;
        private final String selected;
        private long next;

        /** The consumer has no unhandled entry below this offset, not even a trimmed one. */
        private long handledEnd;

        /** The time of the entry; -1 until it is found. */
        private long unreadMs = -1;

        private boolean hasMetTrim;

        Search(String stream, ConsumerPosition position) {
            this.name = stream.substring(POSITIONS.length());
            this.position = position;
            this.selected = position.streams();
            this.next = position.number("next");
            this.handledEnd = next;
        }

        boolean isValid() {
            return position.invalid().isEmpty() && !position.isDeleted();
        }

        Consumer proceed(long untilMs) {
            EntrySource source = selected.endsWith("*")
                    ? streams.withPrefix(selected.substring(0, selected.length() - 1))
                    : streams.named(selected);
            long end = source.end();
            for (boolean isCheap = source.isOneStream();
                    unreadMs < 0 && next < end && (isCheap || clock.nowMs() < untilMs);
                    isCheap = false) {
                examinePage(source);
            }
            long ageMs = unreadMs < 0 ? 0 : Math.max(0, clock.wallClockMs() - unreadMs);
            return new Consumer(
                    name,
                    position.owner(),
                    position.number("next"),
                    unreadMs < 0 && next < end ? Double.NaN : ageMs / 1000.0,
                    Math.max(
                            position.number("failed"),
                            streams.countEntries(FAILED + name, position.number("retried"), MAX_COUNTED)),
                    hasMetTrim || unreadMs >= 0 && handledEnd < log.start() || position.number("lostBelow") > 0);
        }

        private void examinePage(EntrySource source) {
            try {
                hasMetTrim |= next == 0 && log.start() > 0; // from 0, a stream that is forgotten reports no trim
                EntrySource.Page page = source.page(next, PAGE_ENTRIES, PAGE_BYTES);
                next = page.next();
                for (Entry entry : page.entries()) {
                    if (!skips(entry.stream(), POSITIONS) && !skips(entry.stream(), FAILED)) {
                        unreadMs = entry.timestamp();
                        next = entry.offset();
                        break;
                    }
                }
                handledEnd = hasMetTrim ? handledEnd : next;
            } catch (TrimmedException e) {
                hasMetTrim = true;
                next = e.start();
            }
        }

        /** As in the client: a consumer reads such streams only if it asks for them, and never its own. */
        private boolean skips(String stream, String kind) {
            return stream.startsWith(kind) && (!selected.startsWith(kind) || stream.equals(kind + name));
        }
    }
}
