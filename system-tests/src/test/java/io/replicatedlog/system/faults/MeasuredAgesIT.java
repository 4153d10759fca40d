package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.age.AgeReading;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry keeps its real age on a node that is replaced, and through a restart of all nodes whose clocks are two days ahead. */
@Alone
class MeasuredAgesIT {

    private static final Duration ERROR = Duration.ofDays(2);

    private static final Map<String, String> SETTINGS = Map.of(
            "MP_JWT_VERIFY_CLOCK_SKEW", Long.toString(2 * ERROR.toSeconds()),
            "REPLICATEDLOG_KEEP", "1d",
            "REPLICATEDLOG_RETENTION", "1d");

    @TempDir
    private Path folder;

    @Test
    void shouldNeitherLoseNorGainAge() throws IOException, GeneralSecurityException {
        Optional<NodeClock> installed = NodeClock.create(folder.resolve("clock"));
        assumeTrue(installed.isPresent(), "needs libfaketime");
        try (NodeClock clock = installed.orElseThrow();
                SecuredCluster cluster = new SecuredCluster("measured-ages", SETTINGS)) {
            cluster.start();
            Member primary = cluster.awaitPrimary();
            long appendedNs = System.nanoTime();
            long offset = appendWithKey(primary).offset();
            patiently().until(() -> reading(primary).ages().ageMs(offset) > 5_000);

            Member replaced = cluster.members.get(primary.equals(cluster.members.getLast()) ? 1 : 2);
            replaced.node().kill();
            replaced.node().moveDataAway();
            replaced.node().launch();
            patiently().untilAsserted(() -> {
                AgeReading learned = reading(replaced);
                assertThat(learned.ages().ageMs(offset)).isGreaterThan(learned.uptimeMs() + 5_000);
            });

            long beforeMs = reading(replaced).ages().ageMs(offset);
            cluster.members.forEach(member -> member.node().stop());
            clock.jump(ERROR.toSeconds());
            cluster.members.forEach(member -> member.node().configure(clock.environment()));
            cluster.start();

            assertThat(reading(cluster.awaitPrimary()).ages().ageMs(offset))
                    .isBetween(
                            beforeMs - 1_000,
                            Duration.ofNanos(System.nanoTime() - appendedNs).toMillis());
            assertThat(appendWithKey(replaced).offset()).as("a retry").isEqualTo(offset);
            assertThat(cluster.command("trim " + (offset + 1) + " --yes", "log-admin")
                            .output(1))
                    .contains("replicatedlog.keep=1d keeps");
        }
    }

    private static Answer appendWithKey(Member member) {
        return member.admin()
                .send(member.admin()
                        .request("/api/v1/append")
                        .header("Content-Type", "application/json")
                        .header("Idempotency-Key", "first")
                        .POST(BodyPublishers.ofString("{\"message\":\"young\",\"w\":\"all\"}"))
                        .build());
    }

    private static AgeReading reading(Member member) {
        return AgeReading.parse(member.admin().get(AgeReading.PATH).body());
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
    }
}
