package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.LastEntry;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.reading.ReadLevel;
import java.util.function.LongConsumer;

/** A client that sends linearizable reads to any node, without waiting for the answers, until the faults end. */
final class ReadingClient {

    private final Cluster cluster;
    private final Run run;
    private long answers;

    /** The last committed entry that a node has shown. */
    private LastEntry last = LastEntry.START;

    ReadingClient(Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
    }

    void readUntilHealed() {
        if (!run.isHealed()) {
            read(cluster.randomNode(), () -> {});
            if (!run.kind.isInMemory()) {
                nameLastEntry(cluster.randomNode());
            }
            run.time.after(1 + run.random.nextInt(100), this::readUntilHealed);
        }
    }

    /** Checks that no node takes a client for one of another history, however far that node lags behind. */
    private void nameLastEntry(Node node) {
        node.machine.execute(
                node.machine.incarnation(),
                () -> Failure.staged(() -> node.process().witnesses().await(last))
                        .thenRun(() -> last = LastEntry.before(node.readableEnd(ReadLevel.COMMITTED), node.log())
                                .orElse(last))
                        .whenComplete((nothing, failure) -> run.invariants.check(
                                () -> assertThat(Failure.unwrap(failure) instanceof OtherLogException)
                                        .as("%s says that the log has lost %s", node, last)
                                        .isFalse())));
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
