package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.fixture.Pause;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/** A cluster of another system, with its own client. */
interface PeerCluster extends AutoCloseable {

    /** Completes once the message is acknowledged by a majority, or by as many nodes as the system requires. */
    CompletionStage<?> append(byte[] message);

    /** Kills the leader with SIGKILL; does not wait. */
    void killLeader() throws Exception;

    @Override
    void close();

    /** Repeats a call until it succeeds, because a cluster that has just started refuses calls. */
    static <T> T within(Duration limit, Callable<T> call) {
        long until = System.nanoTime() + limit.toNanos();
        while (true) {
            try {
                return call.call();
            } catch (Exception e) {
                if (System.nanoTime() > until) {
                    throw new AssertionError("not within " + limit, e);
                }
                Pause.ofMs(10);
            }
        }
    }
}
