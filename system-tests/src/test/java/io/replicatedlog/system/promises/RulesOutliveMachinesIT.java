package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Machines lose their settings, and the log keeps its rules, on three nodes with TLS and tokens. */
@Timeout(value = 12, unit = TimeUnit.MINUTES)
@Alone
class RulesOutliveMachinesIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Map<String, String> LOST = Map.of("REPLICATEDLOG_PROTECT", "", "REPLICATEDLOG_EXPIRE", "");

    @TempDir
    private Path folder;

    private SecuredCluster cluster;
    private List<String> revoked;

    @Test
    void shouldKeepItsRulesOnOtherMachines() throws Exception {
        Map<String, String> settings = Map.of(
                "REPLICATEDLOG_PROTECT", "audit-*",
                "REPLICATEDLOG_EXPIRE", "acme:*=2s,globex:*=2s,initech:*=2s",
                "REPLICATEDLOG_ELECTION_TIMEOUT_MS", "3000");
        try (SecuredCluster started = new SecuredCluster("rules-outlive", settings)) {
            cluster = started;
            cluster.start();
            changeRulesWithoutARestart();
            revokeTwoTokens();
            replaceAMachineWithoutItsSettings();
            restoreOnMachinesThatWerePreparedEarlier();
        }
    }

    private void changeRulesWithoutARestart() {
        assertThat(run(0, "rules add expire acme:* 1y")).isEqualTo("Added expire acme:* 1y\n");
        assertThat(run(0, "rules add hold globex:* --reason case-4711")).isEqualTo("Added hold globex:*\n");
        LogClient log = cluster.awaitPrimary().admin();
        long first = log.end();
        List.of("audit-1", "acme:1", "globex:1", "initech:1").forEach(stream -> log.append(stream, "kept", 3, 30_000));
        run(0, "trim --yes " + first);

        await().atMost(SOON).until(() -> !run(0, "read initech:1").contains("kept"));

        assertThat(List.of(run(0, "read acme:1"), run(0, "read globex:1"))).allMatch(read -> read.contains("kept"));
        assertThat(run(0, "rules remove hold globex:*"))
                .containsPattern("in (24 h 0|23 h 59) min")
                .contains("1 message is due to expire");
        assertThat(run(1, "rules remove protect audit-*")).contains("No token can lift");
    }

    private void revokeTwoTokens() throws IOException {
        revoked = List.of(cluster.tokens.named("leaver", "log-reader"), cluster.tokens.named("stolen", "log-reader"));
        assertStatusOfTokens(200);

        Files.writeString(cluster.revoked, "leaver # left in May\n");
        run(0, "revoke " + revoked.getLast());

        await().atMost(SOON).until(() -> run(0, "rules").contains("revoke leaver"));
        assertStatusOfTokens(401);
        assertThat(run(0, "read log:rules --from " + start())).doesNotContain("eyJ", "May");
    }

    private long start() {
        return cluster.awaitPrimary().admin().cluster().getJsonNumber("start").longValue();
    }

    private void assertStatusOfTokens(int status) {
        for (Member member : cluster.members) {
            assertThat(revoked)
                    .map(token -> new LogClient(member.url())
                            .with(cluster.trust)
                            .with(token)
                            .get("/api/v1/cluster")
                            .status())
                    .containsOnly(status);
        }
    }

    private void replaceAMachineWithoutItsSettings() {
        Member primary = cluster.awaitPrimary();
        Member replaced = cluster.members.stream()
                .filter(member -> member != primary)
                .findFirst()
                .orElseThrow();
        replaced.node().kill();
        replaced.node().moveDataAway();
        replaced.node().configure(LOST);
        cluster.start();

        run(0, "promote " + replaced.url());

        assertProtected();
        run(0, "rules remove protect audit-*");
        assertThat(run(0, "status")).containsPattern("remove protect audit-.*but not while .* has other settings");
    }

    private void assertProtected() {
        assertThat(run(1, "erase --yes audit-1")).contains("the log has the rule protect audit-*");
        assertThat(run(1, "erase --yes globex:1")).contains("the log has the rule hold globex:*");
        assertThat(run(0, "status")).contains("Note: protect audit-* stays in effect, although this node lacks");
    }

    private void restoreOnMachinesThatWerePreparedEarlier() throws IOException {
        run(0, "backup archive/");
        List<LibertyNode> nodes = cluster.members.stream().map(Member::node).toList();
        nodes.forEach(LibertyNode::kill);
        nodes.forEach(LibertyNode::moveDataAway);
        nodes.forEach(node -> node.configure(LOST));
        Files.writeString(cluster.revoked, "");

        run(0, "restore archive/ " + nodes.getFirst().data());
        cluster.start();

        assertProtected();
        assertStatusOfTokens(401);
        assertThat(run(0, "status")).contains("Expiry: acme:*=1y\n");
    }

    private String run(int status, String line) {
        return cluster.command(line, "log-admin").in(folder).output(status);
    }
}
