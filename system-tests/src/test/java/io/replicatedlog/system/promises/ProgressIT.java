package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.faults.FaultyLink;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode.Place;
import io.replicatedlog.system.fixture.LogClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Progress reports of long operations: the remaining entries and the remaining time. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Alone
class ProgressIT {

    private static final int BATCH = 10;
    private static final int MISSED = 12_000;

    @Test
    void shouldReportTheTimeUntilASecondaryHasCaughtUp() {
        List<FaultyLink> links = new ArrayList<>();
        LibertyCluster prepared = LibertyCluster.prepare(
                "progress",
                LibertyCluster.fixedPrimary(
                        Map.of("REPLICATEDLOG_QUORUM", "1", "REPLICATEDLOG_MAX_BATCH_ENTRIES", String.valueOf(BATCH))),
                Collections.nCopies(2, Place.LOOPBACK),
                url -> {
                    links.add(new FaultyLink(url));
                    return links.get(0).url();
                });
        try (FaultyLink link = links.get(0);
                LibertyCluster cluster = prepared.start()) {
            link.hold(true);
            append(cluster.primary().client());
            link.back.delay(250); // acknowledgements come this way, for a whole window of batches
            link.hold(false);

            Map<String, Object> seen = await("the primary reports the remaining time")
                    .atMost(Duration.ofSeconds(40))
                    .until(() -> seen(cluster), now -> now.containsKey("remainingSeconds"));
            assertThat((Long) seen.get("remainingSeconds")).isBetween(1L, 300L);
            await("the log file reports the remaining time")
                    .atMost(Duration.ofSeconds(5))
                    .untilAsserted(() -> assertThat(cluster.primary().log())
                            .containsPattern("Replication to " + link.url()
                                    + " is catching up: \\d+ entries left, about \\d+ s"));

            link.heal();
            await("the secondary has caught up")
                    .atMost(Duration.ofSeconds(40))
                    .untilAsserted(() ->
                            assertThat(seen(cluster)).containsEntry("lag", 0L).doesNotContainKey("remainingSeconds"));
        }
    }

    private static void append(LogClient primary) {
        String bulk = LogClient.bulk("missed", BATCH, 1);
        for (int missed = 0; missed < MISSED; missed += 50 * BATCH) {
            List<CompletableFuture<LogClient.Answer>> answers = IntStream.range(0, 50)
                    .mapToObj(i -> primary.postAsync("/api/v1/append", bulk))
                    .toList();
            assertThat(answers)
                    .allSatisfy(answer -> assertThat(answer.join().status()).isEqualTo(200));
        }
    }

    private static Map<String, Object> seen(LibertyCluster cluster) {
        return cluster.primary().client().secondaries().get(0);
    }
}
