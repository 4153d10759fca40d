package io.replicatedlog.identity;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The acknowledged offsets of all secondaries in an epoch, as its primary sent them to each of them. A node whose disk
 * was replaced by an old copy cannot detect that by itself; the other secondaries can, even when the primary is dead.
 *
 * @param start the offset at which the epoch started
 * @param ends by node id, the offset below which the node had acknowledged everything
 */
public record Holdings(Epoch currentEpoch, long start, Map<UUID, Long> ends) {

    /** Keeps the higher offsets that were received before in this epoch, because batches may arrive out of order. */
    public Holdings after(Holdings received) {
        if (!received.currentEpoch.equals(currentEpoch)) {
            return this;
        }
        Map<UUID, Long> highest = new HashMap<>(ends);
        received.ends.forEach((node, end) -> highest.merge(node, end, Math::max));
        return new Holdings(currentEpoch, start, highest);
    }

    /**
     * Returns whether a node lacks entries that it had acknowledged. A node that follows a later epoch may have
     * truncated them correctly. An acknowledged offset below the start of this epoch proves nothing: it may be of an
     * earlier one.
     */
    public boolean areMissingAt(LogPosition position) {
        long end = ends.getOrDefault(position.node(), 0L);
        boolean followsLaterEpoch = position.currentEpoch()
                .filter(last -> !last.logId().equals(currentEpoch.logId()) || last.number() > currentEpoch.number())
                .isPresent();
        return end > 0
                && end >= start
                && !followsLaterEpoch
                && (position.matched() < currentEpoch.number() || position.end() < end);
    }
}
