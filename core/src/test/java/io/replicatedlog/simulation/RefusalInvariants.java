package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.checker.History;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.EndMovedException;
import io.replicatedlog.primary.StreamMovedException;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The invariants of a refusal that follows from the log. It is a linearizable read: its log has everything that was
 * committed before the request, and every later read has the entries of that log.
 */
final class RefusalInvariants {

    private RefusalInvariants() {}

    /**
     * Starts a request that a node is about to decide.
     *
     * @return checks the failure in the answer, and returns whether it is a conflict on which a client may rely
     */
    static Predicate<Throwable> startRequest(Append request, Node node, Run run) {
        History history = run.history();
        long start = history.now();
        long end = node.log().end();
        LongConsumer checkRead = run.invariants.startRead(node);
        return failure -> {
            if (run.kind.isInMemory()) {
                return false; // the primary is fixed, and refuses at once
            }
            if (failure instanceof EndMovedException moved) {
                history.conflict(
                        start, any -> true, request.expectedEnds().iterator().next(), moved.end());
            } else if (failure instanceof StreamMovedException moved) {
                history.conflict(
                        start,
                        message -> Attempt.streamOf(message).equals(moved.stream()),
                        request.streams().expected().get(moved.stream()),
                        moved.next());
            } else {
                return false;
            }
            checkRead.accept(end);
            run.invariants.check(() -> assertThat(node.committed())
                    .as("the committed offset of %s, which refuses: %s", node, failure.getMessage())
                    .isGreaterThanOrEqualTo(end));
            return true;
        };
    }
}
