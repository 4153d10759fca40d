package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Switches, takeovers, fences and rejoins race with appends, erasures, trims, crashes, partitions and wrong clocks. Commands overlap, are
 * repeated, and end with their node. {@link SiteInvariants} has the checks.
 */
@Tag("slow")
class SitesSimulationTest {

    @Test
    void shouldLoseOnlyEntriesBeyondAFork() {
        Set<String> events = ConcurrentHashMap.newKeySet();
        Seeds.each(40, random -> events.addAll(Quiet.run(() -> new SitesStory(random).run())));

        assertThat(events).contains("switch", "takeover", "erasure", "trim", "lost entries");
    }
}
