package io.replicatedlog.cli;

import io.replicatedlog.cli.consume.ConsumerWords;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Moments;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rewind",
        description = "Move a consumer's position to replay or skip entries, even while it runs, and increment"
                + " its generation. To skip one entry, use set-aside.")
final class RewindConsumer extends ConsumerCommand {

    private static final String ROUTE = "/rewind";

    @Option(names = "--to", paramLabel = "OFFSET", description = "The next offset to handle, start or end.")
    String to;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Handle the entries from this time on: " + Moments.FORMS + ".")
    OffsetDateTime since;

    @Option(
            names = "--restore",
            paramLabel = "OFFSET",
            description = "Return to the position stored at this offset, with its failed entries. delete prints it.")
    Long restore;

    @Option(
            names = "--streams",
            paramLabel = "STREAMS",
            description = "What the consumer reads from now on. Needed if it has no position.")
    String streams;

    @Option(
            names = "--force",
            description = "Rewind to the start or a time even if the log has trimmed entries from there on.")
    boolean isForced;

    @Option(names = "--dry-run", description = "Only show how many unhandled entries the rewind would skip.")
    boolean isDryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation before skipping unhandled entries.")
    boolean isConfirmed;

    RewindConsumer(Shell shell) {
        super(shell);
    }

    @Override
    void run(LogClient log) throws IOException {
        JsonObjectBuilder target = streams == null ? target() : target().add("streams", streams);
        JsonObject request = (isForced ? target.add("force", true) : target).build();
        boolean isFuture = since != null && since.toInstant().isAfter(Instant.now());
        if (isFuture) {
            shell.note("--since is in the future, so it means the present end of the log");
        }
        if (isDryRun) {
            shell.print(describe(preview(log, request), true) + "; nothing was changed");
            return;
        }
        JsonObjectBuilder body = isFuture || !isConfirmed && shell.canAsk()
                ? confirmed(request, preview(log, request))
                : Json.createObjectBuilder(request);
        shell.print(describe(change(log, ROUTE, body), false));
    }

    private JsonObject preview(LogClient log, JsonObject request) {
        return post(log, ROUTE, Json.createObjectBuilder(request).add("dryRun", true));
    }

    /** Returns a request for the offset of the preview, so an entry that arrives during the question is not passed. */
    private JsonObjectBuilder confirmed(JsonObject request, JsonObject preview) throws IOException {
        if (!passed(preview, true).isEmpty()) {
            shell.note(describe(preview, true));
            if (!isConfirmed && !shell.confirms(() -> "Leave these entries unhandled?")) {
                throw new CommandFailure("Not confirmed; nothing was changed");
            }
        }
        JsonObjectBuilder body = Json.createObjectBuilder(request);
        return since != null || "end".equals(to) ? body.remove("since").add("to", number(preview, "position")) : body;
    }

    private String describe(JsonObject answer, boolean isPreview) {
        return name + (isPreview ? " would continue" : " continues") + " at offset " + number(answer, "position")
                + ", in generation " + number(answer, "generation") + passed(answer, isPreview);
    }

    private static String passed(JsonObject answer, boolean isPreview) {
        JsonObject before = answer.getJsonObject("before");
        JsonObject passed = answer.getJsonObject("passed");
        if (before == null
                || number(before, "position") >= number(answer, "position")
                || passed != null && passed.getBoolean("complete") && number(passed, "count") == 0) {
            return "";
        }
        return (isPreview ? "; it would pass " : "; it passes ")
                + (passed == null || number(passed, "count") == 0
                        ? "any unhandled entries"
                        : ConsumerWords.count(passed, "unhandled entry", "unhandled entries"))
                + " from offset " + number(before, "position") + " on";
    }

    private JsonObjectBuilder target() {
        if (restore != null) {
            if (to != null || since != null || streams != null) {
                throw connection.misuse("--restore cannot be combined with --to, --since or --streams");
            }
            requireOffset(restore);
            return Json.createObjectBuilder().add("restore", restore);
        }
        if ((to == null) == (since == null)) {
            throw connection.misuse("Give either --to or --since");
        }
        JsonObjectBuilder body = Json.createObjectBuilder();
        if (since != null) {
            return body.add("since", since.toInstant().toString());
        }
        if (!to.matches("start|end|[0-9]{1,18}")) {
            throw connection.misuse("--to must be an offset, start or end");
        }
        return to.matches("start|end") ? body.add("to", to) : body.add("to", Long.parseLong(to));
    }
}
