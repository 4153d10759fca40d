package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An administrator gives each destroying command a wrong argument, on nodes with the settings of the page on production. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Alone
class MistakesIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final List<String> ORDERS = List.of("placed", "cancelled");
    private static final String AUDITED = "clerk 7 cancelled order 17";

    @TempDir
    private Path folder;

    private SecuredCluster cluster;

    private static Map<String, String> ofThePage(String... names) throws IOException {
        String page = Files.readString(Path.of("docs/operate/production.md"));
        Map<String, String> settings = new LinkedHashMap<>();
        for (String name : names) {
            settings.put(
                    name,
                    Pattern.compile(name + "=([^\\s'`]+)")
                            .matcher(page)
                            .results()
                            .findFirst()
                            .orElseThrow()
                            .group(1));
        }
        return settings;
    }

    @Test
    void shouldKeepTheTrailAndEveryOrder() throws Exception {
        try (SecuredCluster started =
                new SecuredCluster("mistakes", ofThePage("REPLICATEDLOG_KEEP", "REPLICATEDLOG_PROTECT"))) {
            cluster = started;
            cluster.start();
            LogClient log = cluster.awaitPrimary().admin();
            ORDERS.forEach(event -> log.append("order-17", event, "all", 30_000));
            long audited = log.append("audit-orders", AUDITED, "all", 30_000).offset();
            run("backup archive/ --keep " + ofThePage("ARCHIVE_KEEP").get("ARCHIVE_KEEP") + " --erase-after 14d");
            tryEachCommand(audited);

            cluster.awaitPrimary().node().kill();
            await().atMost(SOON)
                    .until(() -> cluster.members.stream()
                            .anyMatch(member -> member.node().isRunning()
                                    && member.admin()
                                            .cluster()
                                            .getString("mode", "")
                                            .equals("READ_WRITE")));
            tryEachCommand(audited);

            restoreIntoTheWrongDirectory();
            assertReadable();
        }
    }

    private void tryEachCommand(long audited) {
        Path data = cluster.members.stream()
                .filter(member -> member.node().isRunning())
                .findFirst()
                .orElseThrow()
                .node()
                .data();
        Map<String, String> causes = new LinkedHashMap<>();
        causes.put("trim --yes " + (audited + 1), "replicatedlog.keep=forever");
        causes.put("trim --archived archive/ --keep 0s", "replicatedlog.keep=forever");
        causes.put("erase --yes a*", "replicatedlog.protect has the rule audit-*");
        causes.put("erase --yes audit-orders --until " + Instant.now(), "replicatedlog.protect has the rule audit-*");
        causes.put("erase --yes consumer:*", "replicatedlog.protect has the rule consumer:*");
        causes.put("erase --yes outbox:shop", "replicatedlog.protect has the rule outbox:*");
        causes.put("erase --yes --offset " + audited, "replicatedlog.protect has the rule audit-*");
        causes.put("erase --yes order-1*", "replicatedlog.protect has the rule order-*");
        causes.put("prune --yes archive/ --keep 7d", "--keep 7d means 7 days");
        causes.put("restore archive/ " + data, "");
        causes.put("copy archive/ " + data, "");
        causes.put("backup " + data, "");
        causes.put("members remove https://localhost:1", "is not a member");
        causes.forEach(
                (line, cause) -> assertThat(command(line).output(1)).as(line).contains("replicated-log: ", cause));
        assertThat(cluster.members)
                .filteredOn(member -> member.node().isRunning())
                .allSatisfy(member -> {
                    assertThat(member.admin()
                                    .post("/api/v1/trim", "{\"before\":1}")
                                    .problem())
                            .isEqualTo("cannot-trim");
                    assertThat(member.admin()
                                    .append("log:trims", "forged", 2, 5_000)
                                    .problem())
                            .isEqualTo("invalid-stream");
                    assertThat(member.admin().post("/api/test/clean", "").status())
                            .isEqualTo(404);
                });
        assertReadable();
    }

    private void assertReadable() {
        assertThat(cluster.members)
                .filteredOn(member -> member.node().isRunning())
                .allSatisfy(member -> {
                    assertThat(member.admin().messages("order-17")).isEqualTo(ORDERS);
                    assertThat(member.admin().messages("audit-orders")).containsExactly(AUDITED);
                });
        assertThat(run("read --backup archive/").lines()).containsAll(ORDERS).contains(AUDITED);
    }

    /** The empty nodes take no order, and the restore can be repeated. */
    private void restoreIntoTheWrongDirectory() throws IOException {
        Map<String, String> noNewLog = ofThePage("REPLICATEDLOG_CREATE_LOG");
        for (Member member : cluster.members) {
            member.node().close();
            member.node().moveDataAway();
            member.node().configure(noNewLog);
        }
        run("restore archive/ wrong");
        cluster.members.forEach(member -> member.node().launch());
        Member first = cluster.members.get(0);
        await().atMost(Duration.ofMinutes(5))
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(() -> assertThat(cluster.members)
                        .allSatisfy(member -> assertThat(member.admin()
                                        .append("order-17", "placed", 2, 1_000)
                                        .body())
                                .contains("create-log=false")));

        first.node().kill();
        first.node().moveDataAway();
        run("restore archive/ " + first.node().data());
        cluster.start();
    }

    private String run(String line) {
        return command(line).output();
    }

    private Program command(String line) {
        return cluster.command(line, "log-admin").in(folder);
    }
}
