package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "set-aside",
        description = "Move an entry to the dead-letter stream, so that the consumer continues. You can retry"
                + " it, but later entries of its stream overtake it.")
final class SetEntryAside extends ConsumerCommand {

    @Parameters(index = "1", paramLabel = "OFFSET", description = "The entry's offset, from consumers show.")
    long offset;

    SetEntryAside(Shell shell) {
        super(shell);
    }

    @Override
    void run(LogClient log) {
        requireOffset(offset);
        JsonObject answer = change(log, "/set-aside", Json.createObjectBuilder().add("offset", offset));
        boolean isNew = number(answer, "entries") > 0;
        shell.print(
                name + (isNew ? " continues without entry " + offset : " has set entry " + offset + " aside already")
                        + "; later entries of its stream overtake it; to deliver it again: consumers retry " + name
                        + " " + offset);
        if (answer.containsKey("failingInstead")) {
            shell.note("Entry " + offset + " was not failing; " + name + " still fails at entry "
                    + number(answer, "failingInstead") + ". To undo this, dismiss entry " + offset
                    + ", and rewind to the consumer's position");
        }
    }
}
