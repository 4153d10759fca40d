package io.replicatedlog.cli.calls;

import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** The lines of {@code status} about consumers. There is no line only if all consumers are checked, and none has a problem. */
public final class ConsumerHealth {

    private static final int MAX_NAMES = 10;
    private static final String NOT_CHECKED = "Consumers are not checked: ";

    private ConsumerHealth() {}

    /** @param state the answer of the primary */
    public static List<String> lines(AdminCalls calls, AdminCalls.Answer state) {
        List<String> roles = state.body().get("caller") instanceof JsonObject caller
                ? NodeStates.texts(caller, "roles")
                : List.of("log-reader");
        boolean readsAll = roles.contains("log-reader") || roles.contains("log-admin");
        // Nodes count refused requests for an alert.
        if (!readsAll
                && roles.stream()
                        .noneMatch(role -> role.startsWith("log-reader:") || role.startsWith("log-consumer:"))) {
            return List.of(NOT_CHECKED + "the token may not read them");
        }
        AdminCalls.Answer answer = calls.get(state.node(), "/api/v1/consumers").join();
        if (!(answer.body().get("consumers") instanceof JsonArray consumers)) {
            return List.of(NOT_CHECKED + answer.cause());
        }
        List<String> troubled = consumers.getValuesAs(JsonObject.class).stream()
                .filter(consumer -> !NodeStates.texts(consumer, "problems").isEmpty())
                .map(consumer -> consumer.getString("name"))
                .toList();
        List<String> lines = new ArrayList<>();
        if (!troubled.isEmpty()) {
            lines.add(
                    "Consumers with a problem: " + names(troubled) + "; for the causes, run: replicated-log consumers");
        }
        if (answer.body().containsKey("next")) {
            lines.add("Only the first " + consumers.size() + " consumers are checked");
        } else if (!readsAll) {
            lines.add("Only the consumers that the token may read are checked");
        }
        return lines;
    }

    private static String names(List<String> all) {
        return all.size() <= MAX_NAMES
                ? String.join(", ", all)
                : String.join(", ", all.subList(0, MAX_NAMES)) + " and " + (all.size() - MAX_NAMES) + " more";
    }
}
