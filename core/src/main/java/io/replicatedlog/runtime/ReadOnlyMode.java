package io.replicatedlog.runtime;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The read-only flag of this node: appends are refused while at least one cause is active. Reads, replication and
 * waiting clients are unaffected. One bean controls each cause; every append reads the flag. Thread-safe.
 */
public class ReadOnlyMode {

    /** The reasons for refusing appends. */
    public enum Cause {
        /** The storage of this node has failed. */
        STORAGE,
        /** The disk of this node does not respond. */
        DISK,
        /** This node is not the primary of an established epoch. */
        RECOVERY,
        /** Too few nodes are reachable. */
        QUORUM,
        /** Too few secondaries have room on their disks. */
        ROOM,
        /** This primary is transferring its leadership to another node. */
        TRANSFER,
        /** The other site may have taken over, or has a log that this one has lost. */
        SITE
    }

    private final Reasons<Cause> reasons = new Reasons<>(Cause.class);

    public ReadOnlyMode() {
        reasons.put(Cause.RECOVERY, "recovering: the node is starting");
        reasons.put(Cause.QUORUM, "no quorum: no node has answered yet");
    }

    /** The reasons why appends are refused; empty while they are accepted. */
    public Optional<String> reason() {
        return reasons.text();
    }

    /** The first active cause, for callers without a token: unlike {@link #reason}, it quotes no URL, path or error. */
    public Optional<String> publicReason() {
        return Stream.of(Cause.values()).filter(this::isFor).findFirst().map(cause -> switch (cause) {
            case STORAGE -> "storage has failed";
            case DISK -> "the disk is not responding";
            case RECOVERY -> "no primary";
            case QUORUM -> "no quorum";
            case ROOM -> "disks are full";
            case TRANSFER -> "leadership is being transferred";
            case SITE -> "the other site may have the log";
        });
    }

    /** The value of {@code mode} in responses. */
    public static String name(boolean isReadOnly) {
        return isReadOnly ? "READ_ONLY" : "READ_WRITE";
    }

    /** Returns whether this cause is active, and no other. */
    public boolean isOnlyFor(Cause cause) {
        return Stream.of(Cause.values()).allMatch(other -> isFor(other) == (other == cause));
    }

    /** Returns whether this cause is active. */
    public boolean isFor(Cause cause) {
        return reasons.of(cause).isPresent();
    }

    /** Returns whether appends are refused for another reason than a change of the primary. */
    public boolean isLasting() {
        return isFor(Cause.STORAGE)
                || isFor(Cause.DISK)
                || (isFor(Cause.QUORUM) || isFor(Cause.ROOM)) && !isFor(Cause.RECOVERY);
    }

    /**
     * Activates a cause: appends are refused.
     *
     * @param why shown to clients and operators
     * @return whether the cause was inactive before
     */
    public boolean enter(Cause cause, String why) {
        return reasons.put(cause, why);
    }

    /** Replaces the text of a cause, if that cause is active. */
    public void restate(Cause cause, String why) {
        reasons.replace(cause, why);
    }

    /**
     * Deactivates a cause.
     *
     * @return whether the cause was active before
     */
    public boolean leave(Cause cause) {
        return reasons.remove(cause);
    }
}
