package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Faults of a process's forces: strace changes the system call behind them until it is stopped. */
public final class ForceFaults {

    /** The call fails with EIO, and no data is forced. */
    public static final String FAIL = "error=EIO";

    /** The call takes 200 ms longer; strace counts in microseconds. */
    static final String SLOW = "delay_enter=200000";

    /** The call takes 12 s longer, more than the disk time-out of every node. */
    public static final String HANG = "delay_enter=12000000";

    private ForceFaults() {}

    /** Checks whether this system allows a process to trace others; some allow only the parent process. */
    public static boolean arePossible() {
        try {
            Process sleeps = new ProcessBuilder("sleep", "60").start();
            try {
                Command.stop(inject(sleeps.pid(), SLOW));
                return true;
            } catch (AssertionError e) {
                return false;
            } finally {
                sleeps.destroy();
            }
        } catch (IOException e) {
            return false;
        }
    }

    public static Process inject(LibertyNode node, String what) {
        return inject(node.pid(), what);
    }

    /** Affects only the calls for one file. */
    public static Process injectIntoFile(LibertyNode node, String what, Path file) {
        return inject(node.pid(), what, "-P", file.toString());
    }

    private static Process inject(long pid, String what, String... options) {
        Stream<String> command = Stream.of(
                "strace",
                "-f",
                "-o",
                "/dev/null",
                "-e",
                "trace=fdatasync",
                "-e",
                "inject=fdatasync:" + what,
                "-p",
                Long.toString(pid));
        return Command.start(
                "attached", Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }
}
