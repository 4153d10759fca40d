package io.replicatedlog.cli;

import io.replicatedlog.backup.ArchiveException;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Age;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "trim", description = "Delete the entries before an offset, or the old ones that an archive has.")
final class Trim implements Callable<Integer> {

    private static final String NOTHING_DELETED = "nothing was deleted";

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(arity = "0..1", paramLabel = "OFFSET", description = "The first entry to keep.")
    Long offset;

    @Option(
            names = "--archived",
            paramLabel = "ARCHIVE",
            description = "Delete only entries that this archive has intact.")
    Path archive;

    @Option(names = "--keep", paramLabel = "AGE", description = "With --archived: keep younger entries, like 30d.")
    String keep;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask on a terminal.")
    boolean isConfirmed;

    Trim(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if ((offset == null) == (archive == null) || (archive == null) != (keep == null)) {
            throw connection.misuse("Give either OFFSET, or --archived with --keep");
        }
        if (offset != null && offset < 0) {
            throw connection.misuse("OFFSET must be at least 0");
        }
        shell.ending().reached(NOTHING_DELETED);
        AdminCalls calls = new AdminCalls(shell, connection);
        AdminCalls.Answer state = calls.state();
        long before = offset == null ? archivedBefore(calls, state.body()) : offset;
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
        String why = count == 0 && archive != null ? ": no entry is both archived and older than " + keep : "";
        shell.print("Deleted " + Words.count(count, "entry", "entries") + why + ". The log starts at offset " + start);
        return 0;
    }

    private long archivedBefore(AdminCalls calls, JsonObject state) throws IOException, InterruptedException {
        long keptMs =
                System.currentTimeMillis() - Age.of("--keep", keep, connection).toMillis();
        String log = state.getString("logId", "");
        long before;
        try {
            before = shell.archives(shell::print).archivedBefore(archive, log, start(state), keptMs);
        } catch (ArchiveException e) {
            throw new CommandFailure(e.getMessage() + "; " + NOTHING_DELETED, e);
        }
        if (!calls.state().body().getString("logId", "").equals(log)) { // the check may have taken long
            throw new CommandFailure("The log was replaced meanwhile; " + NOTHING_DELETED);
        }
        return before;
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
