package io.replicatedlog.storage;

import io.replicatedlog.log.Records;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.Peer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Reads committed entries from other nodes, to repair damage here. May wait for the other nodes. */
@FunctionalInterface
public interface PeerCopies {

    /**
     * Some committed entries of a log from an offset on; empty if no answering node has committed entries there.
     *
     * @param previousEpoch of the entry before, which must be the same on the other node
     * @throws TrimmedException if the answering nodes have trimmed that offset
     * @throws IOException if no node answers; the message gives the reason
     */
    Records committed(UUID log, long from, long previousEpoch) throws IOException;

    /**
     * Asks the other nodes one after the other until one has entries, starting with the last one that had some.
     *
     * @param maxBytes the approximate size of the records in one call
     */
    static PeerCopies of(Supplier<List<Peer>> others, int maxBytes) {
        List<Peer> last = new ArrayList<>();
        return (log, from, previousEpoch) -> {
            List<Peer> all = new ArrayList<>(others.get());
            if (all.removeAll(last)) {
                all.addAll(0, last);
            }
            boolean isAnswered = false;
            Optional<TrimmedException> trimmed = Optional.empty();
            String why = "the log has no other members";
            for (Peer peer : all) {
                try {
                    Records some = Failure.staged(() -> peer.committed(log, from, previousEpoch, maxBytes))
                            .toCompletableFuture()
                            .join();
                    if (!some.isEmpty()) {
                        last.clear();
                        last.add(peer);
                        return some;
                    }
                    isAnswered = true;
                } catch (RuntimeException e) {
                    Throwable cause = Failure.unwrap(e);
                    isAnswered = isAnswered || cause instanceof MismatchException;
                    if (cause instanceof MismatchException later && later.end() > from) {
                        trimmed = Optional.of(new TrimmedException(from, later.end(), later.epoch()));
                    }
                    why = Failure.describe(cause);
                }
            }
            if (trimmed.isPresent()) {
                throw trimmed.get();
            }
            if (isAnswered) {
                return Records.empty(from);
            }
            throw new IOException("no other node has sent the entries from offset " + from + " on: " + why);
        };
    }
}
