package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Command;
import java.time.Duration;

/** Lets a process run for only a part of each period, as an exhausted CPU quota does, until this is closed. */
public final class Starvation implements AutoCloseable {

    /** Uses only builtins, so no fork disturbs the rhythm. A pause fails when the input ends, as it does with the test's JVM. */
    private static final String SCRIPT = """
            pid=$1
            trap 'kill -CONT "$pid"' EXIT
            pause() { read -r -t "$1"; (($? > 128)); }
            echo ready
            while kill -STOP "$pid" && pause "$2" && kill -CONT "$pid" && pause "$3"; do :; done
            """;

    private final Process signals;

    /** @param pid of a process that the test has started */
    public Starvation(long pid, Duration running, Duration period) {
        signals = Command.start(
                "ready",
                "bash",
                "-c",
                SCRIPT,
                "starvation",
                Long.toString(pid),
                seconds(period.minus(running)),
                seconds(running));
    }

    private static String seconds(Duration time) {
        return Double.toString(time.toMillis() / 1_000.0);
    }

    /** Lets the process run freely again. */
    @Override
    public void close() {
        Command.stop(signals);
    }
}
