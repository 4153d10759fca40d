package io.replicatedlog.simulation;

import io.replicatedlog.checker.History;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;

/** The parts of a run that all its components share. */
final class Run {

    /** The longest duration of most faults. */
    static final long MAX_FAULT_MS = 400;

    final Kind kind;
    final Pace pace;

    /** The source of all randomness, so that a seed repeats the run. */
    final Random random;

    final VirtualTime time = new VirtualTime();
    final Invariants invariants = new Invariants(time);

    /** The number of faults of each type so far. */
    final Map<Fault, Long> faults = new EnumMap<>(Fault.class);

    private History history = new History();
    private boolean isHealed;

    Run(Kind kind, Random random) {
        this(kind, Pace.hurried(kind), random);
    }

    Run(Kind kind, Pace pace, Random random) {
        this.kind = kind;
        this.pace = pace;
        this.random = random;
    }

    /** The appends to the present log, and the logs that nodes have shown. */
    History history() {
        return history;
    }

    /** Forgets the present log, because a new one replaces it. */
    void startNewLog() {
        history = new History();
        invariants.startNewLog();
    }

    void count(Fault fault) {
        faults.merge(fault, 1L, Long::sum);
    }

    /** Ends all faults. */
    void heal() {
        isHealed = true;
    }

    /** Returns whether all faults have ended. */
    boolean isHealed() {
        return isHealed;
    }

    /** Repeats an action at random intervals until the end of the run. */
    void repeat(Runnable action) {
        time.after(1 + random.nextInt(100), () -> {
            action.run();
            repeat(action);
        });
    }
}
