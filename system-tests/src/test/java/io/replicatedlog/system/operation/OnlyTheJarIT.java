package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.KeyStores;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator who has only {@code replicated-log.jar}, and is not root, follows {@code docs/start/command-line.md}. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
class OnlyTheJarIT {

    private static final int PORT = 18_790;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Path JAR = Path.of("target/replicated-log.jar");
    private static final Path MANUAL = Path.of("docs/start/command-line.md");
    private static final Path UNIT = Path.of("systemd/replicated-log.service");
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private static final Recipe REPLACE_A_NODE = new Recipe("""
            replicated-log members add "$NEW"
            replicated-log promote "$NEW"
            replicated-log members remove "$OLD"
            replicated-log trim 1 --yes
            replicated-log status
            """, """
            … is a member
            … is the primary
            … is removed
            Deleted 1 entry. The log starts at offset 1
            No known backup has these entries
            NODE … ROLE … HEALTH … END  LAG  VERSION … PROBLEM
            … primary … healthy …
            … secondary …
            … secondary …
            Log bb82a940-39fa-41a9-84c4-da1d36aaad42, epoch 1798829863630116: start 1, committed 2
            """);

    private static final Recipe BACK_UP_AND_RESTORE = new Recipe("""
            replicated-log backup log.backup
            replicated-log check log.backup
            replicated-log backup - 2>/dev/null | replicated-log restore - restored
            """, """
            log.backup holds the entries from offset 1 to before 2 of log bb82a940-39fa-41a9-84c4-da1d36aaad42
            log.backup holds the entries from offset 1 to before 2 of log bb82a940-39fa-41a9-84c4-da1d36aaad42
            restored now has the entries from offset 1 to before 2 of log bb82a940-39fa-41a9-84c4-da1d36aaad42
            """);

    private static final String ISSUE_TOKEN = """
            openssl genpkey -algorithm RSA -out key.pem 2>/dev/null && openssl pkey -in key.pem -pubout -out public.pem
            b64() { openssl base64 -A | tr '+/' '-_' | tr -d '='; }
            issue() {
              signed=$(printf '{"alg":"RS256","typ":"JWT"}' | b64).$(printf \\
                '{"iss":"me","sub":"a","upn":"a","groups":["%s"],"exp":%d}' "$1" $(($(date +%s) + 3600)) | b64)
              echo "$signed.$(printf %s "$signed" | openssl dgst -sha256 -sign key.pem | b64)"
            }
            issue log-admin >token && issue log-reader >reader-token
            """;

    @TempDir
    private Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private final List<Process> nodes = new ArrayList<>();
    private final List<ProcessHandle> servers = new ArrayList<>();

    @AfterEach
    void kill() {
        nodes.forEach(node -> node.descendants().forEach(servers::add));
        nodes.forEach(Process::destroyForcibly);
        servers.forEach(ProcessHandle::destroyForcibly);
        await().atMost(PATIENCE).until(() -> servers.stream().noneMatch(OnlyTheJarIT::runs));
    }

    @Test
    void shouldFollowTheManualWithTlsAndTokens() throws Exception {
        install();
        protect();
        List<Recipe> manual = Recipe.of(MANUAL);
        assertThat(manual).hasSize(1);
        try (TraceCollector traces = new TraceCollector()) {
            List<Process> members = List.of(member(0, traces.environment()), member(1, Map.of()), member(2, Map.of()));
            await().atMost(PATIENCE)
                    .failFast(() -> !members.stream().allMatch(Process::isAlive))
                    .until(() -> isStarted(0) && isStarted(1) && isStarted(2));
            Process coming = member(3, Map.of("REPLICATEDLOG_NODES", url(0) + "," + url(1) + "," + url(3)));

            cook(manual.getFirst());
            audit();
            cook(new Recipe(
                    "REPLICATEDLOG_TOKEN_FILE= replicated-log status || echo $?", "replicated-log: …token…\n1"));
            cook(new Recipe(
                    "REPLICATEDLOG_CACERT= replicated-log status || echo $?",
                    "replicated-log: …unknown authority (name that authority in --cacert…\n1"));
            cook(new Recipe(
                    "! echo | REPLICATEDLOG_URL=" + url(0) + " replicated-log append -w 9",
                    "replicated-log: Line 1 failed: …"));
            await().atMost(PATIENCE).until(() -> !traces.spans().isEmpty());

            awaitStart(3, coming);
            environment.putAll(Map.of("NEW", url(3), "OLD", url(2)));
            cook(REPLACE_A_NODE);
            kill(members.get(2));
            cook(BACK_UP_AND_RESTORE);
            assertThat(output(0)).contains("The files of the server are in " + folder.resolve("tmp/replicated-log-"));

            consume();

            coming.toHandle().destroy();
            assertThat(coming.waitFor()).isZero();
            assertThat(output(3)).contains("Stopping; ").doesNotContain("Leadership transfer failed");
            cook(new Recipe("replicated-log status", "…"));
            kill(members.get(0));
            kill(members.get(1));
        }
        runRestoredLog();
    }

    /** Follows {@code docs/compliance/audit-trail.md} as a reader who can reach only a secondary, for the orders of this log. */
    private void audit() throws Exception {
        cook(new Recipe("replicated-log status | awk '$2 == \"secondary\" {url = $1} END {print url}' >secondary", ""));
        String url = Files.readString(folder.resolve("secondary")).strip();
        assertThat(url).startsWith("https://");
        String auditor = "export REPLICATEDLOG_TOKEN_FILE=reader-token REPLICATEDLOG_URL=" + url + "\n";
        List<Recipe> page = Recipe.of(Path.of("docs/compliance/audit-trail.md"));
        for (Recipe recipe : page.subList(1, 3)) { // from the first seal to a receipt
            cook(new Recipe(
                    auditor + recipe.script().replace("audit-*", "order-*"),
                    recipe.output().replace("audit-*", "order-*")));
        }
    }

    /** A consumer that reaches only the new member, and the commands that show and rewind it. */
    private void consume() throws Exception {
        String token = Files.readString(folder.resolve("token"));
        BlockingQueue<String> handled = new LinkedBlockingQueue<>();
        try (LogClient log = LogClient.builder(url(3))
                .sslContext(KeyStores.trusting(folder.resolve("tls/trust.p12")))
                .token(() -> token)
                .build()) {
            log.consume("billing", "invoice-*", entry -> handled.add(entry.message() + " " + entry.generation()));
            cook(new Recipe("echo due | replicated-log append invoice-1", ""));
            assertThat(handled.take()).isEqualTo("due 0");

            cook(new Recipe(
                    "replicated-log consumers rewind billing --since 2020-01-01T00:00:00Z --force; replicated-log consumers",
                    "billing continues at offset …\nCONSUMER…\nbilling…invoice-*…"));
            assertThat(handled.take()).isEqualTo("due 1");
        }
    }

    /** In the default data directory, and with options for Java. */
    private void runRestoredLog() throws Exception {
        cook(new Recipe("mkdir home && mv restored home/replicated-log", ""));
        environment.put("REPLICATEDLOG_URL", "http://127.0.0.1:" + PORT);
        String home = "-Duser.home=" + folder.resolve("home");
        Process node = start(4, Map.of("HTTP_PORT", "" + PORT), "java", "-Xmx300m", home, "-jar", "replicated-log.jar");
        awaitStart(4, node);

        cook(new Recipe(
                "echo shipped | replicated-log append order-17; replicated-log read order-17", "paid\nshipped"));
        cook(new Recipe(
                "replicated-log audit verify evidence --keep 0s",
                "…\n…: entry 0 was trimmed; not checked\n…\n…: 1 entry matches"));
        cook(new Recipe(
                "curl -s $REPLICATEDLOG_URL/metrics | grep -E '^(memory_maxHeap|threadpool_size)' | sort",
                "memory_maxHeap_bytes… 3.145728E8\nthreadpool_size…\n…"));
        cook(new Recipe("seq 100000 | replicated-log append; replicated-log read | head -n 1", "paid"));
        assertThat(folder.resolve("home/.replicated-log/node-" + PORT + "/replicated-log/logs/messages.log"))
                .exists();
    }

    /** The example names no other node, so the node is a primary without secondaries. */
    @Test
    void shouldRunTheFirstExampleOfTheSettings() throws Exception {
        install();
        String example = Files.readAllLines(Path.of("docs/reference/configuration.md")).stream()
                .filter(line -> line.startsWith("    "))
                .findFirst()
                .orElseThrow()
                .replace("HTTP_PORT=9000", "HTTP_PORT=" + PORT);
        environment.put("REPLICATEDLOG_URL", "http://127.0.0.1:" + PORT);

        awaitStart(0, start(0, Map.of("REPLICATEDLOG_DATA_DIRECTORY", "data"), "sh", "-c", "exec env" + example));

        cook(new Recipe("echo kept | replicated-log append notes; replicated-log read notes", "kept"));
        assertThat(output(0)).contains("replicatedlog.retention=7d", "replicatedlog.data-directory=data");
        io.replicatedlog.system.fixture.LogClient primary =
                new io.replicatedlog.system.fixture.LogClient("http://127.0.0.1:" + PORT);
        await("the entry with the retention").atMost(PATIENCE).until(() -> primary.end() == 2);
        assertThat(primary.append("alone", "all").timeless()).isEqualTo("{\"offset\":2,\"w\":1,\"acks\":1}");
        assertThat(primary.messages()).contains("kept").endsWith("alone");
        assertThat(primary.cluster().getJsonObject("retention").getInt("ms")).isEqualTo(604_800_000);
        assertThat(primary.cluster().getString("role")).isEqualTo("PRIMARY");
    }

    @Test
    void shouldExitWithTheReasonIfItsPortIsTaken() throws Exception {
        install();
        try (ServerSocket taken = new ServerSocket(PORT, 1, InetAddress.getLoopbackAddress())) {
            Process node = start(
                    0, Map.of("HTTP_PORT", "" + PORT, "REPLICATEDLOG_DATA_DIRECTORY", "data"), "bin/replicated-log");

            assertThat(node.waitFor()).isEqualTo(78);
            assertThat(output(0).lines().toList())
                    .last()
                    .asString()
                    .contains("HTTP_PORT is \"" + taken.getLocalPort(), "already in use");
        }
    }

    /** Otherwise the jar of a fresh clone would be another one. */
    @Test
    void shouldBeBuiltFromNoFileThatGitIgnores() throws Exception {
        assumeTrue(Files.exists(Path.of(".git")), "this is a clone");
        ProcessBuilder ignored = new ProcessBuilder(
                "git",
                "ls-files",
                "--others",
                "--ignored",
                "--exclude-standard",
                "--",
                "src/main",
                "store/src",
                "core/src",
                "common/src",
                "distribution/src",
                "clients/java/src",
                "clients/cli/src");

        assertThat(Recipe.output(ignored).lines()).allMatch(file -> file.endsWith(".DS_Store"));
    }

    @Test
    void shouldHaveUnitsThatSystemdAccepts() throws Exception {
        assumeTrue(
                Files.exists(Path.of("/usr/bin/systemd-analyze")) && Files.exists(Path.of("/usr/bin/java")),
                "systemd and Java are installed");

        assertThat(Recipe.output(new ProcessBuilder("sh", "-c", "systemd-analyze verify systemd/*")))
                .doesNotContain("replicated-log");
    }

    /** A template cannot include another unit, so it repeats all lines. */
    @Test
    void shouldRunAFurtherLogLikeTheFirstOneButInDirectoriesOfItsOwn() throws IOException {
        String template = Files.readString(UNIT.resolveSibling("replicated-log@.service"));

        assertThat(template.lines().filter(line -> line.matches("(State|Cache|Logs)Directory=.*")))
                .hasSize(3)
                .allMatch(line -> line.endsWith("-%i"));
        assertThat(template.replaceAll("[- ]%i", "").replace("File=/", "File=-/"))
                .endsWith(Files.readString(UNIT));
    }

    /** Copies the jar, and writes the launcher of the manual. */
    private void install() throws IOException {
        Path jar = Files.copy(JAR, folder.resolve("replicated-log.jar"));
        Path bin = Files.createDirectory(folder.resolve("bin"));
        Path tmp = Files.createDirectory(folder.resolve("tmp"));
        Files.writeString(
                bin.resolve("replicated-log"),
                Program.java(jar.toString(), "io.replicatedlog.cli.Main", "launcher")
                        .output());
        Files.writeString(bin.resolve("java"), """
                #!/bin/sh
                exec '%s/bin/java' -XX:TieredStopAtLevel=1 -Djava.io.tmpdir='%s' -Duser.home=/nonexistent "$@"
                """.formatted(System.getProperty("java.home"), tmp));
        environment.put("PATH", bin + ":/usr/bin:/bin");
        share();
    }

    private void protect() throws Exception {
        new KeyStores(folder.resolve("tls")).node("node", "ip:127.0.0.1");
        share();
        cook(new Recipe(ISSUE_TOKEN, ""));
        environment.put("REPLICATEDLOG_URL", url(0) + "," + url(1) + "," + url(2));
        environment.put("REPLICATEDLOG_CACERT", "tls/authority.pem");
        environment.put("REPLICATEDLOG_TOKEN_FILE", "token");
    }

    private void share() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxrwxrwx"));
            }
        }
    }

    private Process member(int number, Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "TLS", "on",
                "HTTP_PORT", "-1",
                "HTTPS_PORT", "" + (PORT + number),
                "TLS_KEY_STORE", "tls/node.p12",
                "TLS_TRUST_STORE", "tls/trust.p12",
                "TLS_KEY_STORE_PASSWORD", KeyStores.PASSWORD,
                "CLIENT_AUTHENTICATION", "jwt",
                "MP_JWT_VERIFY_AUDIENCES", "ALL_AUDIENCES",
                "MP_JWT_VERIFY_ISSUER", "me",
                "MP_JWT_VERIFY_PUBLICKEY_LOCATION", "public.pem"));
        settings.putAll(Map.of(
                "REPLICATEDLOG_NODES",
                url(0) + "," + url(1) + "," + url(2),
                "REPLICATEDLOG_ADVERTISED_URL",
                url(number),
                "REPLICATEDLOG_CLUSTER_SECRET",
                "the-secret-of-this-test",
                "REPLICATEDLOG_DATA_DIRECTORY",
                "data" + number));
        settings.putAll(more);
        return start(number, settings, "bin/replicated-log");
    }

    private Process start(int number, Map<String, String> settings, String... command) throws IOException {
        List<String> line = new ArrayList<>(IS_ROOT ? asNobody() : List.of("env"));
        line.addAll(List.of(command));
        ProcessBuilder builder = inFolder()
                .command(line)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(number + ".txt").toFile());
        builder.environment().putAll(Map.of("HTTP_HOST", "127.0.0.1"));
        builder.environment().putAll(settings);
        Process node = builder.start();
        nodes.add(node);
        return node;
    }

    private void awaitStart(int number, Process node) {
        await().atMost(PATIENCE).until(() -> isStarted(number) || !node.isAlive());
        assertThat(node.isAlive()).as(() -> output(number)).isTrue();
    }

    private boolean isStarted(int number) {
        return output(number).contains("CWWKF0011I");
    }

    private String output(int number) {
        try {
            return Files.readString(folder.resolve(number + ".txt"), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL only to the process that a supervisor knows. */
    private void kill(Process node) {
        List<ProcessHandle> server = node.descendants().toList();
        assertThat(server).isNotEmpty();
        servers.addAll(server);
        node.toHandle().destroyForcibly();
        await().atMost(PATIENCE).until(() -> server.stream().noneMatch(OnlyTheJarIT::runs));
    }

    /** A process that has ended, and that its new parent has not collected yet, has no command. */
    private static boolean runs(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    private void cook(Recipe recipe) throws Exception {
        ProcessBuilder bash = inFolder();
        bash.environment().put("SCRIPT", recipe.script());
        String user = IS_ROOT ? String.join(" ", asNobody()) : "";
        new Recipe(user + " bash -euo pipefail -c \"$SCRIPT\"", recipe.output()).cook(bash);
    }

    private static List<String> asNobody() {
        return List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--");
    }

    private ProcessBuilder inFolder() {
        ProcessBuilder builder = new ProcessBuilder().directory(folder.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    private static String url(int number) {
        return "https://127.0.0.1:" + (PORT + number);
    }
}
