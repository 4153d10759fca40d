package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;
import java.util.List;
import java.util.function.Predicate;

/** Delivers several streams at once. {@link Lanes} has the open entries that are unhandled. A failure delays only its own stream. Not thread-safe. */
final class ParallelWindow extends Window {

    private final int parallel;
    private final Lanes lanes = new Lanes();
    private final OpenErasures erasures = new OpenErasures(open);

    ParallelWindow(int maxOpen, int parallel) {
        super(maxOpen);
        this.parallel = parallel;
    }

    /** If output fills the memory, only the entry that holds the position up may begin. */
    @Override
    Attempt next(long nowMs, Room room) {
        if (lanes.running() >= (outage.isOn() ? 1 : parallel)) {
            return null;
        }
        Attempt next = outage.isOn() ? probe(nowMs, room) : find(nowMs, room, any -> true);
        return deliveredCharacters < 2 * MAX_DELIVERED_CHARACTERS || next == first() && room.unsaved() == 0
                ? next
                : null;
    }

    /** Prefers a stream that the handler has not refused yet. */
    private Attempt probe(long nowMs, Room room) {
        Attempt fresh = nowMs < outage.freshAtMs()
                ? null
                : find(nowMs, room, attempt -> attempt.retry().outages() == 0);
        return fresh != null || nowMs < outage.repeatAtMs() ? fresh : lanes.next(nowMs, erasures::allow);
    }

    /** Widens the window only as far as it must. */
    private Attempt find(long nowMs, Room room, Predicate<Attempt> isWanted) {
        Predicate<Attempt> mayBegin = isWanted.and(erasures::allow);
        Attempt next = lanes.next(nowMs, mayBegin);
        while (next == null && canOpen(room)) {
            Attempt opened = openNext();
            erasures.note(opened);
            next = lanes.add(opened) && mayBegin.test(opened) ? lanes.next(nowMs, mayBegin) : null;
        }
        return next;
    }

    @Override
    void begin(Attempt next) {
        lanes.begin(next);
    }

    @Override
    void end(Attempt attempt) {
        lanes.end(attempt);
    }

    @Override
    boolean isRunning(Attempt attempt) {
        return lanes.isRunning(attempt);
    }

    @Override
    boolean hasRunning() {
        return lanes.running() > 0;
    }

    /** After refused output, the later entries of the same stream are repeated too. */
    @Override
    void repeat(Attempt attempt, Retry retry) {
        if (attempt.state == State.OPEN) {
            lanes.repeat(reopen(attempt, retry));
            return;
        }
        List<Attempt> ofStream = open.tailMap(attempt.place()).values().stream()
                .filter(later -> later.stream().equals(attempt.stream()) && later.state != State.SKIPPED)
                .toList();
        lanes.replace(
                attempt.stream(),
                ofStream.stream()
                        .map(later -> reopen(later, later.place() == attempt.place() ? retry : later.retry()))
                        .toList());
    }

    /** Replaces an open attempt with a new one. */
    private Attempt reopen(Attempt attempt, Retry retry) {
        Attempt again = attempt.again(retry);
        attempt.state = State.VOID;
        deliveredCharacters += again.characters - attempt.characters;
        open.put(again.place(), again);
        erasures.note(again);
        return again;
    }

    @Override
    long repeatAtMs(Attempt refused, long nowMs) {
        return nowMs + 2 * Outage.waitMs(refused.retry().outages());
    }

    @Override
    void pauseUntil(long atMs) {
        // The wait was meant for one stream, which may have no further entry.
    }

    @Override
    void withdraw(Attempt attempt) {
        lanes.remove(attempt);
    }

    @Override
    void setAlarm(Alarm alarm) {
        alarm.isDue(lanes.nextDueMs(alarm.nowMs()));
        if (outage.isOn()) {
            alarm.isDue(outage.freshAtMs());
            alarm.isDue(outage.repeatAtMs());
        }
    }
}
