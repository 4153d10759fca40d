package io.replicatedlog.metrics;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.runtime.Clock;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.StreamSummary;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the positions that the consumers of the Java client store, and finds the oldest unread entry of each. Needs no
 * running instance of a consumer. Not thread-safe; may wait for the disk.
 */
final class ConsumerSurvey {

    static final int MAX_CONSUMERS = 500;

    /** Only a search through the log finds the entries of a prefix. The next survey continues an unfinished search. */
    static final long SEARCH_MS = 250;

    private static final String POSITIONS = "consumer:";
    private static final String FAILED = "failed:";
    private static final int MAX_OWNER_CHARACTERS = 100;
    private static final int PAGE_ENTRIES = 100;
    private static final int PAGE_BYTES = 64 * 1024;

    private final JsonReaderFactory readers = Json.createReaderFactory(Map.of());
    private final NamedStreams streams;
    private final Clock clock;

    /** By the newest entry of each consumer. */
    private Map<Entry, Search> searches = Map.of();

    /** The streams that do not end with a position. Their last entry may be large, so it is read only once. */
    private final Set<StreamSummary> invalid = new HashSet<>();

    /**
     * @param owner empty for none
     * @param unreadSeconds the age of the oldest unread entry; 0 for none, and NaN while it is unknown
     */
    record Consumer(String name, String owner, long position, double unreadSeconds) {}

    /** @param isComplete false if there are too many consumers, or one has an invalid position or an unknown age */
    record Result(List<Consumer> consumers, boolean isComplete) {}

    ConsumerSurvey(NamedStreams streams, Clock clock) {
        this.streams = streams;
        this.clock = clock;
    }

    Result run() {
        List<StreamSummary> names = streams.list(POSITIONS, "", MAX_CONSUMERS + 1);
        Map<Entry, Search> current = new HashMap<>();
        invalid.retainAll(Set.copyOf(names));
        for (StreamSummary stream : names.subList(0, Math.min(names.size(), MAX_CONSUMERS))) {
            if (invalid.contains(stream)) {
                continue;
            }
            for (Entry entry : streams.named(stream.name()).newest().entries()) {
                if (current.computeIfAbsent(
                                entry, any -> searches.containsKey(entry) ? searches.get(entry) : parse(entry))
                        == null) {
                    invalid.add(stream);
                }
            }
        }
        searches = current;
        List<Search> order = new ArrayList<>(current.values());
        Collections.shuffle(order); // a long search does not always keep the same consumers waiting
        long untilMs = clock.nowMs() + SEARCH_MS;
        List<Consumer> consumers =
                order.stream().map(search -> search.proceed(untilMs)).toList();
        return new Result(
                consumers,
                consumers.stream()
                                .filter(one -> !Double.isNaN(one.unreadSeconds()))
                                .count()
                        == names.size());
    }

    /** @return {@code null} if the entry is no valid position */
    private Search parse(Entry entry) {
        if (entry.message().length() > 2_000) {
            return null;
        }
        try (JsonReader reader = readers.createReader(new StringReader(entry.message()))) {
            JsonObject json = reader.readObject();
            String owner = json.getString("owner", "")
                    .replaceFirst("/[0-9a-f]{12}$", "") // random, so each restart would make a new series
                    .replaceAll("[^A-Za-z0-9_./:-]", "_");
            long next = json.getJsonNumber("next").longValueExact();
            return next < 0 || next > entry.offset()
                    ? null
                    : new Search(
                            entry.stream().substring(POSITIONS.length()),
                            json.getString("streams"),
                            owner.substring(0, Math.min(owner.length(), MAX_OWNER_CHARACTERS)),
                            next);
        } catch (RuntimeException e) { // not JSON, or a member is missing or has another type
            return null;
        }
    }

    /** The search for the first entry behind one position. */
    private final class Search {
        private final String name;
        private final String selected;
        private final String owner;
        private final long position;
        private long next;

        /** The time of the entry; -1 until it is found. */
        private long unreadMs = -1;

        Search(String name, String selected, String owner, long position) {
            this.name = name;
            this.selected = selected;
            this.owner = owner;
            this.position = position;
            this.next = position;
        }

        Consumer proceed(long untilMs) {
            EntrySource source = selected.endsWith("*")
                    ? streams.withPrefix(selected.substring(0, selected.length() - 1))
                    : streams.named(selected);
            long end = source.end();
            for (boolean isCheap = source.isOneStream(); unreadMs < 0 && next < end; isCheap = false) {
                if (!isCheap && clock.nowMs() >= untilMs) {
                    return new Consumer(name, owner, position, Double.NaN);
                }
                examinePage(source);
            }
            long ageMs = unreadMs < 0 ? 0 : Math.max(0, clock.wallClockMs() - unreadMs);
            return new Consumer(name, owner, position, ageMs / 1000.0);
        }

        private void examinePage(EntrySource source) {
            try {
                EntrySource.Page page = source.page(next, PAGE_ENTRIES, PAGE_BYTES);
                next = page.next();
                unreadMs = page.entries().stream()
                        .filter(entry -> !skips(entry.stream(), POSITIONS) && !skips(entry.stream(), FAILED))
                        .mapToLong(Entry::timestamp)
                        .findFirst()
                        .orElse(-1);
            } catch (TrimmedException e) {
                next = e.start();
            }
        }

        /** As in the client: a consumer reads such streams only if it asks for them, and never its own. */
        private boolean skips(String stream, String kind) {
            return stream.startsWith(kind) && (!selected.startsWith(kind) || stream.equals(kind + name));
        }
    }
}
