package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "trim", description = "Delete the entries before an offset.")
final class Trim implements Callable<Integer> {

    private static final String NOTHING_DELETED = "nothing was deleted";

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "OFFSET", description = "The first entry to keep.")
    long before;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask on a terminal.")
    boolean isConfirmed;

    Trim(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (before < 0) {
            throw connection.misuse("OFFSET must be at least 0");
        }
        shell.ending().reached(NOTHING_DELETED);
        AdminCalls calls = new AdminCalls(shell, connection);
        AdminCalls.Answer state = calls.state();
        long oldStart = start(state.body());
        long end = state.body().getJsonNumber("end").longValue();
        // The trim is repeated until its entries are committed, so it must not name entries that are still to come.
        if (before > end) {
            throw new CommandFailure("Offset " + before + " is beyond the end of the log, which is " + end + " at "
                    + state.node() + "; " + NOTHING_DELETED);
        }
        long count = Math.max(0, before - oldStart);
        if (count > 0
                && !isConfirmed
                && !shell.confirms(
                        () -> "Delete " + Words.count(count) + " of " + Words.count(end - oldStart, "entry", "entries")
                                + " at " + state.node() + ", before offset " + before + "?")) {
            throw new CommandFailure("Not confirmed; " + NOTHING_DELETED);
        }
        long start = start(
                calls.change("POST", "/api/v1/trim", JsonLine.of(json -> json.write("before", before)), any -> true));
        shell.ending().reached("the log starts at offset " + start + ", but a secondary may still have older entries");
        awaitSecondaries(calls, start);
        shell.print("Deleted " + Words.count(count, "entry", "entries") + ". The log starts at offset " + start);
        return 0;
    }

    /** Waits for the given nodes that answer and follow a primary, so that the next read sees the trim. */
    private void awaitSecondaries(AdminCalls calls, long start) throws InterruptedException {
        Predicate<AdminCalls.Answer> lags = answer -> answer.body().containsKey("primary")
                && answer.body().getString("state", "").equals("member")
                && start(answer.body()) < start;
        long deadlineNanos = System.nanoTime() + connection.timeout().toNanos();
        while (true) {
            Optional<AdminCalls.Answer> late =
                    calls.states(lags).stream().filter(lags).findFirst();
            if (late.isEmpty()) {
                return;
            }
            String cause =
                    "The log starts at offset " + start + ", but " + late.get().node() + " still has older entries";
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new CommandFailure(cause);
            }
            calls.pause(cause);
        }
    }

    private static long start(JsonObject answer) {
        return answer.getJsonNumber("start").longValue();
    }
}
