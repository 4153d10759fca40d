package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A subcommand of {@code consumers}: calls a route of one consumer, and puts the answer into words. */
abstract class ConsumerCommand implements Callable<Integer> {

    final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(index = "0", paramLabel = "NAME", description = "The consumer's name.")
    String name;

    ConsumerCommand(Shell shell) {
        this.shell = shell;
    }

    abstract void run(LogClient log) throws IOException;

    @Override
    public Integer call() throws IOException {
        if (!connection
                .command
                .commandLine()
                .getParent()
                .getParseResult()
                .matchedOptions()
                .isEmpty()) {
            // Otherwise the default URL could be another log.
            throw connection.misuse("Give the options after " + connection.command.name());
        }
        shell.ending().reached("nothing was changed");
        try (LogClient log = connection.client().build()) {
            run(log);
            return 0;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    JsonObject change(LogClient log, String route, JsonObjectBuilder body) {
        shell.ending().reached(AdminCalls.UNKNOWN_OUTCOME);
        return post(log, route, body);
    }

    JsonObject post(LogClient log, String route, JsonObjectBuilder body) {
        return log.consumerRoutes()
                .post(Consumers.path(name, route), body.build())
                .toCompletableFuture()
                .join();
    }

    /** The body that selects failed entries; all of them for an empty list. */
    JsonObjectBuilder chosen(List<Long> offsets) {
        offsets.forEach(this::requireOffset);
        return offsets.isEmpty()
                ? Json.createObjectBuilder()
                : Json.createObjectBuilder().add("offsets", Json.createArrayBuilder(offsets));
    }

    void requireOffset(long offset) {
        if (offset < 0) {
            throw connection.misuse("An offset must be at least 0");
        }
    }

    static long number(JsonObject answer, String member) {
        return answer.getJsonNumber(member).longValue();
    }
}
