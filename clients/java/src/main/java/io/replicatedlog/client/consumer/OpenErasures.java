package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.Attempt.State;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Keeps the order between an erasure and the entries of its streams, which are in other lanes. An attempt only ever waits for an older
 * one, so the oldest can always begin. Not thread-safe: a part of {@link ParallelWindow}.
 */
final class OpenErasures {

    private final NavigableMap<Long, Attempt> open;

    /** By the place of each erasure in the window, the entries that it concerns. */
    private final NavigableMap<Long, Predicate<Attempt>> erasures = new TreeMap<>();

    /** @param open the window's own map */
    OpenErasures(NavigableMap<Long, Attempt> open) {
        this.open = open;
    }

    /** Call it for each attempt that enters the window. */
    void note(Attempt attempt) {
        if (attempt.erasure()) {
            erasures.put(attempt.place(), selection(attempt));
        }
    }

    private static Predicate<Attempt> selection(Attempt erasure) {
        JsonObject json = erasure.entry().data().map(JsonValue::asJsonObject).orElse(JsonValue.EMPTY_JSON_OBJECT);
        if (json.get("offset") instanceof JsonNumber one) {
            return entry -> entry.offset() == one.longValue();
        }
        NameOrPrefix streams = NameOrPrefix.of(json.getString("streams", "*"));
        return entry -> streams.matches(entry.stream());
    }

    boolean allow(Attempt attempt) {
        if (erasures.isEmpty()) {
            return true;
        }
        erasures.keySet().removeIf(place -> !open.containsKey(place));
        Predicate<Attempt> selected = erasures.get(attempt.place());
        if (selected != null) {
            return open.headMap(attempt.place()).values().stream()
                    .noneMatch(earlier -> earlier.state == State.OPEN && selected.test(earlier));
        }
        return erasures.headMap(attempt.place()).entrySet().stream()
                .noneMatch(erasure -> open.get(erasure.getKey()).state == State.OPEN
                        && erasure.getValue().test(attempt));
    }
}
