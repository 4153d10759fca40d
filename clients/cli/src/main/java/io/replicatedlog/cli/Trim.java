package io.replicatedlog.cli;

import io.replicatedlog.backup.ArchiveException;
import io.replicatedlog.backup.BackupSource;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.calls.NodeStates;
import io.replicatedlog.cli.shell.AgeOption;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.TimestampsOption;
import io.replicatedlog.syntax.Age;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "trim", description = "Delete the entries before an offset, or old entries that are already archived.")
final class Trim implements Callable<Integer> {

    private static final String NOTHING_DELETED = "nothing was deleted";

    private static final String PATH = "/api/v1/trim";

    /** The wait for the other nodes, which only tell of their backups. */
    private static final long OTHERS_WAIT_MS = 1_000;

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(arity = "0..1", paramLabel = "OFFSET", description = "The first entry to keep.")
    Long offset;

    @Option(
            names = "--archived",
            paramLabel = "ARCHIVE",
            description = "Delete only entries that are intact in this archive.")
    Path archive;

    @Option(
            names = "--keep",
            converter = AgeOption.ToKeep.class,
            paramLabel = "AGE",
            description = "With --archived: keep entries younger than this, like 30d.")
    Age keep;

    @Mixin
    TimestampsOption timestamps;

    @Option(names = "--force", description = "Also delete protected entries, and those that a consumer has not read.")
    boolean isForced;

    @Option(names = "--dry-run", description = "Only show what would be deleted.")
    boolean isDryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required in scripts, except with --archived.")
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
        if (archive == null && !isDryRun) {
            shell.requireConsent("trim", isConfirmed);
        }
        shell.ending().reached(NOTHING_DELETED);
        AdminCalls calls = new AdminCalls(shell, connection);
        AdminCalls.Answer state = calls.state();
        long before = offset == null ? archivedBefore(calls, state) : offset;
        long oldStart = start(state.body());
        long end = state.body().getJsonNumber("end").longValue();
        // The trim is repeated until its entries are committed, so it must not name entries that are still to come.
        if (before > end) {
            throw new CommandFailure("Offset " + before + " is beyond the end of the log, which is " + end + " at "
                    + state.node() + "; " + NOTHING_DELETED);
        }
        long count = Math.max(0, before - oldStart);
        String selection = Words.count(count) + " of " + Words.count(end - oldStart, "entry", "entries") + " at "
                + state.node() + ", before offset " + before;
        if (isDryRun) {
            JsonObject preview = preview(calls, before);
            shell.show("Would delete " + selection + "; " + NOTHING_DELETED);
            effects(calls, state, before, preview).forEach(shell::show);
            if (lacksForce(preview)) {
                shell.show("This trim needs --force");
            }
            return 0;
        }
        if (count > 0 && !isConfirmed && !shell.confirms(() -> question(calls, state, before, selection))) {
            throw new CommandFailure("Not confirmed; " + NOTHING_DELETED);
        }
        JsonObject result = trim(calls, before);
        long start = start(result);
        shell.ending().reached("the log starts at offset " + start + ", but a secondary may still have older entries");
        awaitSecondaries(calls, start);
        String why = count == 0 && archive != null ? ": no entry is both archived and older than " + keep : "";
        shell.print("Deleted " + Words.count(count, "entry", "entries") + why + ". The log starts at offset " + start);
        effects(calls, state, before, result).forEach(shell::note);
        return 0;
    }

    private JsonObject trim(AdminCalls calls, long before) throws InterruptedException {
        String body = JsonLine.of(json -> {
            json.write("before", before).write("force", isForced);
            if (archive != null) {
                json.write("archived", true);
            }
        });
        return calls.change("POST", PATH, body, any -> true);
    }

    private boolean lacksForce(JsonObject preview) {
        return !isForced
                && (archive == null && !NodeStates.texts(preview, "protect").isEmpty()
                        || !NodeStates.texts(preview, "consumers").isEmpty()
                        || !preview.getBoolean("complete", true));
    }

    private static String previewBody(long before) {
        return JsonLine.of(json -> json.write("before", before).write("dryRun", true));
    }

    private JsonObject preview(AdminCalls calls, long before) throws InterruptedException {
        AdminCalls.Answer answer = calls.request("POST", PATH, previewBody(before), any -> true);
        shell.ending().reached(NOTHING_DELETED);
        if (!answer.isSuccess()) {
            throw AdminCalls.failure(List.of(answer));
        }
        return answer.body();
    }

    /** An operator is not asked for a trim that the log refuses. Without a preview, the question has only the numbers. */
    private String question(AdminCalls calls, AdminCalls.Answer state, long before, String selection) {
        AdminCalls.Answer preview =
                calls.post(state.node(), PATH, previewBody(before)).join();
        if (preview.status() == 403 || AdminCalls.CANNOT_TRIM.equals(preview.type())) {
            throw AdminCalls.failure(List.of(preview));
        }
        effects(calls, state, before, preview.body()).forEach(shell::note);
        if (lacksForce(preview.body())) {
            throw new CommandFailure("This trim needs --force; " + NOTHING_DELETED);
        }
        return "Delete " + selection + "?";
    }

    /** A line for each thing to know about the entries. None if there are no entries, or if the preview has failed. */
    private List<String> effects(AdminCalls calls, AdminCalls.Answer state, long before, JsonObject trim) {
        if (!(trim.get("entries") instanceof JsonNumber entries) || entries.longValue() == 0) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        List<String> protect = NodeStates.texts(trim, "protect");
        if (!protect.isEmpty()) {
            lines.add("Some of these entries are of protected streams: " + String.join(", ", protect));
        }
        List<String> consumers = NodeStates.texts(trim, "consumers");
        if (!consumers.isEmpty()) {
            lines.add("These consumers lose unread or failed entries: " + String.join(", ", consumers));
        }
        if (!trim.getBoolean("complete")) {
            lines.add("The primary could not check all protected streams and consumers");
        }
        lines.add(
                archive == null
                        ? backup(calls, state, before)
                        : "The archive " + archive + " has all of these entries");
        return lines;
    }

    private String backup(AdminCalls calls, AdminCalls.Answer state, long before) {
        NodeStates states = new NodeStates();
        states.add(state);
        states.ask(calls, calls.logs().nodes(), NodeStates.nodesOf(state.body()))
                .completeOnTimeout(null, OTHERS_WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
        return states.lastBackup(state.body().getString("logId", ""))
                .map(backup -> {
                    long end = backup.getJsonNumber("before").longValue();
                    return end >= before
                            ? "The backup of " + backup.getString("at")
                                    + " has read these entries; only --archived checks that it still has them"
                            : "No known backup has the entries from offset " + Math.max(end, start(state.body()))
                                    + " on; the last one is of " + backup.getString("at");
                })
                .orElse("No known backup has these entries");
    }

    private long archivedBefore(AdminCalls calls, AdminCalls.Answer state) throws IOException, InterruptedException {
        String log = state.body().getString("logId", "");
        BackupSource node = new BackupSource(
                URI.create(state.node()), connection.token(), connection.tls(), true, connection.timeout());
        long before;
        try {
            before = shell.archives(shell::print)
                    .trimmableBefore(archive, log, start(state.body()), timestamps.cutoff(keep), node);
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
