package io.replicatedlog.api.admin;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.runtime.LogText;
import io.replicatedlog.sites.SiteCommands;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.logging.Logger;

/** The body of a command for a site. */
final class SiteRequest {

    private static final Logger LOG = Logger.getLogger(SiteRequest.class.getName());
    private static final String TAKEOVER = "takeover";
    private static final List<String> ACTIONS = List.of("switch", TAKEOVER, "fence", "rejoin");

    private String action = "";
    private boolean isForced;
    private boolean isDryRun;

    /** @throws BadRequestProblem if the body is invalid */
    SiteRequest(byte[] body) {
        JsonBody.parse(body, this::read);
        if (!ACTIONS.contains(action)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, "\"action\" must be one of " + String.join(", ", ACTIONS));
        }
        if ((isForced || isDryRun) && !TAKEOVER.equals(action)) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "Only a takeover has \"force\" and \"dryRun\"");
        }
    }

    private void read(String name, Event value, JsonParser parser) {
        switch (name) {
            case "action" -> {
                action = value == Event.VALUE_STRING ? parser.getString() : "";
                JsonBody.skip(value, parser);
            }
            case "force" -> isForced = JsonBody.isTrue(name, value);
            case "dryRun" -> isDryRun = JsonBody.isTrue(name, value);
            default -> throw BadRequestProblem.unread(name, "the body has \"action\", \"force\" and \"dryRun\"");
        }
    }

    /** @param author the name of the operator's token; empty for none */
    CompletionStage<SiteCommands.Outcome> carryOut(SiteCommands commands, String author) {
        if (!isDryRun) {
            LOG.info(() -> "Site command " + action + (isForced ? ", forced" : "")
                    + (author.isEmpty() ? "" : ", of " + LogText.of(author)));
        }
        return switch (action) {
            case "switch" -> commands.switchHere(author);
            case TAKEOVER -> commands.takeOver(isForced, isDryRun);
            case "fence" -> commands.fence();
            default -> commands.rejoin();
        };
    }
}
