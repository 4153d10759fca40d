package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code audit} in the jar, against a dishonest operator and against faults of the auditor's machine. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@ExtendWith(SharedCluster.class)
@Alone
@OutsidePrograms
class AuditIT {

    private static final String PROGRAM = "'" + System.getProperty("java.home")
            + "/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx128m -jar '"
            + Path.of("target/replicated-log.jar").toAbsolutePath() + "'";
    private static final String INIT = PROGRAM + " audit init evidence --key key";
    private static final String SEAL = PROGRAM + " audit seal evidence --key key";
    private static final String VERIFY = PROGRAM + " audit verify evidence --keep 0s";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** A secondary of the shared cluster, whose log has 30,000 entries. */
    private static String honest;

    @TempDir
    private Path folder;

    private String urls = honest;
    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void fill(LibertyCluster shared) {
        for (int i = 0; i < 3; i++) {
            assertThat(shared.primary()
                            .client()
                            .post("/api/v1/append", LogClient.bulk("m", 10_000, "all"))
                            .status())
                    .isEqualTo(200);
        }
        honest = shared.secondary(1).url();
    }

    @AfterEach
    void end() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    @Test
    void shouldNameWhatAnOperatorHasChanged() throws Exception {
        try (LibertyCluster cluster = LibertyCluster.start("audit", 1, LibertyCluster.fixedPrimary(Map.of()))) {
            String primary = cluster.primary().url();
            String secondary = cluster.secondary(1).url();
            urls = primary + "," + secondary;
            pay(cluster.primary(), 0, 17);
            run(0, PROGRAM + " erase --offset 0 --reason 'request 4711' --wait --yes");
            pay(cluster.primary(), 18, 20);
            run(0, PROGRAM + " backup older.backup");
            pay(cluster.primary(), 20, 30);
            assertThat(run(0, INIT + " && " + SEAL + " && " + VERIFY))
                    .contains(
                            "erasure 17 of entry 0",
                            "reason: request 4711",
                            primary + ": 30 entries match",
                            secondary + ": 30 entries match");

            cluster.nodes().forEach(LibertyNode::kill);
            forge(cluster.primary(), entries -> {});
            forge(cluster.secondary(1), entries -> entries.set(2, changed(entries.get(2), 0, "account-a", "pay 999")));
            cluster.heal();

            String findings = run(1, VERIFY);
            String ofBackup = run(1, PROGRAM + " backup forged.backup && " + verifyBackup("forged.backup"));
            for (String copy : List.of(primary, secondary, "forged.backup")) {
                assertThat(findings + ofBackup)
                        .contains(
                                copy + ": entry 7 is not what was sealed: another message\n",
                                copy + ": entry 1 is blank, but no sealed erasure selects it\n",
                                copy + ": entry 9 is blank, but no sealed erasure selects it\n",
                                copy
                                        + ": entry 17 is not what was sealed: another message, an erasure of account-a before offset 2 in place of entry 0\n",
                                copy + ": entry 11 is not what was sealed: another time\n",
                                copy + ": entry 13 is not what was sealed: another writer\n",
                                copy + ": entry 24 is not what was sealed: another stream\n");
            }
            assertThat(findings)
                    .contains(
                            primary + ": the log is shorter than what was sealed: entries 25 to 29 were removed\n",
                            primary + ": 18 entries match, 1 of them erased; 7 differ\n",
                            secondary + ": entry 2 is not what was sealed: another message\n",
                            secondary + ": 17 entries match, 1 of them erased; 8 differ\n");
            assertThat(run(1, SEAL)).contains("The log was replaced: the log ends at offset 25");
        }
        restoreOlderBackup();
    }

    private void restoreOlderBackup() throws Exception {
        assertThat(run(3, verifyBackup("older.backup")))
                .contains("entries 20 to 29 were sealed, but the backup ends before", "20 entries match");
        try (LibertyNode node = LibertyCluster.node("audit", "restored", Map.of())) {
            run(0, PROGRAM + " restore older.backup '" + node.data() + "'");
            node.launch().awaitReady();
            await().atMost(PATIENCE).until(node::leads);
            urls = node.url();
            assertThat(run(1, VERIFY)).contains("shorter than what was sealed: entries 20 to 29 were removed");

            pay(node, 20, 32); // the same messages, at another time
            assertThat(run(1, VERIFY)).contains(urls + ": entry 20 is not what was sealed: another time");
            assertThat(run(1, SEAL)).contains("The log was replaced: entries 20 to 29 were lost");

            assertThat(run(0, SEAL + " --accept-replaced 20 && " + VERIFY))
                    .contains(
                            "fork at offset 20: log ",
                            "entries 20 to 29 were superseded at leaf 30",
                            urls + ": 32 entries match");
            run(0, PROGRAM + " trim 5 --yes && " + PROGRAM + " backup trimmed.backup");
        }
        assertThat(run(0, verifyBackup("trimmed.backup"))).contains("entries 0 to 4 were trimmed", "27 entries match");
        assertThat(run(1, verifyBackup("trimmed.backup").replace("0s", "1d")))
                .contains("entry 0 was trimmed too early");
        restoreCompleteBackup();
    }

    private void restoreCompleteBackup() throws Exception {
        try (LibertyNode node = LibertyCluster.node("audit", "restored-again", Map.of())) {
            run(0, PROGRAM + " restore trimmed.backup '" + node.data() + "'");
            node.launch().awaitReady();
            await().atMost(PATIENCE).until(node::leads);
            urls = node.url();
            pay(node, 32, 34);

            assertThat(run(0, SEAL)).startsWith("fork at offset 32: log ").contains("sealed 2 new entries");
            assertThat(run(0, VERIFY)).contains("fork at offset 20", "fork at offset 32", "29 entries match");
        }
    }

    private static String verifyBackup(String file) {
        return VERIFY + " --backup " + file;
    }

    private static void pay(LibertyNode node, int from, int end) {
        for (int offset = from; offset < end; offset++) {
            assertThat(node.client()
                            .append("account-a", "pay \u20ac" + offset, "all", 60_000)
                            .offset())
                    .isEqualTo(offset);
        }
    }

    /** Changes a message, a time, a writer and a stream, blanks an entry, widens an erasure, and removes the last five entries. Every checksum is right afterwards. */
    private static void forge(LibertyNode node, Consumer<List<Entry>> more) throws Exception {
        Path segment = node.lastSegment();
        List<Entry> entries = SampleRecords.list(Records.parse(0, ByteBuffer.wrap(Files.readAllBytes(segment))));
        entries.set(7, changed(entries.get(7), 0, "account-a", "pay nothing"));
        entries.set(
                11, changed(entries.get(11), -1, "account-a", entries.get(11).message()));
        entries.set(24, changed(entries.get(24), 0, "account-b", entries.get(24).message()));
        entries.set(13, writtenBy(entries.get(13), "scapegoat"));
        entries.set(9, entries.get(9).erased());
        entries.set(17, widened(entries.get(17)));
        entries.set(1, entries.get(1).erased());
        more.accept(entries);
        Files.write(segment, SampleRecords.encode(entries.subList(0, 25)));

        // The other files must not remember the old end.
        Command.run("rm", "-r", node.data() + "/durable", node.data() + "/stream-index");
        try (Disk disk = new DirectoryDisk(node.data());
                SegmentedLog log =
                        new SegmentedLog(disk, new SegmentedLog.Limits(128 * 1024 * 1024, 0), left -> {}, true)) {
            log.acceptLoss(); // writes a marker, without which the node would ask for a refill
            IdentityFile.open(disk, false, UUID.randomUUID())
                    .update(old -> new Identity(
                            old.node(),
                            old.vote(),
                            old.currentEpoch(),
                            old.primary(),
                            25,
                            old.matched(),
                            old.isComplete(),
                            old.members(),
                            old.recordVersion()));
        }
    }

    private static Entry widened(Entry erasure) {
        return new Entry(
                erasure.offset(),
                erasure.epoch(),
                erasure.timestamp(),
                erasure.group(),
                erasure.key(),
                erasure.stream(),
                erasure.previous(),
                new Erasure("account-a", 2).message(""),
                erasure.kind(),
                erasure.writer());
    }

    private static Entry writtenBy(Entry entry, String writer) {
        return new Entry(
                entry.offset(),
                entry.epoch(),
                entry.timestamp(),
                entry.group(),
                entry.key(),
                entry.stream(),
                entry.previous(),
                entry.message(),
                entry.kind(),
                writer);
    }

    private static Entry changed(Entry entry, long laterMs, String stream, String message) {
        return new Entry(
                entry.offset(),
                entry.epoch(),
                entry.timestamp() + laterMs,
                entry.group(),
                entry.key(),
                stream,
                entry.previous(),
                message);
    }

    @Test
    void shouldContinueAfterSigkillAndRefuseASecondSeal() throws Exception {
        run(0, INIT);
        Process killed = start("exec " + SEAL + " --follow", folder.resolve("killed.txt"));
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> Files.exists(folder.resolve("evidence/tile/entries/003.new"))
                        || Files.exists(folder.resolve("evidence/tile/entries/003")));
        killed.destroyForcibly().waitFor();

        Path output = folder.resolve("follower.txt");
        start("exec " + SEAL + " --follow", output);
        await().atMost(PATIENCE).until(() -> Files.readString(output), text -> text.contains("30,000 in all"));

        assertThat(run(1, SEAL)).isEqualTo("replicated-log: Another seal is running on evidence\n");
        assertThat(run(0, VERIFY)).contains("30,000 entries match");
    }

    @Test
    void shouldContinueAfterAFullDisk() throws Exception {
        assumeTrue(Command.succeeds("unshare", "-m", "mount", "-t", "tmpfs", "none", "/mnt"), "this user can mount");
        Files.writeString(
                folder.resolve("script"),
                String.join(
                        "\n",
                        "mkdir evidence && mount -t tmpfs -o size=1m none evidence",
                        INIT,
                        SEAL + " || echo \"status $?\"",
                        "mount -o remount,size=8m evidence",
                        SEAL,
                        VERIFY));

        assertThat(run(0, "unshare -m bash -e script"))
                .containsPattern("\nreplicated-log: \\S+/evidence/tile/\\S+: No space left on device\nstatus 1\nsealed")
                .contains("30,000 entries match");
    }

    @Test
    void shouldForceEveryFileAndDirectoryBeforeTheCheckpoint() throws Exception {
        assumeTrue(Command.succeeds("strace", "-o", "/dev/null", "true"), "strace works");
        run(0, INIT + " && strace -f --seccomp-bpf -y -o calls -e trace=fsync,/^rename " + SEAL);

        String calls = Files.readString(folder.resolve("calls"));
        List<String> forced = Pattern.compile("fsync\\(\\d+<([^>]+?)(\\.new)?>")
                .matcher(calls.substring(0, calls.lastIndexOf("/checkpoint\"")))
                .results()
                .map(call -> call.group(1))
                .toList();
        try (Stream<Path> files = Files.walk(folder.toRealPath().resolve("evidence"))) {
            assertThat(files.filter(file -> !file.endsWith("lock") && !file.endsWith("verifier"))
                            .map(Path::toString))
                    .hasSizeGreaterThan(2 * 30_000 / 256)
                    .isSubsetOf(forced);
        }
    }

    /** Returns the output and the errors of a script. */
    private String run(int status, String script) throws Exception {
        Path output = folder.resolve("output.txt");
        int actual = start(script, output).waitFor();
        String text = Files.readString(output);
        assertThat(actual).as(text).isEqualTo(status);
        return text;
    }

    private Process start(String script, Path output) throws IOException {
        ProcessBuilder bash = new ProcessBuilder("bash", "-c", script)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        bash.environment().putAll(Map.of("REPLICATEDLOG_URL", urls, "LC_ALL", "C"));
        Process process = bash.start();
        processes.add(process);
        return process;
    }
}
