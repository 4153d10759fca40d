package io.replicatedlog.simulation;

import java.util.Random;

/** The kinds of runs. Each has its own number of nodes and its own faults. */
enum Kind {
    /** Faults of the network, of disks and of clocks. No process ends. */
    NETWORK,
    /** Logs in memory, and one node that is always the primary. New logs replace the old one. */
    RESETS,
    /** Logs in memory, and one node that is always the primary. A minority at a time loses its log. */
    MEMORY,
    /** Processes and machines stop. Disks keep all forced writes. */
    FILE,
    /** As {@link #FILE}, and a minority at a time loses its disk or gets an older copy of it. */
    LOST_DISKS,
    /** Frequent changes of the primary, while a minority at a time loses its disk. */
    FAIL_OVERS,
    /** As {@link #FAIL_OVERS}. Messages belong to streams, and clients expect that a stream has no newer entries. */
    STREAMS,
    /** As {@link #FAIL_OVERS}, and nodes are added and removed. Only some of the nodes create the log. */
    CHANGES,
    /** As {@link #FILE}, and bits flip on the disks of a minority at a time. */
    ROT,
    /** As {@link #FILE}, after a recovery from the loss of a majority. The operator has left the permission in place. */
    RECOVERED,
    /** As {@link #FAIL_OVERS}, and primaries that cannot be called. */
    ONE_WAY,
    /** As {@link #FAIL_OVERS}. Few appends may wait, and clients send several appends in one request. */
    SHARED,
    /** As {@link #FAIL_OVERS}. Messages belong to streams, and some appends are erasures. */
    ERASURES,
    /** As {@link #ROT}, with the streams and erasures of {@link #ERASURES}. */
    ERASED_ROT,
    /** As {@link #FILE}, and another program empties, shortens or deletes files of a minority at a time. */
    HARMED_FILES,
    /** As {@link #FAIL_OVERS}. Candidates draw the same random step, so they often choose the same epoch. */
    EQUAL_EPOCHS,
    /** Frequent changes of the primary, while disks and links stay slow. No disk is lost. */
    SLOW;

    private static final long FAULTS_MS = 3_000;

    /** Time for an election or two, the longest backoff and the replication of all entries. */
    private static final long RECOVERY_MS = 14_000;

    /** Returns whether nodes keep their logs in memory. One node is always the primary then. */
    boolean isInMemory() {
        return this == RESETS || this == MEMORY;
    }

    boolean processesEnd() {
        return this != NETWORK && this != RESETS;
    }

    boolean hasStreams() {
        return this == STREAMS || this == RESETS || erases();
    }

    boolean erases() {
        return this == ERASURES || this == ERASED_ROT;
    }

    boolean losesStorage() {
        return this == MEMORY || this == LOST_DISKS || changesPrimary() && this != SLOW;
    }

    /** Returns whether the primary changes all the time. */
    boolean changesPrimary() {
        return this == FAIL_OVERS
                || this == STREAMS
                || this == CHANGES
                || this == ONE_WAY
                || this == SHARED
                || this == ERASURES
                || this == EQUAL_EPOCHS
                || this == SLOW;
    }

    /** Returns whether operators or the retention settings trim the log in some runs. */
    boolean isTrimmed() {
        return !isInMemory() && processesEnd() && this != SLOW; // a trim would block on a lock of a sleeping task
    }

    /** The duration of the faults. */
    long faultsMs() {
        return changesPrimary() ? 3 * FAULTS_MS : FAULTS_MS;
    }

    /** The time to recover from the last fault, longer if nodes must copy the whole log, a few entries at a time. */
    long recoveryMs() {
        return this == MEMORY || this == CHANGES ? 2 * RECOVERY_MS : RECOVERY_MS;
    }

    int electionTimeoutMs() {
        return changesPrimary() ? 150 : 300;
    }

    int nodes(Random random) {
        return switch (this) {
            case CHANGES -> 6;
            case FAIL_OVERS,
                    STREAMS,
                    ROT,
                    RECOVERED,
                    ONE_WAY,
                    SHARED,
                    ERASURES,
                    ERASED_ROT,
                    HARMED_FILES,
                    EQUAL_EPOCHS,
                    SLOW -> 3 + random.nextInt(3);
            case NETWORK, RESETS -> 2 + random.nextInt(4);
            default -> 1 + random.nextInt(7);
        };
    }

    /** The number of nodes that create the log. */
    int founders(int nodes, Random random) {
        return this == CHANGES ? 2 + random.nextInt(3) : nodes;
    }

    int faults(Random random) {
        return switch (this) {
            case CHANGES -> 30 + random.nextInt(20);
            case FAIL_OVERS, STREAMS, SHARED, ERASURES, EQUAL_EPOCHS -> 16 + random.nextInt(8);
            default -> random.nextInt(random.nextInt(4) == 0 ? 50 : 16);
        };
    }
}
