package io.replicatedlog.log;

import java.io.IOException;
import java.util.OptionalLong;

/**
 * The storage of the log has failed. Entries that were appended but not forced may or may not survive a restart. The
 * message names the file and the remedy.
 */
public final class StorageException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    /** The first offset of the damaged segment; negative if no segment is damaged. */
    private final long segment;

    private enum Kind {
        FAILED,
        OUTCOME_UNKNOWN,
        DAMAGED
    }

    private StorageException(String message, Kind kind, long segment, Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.segment = segment;
    }

    /** Stands for a failure until it has been described. Create it in advance, because describing a failure can fail too. */
    public static StorageException undescribed() {
        return new StorageException("A disk operation did not complete", Kind.FAILED, -1, null);
    }

    /** The file system refused an operation. */
    public static StorageException failed(String what, Throwable cause) {
        return new StorageException(describe(what, cause), Kind.FAILED, -1, cause);
    }

    /** The file system failed to store data, and failed to remove the partly stored data. */
    public static StorageException outcomeUnknown(String what, Throwable cause) {
        return new StorageException(
                describe(what, cause) + "; the append may have been stored, and may appear after a restart",
                Kind.OUTCOME_UNKNOWN,
                -1,
                cause);
    }

    /** Stored entries are damaged. */
    public static StorageException damaged(String what) {
        return new StorageException(what, Kind.DAMAGED, -1, null);
    }

    /**
     * Stored entries of one segment are damaged.
     *
     * @param segment its first offset
     */
    public static StorageException damaged(String what, long segment) {
        return new StorageException(what, Kind.DAMAGED, segment, null);
    }

    /** The first offset of the damaged segment; empty if no segment is damaged. */
    public OptionalLong damagedSegment() {
        return segment < 0 ? OptionalLong.empty() : OptionalLong.of(segment);
    }

    /** Returns whether stored entries are damaged: they cannot be read, and reopening the files does not help. */
    public boolean isDamage() {
        return kind == Kind.DAMAGED;
    }

    /** Returns whether the entries of the failed append may exist after a restart. */
    public boolean isOutcomeUnknown() {
        return kind == Kind.OUTCOME_UNKNOWN;
    }

    private static String describe(String what, Throwable cause) {
        boolean isExpected = cause instanceof IOException || cause instanceof ReplicatedLogException;
        return what + " (" + (isExpected ? cause.getMessage() : cause.toString()) + ")";
    }
}
