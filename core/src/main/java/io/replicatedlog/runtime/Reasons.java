package io.replicatedlog.runtime;

import static java.util.stream.Collectors.joining;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** The active problems of a node, at most one text per cause. Thread-safe: guarded by its own monitor. */
final class Reasons<C extends Enum<C>> {

    private final Map<C, String> reasons;

    /** All texts joined, or {@code null} if there is none; read without the monitor. */
    private volatile String text;

    Reasons(Class<C> causes) {
        this.reasons = new EnumMap<>(causes);
    }

    /** All texts, in the order of their causes; empty if there is none. */
    Optional<String> text() {
        return Optional.ofNullable(text);
    }

    synchronized Optional<String> of(C cause) {
        return Optional.ofNullable(reasons.get(cause));
    }

    /** @return whether this cause had no text before */
    synchronized boolean put(C cause, String why) {
        boolean isNew = reasons.put(cause, why) == null;
        update();
        return isNew;
    }

    /** Does nothing if this cause has no text. */
    synchronized void replace(C cause, String why) {
        reasons.replace(cause, why);
        update();
    }

    /** @return whether this cause had a text before */
    synchronized boolean remove(C cause) {
        boolean was = reasons.remove(cause) != null;
        update();
        return was;
    }

    private void update() {
        text = reasons.isEmpty() ? null : reasons.values().stream().collect(joining("; "));
    }
}
