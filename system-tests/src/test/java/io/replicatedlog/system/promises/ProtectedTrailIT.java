package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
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

/** An audit trail outlives its administrator's mistake, on three nodes with TLS and tokens. Each command has the smallest role. */
@Timeout(value = 12, unit = TimeUnit.MINUTES)
@Alone
class ProtectedTrailIT {

    private static final String ADMIN = "log-admin";
    private static final String AUDITOR = "log-reader:audit-* log-reader:log:erasures";
    private static final String ERASER = "log-eraser:customer-*";
    private static final String BACKUP = "log-backup";
    private static final String SEAL = "audit seal evidence --key key";
    private static final String VERIFY = "audit verify evidence --keep 7y --sealed-within 1h";
    private static final String PROTECT = "REPLICATEDLOG_PROTECT";

    @TempDir
    private Path folder;

    private SecuredCluster cluster;

    /** The offset of the protected entry. */
    private long opened;

    @Test
    void shouldProtectTheTrailAndBringItBack() throws Exception {
        Map<String, String> settings = Map.of(
                PROTECT,
                "audit-*",
                "REPLICATEDLOG_RULES_WAIT",
                "0s",
                "REPLICATEDLOG_ERASE_PERIOD_MS",
                "500",
                "REPLICATEDLOG_ELECTION_TIMEOUT_MS",
                "3000");
        try (SecuredCluster started = new SecuredCluster("protected-trail", settings)) {
            cluster = started;
            cluster.start();
            Member first = cluster.awaitPrimary();
            opened = first.admin()
                    .append("audit-cases", "clerk 7 opened case 17", 3, 30_000)
                    .offset();
            first.admin().append("customer-17", "lives at 1 Main Street", 3, 30_000);
            run(
                    "log-consumer:mailer log-reader:customer-*",
                    "consume mailer customer-* --attempts 1 --until-end -- false");
            run(AUDITOR, "audit init evidence --key key --streams audit-*");
            run(AUDITOR, SEAL);
            run(BACKUP, "backup archive/");
            assertRefused();

            first.node().kill();
            assertRefused();
            cluster.start();
            eraseACustomer();
            long wrong = liftTheProtectionAndErase();
            restore(wrong);
        }
    }

    private void assertRefused() {
        assertThat(as(ADMIN, "erase --yes audit-* --timeout 60").output(1))
                .contains("replicatedlog.protect has the rule audit-*");
        assertThat(as(ADMIN, "trim --yes --timeout 60 " + (opened + 1)).output(1))
                .contains("protected streams (audit-*)");
    }

    private void eraseACustomer() {
        assertThat(as(AUDITOR, "read customer-17").output(1)).contains("lacks the role");
        assertThat(as(ERASER, "erase --yes order-1").output(1)).contains("lacks the role log-eraser:order-1");
        assertThat(run(ERASER, "erase customer-17 --dry-run"))
                .startsWith("Would erase 1 message of 1 stream, and 1 copy");
        assertThat(run(ADMIN, "consumers --json")).contains("\"failed\":1");

        assertThat(run(ERASER, "erase --yes customer-17 --wait"))
                .contains("The messages are gone")
                .doesNotContain("did not answer");

        assertThat(run(ADMIN, "consumers --json")).contains("mailer").doesNotContain("failed");
        assertThat(run(ERASER, "erase --yes customer-17 --wait")).contains("Nothing is left", "The messages are gone");
        run(BACKUP, "backup archive/");
        run(BACKUP, "copy archive/ clean/");
        assertThat(hasTheAddress(folder.resolve("archive"))).isTrue();
        assertThat(hasTheAddress(folder.resolve("clean"))).isFalse();
        assertThat(cluster.members)
                .noneMatch(member -> hasTheAddress(member.node().data()));
        run(AUDITOR, SEAL);
        assertThat(run(AUDITOR, VERIFY)).doesNotContain("customer");
    }

    private static boolean hasTheAddress(Path directory) {
        return !new Program("sh", "-c", "grep -rl 'Main Street' \"$0\"; [ $? -lt 2 ]", directory.toString())
                .output()
                .isEmpty();
    }

    /** @return the offset of the erasure */
    private long liftTheProtectionAndErase() throws IOException {
        Member primary = cluster.awaitPrimary();
        List<Member> secondaries =
                cluster.members.stream().filter(member -> member != primary).toList();
        secondaries
                .get(0)
                .node()
                .configure(Map.of(
                        "REPLICATEDLOG_REVOKED_FILE",
                                Files.writeString(folder.resolve("revoked"), "leaver")
                                        .toString(),
                        "REPLICATEDLOG_EXPIRE", "mail-*=1y,cart-*=6mo",
                        "REPLICATEDLOG_RETENTION_BYTES", "1000000000"));
        lift(secondaries.get(0));
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(run(AUDITOR, "status"))
                        .containsPattern(
                                secondaries.get(0).url() + " .* other rules: protect, expire, retention, revoked\n")
                        .containsOnlyOnce("other rules")
                        .contains("Protected streams: audit-*\n"));
        assertThat(run(ERASER, "status")).contains("other rules: protect").doesNotContain("audit-");
        assertThat(primary.admin().get("/metrics").body())
                .containsPattern("replicatedlog_secondary_other_rules\\{.*"
                        + secondaries.get(0).port() + ".*} 1");
        assertRefused();
        secondaries
                .get(0)
                .node()
                .configure(Map.of(
                        "REPLICATEDLOG_REVOKED_FILE", cluster.revoked.toString(),
                        "REPLICATEDLOG_EXPIRE", "",
                        "REPLICATEDLOG_RETENTION_BYTES", ""));
        cluster.members.forEach(member -> member.node().stop());
        cluster.members.forEach(member -> member.node().configure(Map.of(PROTECT, "")));
        cluster.start();
        assertThat(run(ADMIN, "rules remove protect audit-*")).startsWith("Removed protect audit-*");

        String erased = run(ADMIN, "erase --yes audit-* --json");

        assertThat(as(AUDITOR, VERIFY).output(1)).contains("1 entry was erased too early");
        run(AUDITOR, SEAL);
        run(BACKUP, "backup archive/");
        assertThat(as(AUDITOR, VERIFY + " --backup archive/").output(1)).contains("1 entry was erased too early");
        return Long.parseLong(erased.split("[:,]")[1]);
    }

    private void lift(Member member) {
        member.node().stop();
        member.node().configure(Map.of(PROTECT, ""));
        cluster.start();
    }

    private void restore(long wrong) {
        List<LibertyNode> nodes = cluster.members.stream().map(Member::node).toList();
        nodes.forEach(LibertyNode::kill);
        nodes.forEach(LibertyNode::moveDataAway);

        assertThat(run(BACKUP, "restore archive/ " + nodes.get(0).data() + " --until " + wrong + " --undo " + wrong))
                .contains("Left out: erasure " + wrong, "audit-*")
                .doesNotContain("Not recovered");
        cluster.start();

        assertThat(run(AUDITOR, "read audit-*")).isEqualTo("clerk 7 opened case 17\n");
        run(AUDITOR, SEAL + " --accept-replaced " + wrong);
        assertThat(run(AUDITOR, VERIFY)).contains("accepted replacement");
        assertThat(cluster.members)
                .noneMatch(member -> hasTheAddress(member.node().data()));
        run(BACKUP, "backup archive/");
        assertThat(run("log-trimmer", "trim --archived archive/ --keep 0s")).doesNotStartWith("Deleted 0");
    }

    private String run(String roles, String line) {
        return as(roles, line).output();
    }

    private Program as(String roles, String line) {
        return cluster.command(line, roles.split(" ")).in(folder);
    }
}
