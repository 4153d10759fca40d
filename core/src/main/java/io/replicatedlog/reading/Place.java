package io.replicatedlog.reading;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Lineage;
import java.util.Optional;
import java.util.UUID;

/**
 * A client depends on the entries of a log below an offset. This class has the comparison that decides whether it may continue after
 * a restore.
 *
 * @param lineage of that log, as far as the client knows it. It relates two logs that were restored from the same one
 */
public record Place(Lineage lineage, UUID logId, long end) {

    /** The HTTP header, whose value is {@link #toString}. */
    public static final String HEADER = "Log-Place";

    /** @throws IllegalArgumentException if the text is not a result of {@link #toString} */
    public static Place parse(String text) {
        int comma = text.lastIndexOf(',');
        Lineage.Fork own = Lineage.Fork.parse(text.substring(comma + 1));
        return new Place(Lineage.parse(text.substring(0, Math.max(0, comma))), own.logId(), own.offset());
    }

    /**
     * Why a log does not continue this place; empty if it does.
     *
     * @param node has a log
     */
    public Optional<RuntimeException> refusalBy(Identity node) {
        UUID present = node.currentEpoch().map(Epoch::logId).orElseThrow();
        if (lineage.forkFrom(present).isPresent()) { // else the client would take the newer entries for lost
            return Optional.of(WrongLogException.ofAncestor(present, logId));
        }
        if (logId.equals(present)) {
            return Optional.empty();
        }
        long shared = node.lineage().sharedWith(present, lineage, logId).orElse(-1);
        if (shared < 0) {
            return Optional.of(new OtherLogException(logId, present));
        }
        return shared < end ? Optional.of(OtherLogException.afterRestore(shared, this, present)) : Optional.empty();
    }

    /** Returns whether a node has a log that continues this place. */
    public boolean isIn(Identity node) {
        return node.currentEpoch().isPresent() && refusalBy(node).isEmpty();
    }

    /** As {@link #refusalBy}, but throws the refusal. */
    public void requireIn(Identity node) {
        refusalBy(node).ifPresent(refusal -> {
            throw refusal;
        });
    }

    /** The forks, and then the end and the log in the form of a fork. */
    @Override
    public String toString() {
        return (lineage.isEmpty() ? "" : lineage + ",") + new Lineage.Fork(end, logId);
    }
}
