package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands {@code train} and {@code launcher}. Each test has a copy of the jar and its caches, in another place than they were made. */
@Alone
class TrainedCachesIT {

    private static final String JAR = "replicated-log.jar";
    private static final String OF_NODES = "replicated-log.node.aot";
    private static final String OF_COMMANDS = "replicated-log.commands.aot";
    private static final String CHECKSUM = ".cksum";
    private static final String SECRET = "a-secret-of-the-operator";
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private static Path trained;

    @TempDir
    private Path folder;

    /** With the settings of a real node in its environment. */
    @BeforeAll
    static void train(@TempDir Path shared) throws IOException {
        trained = Files.createDirectory(shared.toRealPath().resolve("trained"));
        Path temporary = Files.createDirectory(shared.resolve("tmp"));
        Files.copy(Path.of("target", JAR), trained.resolve(JAR));

        String output = train(trained, temporary)
                .with("REPLICATEDLOG_DATA_DIRECTORY", shared + "/data")
                .with("JVM_ARGS", "-Dreplicatedlog.data-directory=" + shared + "/data")
                .with("REPLICATEDLOG_CLUSTER_SECRET", SECRET)
                .with("REPLICATEDLOG_TOKEN", SECRET)
                .with("REPLICATEDLOG_URL", "http://127.0.0.1:1")
                .output();

        assertThat(output.lines())
                .containsExactly("Made " + trained.resolve(OF_NODES), "Made " + trained.resolve(OF_COMMANDS));
        assertThat(shared.resolve("data")).doesNotExist();
        assertThat(temporary).isEmptyDirectory();
        assertThat(names(trained))
                .containsExactlyInAnyOrder(JAR, OF_NODES, OF_COMMANDS, OF_NODES + CHECKSUM, OF_COMMANDS + CHECKSUM);
    }

    @BeforeEach
    void copy() throws IOException {
        for (String name : names(trained)) {
            Files.copy(trained.resolve(name), folder.resolve(name), COPY_ATTRIBUTES);
        }
        Files.writeString(
                folder.resolve("launcher"),
                new Program("java", "-jar", JAR, "launcher").in(folder).output());
    }

    @Test
    void shouldStartNodesAndCommandsFromTheirCaches() throws IOException {
        try (LibertyNode node = start();
                Program follower =
                        launch("read", "--follow", "--url", node.url()).start()) {
            node.client().append("hello", 1);

            await().atMost(PATIENCE).until(() -> follower.printed().equals("hello\n"));
            assertThat(mappedFiles(follower.handle().pid())).contains(OF_COMMANDS);
            assertThat(mappedFiles(node.pid())).contains(OF_NODES);
        }
        for (String cache : List.of(OF_NODES, OF_COMMANDS)) {
            assertThat(Files.readString(folder.resolve(cache), ISO_8859_1).indexOf(SECRET))
                    .isNegative();
        }
    }

    @Test
    void shouldStartADevelopmentNodeFromItsCache() throws IOException {
        try (Program dev = launch("dev", "--port", "0").start()) {
            await().atMost(PATIENCE).until(() -> dev.printed().contains("http://127.0.0.1:"));

            assertThat(dev.handle().descendants())
                    .anySatisfy(
                            process -> assertThat(mappedFiles(process.pid())).contains(OF_NODES));
            dev.terminate();
            assertThat(dev.awaitStatus()).isZero();
        }
    }

    /** The objects are at the end of a cache, where Java would not survive damage. */
    @Test
    void shouldWorkWithoutDamagedCaches() throws IOException {
        for (String cache : List.of(OF_NODES, OF_COMMANDS)) {
            try (RandomAccessFile file =
                    new RandomAccessFile(folder.resolve(cache).toFile(), "rw")) {
                file.seek(file.length() - 100_000);
                file.writeBytes("damage");
            }
        }

        assertThat(logOfANodeWithoutItsCache()).contains("starts without its AOT cache");
    }

    /** Each cache is whole, but for another program. */
    @Test
    void shouldWorkWithoutCachesThatJavaRejects() throws IOException {
        for (String ending : List.of("", CHECKSUM)) {
            Files.copy(trained.resolve(OF_NODES + ending), folder.resolve(OF_COMMANDS + ending), REPLACE_EXISTING);
            Files.copy(trained.resolve(OF_COMMANDS + ending), folder.resolve(OF_NODES + ending), REPLACE_EXISTING);
        }

        assertThat(logOfANodeWithoutItsCache()).contains("[aot]");
    }

    private String logOfANodeWithoutItsCache() throws IOException {
        try (LibertyNode node = start()) {
            node.client().append("hello", 1);

            assertThat(launch("read", "--url", node.url()).output()).isEqualTo("hello\n");
            assertThat(mappedFiles(node.pid())).doesNotContain(OF_NODES);
            return node.log();
        }
    }

    @Test
    void shouldKeepTheLoggingThatTheUserAsksJavaFor() {
        launch("--version")
                .with("JDK_JAVA_OPTIONS", "-Xlog:gc:file=" + folder + "/gc.log")
                .output();

        assertThat(folder.resolve("gc.log")).content().contains("Using ");
    }

    /** Java itself would accept the node's cache, because the server's launcher is unchanged. */
    @Test
    void shouldWorkWithoutTheCachesOfAnEarlierJar() throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(folder.resolve(JAR))) {
            Files.writeString(jar.getPath("wlp/NOTICES"), "another release");
        }

        assertThat(logOfANodeWithoutItsCache()).contains("starts without its AOT cache");
    }

    @Test
    void shouldLeaveNothingBehindAfterASignal(@TempDir Path temporary) throws IOException {
        try (Program train = train(folder, temporary).start()) {
            List<ProcessHandle> nodes = await().atMost(PATIENCE)
                    .until(() -> train.handle().children().toList(), children -> children.size() == 2);

            train.terminate();

            assertThat(train.awaitStatus()).isEqualTo(143);
            assertThat(train.printed()).contains("Stopped by a signal").hasLineCount(1);
            assertThat(nodes).noneMatch(ProcessHandle::isAlive);
        }
        assertThat(temporary).isEmptyDirectory();
        assertThat(Files.mismatch(folder.resolve(OF_NODES), trained.resolve(OF_NODES)))
                .isNegative();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rwxr-xr-x", "rwxrwxrwx"})
    void shouldRefuseAtOnceToTrainForTheJarOfAnotherUser(String permissions) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can act as another user");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(permissions));

        String output = new Program("setpriv", "--reuid=65534", "sh", "launcher", "train")
                .in(folder)
                .output(1);

        assertThat(output).endsWith("run this with sudo\n").hasLineCount(1);
        assertThat(names(folder)).hasSize(6);
    }

    private static Program train(Path jarFolder, Path temporary) {
        return new Program("java", "-Djava.io.tmpdir=" + temporary, "-jar", JAR, "train").in(jarFolder);
    }

    private Program launch(String... arguments) {
        return new Program(Stream.concat(Stream.of("sh", folder + "/launcher"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    private LibertyNode start() {
        LibertyNode node = LibertyCluster.node(folder.getFileName().toString(), "node", LibertyCluster.NO_OPTIONS);
        node.useJar(folder.resolve(JAR));
        return node.launch().awaitReady();
    }

    private static String mappedFiles(long pid) throws IOException {
        return Files.readString(Path.of("/proc/" + pid + "/maps"));
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
