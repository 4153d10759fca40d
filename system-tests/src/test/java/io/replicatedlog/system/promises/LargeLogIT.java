package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Metrics;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** At a secondary with TLS and tokens, one request finds an entry behind more than a page may scan. */
@Timeout(300)
@Alone
class LargeLogIT {

    /** More than a section has, and more than 32 MiB. */
    private static final int OTHERS = 270_000;

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String NEWEST = "/api/v1/entries?order=newest&";

    @Test
    void shouldSkipThroughAnErasureARestartAndATrim() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster("large-log", Map.of("REPLICATEDLOG_ERASE_PERIOD_MS", "500"))) {
            cluster.start();
            Member primary = cluster.awaitPrimary();
            Member secondary = cluster.members.stream()
                    .filter(member -> !member.equals(primary))
                    .findFirst()
                    .orElseThrow();
            primary.admin().append("quiet:ada", "{\"mail\":\"ada@example.org\"}", 3, 30_000);
            primary.admin().append("quiet:bob", "{\"mail\":\"bob@example.org\"}", 3, 30_000);
            for (int stored = 0; stored < OTHERS; stored += 10_000) {
                assertThat(primary.admin()
                                .post("/api/v1/append", LogClient.bulk("x".repeat(100), 10_000, "majority"))
                                .status())
                        .isEqualTo(200);
            }
            awaitSummaries(secondary);
            LogClient tenant = secondary.admin().with(cluster.tokens.named("quiet", "log-reader:quiet:*"));
            assertThat(tenant.get(NEWEST + "prefix=quiet:").body()).contains("ada@", "bob@", "\"more\":false");
            Path summary = secondary.node().data().resolve("0".repeat(20) + ".summary");
            long withAda = Files.size(summary);

            long erasure = primary.admin()
                    .post("/api/v1/erase", "{\"streams\":\"quiet:ada\"}")
                    .offset();
            await().atMost(SOON).until(() -> gauge(secondary, "replicatedlog_erased_before_offset") > erasure);
            assertThat(Files.size(summary)).isNotEqualTo(withAda);
            secondary.node().kill();
            cluster.start();
            awaitSummaries(secondary);
            assertThat(secondary
                            .admin()
                            .get(NEWEST + "where=mail=bob@example.org")
                            .body())
                    .contains("bob@", "\"erased\":true", "\"more\":false");

            assertThat(primary.admin()
                            .post("/api/v1/trim", "{\"before\":" + OTHERS + "}")
                            .status())
                    .isEqualTo(200);
            await().atMost(SOON).until(() -> Files.notExists(summary));
        }
    }

    private static void awaitSummaries(Member node) {
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> gauge(node, "replicatedlog_committed") > OTHERS
                        && gauge(node, "replicatedlog_unsummarized_entries") < 1_000);
    }

    private static double gauge(Member node, String name) {
        return Metrics.of(node.admin()).value(name);
    }
}
