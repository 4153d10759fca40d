package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.faults.Network;
import io.replicatedlog.system.faults.SlowDisk;
import io.replicatedlog.system.faults.Uplink;
import java.time.Duration;
import java.util.List;

/** Three nodes, numbered 0 to 2, whose disks, links and processes a benchmark slows. Only appends are thread-safe. */
interface SlowedCluster extends AutoCloseable {

    /** How long a client waits for one response. */
    Duration ATTEMPT_LIMIT = Duration.ofSeconds(5);

    /** Starts the nodes, and waits until they accept appends. */
    void start();

    /** Waits until all three nodes take part in an append, and returns the primary's number. */
    int primary();

    /**
     * Waits for a primary that a fault could unseat, if the fault began after this time.
     *
     * @return the primary's number
     */
    int awaitSettledPrimary(Duration untilFault);

    /** The number of primaries that this node has followed or been so far. */
    int primariesSeenBy(int node);

    /**
     * Makes one attempt to store 100 B on a majority. A repetition with the same key must store nothing more.
     *
     * @return whether the append was acknowledged
     */
    boolean append(int node, String stream, String key);

    /** The request that appends a message of this size at this node, without a key. */
    AppendTarget target(int node, int messageBytes);

    /** Deletes the messages so far, so that a long run does not fill the storage. */
    void discardMessages();

    /** The keys of a stream, each as often as its append was stored. */
    List<String> storedKeys(String stream);

    /** What the system itself has reported about slow nodes. */
    List<String> diagnosis();

    Network network();

    SlowDisk disk(int node);

    long pid(int node);

    /** Gives all disks and all links between nodes the same delays. */
    default void delayAll(Duration fsync, Duration roundTrip) {
        for (int node = 0; node < Contender.NODES; node++) {
            disk(node).delay(fsync);
            roundTrip(node, (node + 1) % Contender.NODES, roundTrip);
        }
    }

    default void roundTrip(int one, int other, Duration time) {
        List<Uplink> hosts = network().uplinks();
        network().roundTrip(hosts.get(one), hosts.get(other), time);
    }

    @Override
    void close();
}
