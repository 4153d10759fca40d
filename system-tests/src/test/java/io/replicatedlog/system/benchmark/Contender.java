package io.replicatedlog.system.benchmark;

import java.io.IOException;
import java.util.List;

/** Three nodes that {@link ShippedBenchmark} measures. They have the numbers 0 to 2, and their processes start with this object. */
interface Contender extends AutoCloseable {

    int NODES = 3;

    /** Sends one message of 100 B to a node. Returns whether a majority has stored it. */
    boolean stores(int node);

    /** The rate of such messages at the leader, per second. Fails for an error. */
    double rate(int connections, int seconds);

    int leader();

    /** All processes of a node. */
    List<ProcessHandle> processes(int node);

    /** Sends SIGKILL, and waits for the end. */
    void kill(int node);

    /** Sends SIGTERM, and waits for the end. */
    void stop(int node);

    /** Starts an ended node, without waiting. */
    void launch(int node) throws IOException;

    @Override
    void close() throws IOException;
}
