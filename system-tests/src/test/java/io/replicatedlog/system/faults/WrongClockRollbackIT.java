package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose clock was a day ahead has been the primary. Later, two of three nodes are rolled back to a snapshot. */
@Alone
class WrongClockRollbackIT {
    private static final String LAST_ENTRY = "Log-Last-Entry";
    private static final String READ = "/api/v1/entries?from=end&level=linearizable";
    private static final Duration ERROR = Duration.ofDays(1);

    /** The node with the wrong clock must accept the test's tokens. */
    private static final Map<String, String> SETTINGS = Map.of(
            "MP_JWT_VERIFY_CLOCK_SKEW",
            Long.toString(2 * ERROR.toSeconds()),
            "REPLICATEDLOG_ELECTION_TIMEOUT_MS",
            "3000");

    @TempDir
    private Path folder;

    @Test
    void shouldReportTheRollbackToOperatorsAndClients() throws IOException, GeneralSecurityException {
        Optional<NodeClock> installed = NodeClock.create(folder.resolve("clock"));
        assumeTrue(installed.isPresent(), "needs libfaketime");
        try (NodeClock clock = installed.orElseThrow();
                SecuredCluster cluster = new SecuredCluster("wrong-clock", SETTINGS)) {
            Member a = cluster.members.get(0);
            Member b = cluster.members.get(1);
            Member c = cluster.members.get(2);
            clock.jump(ERROR.toSeconds());
            a.node().configure(clock.environment());
            cluster.start();
            assertThat(Instant.parse(a.admin().cluster().getString("primarySince")))
                    .as("the first node has bootstrapped the cluster with its wrong clock")
                    .isAfter(Instant.now().plus(ERROR.dividedBy(2)));
            clock.heal();

            Member successor = cluster.awaitPrimary().equals(a) ? b : a;
            Map<Member, Path> snapshots = Map.of(a, snapshot(a), b, snapshot(b));
            command(cluster, "promote " + successor.url()).output();
            append(cluster.awaitPrimary(), 10, "all");
            String last = c.admin().get(READ).headers().get(LAST_ENTRY).get(0);
            command(cluster, "backup file").output();

            cluster.members.forEach(member -> member.node().kill());
            snapshots.forEach((member, snapshot) -> {
                member.node().restore(snapshot);
                member.node().launch();
            });
            patiently().until(() -> a.admin().append("ready", "majority", 1_000).status() == 200);
            append(a, 15, "majority");
            c.node().launch();

            patiently().until(() -> c.admin().cluster().getJsonObject("storage").containsKey("diverged"));
            assertThat(c.admin().get(READ).body()).contains("Diverged");
            assertThat(command(cluster, "status").output(1)).contains("Their last copy may be on " + c.url() + ".");
            assertThat(command(cluster, "backup file").output(1)).contains("was replaced");
            snapshots.keySet().forEach(member -> assertRejectsAReadAfter(member.admin(), last));
            append(a, 1, "majority");
        }
    }

    private static void assertRejectsAReadAfter(LogClient node, String last) {
        Answer response = node.send(node.request(READ).header(LAST_ENTRY, last).build());
        assertThat(response.status()).as(response.body()).isEqualTo(409);
        assertThat(response.problem()).isEqualTo("log-replaced");
    }

    private static void append(Member member, int count, String w) {
        for (int entry = 0; entry < count; entry++) {
            Answer response = member.admin().append("orders", w + entry, w, 30_000);
            assertThat(response.status()).as(response.body()).isEqualTo(200);
        }
    }

    private static Path snapshot(Member member) {
        member.node().freeze();
        try {
            return member.node().copyData();
        } finally {
            member.node().thaw();
        }
    }

    private Program command(SecuredCluster cluster, String line) {
        return cluster.command(line, "log-admin").in(folder);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptions();
    }
}
