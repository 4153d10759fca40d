package io.replicatedlog.cli;

import jakarta.json.JsonObject;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "trim", description = "Delete the entries before an offset.")
final class Trim implements Callable<Integer> {

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(paramLabel = "OFFSET", description = "The first entry to keep.")
    long before;

    Trim(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (before < 0) {
            throw connection.misuse("OFFSET must be at least 0");
        }
        AdminCalls calls = new AdminCalls(shell, connection);
        long start = start(
                calls.change("POST", "/api/v1/trim", JsonLine.of(json -> json.write("before", before)), any -> true));
        awaitSecondaries(calls, start);
        shell.print("The log starts at offset " + start);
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
