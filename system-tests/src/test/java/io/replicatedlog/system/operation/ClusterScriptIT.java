package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.BitFlip;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ./cluster} called from another directory; {@link TutorialIT} covers the commands in README and in the tutorial. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
class ClusterScriptIT {

    private static final int PORT = 18_900;
    private static final Path SCRIPT = Path.of("cluster").toAbsolutePath();
    private static final Path LAB = Path.of("lab").toAbsolutePath();
    private static final Path FILES =
            Path.of("target", "system-tests", "script").toAbsolutePath();

    @TempDir
    private Path elsewhere;

    private record Run(int status, String output) {}

    /** Deletes the cluster of an earlier run. */
    @BeforeEach
    void wipe() throws Exception {
        down();
        if (isThere()) {
            assertThat(run("wipe").status()).isZero();
        }
    }

    @AfterEach
    void down() throws Exception {
        if (isThere()) {
            assertThat(run("down").status()).isZero();
        }
    }

    /** Returns whether a test or an earlier run has created a cluster. */
    private static boolean isThere() {
        return Files.exists(FILES.resolve("settings"));
    }

    @Test
    void shouldKeepTheLogReportItsDamageAndRestoreABackup() throws Exception {
        assertThat(run("up", "0").output()).contains("node1 is ready", "node1 is the primary (epoch ", "curl --json");
        LogClient log = new LogClient("http://127.0.0.1:" + PORT);
        assertThat(log.append("greetings", "hello", 1, 1_000).status()).isEqualTo(200);
        assertThat(watch()[2]).containsPattern("node1 +PRIMARY .* up ");
        assertThat(run("start", "primary").output()).contains("node1 is already running");
        assertThat(run("wipe")).satisfies(wipe -> {
            assertThat(wipe.status()).as("a node runs").isNotZero();
            assertThat(wipe.output()).contains("./cluster down first");
        });
        String backup = elsewhere.resolve("log.backup").toString();
        assertThat(run("backup", backup).output()).contains("holds the entries from offset 0 to before 1 of log ");
        assertThat(run("backup", "--level=committed", backup).output()).contains("to before 1 of log ");

        assertThat(run("down").status()).isZero();
        assertThat(log.isReady()).isFalse();
        assertThat(run("kill", "primary").output()).contains("no node knows the primary");
        assertThat(run("promote", "node1").output()).contains("no node is running");
        assertThat(run("restore", backup).output()).contains("node1 already has a log", "./cluster wipe deletes it");
        assertThat(run("up").status()).isZero();
        assertThat(log.messages()).containsExactly("hello");

        assertStartFailsAsSoonAsTheStorageHasFailed(log);

        assertThat(run("down").status()).isZero();
        assertThat(run("wipe").status()).isZero();
        assertThat(FILES).isEmptyDirectory();
        assertThat(run("restore", SCRIPT.toString())).satisfies(restore -> {
            assertThat(restore.status()).isEqualTo(1);
            assertThat(restore.output()).contains(" is not a backup of a log", "nothing is restored");
        });
        assertThat(run("restore", backup).output()).contains("The log is restored");
        assertThat(run("up", "0").output()).contains("node1 is the primary");
        assertThat(log.append("restored", 1).offset()).isEqualTo(1);
        assertThat(log.messages()).containsExactly("hello", "restored");
        assertThat(log.messages("greetings")).containsExactly("hello");
    }

    /** Damages the first entry of the running node. Without an entry after it, the damage would look like an incomplete write. */
    private void assertStartFailsAsSoonAsTheStorageHasFailed(LogClient log) throws Exception {
        assertThat(log.append("intact", 1).status()).isEqualTo(200);
        assertThat(run("kill", "node1").status()).isZero();
        BitFlip.in(FILES.resolve("node1/replicated-log/data/00000000000000000000.log"), 40);

        long startedAt = System.nanoTime();
        Run start = run("start", "node1");

        assertThat(start.status()).isEqualTo(1);
        assertThat(start.output())
                .contains("node1 is not ready: its storage has failed", "is damaged at offset 0", "Move ");
        assertThat(Duration.ofNanos(System.nanoTime() - startedAt))
                .as("long before the script's time-out")
                .isLessThan(Duration.ofSeconds(120));
        assertThat(run("status").output()).containsPattern("node1 .* stopped");
    }

    @Test
    void shouldMoveTheLogBetweenTwoSites() throws Exception {
        LogClient first = new LogClient("http://127.0.0.1:" + PORT);
        LogClient second = new LogClient("http://127.0.0.1:" + (PORT + 1));
        succeed("up", "0");
        assertThat(first.append("before", 1).status()).isEqualTo(200);
        assertThat(run("site", "switch", "site2").output()).contains("there is only one site");

        assertThat(succeed("standby")).contains("node2 follows the log");
        assertThat(second.messages()).containsExactly("before");
        awaitStatus("node1 +site1 +PRIMARY .* up .*\nnode2 +site2 +STANDBY .* up .* [0-9.]+ s\n");
        assertThat(run("add").output()).contains("add needs a cluster without a standby site");

        succeed("site", "switch", "site2");
        assertThat(second.append("switched", 1).status()).isEqualTo(200);
        awaitStatus("node1 +site1 +STANDBY .*\nnode2 +site2 +PRIMARY ");
        await().untilAsserted(() -> assertThat(first.messages()).contains("switched"));

        assertThat(succeed("kill", "site2")).contains("node2 has been killed");
        succeed("site", "takeover", "site1");
        assertThat(first.append("taken over", 1).status()).isEqualTo(200);
        succeed("start", "site2");
        succeed("site", "rejoin", "site2");
        await().untilAsserted(() -> assertThat(second.messages()).endsWith("switched", "taken over"));

        assertThat(succeed("down")).contains("node1 has stopped", "node2 has stopped");
        assertThat(succeed("up")).contains("node1 is the primary");
        awaitStatus("node1 +site1 +PRIMARY .*\nnode2 +site2 +STANDBY ");
        assertThat(succeed("stop", "primary")).contains("node1 has stopped");
        succeed("down");
        succeed("wipe");
        assertThat(FILES).isEmptyDirectory();
    }

    private String succeed(String... arguments) throws Exception {
        Run run = run(arguments);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }

    private void awaitStatus(String pattern) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(succeed("status")).containsPattern(pattern));
    }

    /** The script is suspended while the nodes start, so that node2 can take over first. */
    @Test
    void shouldMakeNode1ThePrimaryOfANewLogOnly() throws Exception {
        Path output = elsewhere.resolve("up.txt");
        Process up = start(SCRIPT, Map.of(), output, "up", "1");
        String secondUrl = "http://127.0.0.1:" + (PORT + 1);
        LogClient second = new LogClient(secondUrl);
        await().atMost(Duration.ofMinutes(3)).until(() -> Files.exists(FILES.resolve("node2/pid")));
        Command.run("kill", "-STOP", "" + up.pid());
        try {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> second.isReady() && second.promote(secondUrl).status() == 200);
        } finally {
            Command.run("kill", "-CONT", "" + up.pid());
        }

        assertThat(up.waitFor()).isZero();
        assertThat(output).content().contains("node1 is the primary");
        assertThat(second.cluster().getString("role")).isEqualTo("SECONDARY");

        assertThat(run("promote", "node2").status()).isZero();
        assertThat(run("up").output()).contains("node2 is the primary");
    }

    /** With storage in memory, nodes forget their votes when they stop. */
    @Test
    void shouldKeepTheFirstNodeAsThePrimaryWithMemoryStorage() throws Exception {
        Map<String, String> memory = Map.of("REPLICATEDLOG_STORAGE", "memory");
        assertThat(run(memory, "up", "1").output()).contains("node1 is the primary");

        assertThat(run("stop", "node1").status()).isZero();
        LogClient second = new LogClient("http://127.0.0.1:" + (PORT + 1));
        assertThat(second.append("refused", 1).status()).isEqualTo(503);
        assertThat(run(memory, "start", "node1").output()).contains("node1 holds all");
    }

    /** With {@code SECONDARY_URLS} from the caller, the script sets no configuration of its own. */
    @Test
    void shouldAcceptTheOtherFormOfConfigurationFromItsCaller() throws Exception {
        Map<String, String> form = Map.of("SECONDARY_URLS", "http://127.0.0.1:" + (PORT + 1));

        assertThat(run(form, "up", "1").output()).contains("node1 is the primary");

        LogClient second = new LogClient("http://127.0.0.1:" + (PORT + 1));
        assertThat(second.append("held by both", 2).status()).isEqualTo(200);
    }

    @Test
    void shouldRefuseABusyPortWithoutStartingANode() throws Exception {
        try (ServerSocket busy = new ServerSocket(PORT, 1, InetAddress.getByName("127.0.0.1"))) {
            Run up = run("up", "0");

            assertThat(busy.isBound()).isTrue();
            assertThat(up.status()).isNotZero();
            assertThat(up.output()).contains("port " + PORT + " is in use");
        }
    }

    @Test
    void shouldReportWhyANodeDoesNotStart() throws Exception {
        Run up = run(Map.of("REPLICATEDLOG_QUORUM", "9"), "up", "0");

        assertThat(up.status()).isNotZero();
        assertThat(up.output()).contains("replicatedlog.quorum is \"9\"");
        assertThat(run("status").output()).containsPattern("node1 .* stopped");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
                    up 2 3,          up takes the number of secondaries
                    up many,         up takes the number of secondaries
                    status primary,  status takes no arguments
                    watch 2,         watch takes no arguments
                    logs a b,        logs takes the name of one node
                    start,           start takes the name of one node
                    promote,         promote takes the name of one node
                    stop a b,        stop takes the name of one node
                    kill a b,        kill takes the name of one node
                    add node4,       add takes no arguments
                    remove,          remove takes the name of one node
                    standby 0,       standby takes the number of its nodes
                    site switch,     site takes switch
                    backup,          backup takes one file
                    restore a b,     restore takes one file
                    down primary,    down takes no arguments
                    wipe primary,    wipe takes no arguments
                    restart,         there is no command "restart"
                    """)
    void shouldRefuseInvalidCommandLines(String arguments, String why) throws Exception {
        assertThat(run(arguments.split(" "))).satisfies(run -> {
            assertThat(run.status()).isEqualTo(2);
            assertThat(run.output()).contains(why);
        });
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
                    bench now,       bench takes -Dbench.NAME=VALUE
                    peers etcd,      peers takes no arguments
                    slow disk,       slow takes -Dbench.NAME=VALUE
                    distant far,     distant takes -Dbench.NAME=VALUE
                    torture,         torture takes minutes
                    torture 1 2 3,   torture takes minutes
                    restores,        restores takes a count
                    systemd now,     systemd has no step
                    kubernetes fly,  kubernetes has no step
                    mutations,       mutations takes a package
                    soak 5,          soak takes minutes
                    up,              there is no command "up"
                    """)
    void shouldRefuseInvalidCommandLinesOfTheLab(String arguments, String why) throws Exception {
        assertThat(run(LAB, Map.of(), arguments.split(" "))).satisfies(run -> {
            assertThat(run.status()).isEqualTo(2);
            assertThat(run.output()).contains(why);
        });
    }

    private Run run(String... arguments) throws Exception {
        return run(Map.of(), arguments);
    }

    /** The output of {@code ./cluster watch} until the third picture starts; the command does not end by itself. */
    private String[] watch() throws IOException, InterruptedException {
        Path output = Files.createTempFile(elsewhere, "output", ".txt");
        Process process = start(SCRIPT, Map.of(), output, "watch");
        try {
            return await("the command has drawn several pictures")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Files.readString(output).split("NODE +ROLE", -1), pictures -> pictures.length > 3);
        } finally {
            process.destroy();
            process.waitFor();
        }
    }

    private Run run(Map<String, String> environment, String... arguments) throws Exception {
        return run(SCRIPT, environment, arguments);
    }

    private Run run(Path script, Map<String, String> environment, String... arguments) throws Exception {
        Path output = Files.createTempFile(elsewhere, "output", ".txt");
        Process process = start(script, environment, output, arguments);
        assertThat(process.waitFor(200, TimeUnit.SECONDS)).as("the script ends").isTrue();
        return new Run(process.exitValue(), Files.readString(output));
    }

    private Process start(Path script, Map<String, String> environment, Path output, String... arguments)
            throws IOException {
        String[] command = new String[arguments.length + 1];
        command[0] = script.toString();
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(elsewhere.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("JVM_ARGS", LibertyNode.QUICK_COMPILER);
        builder.environment().putAll(environment);
        builder.environment().put("BASE_PORT", Integer.toString(PORT));
        builder.environment().put("CLUSTER_DIRECTORY", FILES.toString());
        return builder.start();
    }
}
