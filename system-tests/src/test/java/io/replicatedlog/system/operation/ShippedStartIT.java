package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options and the caches with which the jar starts a node. {@code ShippedBenchmark} measures what they gain. */
@Gate
class ShippedStartIT {

    @TempDir
    private Path root;

    private LibertyNode node;

    @BeforeEach
    void prepare() {
        node = LibertyCluster.node("shipped-start", "node", LibertyCluster.NO_OPTIONS);
        node.configure(Map.of("WLP_JAR_EXTRACT_ROOT", root.toString(), "WLP_OUTPUT_DIR", ""));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void shouldStartWithCachesAtFirstAndAfterAKillWithOtherSettings() throws IOException {
        assertStarts(0, true);
        assertThat(jcmd("VM.command_line")).contains("-XX:FreqInlineSize=120").doesNotContain("-javaagent");
        assertThat(jcmd("VM.flags").contains("-XX:+UseTransparentHugePages")).isEqualTo(systemHasHugePages());
        assertThat(node.log()).doesNotContain("CompileCommand", "has no effect");
        await().untilAsserted(() -> assertThat(node.log()).contains("Node is ready: primary, members [" + node.url()));
        assertThat(node.log()).as("Liberty's notices").doesNotContainPattern("\\b(?!CWWKF0011I)[A-Z]{4,5}\\d{4}[AI]:");
        assertThat(Files.readString(Path.of("/proc/" + node.pid() + "/environ")))
                .contains("UPDATE_TRIGGER=disabled", "-Xdump:heap:none");
        assertThat(node.client().get("/metrics").body())
                .containsPattern("threadpool_size\\{mp_scope=\"vendor\",pool=\"Default_Executor\",} [1-9]")
                .containsPattern("threadpool_activeThreads\\{mp_scope=\"vendor\",pool=\"Default_Executor\",} [1-9]");

        node.kill();
        node.configure(Map.of(
                "JVM_ARGS",
                LibertyNode.QUICK_COMPILER
                        + " -XX:FreqInlineSize=99 -XX:MaxHeapFreeRatio=20 -XX:-UseTransparentHugePages",
                "LOG_LEVEL",
                "",
                "ACCESS_LOG",
                "true"));

        assertStarts(1, true);
        assertThat(jcmd("VM.flags")).contains("-XX:FreqInlineSize=99").doesNotContain("-XX:+UseTransparentHugePages");
        assertThat(node.log()).as("an empty variable means the default").doesNotContain("CWWKG");
        await().until(() -> hasContent("access.log"));
    }

    private static boolean systemHasHugePages() throws IOException {
        Path size = Path.of("/sys/kernel/mm/transparent_hugepage/hpage_pmd_size");
        return Files.exists(size)
                && "2097152".equals(Files.readString(size).strip())
                && !Files.readString(size.resolveSibling("enabled")).contains("[never]");
    }

    @Test
    void shouldStartWithDamagedCachesAndGiveItsHeapBackWhenIdle() throws IOException {
        Path damaged = Files.copy(Path.of("target/replicated-log.jar"), root.resolve("damaged.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(damaged)) {
            byte[] caches = Files.readAllBytes(jar.getPath("wlp/caches.zip"));
            for (int i = 0; i < 1_000; i++) {
                caches[caches.length / 2 + i]++;
            }
            Files.write(jar.getPath("wlp/caches.zip"), caches);
        }
        node.useJar(damaged);
        node.configure(Map.of("JVM_ARGS", LibertyNode.QUICK_COMPILER + " -XX:InitialHeapSize=400m"));

        assertStarts(0, false);
        assertThat(node.log()).contains("starts without its caches");
        assertGivesItsHeapBackAndThenStopsCollecting();
    }

    private void assertGivesItsHeapBackAndThenStopsCollecting() {
        for (String interval : new String[] {"10000 ", "0 "}) {
            await().atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofSeconds(5))
                    .until(() -> jcmd("VM.flags"), flags -> flags.contains("-XX:G1PeriodicGCInterval=" + interval));
        }
        assertThat(jcmd("GC.heap_info")).as("below 200 MB").containsPattern("(total|committed) 1?\\d{5}K, used");
    }

    /** The server writes this file only when it stops, and deletes caches that it does not accept. */
    private void assertStarts(int entries, boolean hasCaches) throws IOException {
        node.launch().awaitReady();
        assertThat(node.client().append("after a start", 1).offset()).isEqualTo(entries);
        assertThat(hasContent("componentMetadataStore")).isEqualTo(hasCaches);
    }

    private boolean hasContent(String name) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.anyMatch(file -> file.endsWith(name) && file.toFile().length() > 0);
        }
    }

    private String jcmd(String command) {
        return new Program(System.getProperty("java.home") + "/bin/jcmd", Long.toString(node.pid()), command).output();
    }
}
