package io.replicatedlog.cli.calls;

import jakarta.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules in a node's answer to {@code GET /api/v1/cluster}. */
public final class ShownRules {

    /** Begins the line about a rule on which the log and the settings disagree. */
    public static final String NOTE = "Note: ";

    private static final long FOREVER_DAYS = 1_000_000;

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
        filtered(state).ifPresent(lines::add);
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
        if (state.get("rules") instanceof JsonObject rules) {
            add(lines, "Holds: ", NodeStates.texts(rules, "holds"));
            lines.addAll(rules.getJsonArray("waiting").getValuesAs(ShownRules::waiting));
            NodeStates.texts(rules, "notes").forEach(note -> lines.add(NOTE + note));
            if (rules.getInt("omitted") > 0) {
                lines.add("The command rules lists " + rules.get("omitted") + " more");
            }
        }
        if (has(state, "create-log")) {
            lines.add("No new log: create-log=false");
        }
        return lines;
    }

    public static Optional<String> filtered(JsonObject state) {
        return Optional.of("This token sees protection and expiry only for its own streams")
                .filter(_ -> isFiltered(state));
    }

    /** The line for a waiting change. */
    public static String waiting(JsonObject change) {
        List<String> rules = NodeStates.texts(change, "rules");
        int more = change.getInt("count") - rules.size();
        return "Waiting change " + change.get("offset")
                + (change.containsKey("by") ? " by " + change.getString("by") : "") + ": "
                + change.getString("action") + " " + String.join(", ", rules)
                + (more > 0 ? " and " + more + " more " : " ") + when(change)
                + (change.containsKey("reason") ? " (" + change.getString("reason") + ")" : "")
                + (change.containsKey("obstacle") ? ", but not while " + change.getString("obstacle") : "");
    }

    /** Like {@code in 23 h 59 min}. */
    static String when(JsonObject change) {
        Duration rest =
                Duration.ofSeconds(change.getJsonNumber("remainingSeconds").longValue());
        if (rest.toDays() > FOREVER_DAYS) {
            return "only with a shorter replicatedlog.rules-wait";
        }
        if (rest.toHours() > 0) {
            return "in " + rest.toHours() + " h " + rest.toMinutesPart() + " min";
        }
        return rest.toMinutes() > 0 ? "in " + rest.toMinutes() + " min" : "in " + rest.toSeconds() + " s";
    }

    private static void add(List<String> lines, String title, List<String> rules) {
        if (!rules.isEmpty()) {
            lines.add(title + String.join(", ", rules));
        }
    }
}
