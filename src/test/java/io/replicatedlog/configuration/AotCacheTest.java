package io.replicatedlog.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which file {@code launch.sh} gives Java as its cache. {@code TrainedCachesIT} uses real ones. */
class AotCacheTest {

    private static final Path CONFIG = Path.of("src/main/liberty/config").toAbsolutePath();

    private final Map<String, String> environment = new HashMap<>();

    private Path folder;
    private Path jar;
    private Path cache;

    @BeforeEach
    void prepare(@TempDir Path temporary) throws IOException {
        folder = Files.createDirectory(temporary.toRealPath().resolve("it's $a folder"));
        jar = Files.createFile(folder.resolve("log.jar"));
        cache = Files.createFile(folder.resolve("log.node.aot"));
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rw-r--r--"));
        Files.writeString(Path.of(cache + ".cksum"), "4294967295 0 4294967295 0\n"); // of two empty files
        environment.put("NODE_JAR", jar.toString());
    }

    @Test
    void shouldUseTheCacheBesideTheJar() throws IOException {
        environment.put(
                "NODE_JAR",
                Files.createSymbolicLink(folder.resolve("current.jar"), jar).toString());

        assertThat(options())
                .contains("-XX:AOTCache=" + cache, "-XX:-AOTReplayTraining")
                .anyMatch(option -> option.contains("compiler.commands"));
        assertThat(Files.readSymbolicLink(folder.resolve("node/wlp"))).isEqualTo(CONFIG);
    }

    @Test
    void shouldStartWithoutAMissingCache() throws IOException {
        Files.delete(cache);

        assertHasNoCache();
    }

    @Test
    void shouldStartWithoutACacheThatHasChanged() throws IOException {
        Files.writeString(cache, "damage");

        assertHasNoCache();
    }

    @Test
    void shouldStartWithoutTheCacheOfAnEarlierJar() throws IOException {
        Files.writeString(jar, "another release");

        assertHasNoCache();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-rw-r--", "rw-r--rw-"})
    void shouldNotTrustACacheThatOthersCanWrite(String permissions) throws IOException {
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString(permissions));

        assertHasNoCache();
    }

    @Test
    void shouldNotTrustALink() throws IOException {
        Files.createSymbolicLink(cache, Files.move(cache, folder.resolve("elsewhere")));

        assertHasNoCache();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "1234, 0, true", "1234, 1234, true", "0, 1234, false", "1234, 1235, false"})
    void shouldTrustOnlyRootAndTheOwnerOfTheJar(int ofJar, int ofCache, boolean isTrusted) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can give files away");
        Files.setAttribute(jar, "unix:uid", ofJar);
        Files.setAttribute(cache, "unix:uid", ofCache);

        assertThat(options().contains("-XX:AOTCache=" + cache)).isEqualTo(isTrusted);
    }

    @ParameterizedTest
    @CsvSource({
        "JVM_ARGS, -Xshare:off",
        "JVM_ARGS, -XX:AOTMode=off",
        "JAVA_TOOL_OPTIONS, -XX:SharedArchiveFile=own.jsa",
        "JDK_JAVA_OPTIONS, -XX:ArchiveClassesAtExit=own.jsa",
        "_JAVA_OPTIONS, -XX:DumpLoadedClassList=classes",
        "JDK_JAVA_OPTIONS, @options",
        "JVM_ARGS, -XX:VMOptionsFile=options",
        "SERVER_WORKING_DIR, /elsewhere"
    })
    void shouldGiveWayToAnOperatorsSetting(String variable, String value) throws IOException {
        environment.put(variable, value);

        assertHasNoCache();
    }

    @Test
    void shouldStartWithoutItsCacheIfItCannotLinkTheInstallation() throws IOException {
        Files.createDirectories(folder.resolve("node/wlp"));

        assertHasNoCache();
    }

    private void assertHasNoCache() throws IOException {
        assertThat(options())
                .noneMatch(option -> option.contains("AOTCache"))
                .anyMatch(option -> option.contains("compiler.commands"));
    }

    /** Evaluates {@code JVM_ARGS} as the server's script does. */
    private List<String> options() throws IOException {
        ProcessBuilder start =
                new ProcessBuilder("sh", "-c", ". \"$SERVER_CONFIG_DIR/launch.sh\"; eval \"printf '%s\\n' $JVM_ARGS\"");
        start.environment().putAll(environment);
        start.environment()
                .putAll(Map.of(
                        "SERVER_CONFIG_DIR", CONFIG.toString(),
                        "WLP_INSTALL_DIR", CONFIG.toString(),
                        "WLP_OUTPUT_DIR", folder.toString(),
                        "SERVER_NAME", "node",
                        "JAVA_HOME", System.getProperty("java.home")));
        return new String(start.start().getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
    }
}
