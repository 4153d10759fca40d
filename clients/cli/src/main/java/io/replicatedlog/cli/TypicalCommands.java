package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Shell;
import java.util.List;

/** Runs the commands that people wait for in one process, which {@link TrainCaches} lets Java record. */
final class TypicalCommands {

    private static final List<String> LINES = List.of(
            "status",
            "append order-3",
            "read order-3 --last 5",
            "read --last 5 --table",
            "read order-* --last 5 --json --where type=paid",
            "streams",
            "consumers",
            "consumers show billing",
            "erase order-3 --dry-run",
            "trim 1 --dry-run",
            "token reader --from init --read-all --valid 1h",
            "completion",
            "--help");

    private TypicalCommands() {}

    static void main() {
        for (String line : LINES) {
            int status = Program.run(Shell.ofProcess(), line.split(" "));
            if (status != 0) {
                System.exit(status);
            }
        }
        System.exit(0);
    }
}
