package io.replicatedlog.simulation;

/** The faults of runs, and the changes of members. {@link FaultSchedule} and {@link Wire} inject them. */
enum Fault {
    REQUEST_LOST,
    REQUEST_REPEATED,
    ANSWER_LOST,
    DELAY,
    CUT,
    BATCH_EARLY,
    ANSWER_OVERTAKEN,

    PROCESS_KILLED,
    MACHINE_STOPPED,
    NODE_PAUSED,
    CLOCK_JUMP,
    SLOWNESS,

    STORAGE_LOST,
    STORAGE_ROLLED_BACK,
    BIT_FLIPPED,
    FILE_HARMED,
    FORCES_FAIL,
    DISK_HANGS,
    DISK_FULL,

    NODE_ADDED,
    NODE_REMOVED
}
