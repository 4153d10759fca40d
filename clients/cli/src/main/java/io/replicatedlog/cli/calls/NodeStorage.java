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
 * @param unerasedFiles the kept files that may still have erased messages
 * @param committed the offset below which the node's log is certainly that of the cluster
 */
public record NodeStorage(
        String url,
        int pendingErasures,
        long erasedBefore,
        List<String> keptFiles,
        String keptIn,
        List<String> unerasedFiles,
        long committed) {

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
                storage.getString("keptIn", "its data directory"),
                NodeStates.texts(storage, "unerasedFiles"),
                !storage.containsKey("diverged") && state.body().get("committed") instanceof JsonNumber committed
                        ? committed.longValue()
                        : 0));
    }

    /** Returns whether the erasures up to an offset have left nothing. A former primary may have other entries at those offsets. */
    public boolean hasErased(long last) {
        return Math.min(erasedBefore, committed) > last && unerasedFiles.isEmpty();
    }

    /** The node, and any kept files that are in the way. */
    public String describe() {
        return unerasedFiles.isEmpty()
                ? url
                : url + " (if they stay, delete these in " + keptIn + ": " + String.join(", ", unerasedFiles) + ")";
    }

    /** Explains the files to an operator who may never have erased anything. Empty if the node has none. */
    public Optional<String> removedEntriesLine() {
        return keptFiles.isEmpty()
                ? Optional.empty()
                : Optional.of(url
                        + " has saved entries that a failover, a takeover or a repair removed from its log. Unless you need them,"
                        + " delete these files in " + keptIn + ": " + String.join(", ", keptFiles));
    }
}
