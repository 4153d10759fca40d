package io.replicatedlog.system.operation;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.attribute.PosixFilePermissions.fromString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ./cluster} in its own checkout, with a {@link FakeNode} instead of the server. */
@Tag("exhaustive")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class ClusterScriptTest {

    private static final List<String> AS_NOBODY =
            List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--");

    private static final List<String> BUILT = List.of("target/commands");

    @TempDir
    private Path directory;

    private final Map<String, String> environment = new HashMap<>();

    /** Contains a space, as the home directories of some users do. */
    private Path checkout;

    private record Run(int status, String output) {}

    /** Copies the scripts, and adds the files that a build leaves. */
    @BeforeEach
    void checkOut() throws IOException {
        checkout = Files.createDirectory(directory.resolve("my checkout"));
        copy("cluster");
        try (Stream<Path> scripts = Files.list(Path.of("scripts"))) {
            for (Path script : scripts.toList()) {
                copy(script.toString());
            }
        }
        Files.createDirectories(checkout.resolve("src/main"));
        write("pom.xml", "");
        write("src/pom.xml", "");
        Files.createDirectories(checkout.resolve("store/src/main"));
        Files.createDirectories(checkout.resolve("clients/java/src/main"));
        Files.createDirectories(checkout.resolve("clients/cli/src/main"));
        Files.createDirectory(checkout.resolve("target"));
        for (String built : BUILT) {
            Files.createSymbolicLink(checkout.resolve(built), Path.of(built).toAbsolutePath());
        }
        Path server = write("target/liberty/wlp/bin/server", """
                #!/bin/bash
                echo "arguments: $JVM_ARGS"
                exec '%s' -XX:TieredStopAtLevel=1 -cp '%s' "-Dserver=$0" %s replicated-log
                """.formatted(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        Path.of("system-tests/target/test-classes").toAbsolutePath(),
                        FakeNode.class.getName()));
        Files.setPosixFilePermissions(server, fromString("rwxr-xr-x"));
        write("target/liberty/wlp/usr/servers/replicated-log/server.env", "");
        write("target/liberty/wlp/usr/servers/replicated-log/apps/replicated-log.war", "");
        environment.put("BASE_PORT", Integer.toString(freePorts()));
        environment.put(FakeNode.REFUSALS, "");
    }

    @AfterEach
    void down() throws Exception {
        for (String built : BUILT) {
            Files.delete(checkout.resolve(built));
        }
        try {
            assertThat(run("down").status()).isZero();
        } finally { // a script that has lost a node leaves it running
            ProcessHandle.allProcesses()
                    .filter(process -> process.info().commandLine().orElse("").contains(directory.toString()))
                    .forEach(ProcessHandle::destroy);
        }
    }

    @Test
    void shouldKeepTryingToAddANodeThatTheOthersCannotReachYet() throws Exception {
        environment.put(FakeNode.REFUSALS, "409 503 409");
        assertThat(run("up", "0").status()).isZero();

        Run add = run("add");

        assertThat(add.output()).contains("node2 is ready", "node2 is a member");
        assertThat(add.status()).isZero();
    }

    @Test
    void shouldKeepANodeThatIsNotAddedAndContinueWithIt() throws Exception {
        environment.put(FakeNode.REFUSALS, "403");
        assertThat(run("up", "0").status()).isZero();

        Run refused = run("add");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.output()).contains("node2 is not added: refused with 403", "./cluster add tries again");
        assertThat(checkout.resolve("target/cluster/node2/console.log")).exists();

        assertThat(run("add").output()).contains("node2 is a member");
        assertThat(run("remove", "node2").output()).contains("node2 is removed", "node2 has stopped");
    }

    @Test
    void shouldPlaceARelativeDataDirectoryWhereTheCommandWasGivenUnlessThereIsALog() throws Exception {
        environment.put("REPLICATEDLOG_DATA_DIRECTORY", "logs");
        Path earlier = write("target/cluster/node2/replicated-log/logs/identity", "");
        assertThat(run("up", "1").status()).isZero();
        assertThat(checkout.resolve("target/cluster/node1/data-directory"))
                .hasContent(checkout.resolve("logs/node1").toString());
        assertThat(checkout.resolve("target/cluster/node2/data-directory"))
                .hasContent(earlier.getParent().toString());

        Path fromElsewhere = write("elsewhere/logs/node1/identity", "").getParent();
        write("target/cluster/node1/data-directory", fromElsewhere.toString());
        restart();

        assertThat(checkout.resolve("target/cluster/node1/data-directory")).hasContent(fromElsewhere.toString());
    }

    private void restart() throws Exception {
        assertThat(run("stop", "node1").status()).isZero();
        assertThat(run("start", "node1").status()).isZero();
    }

    /** Both checkouts use the same directory for the cluster. */
    @Test
    void shouldStopTheNodesThatAnotherCheckoutStarted() throws Exception {
        environment.put("CLUSTER_DIRECTORY", directory.resolve("nodes").toString());
        assertThat(run("up", "0").status()).isZero();
        checkout = Files.move(checkout, directory.resolve("another checkout"));

        assertThat(run("wipe").output()).contains("node1 is running");
        assertThat(run("down").output()).contains("node1 has stopped");
    }

    @Test
    void shouldEndANodeThatWasInterruptedBeforeItsServerStarted() throws Exception {
        Path isCopying = directory.resolve("is copying");
        Path mayContinue = directory.resolve("may continue");
        // The first call of Java copies the server's caches.
        Path copying = write("jdk/bin/java", """
                #!/bin/bash
                touch '%s'
                until [ -e '%s' ]; do sleep 0.05; done
                """.formatted(isCopying, mayContinue));
        Files.setPosixFilePermissions(copying, fromString("rwxr-xr-x"));
        environment.put("JAVA_HOME", checkout.resolve("jdk").toString());
        Process up = start(List.of(), directory.resolve("up.txt"), "up", "0");
        await().until(() -> Files.exists(isCopying));
        ProcessHandle node = ProcessHandle.of(
                        Long.parseLong(Files.readString(checkout.resolve("target/cluster/node1/pid"))
                                .strip()))
                .orElseThrow();

        up.destroy();
        up.waitFor(1, TimeUnit.SECONDS); // a script that does not wait for the node ends here
        boolean isNodeForgotten = !up.isAlive() && node.isAlive();
        Files.createFile(mayContinue);

        assertThat(up.waitFor()).isEqualTo(130);
        assertThat(isNodeForgotten).isFalse();
        assertThat(node.isAlive()).isFalse();
    }

    /** @param ps an option of the system can hide the processes of other users from {@code ps} */
    @ParameterizedTest
    @ValueSource(strings = {"shows all", "shows own"})
    void shouldNotConsiderTheNodesOfAnotherUserStopped(String ps) throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can run a command as another user");
        assertThat(run("up", "0").status()).isZero();
        makeWritableForAllUsers();
        if (ps.equals("shows own")) {
            Path hiding = write("bin/ps", "#!/bin/bash\n");
            Files.setPosixFilePermissions(hiding, fromString("rwxr-xr-x"));
            environment.put("PATH", hiding.getParent() + ":" + System.getenv("PATH"));
        }

        for (String command : new String[] {"down", "stop node1", "kill node1", "wipe"}) {
            Run refused = runAs(AS_NOBODY, command.split(" "));
            assertThat(refused.status()).as(command).isEqualTo(1);
            assertThat(refused.output())
                    .as(command)
                    .contains("node1 is running (process ", ps.equals("shows all") ? " of root)" : " of another user)");
        }

        environment.remove("PATH");
        assertThat(run("status").output()).containsPattern("node1 +PRIMARY .* up ");
    }

    @Test
    void shouldJudgeNodesWithoutPsAndTimeout() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Command.run("bash", "-c", "ln -s /usr/bin/* \"$0\" && cd \"$0\" && rm -f ps timeout", bin.toString());
        environment.put("PATH", bin.toString());

        assertThat(run("up", "0").status()).isZero();
        assertThat(run("status").output()).containsPattern("node1 +PRIMARY .* up ");
        assertThat(run("down").output()).contains("node1 has stopped");

        write("target/cluster/node1/pid", Long.toString(ProcessHandle.current().pid()));
        String status = run("status").output();
        Files.delete(checkout.resolve("target/cluster/node1/pid"));
        assertThat(status).as("another program has the id").containsPattern("node1 .* stopped");
    }

    @ParameterizedTest
    @ValueSource(strings = {"REPLICATEDLOG_RETENTION=1h", "REPLICATEDLOG_RETENTION=3600s"})
    void shouldRestoreFilesForTheOwnerOnlyAndWarnAboutRetention(String setting) throws Exception {
        Path backup = Release.values()[0].file("data/full.backup").toAbsolutePath();
        write("target/liberty/wlp/usr/servers/replicated-log/server.env", setting + "\n");

        Run restore = run("restore", backup.toString());

        assertThat(restore.output())
                .containsSubsequence("Retention trims entries that are older than 1 h", "now has the entries from");
        assertThat(restore.status()).isZero();
        Path data = checkout.resolve("target/cluster/node1/replicated-log/data");
        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files)
                    .hasSizeGreaterThan(3)
                    .allSatisfy(file ->
                            assertThat(Files.getPosixFilePermissions(file)).isSubsetOf(fromString("rwx------")));
        }
    }

    @Test
    void shouldKeepTheLogOfACrashedNode() throws Exception {
        assertThat(run("up", "0").status()).isZero();
        Path log = checkout.resolve("target/cluster/node1/console.log");
        Files.writeString(log, "the reason of the crash");
        assertThat(run("kill", "node1").status()).isZero();

        assertThat(run("start", "node1").status()).isZero();

        assertThat(log.resolveSibling("console.log.1")).hasContent("the reason of the crash");
        assertThat(log).content().doesNotContain("the reason of the crash");
    }

    @Test
    void shouldFailTheStatusWhileANodeIsStopped() throws Exception {
        assertThat(run("up", "1").status()).isZero();
        assertThat(run("status").status()).isZero();

        run("stop", "node2");

        assertThat(run("status").status()).isEqualTo(1);
    }

    /** The URL of a node is its identity in the log. */
    @Test
    void shouldNotStartALogOnOtherPorts() throws Exception {
        assertThat(run("up", "0").status()).isZero();
        run("down");
        String port = environment.put("BASE_PORT", Integer.toString(freePorts()));
        assertThat(run("up").status()).as("nodes without a log can move").isZero();
        run("down");
        write("target/cluster/node1/replicated-log/data/identity", "");
        environment.put("BASE_PORT", port);

        Run refused = run("up");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.output()).contains("run ./cluster up without BASE_PORT=" + port, "CLUSTER_DIRECTORY=");
    }

    /** The members are stored with the log: other nodes would never get it, and missing ones would still count. */
    @Test
    void shouldNotStartALogWithAnotherNumberOfNodes() throws Exception {
        assertThat(run("up", "1").status()).isZero();
        run("down");
        assertThat(run("up", "0").status()).as("there is no log yet").isZero();
        run("down");
        write("target/cluster/node1/replicated-log/data/identity", "");

        Run refused = run("up", "1");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.output())
                .contains("this log has the nodes node1. ./cluster up starts them", "./cluster add");
        assertThat(run("up", "0").status()).isZero();
    }

    @Test
    void shouldWipeTheConfiguredDataDirectory() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        environment.put("REPLICATEDLOG_DATA_DIRECTORY", data.toString());
        assertThat(run("up", "0").status()).isZero();
        run("down");
        Files.createFile(data.resolve("identity"));
        Files.createFile(data.resolve("00000000000000000000.log"));
        environment.remove("REPLICATEDLOG_DATA_DIRECTORY");

        assertThat(run("wipe").output()).contains("All data is deleted");

        assertThat(data).isEmptyDirectory();
    }

    /** An example of each file of a node. */
    private static List<String> documentedFiles() throws IOException {
        String table = Files.readString(Path.of("docs/internals/architecture.md"))
                .replaceAll("(?s).*in the data directory \\| content|\n\n.*", "");
        List<String> names = table.lines()
                .filter(row -> row.startsWith("| `"))
                .flatMap(row ->
                        Stream.of(row.split("\\|")[1].replaceAll("[` ]", "").split(",")))
                .map(name -> name.replace("cut-…", "cut-1-of-epoch-1")
                        .replace("…", "0".repeat(20))
                        .replace("/", "/CURRENT"))
                .toList();
        assertThat(names).contains("erased", "stream-index/CURRENT");
        return names;
    }

    @Test
    void shouldWipeOnlyTheLogWhereOtherFilesLieBesideIt() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        environment.put("REPLICATEDLOG_DATA_DIRECTORY", data.toString());
        assertThat(run("up", "0").status()).isZero();
        run("down");
        for (String name : documentedFiles()) {
            Files.createDirectories(data.resolve(name).getParent());
            Files.createFile(data.resolve(name));
        }
        Files.createFile(data.resolve("identity.new"));
        Path letter = Files.createFile(data.resolve("letter.txt"));
        Path otherLog = Files.createFile(data.resolve("2026.log"));

        assertThat(run("wipe").output()).contains("All data is deleted");

        try (Stream<Path> left = Files.list(data)) {
            assertThat(left).containsExactlyInAnyOrder(letter, otherLog);
        }
    }

    @Test
    void shouldWaitUntilAStartedNodeMatchesThePrimary() throws Exception {
        environment.put(FakeNode.STATES, directory.toString());
        assertThat(run("up", "1").status()).isZero();
        assertThat(run("kill", "node2").status()).isZero();
        int port = Integer.parseInt(environment.get("BASE_PORT"));
        String state = """
                {"role":"%2$s","epoch":2,"primary":"http://127.0.0.1:%1$d",\
                "leadership":[{"at":"2026-01-01T00:00:00Z","epoch":2,"primary":"http://127.0.0.1:%1$d"}],"end":11,\
                "secondaries":[{"url":"http://127.0.0.1:%3$d","acknowledged":%4$d}]}""";
        Files.writeString(directory.resolve("" + (port + 1)), state.formatted(port, "SECONDARY", 0, 0));

        Files.writeString(directory.resolve("" + port), state.formatted(port, "PRIMARY", port + 1, 10));
        assertThat(run("start", "node2").output()).contains("node2 holds 10 of 11 entries, and is still catching up");

        run("kill", "node2");
        Files.writeString(directory.resolve("" + port), state.formatted(port, "PRIMARY", port + 1, 11));
        assertThat(run("start", "node2").output()).contains("node2 holds all 11 entries");
    }

    @Test
    void shouldRebuildAfterAChangeInAnyModuleOfTheProduct() throws Exception {
        Path maven = write("bin/mvn", "#!/bin/sh\nexit 1\n");
        Files.setPosixFilePermissions(maven, fromString("rwxr-xr-x"));
        environment.put("PATH", maven.getParent() + ":" + System.getenv("PATH"));
        for (String module : List.of(
                ".", "common", "store", "core", "clients/java", "clients/postgres", "clients/cli", "distribution")) {
            Path source = write(module + "/src/main/Changed.java", "");
            write("target/liberty/wlp/usr/servers/replicated-log/apps/replicated-log.war", "");
            assertThat(source.toFile().setLastModified(System.currentTimeMillis() + 60_000))
                    .isTrue();

            assertThat(run("up", "0").output()).as(module).contains("the build failed");
            Files.delete(source);
        }
    }

    @Test
    void shouldShowWhyABuildFailed() throws Exception {
        Path maven = write("bin/mvn", """
                #!/bin/bash
                echo '[INFO] --- compiler:1:compile (default-compile) @ replicated-log ---'
                sleep 1
                echo '[ERROR] Main.java:[7,1] a word too much'
                echo '[ERROR] Re-run Maven using the -X switch to enable full debug logging.'
                exit 1
                """);
        Files.setPosixFilePermissions(maven, fromString("rwxr-xr-x"));
        environment.put("PATH", maven.getParent() + ":" + System.getenv("PATH"));
        Files.delete(checkout.resolve("target/liberty/wlp/usr/servers/replicated-log/apps/replicated-log.war"));

        Run failed = run("up", "0");

        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.output())
                .containsSubsequence(" s  Building: compiling", "a word too much", "the build failed", "build.log")
                .doesNotContain("Re-run");
    }

    private void makeWritableForAllUsers() throws IOException {
        Files.setPosixFilePermissions(directory, fromString("rwxr-xr-x"));
        try (Stream<Path> files = Files.walk(checkout)) {
            for (Path file : files.filter(path -> !Files.isSymbolicLink(path)).toList()) {
                Files.setPosixFilePermissions(file, fromString("rwxrwxrwx"));
            }
        }
    }

    private void copy(String file) throws IOException {
        Path copy = checkout.resolve(file);
        Files.createDirectories(copy.getParent());
        Files.copy(Path.of(file), copy, COPY_ATTRIBUTES);
    }

    private Path write(String file, String content) throws IOException {
        Path written = checkout.resolve(file);
        Files.createDirectories(written.getParent());
        return Files.writeString(written, content);
    }

    /** Returns the first of two adjacent free ports. */
    private static int freePorts() throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        while (true) {
            try (ServerSocket first = new ServerSocket(0, 1, loopback);
                    ServerSocket second = new ServerSocket(first.getLocalPort() + 1, 1, loopback)) {
                return second.getLocalPort() - 1;
            } catch (BindException e) {
                // The next port is in use.
            }
        }
    }

    private Run run(String... arguments) throws Exception {
        return runAs(List.of(), arguments);
    }

    /** @param user the start of a command that runs the rest as another user; empty for the present user */
    private Run runAs(List<String> user, String... arguments) throws Exception {
        Path output = Files.createTempFile(directory, "output", ".txt"); // a pipe would stay open in the nodes
        return new Run(start(user, output, arguments).waitFor(), Files.readString(output));
    }

    private Process start(List<String> user, Path output, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(user);
        command.add(checkout.resolve("cluster").toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("REPLICATEDLOG_"));
        builder.environment().remove("CLUSTER_DIRECTORY");
        builder.environment().putAll(environment);
        return builder.start();
    }
}
