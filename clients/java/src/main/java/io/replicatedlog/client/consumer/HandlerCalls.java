package io.replicatedlog.client.consumer;

import static java.util.logging.Level.WARNING;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The calls of the handler that have not returned, also those whose results no longer count. An operator's change must also free a
 * consumer whose handler hangs. So the instance interrupts an overruled call, and finally continues beside it. Not thread-safe.
 */
final class HandlerCalls {

    private final ConsumerOptions options;
    private final Surroundings world;
    private final Warnings warnings;

    private final Map<Attempt, Call> calls = new LinkedHashMap<>();

    private long demand;

    /** Set while the calls are of an earlier backlog. No new attempt may run beside one of its own stream. */
    private boolean areStale;

    /** Set while an operator has overruled all calls. The instance is then silent, so that a standby takes over. */
    private boolean areOverruled;

    /** Set while any call is overruled. */
    private boolean hasOverruled;

    private static final class Call {
        long overruledMs = Alarm.NEVER;
        boolean isInterrupted;
    }

    HandlerCalls(ConsumerOptions options, Surroundings world, Warnings warnings) {
        this.options = options;
        this.world = world;
        this.warnings = warnings;
        this.demand = options.isOnDemand() ? 0 : Long.MAX_VALUE;
    }

    void request(long more) {
        demand = demand + more < 0 ? Long.MAX_VALUE : demand + more;
    }

    long demand() {
        return demand;
    }

    boolean hasRoom() {
        return calls.size() < options.parallel() && !areStale && demand > 0;
    }

    void begin(Attempt attempt) {
        demand -= demand == Long.MAX_VALUE ? 0 : 1;
        calls.put(attempt, new Call());
    }

    /** @return false if the instance has stopped waiting for this call */
    boolean returned(Attempt attempt) {
        boolean wasAwaited = calls.remove(attempt) != null;
        areStale &= !calls.isEmpty();
        areOverruled &= !calls.isEmpty();
        return wasAwaited;
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    List<Attempt> all() {
        return List.copyOf(calls.keySet());
    }

    void markStale() {
        areStale = !calls.isEmpty();
    }

    void overruleAll() {
        areOverruled = !calls.isEmpty();
        calls.keySet().forEach(this::overrule);
    }

    boolean areOverruled() {
        return areOverruled;
    }

    /** @return false if the call has returned */
    boolean overrule(Attempt attempt) {
        Call call = calls.get(attempt);
        if (call != null) {
            call.overruledMs = Math.min(call.overruledMs, world.nowMs());
            hasOverruled = true;
        }
        return call != null;
    }

    /** Interrupts the overruled calls when that is due. @return those for which the instance is to wait no longer */
    List<Attempt> endOverruled(Alarm alarm) {
        if (!hasOverruled) {
            return List.of();
        }
        hasOverruled = calls.values().stream().anyMatch(call -> call.overruledMs != Alarm.NEVER);
        List<Attempt> givenUp = new ArrayList<>();
        calls.forEach((attempt, call) -> {
            if (call.overruledMs == Alarm.NEVER) {
                return;
            }
            if (!call.isInterrupted && alarm.isDue(call.overruledMs + options.leaseMs() / 3)) {
                call.isInterrupted = true;
                warnings.report(
                        WARNING,
                        "interrupts its handler at " + attempt + ", because an operator has moved the position");
                world.interruptHandler(attempt);
            }
            if (alarm.isDue(call.overruledMs + 2 * options.leaseMs())) {
                warnings.report(WARNING, "no longer waits for its handler at " + attempt);
                givenUp.add(attempt);
            }
        });
        return givenUp;
    }
}
