package io.replicatedlog.simulation;

import io.replicatedlog.Seeds;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Whatever the wall clocks do, nothing is trimmed, expired, forgotten or removed from an archive before its real age, and everything
 * goes soon afterwards. {@link AgingCluster} has the settings, the clients and the faults, and {@link AgeInvariants} the checks.
 */
@Tag("slow")
class AgeSimulationTest {

    /** Time for two or more lives of an entry. */
    private static final long RUN_MS = 20_000;

    /** Faults overlap, also on all nodes at once, and the network loses calls. */
    @Test
    void shouldEndNothingEarlyWhateverFails() {
        Seeds.each(100, random -> Quiet.run(() -> withAnyFaults(random)));
    }

    private static AgingCluster withAnyFaults(Random random) {
        AgingCluster nodes = new AgingCluster(random);
        while (nodes.nowMs() < RUN_MS) {
            nodes.startFault();
            nodes.runFor(random.nextInt(1_500));
        }
        nodes.heal();
        long healedMs = nodes.nowMs();
        nodes.runFor(AgeRules.LONGEST_MS + AgeInvariants.LATE_MS);
        nodes.checkGoneIfCommittedBefore(healedMs);
        return nodes;
    }

    /** One node at a time fails, or is replaced by an empty one. No measured time is lost then. */
    @Test
    void shouldEndEverythingOnTimeWhileAMajorityRuns() {
        Seeds.each(100, random -> Quiet.run(() -> withOneFaultAtATime(random)));
    }

    private static AgingCluster withOneFaultAtATime(Random random) {
        AgingCluster nodes = new AgingCluster(random);
        nodes.heal();
        while (nodes.nowMs() < RUN_MS) {
            nodes.runFor(nodes.startFault());
            nodes.heal();
            nodes.runFor(AgeInvariants.LATE_MS);
            nodes.checkGoneIfCommittedBefore(nodes.nowMs());
        }
        return nodes;
    }
}
