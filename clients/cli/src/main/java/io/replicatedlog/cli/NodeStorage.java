package io.replicatedlog.cli;

import io.replicatedlog.cli.AdminCalls.Answer;
import jakarta.json.JsonArray;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * What the files of one node may still have of erased messages. Only that node knows it.
 *
 * @param erasedBefore the erasures below this offset have left nothing in the node's log
 */
record NodeStorage(String url, int pendingErasures, long erasedBefore, List<String> keptFiles) {

    /** Empty unless the answer is the state of a node that can erase. */
    static Optional<NodeStorage> of(Answer state) {
        if (!(state.body().get("storage") instanceof JsonObject storage
                && storage.get("erasedBefore") instanceof JsonNumber erasedBefore)) {
            return Optional.empty();
        }
        return Optional.of(new NodeStorage(
                state.body().getString("url", state.node()),
                storage.getInt("pendingErasures", 0),
                erasedBefore.longValue(),
                texts(storage, "keptFiles")));
    }

    /** The URLs by which the members and the learners know each other. */
    static List<String> nodesOf(JsonObject state) {
        return Stream.concat(texts(state, "members").stream(), texts(state, "learners").stream())
                .toList();
    }

    /**
     * Asks nodes at their own URLs, and at the given ones: either may be unreachable from here. The token goes to no URL with
     * another scheme than a given one.
     *
     * @param answers receives each answer as it arrives, by the node's own URL
     * @return completes once each of the nodes has answered, or all calls have ended
     */
    static CompletableFuture<Void> ask(
            AdminCalls calls, List<String> given, List<String> nodes, Map<String, NodeStorage> answers) {
        List<String> schemes =
                given.stream().map(url -> URI.create(url).getScheme() + "://").toList();
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture.allOf(Stream.concat(given.stream(), nodes.stream())
                        .distinct()
                        .filter(url -> schemes.stream().anyMatch(url::startsWith))
                        .map(url -> calls.get(url, AdminCalls.CLUSTER).thenAccept(state -> {
                            of(state).ifPresent(storage -> answers.put(storage.url(), storage));
                            if (answers.keySet().containsAll(nodes)) {
                                done.complete(null);
                            }
                        }))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> done.complete(null));
        return done;
    }

    /** Empty if the node has no such files. */
    Optional<String> keptFilesLine() {
        return keptFiles.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        url + " keeps files that no erasure changes; delete them: " + String.join(", ", keptFiles));
    }

    private static List<String> texts(JsonObject object, String name) {
        return object.get(name) instanceof JsonArray array ? array.getValuesAs(JsonString::getString) : List.of();
    }
}
