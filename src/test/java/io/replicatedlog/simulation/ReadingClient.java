package io.replicatedlog.simulation;

import io.replicatedlog.reading.ReadLevel;
import java.util.function.LongConsumer;

/** A client that sends linearizable reads to any node, without waiting for the answers, until the faults end. */
final class ReadingClient {

    private final Cluster cluster;
    private final Run run;
    private long answers;

    ReadingClient(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    void readUntilHealed() {
        if (!run.isHealed()) {
            read(cluster.randomNode(), () -> {});
            run.time.after(1 + run.random.nextInt(100), this::readUntilHealed);
        }
    }

    /** Repeats a read until the node answers. */
    void readUntilAnswered(Node node) {
        read(node, () -> readUntilAnswered(node));
    }

    private void read(Node node, Runnable refused) {
        node.machine.execute(node.machine.incarnation(), () -> {
            LongConsumer check = run.invariants.startRead(node);
            node.process().linearizableReads().await().whenComplete((nothing, failure) -> {
                if (failure == null) {
                    check.accept(node.process().readers().end(ReadLevel.COMMITTED));
                    node.observe();
                    answers++;
                } else {
                    refused.run();
                }
            });
        });
    }

    long answers() {
        return answers;
    }
}
