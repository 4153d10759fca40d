package io.replicatedlog.cli.calls;

import jakarta.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The rules in a node's answer to {@code GET /api/v1/cluster}. */
public final class ShownRules {

    static final List<String> GUARDS = List.of("protect", "keep", "create-log");

    private ShownRules() {}

    /** @param guard one of {@link #GUARDS} */
    static boolean has(JsonObject state, String guard) {
        return switch (guard) {
            case "protect" -> !NodeStates.texts(state, "protect").isEmpty();
            case "keep" -> state.containsKey("keep");
            default -> !state.getBoolean("createLog", true);
        };
    }

    /** Returns whether the node surely lacks a guard. A filtered list may hide its protected streams. */
    static boolean lacks(JsonObject state, String guard) {
        return !has(state, guard) && !("protect".equals(guard) && isFiltered(state));
    }

    private static boolean isFiltered(JsonObject state) {
        return state.getBoolean("rulesFiltered", false);
    }

    /** A line for each kind of rule that is set. */
    public static List<String> lines(JsonObject state) {
        List<String> lines = new ArrayList<>();
        add(lines, "Protected streams: ", NodeStates.texts(state, "protect"));
        add(lines, "Expiry: ", NodeStates.texts(state, "expire"));
        if (isFiltered(state)) {
            lines.add("This token sees protection and expiry only for its own streams");
        }
        if (state.get("retention") instanceof JsonObject limits) {
            add(
                    lines,
                    "Retention: ",
                    Stream.of("bytes", "ms")
                            .filter(limits::containsKey)
                            .map(unit -> limits.get(unit) + " " + unit)
                            .toList());
        }
        if (has(state, "keep")) {
            lines.add("Keep: " + state.getString("keep"));
        }
        if (has(state, "create-log")) {
            lines.add("No new log: create-log=false");
        }
        return lines;
    }

    private static void add(List<String> lines, String title, List<String> rules) {
        if (!rules.isEmpty()) {
            lines.add(title + String.join(", ", rules));
        }
    }
}
