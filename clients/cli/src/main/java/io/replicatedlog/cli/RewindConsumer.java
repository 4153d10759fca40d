package io.replicatedlog.cli;

import io.replicatedlog.cli.consume.ConsumerWords;
import io.replicatedlog.cli.shell.Moments;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.time.OffsetDateTime;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rewind",
        description =
                "Move the position of a consumer, also while it runs, and raise its generation. To skip one entry, use set-aside.")
final class RewindConsumer extends ConsumerCommand {

    @Option(names = "--to", paramLabel = "OFFSET", description = "The next offset to handle, start or end.")
    String to;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Handle the entries from this time on: " + Moments.FORMS + ".")
    OffsetDateTime since;

    @Option(
            names = "--streams",
            paramLabel = "STREAMS",
            description = "What the consumer reads from now on. Needed if it has no position.")
    String streams;

    @Option(
            names = "--dry-run",
            description = "Change nothing, and say how many unhandled entries the rewind would pass.")
    boolean isDryRun;

    RewindConsumer(Shell shell) {
        super(shell);
    }

    @Override
    void run(LogClient log) {
        JsonObjectBuilder body = streams == null ? target() : target().add("streams", streams);
        JsonObject answer = isDryRun ? post(log, "/rewind", body.add("dryRun", true)) : change(log, "/rewind", body);
        shell.print(name + (isDryRun ? " would continue" : " continues") + " at offset " + number(answer, "position")
                + ", in generation " + number(answer, "generation") + passed(answer)
                + (isDryRun ? "; nothing was changed" : ""));
    }

    private String passed(JsonObject answer) {
        JsonObject before = answer.getJsonObject("before");
        JsonObject passed = answer.getJsonObject("passed");
        if (before == null
                || number(before, "position") >= number(answer, "position")
                || passed != null && passed.getBoolean("complete") && number(passed, "count") == 0) {
            return "";
        }
        return (isDryRun ? "; it would pass " : "; it passes ")
                + (passed == null || number(passed, "count") == 0
                        ? "any unhandled entries"
                        : ConsumerWords.count(passed, "unhandled entry", "unhandled entries"))
                + " from offset " + number(before, "position") + " on";
    }

    private JsonObjectBuilder target() {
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
