package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.StorageException;
import java.io.EOFException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * The invariants of the whole cluster, and the way to report a violation. {@link ReplicationInvariants} and
 * {@link LogInvariants} check each node.
 */
final class Invariants {

    private final VirtualTime time;

    /** The process that is the primary in each epoch. */
    private final Map<Epoch, String> primaries = new HashMap<>();

    /** The highest offset below which clients know all entries to be committed. */
    private long knownCommitted;

    /** Counts the logs that have replaced each other. */
    private int log;

    private boolean isSkipping;

    Invariants(VirtualTime time) {
        this.time = time;
    }

    /** Checks that each epoch has one process as its primary. */
    void checkPrimary(Epoch epoch, Machine primary) {
        String process = primary + ", process " + primary.incarnation();
        check(() -> assertThat(primaries.putIfAbsent(epoch, process))
                .as("another primary of %s", epoch)
                .isIn(null, process));
    }

    /** Notes that a client knows all entries below an offset to be committed. */
    void knownCommitted(long end) {
        knownCommitted = Math.max(knownCommitted, end);
    }

    /**
     * Starts a linearizable read.
     *
     * @return checks the end of the log in the answer
     */
    LongConsumer startRead(Node node) {
        long least = knownCommitted;
        int readLog = log;
        return end -> {
            if (log == readLog) {
                check(() -> assertThat(end)
                        .as("the end of a linearizable read of %s", node)
                        .isGreaterThanOrEqualTo(least));
                knownCommitted(end);
            }
        };
    }

    /** Skips all further checks, whose reads and time would spoil a measurement. */
    void skip() {
        isSkipping = true;
    }

    void startNewLog() {
        log++;
        knownCommitted = 0;
    }

    /**
     * Runs assertions. Their failure ends the run from a task of its own: inside the product's code, a future could
     * swallow the error, or the product could treat the error as a failed call. Damage to files is no failure here: a
     * later check reads the repaired log.
     */
    void check(Runnable assertions) {
        if (isSkipping) {
            return;
        }
        try {
            assertions.run();
        } catch (StorageException e) {
            if (!e.isDamage() && !(e.getCause() instanceof EOFException)) {
                throw e;
            }
        } catch (AssertionError e) {
            time.after(0, () -> {
                throw e;
            });
        }
    }
}
