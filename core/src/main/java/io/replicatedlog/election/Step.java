package io.replicatedlog.election;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;

/** The step that the rules are taking: the snapshot that they read, and the effects that they have decided on so far. */
final class Step {

    private final List<Effect> effects = new ArrayList<>();
    private final ElectionSettings settings;
    private Snapshot node;

    Step(ElectionSettings settings, Snapshot first) {
        this.settings = settings;
        node = first;
    }

    void begin(Snapshot now) {
        node = now;
    }

    ElectionSettings settings() {
        return settings;
    }

    Snapshot node() {
        return node;
    }

    long nowMs() {
        return node.nowMs();
    }

    Snapshot.Storage storage() {
        return node.storage();
    }

    boolean isPrimary() {
        return node.epoch().isPresent();
    }

    /** Only for the rules of a primary. */
    Snapshot.OwnEpoch epoch() {
        return node.epoch().orElseThrow();
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    <T> void reply(CompletableFuture<T> to, T value) {
        emit(new Effect.Reply<>(to, value));
    }

    void log(Level level, String text) {
        emit(new Effect.LogLine(level, text));
    }

    /** Adds a tick to the periodic ones. */
    void tickAfter(long delayMs) {
        emit(new Effect.Schedule(delayMs, Event.Tick.EXTRA));
    }

    List<Effect> end() {
        List<Effect> decided = List.copyOf(effects);
        effects.clear();
        return decided;
    }
}
