package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.calls.AdminCalls.Answer;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Collects the facts that only each node itself knows: its version, its guards and its files. Thread-safe. */
public final class NodeStates {

    /** The wait for the other nodes, which only add details to a state that is known. */
    private static final long OTHERS_WAIT_MS = 1_000;

    /** By the node's own URL. */
    private final Map<String, Answer> states = new ConcurrentHashMap<>();

    /** Why a given URL has not answered. */
    private final Map<String, String> silences = new ConcurrentHashMap<>();

    /** Asks the nodes that this state names, for a moment. */
    public static NodeStates around(Answer state, AdminCalls calls, List<String> given) {
        NodeStates states = new NodeStates();
        states.add(state);
        states.ask(calls, given, nodesOf(state.body()))
                .completeOnTimeout(null, OTHERS_WAIT_MS, TimeUnit.MILLISECONDS)
                .join();
        return states;
    }

    /** The URLs by which the members, the learners and the nodes of the other site know each other. */
    public static List<String> nodesOf(JsonObject state) {
        return Stream.of(texts(state, "members"), texts(state, "learners"), ShownSites.otherNodes(state))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    public static List<String> texts(JsonObject object, String name) {
        return object.get(name) instanceof JsonArray array ? array.getValuesAs(JsonString::getString) : List.of();
    }

    /**
     * Asks nodes at their own URLs, and at the given ones: either may be unreachable from here. The token goes to no URL with
     * another scheme than a given one.
     *
     * @return completes once each of the nodes has answered, or all calls have ended
     */
    public CompletableFuture<Void> ask(AdminCalls calls, List<String> given, List<String> nodes) {
        List<String> schemes =
                given.stream().map(url -> URI.create(url).getScheme() + "://").toList();
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture.allOf(Stream.concat(given.stream(), nodes.stream())
                        .distinct()
                        .filter(url -> schemes.stream().anyMatch(url::startsWith))
                        .map(url -> calls.get(url, AdminCalls.CLUSTER).thenAccept(state -> {
                            add(state);
                            if (state.status() == 0 && given.contains(url)) {
                                silences.put(url, state.cause().replace(url + " does not answer: ", ""));
                            }
                            if (states.keySet().containsAll(nodes)) {
                                done.complete(null);
                            }
                        }))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> done.complete(null));
        return done;
    }

    public void add(Answer state) {
        if (state.isSuccess()) {
            states.put(state.body().getString("url", state.node()), state);
        }
    }

    /** Empty if the node has not answered. */
    public Optional<String> version(String url) {
        return Optional.ofNullable(states.get(url)).map(state -> state.body().getString("version", null));
    }

    /** The end offset of a node's log; empty if the node has not responded. */
    public Optional<String> end(String url) {
        return Optional.ofNullable(states.get(url))
                .map(state -> state.body().get("end"))
                .map(Object::toString);
    }

    /** Empty text if the node has answered, or if its URL was not given: such a URL may be unreachable from here. */
    public String silence(String url) {
        return silences.getOrDefault(url, "");
    }

    /**
     * The guards that a node lacks, although another node has them; empty if the node has not answered. The primary cannot tell
     * that, because it may lack them itself.
     */
    public List<String> missingGuards(String url) {
        Answer own = states.get(url);
        return ShownRules.GUARDS.stream()
                .filter(guard -> own != null && ShownRules.lacks(own.body(), guard))
                .filter(guard -> states.values().stream().anyMatch(other -> ShownRules.has(other.body(), guard)))
                .toList();
    }

    /** The URLs of the nodes that keep committed entries that the primary lacks, by their own word or the primary's. */
    public Set<String> diverged() {
        Set<String> urls = new TreeSet<>();
        states.forEach((url, state) -> {
            if (state.body().get("storage") instanceof JsonObject storage && storage.containsKey("diverged")) {
                urls.add(url);
            }
            if (state.body().get("secondaries") instanceof JsonArray secondaries) {
                secondaries.getValuesAs(JsonObject.class).stream()
                        .filter(node -> node.getBoolean("diverged", false))
                        .forEach(node -> urls.add(node.getString("url")));
            }
        });
        return urls;
    }

    /** The backup of this log that reaches furthest, among the last ones of the nodes that have answered. */
    public Optional<JsonObject> lastBackup(String logId) {
        return states.values().stream()
                .filter(state -> logId.equals(state.body().getString("logId", "")))
                .flatMap(state -> state.body().get("storage") instanceof JsonObject storage
                                && storage.get("lastBackup") instanceof JsonObject backup
                        ? Stream.of(backup)
                        : Stream.empty())
                .max(Comparator.comparingLong(
                        backup -> backup.getJsonNumber("before").longValue()));
    }

    /** The storage of each node that has answered, in the order of the URLs. */
    public Map<String, NodeStorage> storages() {
        Map<String, NodeStorage> storages = new TreeMap<>();
        states.forEach((url, state) -> NodeStorage.of(state).ifPresent(storage -> storages.put(url, storage)));
        return storages;
    }
}
