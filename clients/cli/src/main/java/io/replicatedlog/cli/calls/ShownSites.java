package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.shell.Table;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the state of a node says about the sites. */
public final class ShownSites {

    private static final String ROLE = "role";
    private static final String PROBLEM = "problem";
    private static final String ACTIVE = "ACTIVE";

    private ShownSites() {}

    private static JsonObject site(JsonObject state) {
        return state.get("site") instanceof JsonObject site ? site : JsonValue.EMPTY_JSON_OBJECT;
    }

    private static List<JsonObject> other(JsonObject state) {
        return site(state)
                .getOrDefault("other", JsonValue.EMPTY_JSON_ARRAY)
                .asJsonArray()
                .getValuesAs(JsonObject.class);
    }

    /** The URLs of the other site. */
    public static List<String> otherNodes(JsonObject state) {
        return other(state).stream().map(node -> node.getString("url")).toList();
    }

    /** Returns whether the node's site is a standby, or is fenced. */
    public static boolean isPassive(JsonObject state) {
        return List.of("STANDBY", "FENCED").contains(site(state).getString(ROLE, ""));
    }

    /** This node, and those of the other site. Only for a node that {@link #isPassive}. */
    public static Table table(JsonObject state) {
        Table table = new Table("NODE", "SITE", "COMMITTED", "LAG", "PROBLEM");
        table.add(
                state.getString("url"),
                role(site(state)),
                state.get("committed").toString(),
                lag(site(state)),
                "");
        other(state)
                .forEach(node -> table.add(
                        node.getString("url"),
                        role(node),
                        Optional.ofNullable(node.get("committed"))
                                .map(Object::toString)
                                .orElse("-"),
                        lag(node),
                        node.getString(PROBLEM, "")));
        return table;
    }

    /** The lines for a node of the active site; none without another site. */
    public static List<String> lines(JsonObject state) {
        if (other(state).isEmpty()) {
            return List.of();
        }
        JsonObject site = site(state);
        Stream<String> nodes = other(state).stream()
                .map(node -> "  " + node.getString("url") + ": "
                        + Stream.of(role(node), lag(node), node.getString(PROBLEM, "-"))
                                .filter(part -> !"-".equals(part))
                                .collect(Collectors.joining(", ")));
        String summary = "Standby site: lag " + (site.containsKey("lagSeconds") ? lag(site) : "unknown")
                + (site.containsKey(PROBLEM) ? "; " + site.getString(PROBLEM) : "");
        return Stream.concat(Stream.of(summary), nodes).toList();
    }

    /** Why a passive site does not follow the log, or that two sites accept appends. */
    public static Optional<String> obstacle(JsonObject state) {
        JsonObject site = site(state);
        Optional<String> problem = Optional.ofNullable(site.getString(PROBLEM, null));
        return switch (site.getString(ROLE, "")) {
            case "FENCED" ->
                Optional.of("This site is fenced"
                        + problem.map(why -> ": " + why).orElse(", and no site is active. Take over at one"));
            case "STANDBY" -> problem.map(why -> "This standby site does not follow the log: " + why);
            case ACTIVE ->
                problem.filter(_ -> other(state).stream()
                                .anyMatch(
                                        node -> ACTIVE.equals(node.getString(ROLE, "")) && !node.containsKey(PROBLEM)))
                        .map(why -> "Check the other site: " + why);
            default -> Optional.empty();
        };
    }

    private static String role(JsonObject node) {
        return node.getString(ROLE, "-").toLowerCase(Locale.ROOT);
    }

    private static String lag(JsonObject node) {
        return node.get("lagSeconds") instanceof JsonNumber seconds
                ? String.format(Locale.ROOT, "%.1f s", seconds.doubleValue())
                : "-";
    }
}
