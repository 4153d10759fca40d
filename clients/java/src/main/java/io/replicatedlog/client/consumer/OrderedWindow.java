package io.replicatedlog.client.consumer;

import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;

/** Delivers in the order of the log. An entry that has failed is repeated alone, and the later ones after it. Not thread-safe. */
final class OrderedWindow extends Window {

    private long pausedUntilMs = Alarm.LONG_AGO;

    OrderedWindow(int maxOpen) {
        super(maxOpen);
    }

    @Override
    Attempt next(long nowMs, Room room) {
        if (!canOpen(room) || nowMs < pausedUntilMs) {
            return null;
        }
        Attempt next = waiting.getFirst();
        boolean mayBegin = open.isEmpty()
                ? nowMs >= next.retry().atMs() && (!outage.isOn() || nowMs >= outage.repeatAtMs())
                : !outage.isOn() && next.attempt() == 1 && first().attempt() == 1;
        return mayBegin ? next : null;
    }

    @Override
    void begin(Attempt next) {
        openNext();
    }

    @Override
    void end(Attempt attempt) {
        // The state of an open entry says whether it runs.
    }

    @Override
    boolean isRunning(Attempt attempt) {
        return attempt.state == State.OPEN && open.containsKey(attempt.place());
    }

    @Override
    boolean hasRunning() {
        return !open.isEmpty();
    }

    @Override
    void repeat(Attempt attempt, Retry retry) {
        while (open.lastKey() > attempt.place()) {
            putBack(open.lastEntry().getValue().retry());
        }
        putBack(retry);
    }

    /** Makes the last open entry wait again. */
    private void putBack(Retry retry) {
        Attempt last = open.pollLastEntry().getValue();
        deliveredCharacters -= last.characters;
        if (last.state != State.SKIPPED) {
            last.state = State.VOID;
            waiting.addFirst(last.again(retry));
            waitingCharacters += last.message().length();
        }
    }

    @Override
    long repeatAtMs(Attempt refused, long nowMs) {
        return outage.isOn()
                ? outage.repeatAtMs()
                : nowMs + Outage.waitMs(refused.retry().outages());
    }

    @Override
    void pauseUntil(long atMs) {
        pausedUntilMs = atMs;
    }

    @Override
    void withdraw(Attempt attempt) {
        // Every open entry has begun.
    }

    @Override
    void setAlarm(Alarm alarm) {
        alarm.isDue(pausedUntilMs);
        alarm.isDue(
                waiting.isEmpty() ? Alarm.LONG_AGO : waiting.getFirst().retry().atMs());
        alarm.isDue(outage.isOn() ? outage.repeatAtMs() : Alarm.LONG_AGO);
    }
}
