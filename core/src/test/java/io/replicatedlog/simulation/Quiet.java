package io.replicatedlog.simulation;

import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.Logger;

/** Hides the log lines of runs from the console. Other tests recognize these lines by the name of the thread, too. */
final class Quiet {

    /** The start of the thread's name during a run. */
    private static final String NAME = "simulation of ";

    static {
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            handler.setFilter(line -> !Thread.currentThread().getName().startsWith(NAME));
        }
    }

    private Quiet() {}

    static <T> T run(Supplier<T> run) {
        Thread thread = Thread.currentThread();
        String name = thread.getName();
        thread.setName(NAME + name);
        try {
            return run.get();
        } finally {
            thread.setName(name);
        }
    }
}
