package io.replicatedlog.cli.calls;

import io.replicatedlog.cli.calls.AdminCalls.Answer;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * What the files of one node may still have of erased messages. Only that node knows it.
 *
 * @param erasedBefore the erasures below this offset have left nothing in the node's log
 */
public record NodeStorage(String url, int pendingErasures, long erasedBefore, List<String> keptFiles, String keptIn) {

    /** Empty unless the answer is the state of a node. */
    static Optional<NodeStorage> of(Answer state) {
        if (!(state.body().get("storage") instanceof JsonObject storage
                && storage.get("erasedBefore") instanceof JsonNumber erasedBefore)) {
            return Optional.empty();
        }
        return Optional.of(new NodeStorage(
                state.body().getString("url", state.node()),
                storage.getInt("pendingErasures"),
                erasedBefore.longValue(),
                NodeStates.texts(storage, "keptFiles"),
                storage.getString("keptIn", "its data directory")));
    }

    /** Explains the files to an operator who may never have erased anything. Empty if the node has none. */
    public Optional<String> removedEntriesLine() {
        return keptFiles.isEmpty()
                ? Optional.empty()
                : Optional.of(url
                        + " has saved entries that a failover or a repair removed from its log. Unless you need them,"
                        + " delete these files in " + keptIn + ": " + String.join(", ", keptFiles));
    }

    /** Empty if the node has no such files. */
    public Optional<String> keptFilesLine() {
        return keptFiles.isEmpty()
                ? Optional.empty()
                : Optional.of(url + " keeps files that no erasure changes; look at them, and then delete them: "
                        + String.join(", ", keptFiles));
    }
}
