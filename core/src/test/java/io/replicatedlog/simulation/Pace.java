package io.replicatedlog.simulation;

/**
 * The periods and time-outs of the nodes of a run, in milliseconds.
 *
 * @param keysMs the period in which keys and streams of new entries are read
 */
record Pace(
        int electionTimeoutMs,
        int callTimeoutMs,
        int heartbeatMs,
        int backoffBaseMs,
        int backoffCapMs,
        long keysMs,
        long retentionMs,
        long storageCheckMs,
        int diskTimeoutMs) {

    /** As a real node with its default settings. */
    static final Pace REAL = new Pace(1_000, 2_000, 500, 50, 2_000, 1_000, 5_000, 1_000, 5_000);

    /** So fast that a few seconds have many elections. */
    static Pace hurried(Kind kind) {
        return new Pace(kind.electionTimeoutMs(), 100, 50, 10, 200, 40, 100, 40, 200);
    }
}
