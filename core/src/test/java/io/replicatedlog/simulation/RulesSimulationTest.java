package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Changes of the rules race with erasures, expiry, trims, failovers, restores and wrong clocks. {@link RuledCluster} has the requests, and
 * {@link RuleInvariants} the checks.
 */
@Tag("slow")
class RulesSimulationTest {

    private static final long RUN_MS = 25_000;

    @Test
    void shouldDeleteNothingProtectedAndLoseNoRule() {
        Set<String> events = ConcurrentHashMap.newKeySet();

        Seeds.each(60, random -> events.addAll(Quiet.run(() -> run(random)).seen.keySet()));

        assertThat(events)
                .contains("Change", "Apply", "Cancel", "Copy", "erasure", "expiry", "trim", "trim of rules", "restore");
    }

    private static RuleInvariants run(Random random) {
        RuledCluster nodes = new RuledCluster(random);
        VirtualTime time = nodes.run.time;
        while (time.nowMs() < RUN_MS) {
            long faultMs = nodes.faults.start();
            time.runFor(random.nextLong(2 * faultMs + 500));
            if (random.nextInt(4) == 0) {
                nodes.restore();
            }
        }
        nodes.settle();
        time.runFor(RuleInvariants.WAIT_MS + AgeInvariants.LATE_MS);
        nodes.invariants.checkNoRuleIsLost();
        assertThat(nodes.invariants.waiting()).as("the changes that still wait").isEmpty();
        return nodes.invariants;
    }
}
