package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.Quorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A majority that can work commits. After random faults, a random majority and the links within it are healed, and every other fault
 * stays for good. Some runs begin with a learner, or with a secondary far behind. The idea is that of TigerBeetle's liveness mode ("Simulation Testing For Liveness", 2023).
 *
 * <p>A primary behind a thin link does make progress, and is replaced only once the random load has proved too much for that link. So it
 * gets twice the time to commit, and its one replacement may come late.
 */
@Tag("slow")
class LivenessTest {

    /** For each size of the cluster. */
    private static final int SEEDS = 200;

    private static final long COMMIT_MS = 15_000;
    private static final long SETTLE_MS = 60_000;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldCommitAtAHealedMajorityWhateverTheOtherNodesDo(int count) {
        PacedCluster.forEachSeed(SEEDS, count + 1, paced -> {
            Node spare = paced.spare(1).getFirst();
            List<Node> founders = paced.others(spare);
            Node first = paced.start();
            if (paced.random.nextInt(3) == 0) {
                leaveBehind(paced, first, founders);
            }
            boolean hasLearner = paced.random.nextInt(3) == 0;
            if (hasLearner) {
                paced.add(first, spare);
            }
            SteadyClients clients = new SteadyClients(paced);
            LastingFaults faults = new LastingFaults(paced);
            for (int left = 1 + paced.random.nextInt(3 * count); left > 0; left--) {
                faults.inject();
                paced.runFor(paced.random.nextInt(1 + paced.random.nextInt(10_000)));
            }

            List<Node> majority = chooseMajority(paced, founders);
            if (hasLearner) {
                majority.add(spare); // the majority needs it once it is a member
            }
            faults.heal(majority);
            clients.callOnly(majority);

            keepCommitting(paced, clients, faults, COMMIT_MS + SETTLE_MS);
            boolean mayStillGo = isLedOverThinLink(paced, faults);
            Optional<Long> epoch = epoch(paced);
            keepCommitting(paced, clients, faults, 2 * COMMIT_MS);
            if (mayStillGo && !epoch(paced).equals(epoch)) {
                epoch = epoch(paced);
                keepCommitting(paced, clients, faults, SETTLE_MS);
            }
            assertThat(epoch(paced))
                    .as(() -> "the epoch of the primary, after " + faults + paced.describe())
                    .isEqualTo(epoch);
            clients.assertNothingLostAt(newestPrimary(paced).orElseThrow());
        });
    }

    /** One secondary has megabytes to copy when the faults begin. */
    private static void leaveBehind(PacedCluster paced, Node primary, List<Node> founders) {
        Node behind = founders.stream().filter(node -> node != primary).toList().getLast();
        behind.kill();
        paced.fill(primary, 1 + paced.random.nextInt(10));
        behind.startIfDown();
    }

    /** The primary is left out more often than the others. */
    private static List<Node> chooseMajority(PacedCluster paced, List<Node> founders) {
        List<Node> nodes = new ArrayList<>(founders);
        Collections.shuffle(nodes, paced.random);
        newestPrimary(paced).filter(any -> paced.random.nextBoolean()).ifPresent(nodes::remove);
        return new ArrayList<>(nodes.subList(0, Quorum.majority(founders.size())));
    }

    private static void keepCommitting(PacedCluster paced, SteadyClients clients, LastingFaults faults, long forMs) {
        long untilMs = paced.run.time.nowMs() + forMs;
        while (paced.run.time.nowMs() < untilMs) {
            long sinceMs = paced.run.time.nowMs();
            long limitMs = isLedOverThinLink(paced, faults) ? 2 * COMMIT_MS : COMMIT_MS;
            assertThat(paced.run.time.runUntil(() -> clients.haveCommittedSince(sinceMs), limitMs))
                    .as(() -> "commits within " + limitMs + " ms from " + sinceMs + " ms, after " + faults
                            + paced.describe())
                    .isTrue();
        }
    }

    private static boolean isLedOverThinLink(PacedCluster paced, LastingFaults faults) {
        return newestPrimary(paced).filter(faults::hasThinLink).isPresent();
    }

    private static Optional<Long> epoch(PacedCluster paced) {
        return newestPrimary(paced).map(node -> node.identity().epoch());
    }

    private static Optional<Node> newestPrimary(PacedCluster paced) {
        return paced.cluster.primaries().stream()
                .max(Comparator.comparingLong(node -> node.identity().epoch()));
    }
}
