package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imitates a newer Open Liberty that lacks the internals which the node uses, by misspelling their names in a copy of the jar. */
@Alone
class LibertyInternalsIT {

    private static final String SERVER = "wlp/usr/servers/replicated-log/";
    private static final String CLASSES = "WEB-INF/classes/io/replicatedlog/";

    @TempDir
    private Path folder;

    @Test
    void shouldStartStayCorrectAndLogOneLineForEach() throws IOException {
        try (LibertyNode node = LibertyCluster.node(
                "internals",
                "node",
                Map.of("WLP_JAR_EXTRACT_ROOT", folder.resolve("root").toString()))) {
            node.useJar(jarWithoutInternals());
            node.launch().awaitReady();
            await().until(node::leads);
            for (int i = 0; i < 40; i++) {
                assertThat(node.client().append("x".repeat(500_000), 1).offset())
                        .isEqualTo(i);
            }

            assertThat(statusOfLines(node, 20)).isEqualTo("200");
            assertThat(Files.readAllLines(folder.resolve("body"))).hasSize(20);
            assertThat(statusOfLines(node, 40)).isEqualTo("400");
            assertThat(folder.resolve("body")).content().contains("limited to 16 MiB");
            assertThat(node.client().messages().size())
                    .as("JSON has no such limit")
                    .isEqualTo(40);
            node.client()
                    .post(
                            "/api/v1/cluster/nodes",
                            "{\"url\":\"" + node.url().replace("127.0.0.1", "localhost")
                                    + "\"}"); // for a call between nodes
            await().until(() -> node.log().contains("Cannot close idle connections"));
            assertThat(node.log())
                    .containsOnlyOnce("Cannot close idle connections")
                    .containsOnlyOnce("Cannot add threads")
                    .containsOnlyOnce("cannot break connections")
                    .containsOnlyOnce("starts without its caches")
                    .doesNotContain("\tat ");

            try (RandomAccessFile segment =
                    new RandomAccessFile(node.lastSegment().toFile(), "rw")) {
                segment.seek(7_250_000);
                segment.write('y');
            }
            assertThat(statusOfLines(node, 20)).as("a read that fails halfway").startsWith("5");
        }
    }

    private String statusOfLines(LibertyNode node, int limit) {
        return new Program(
                        "curl",
                        "-sS",
                        "-HAccept:application/x-ndjson",
                        "-w%{http_code}",
                        "-o" + folder.resolve("body"),
                        node.url() + "/api/v1/entries?limit=" + limit)
                .output();
    }

    private Path jarWithoutInternals() throws IOException {
        Path copy = Files.copy(Path.of("target/replicated-log.jar"), folder.resolve("newer.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(copy);
                FileSystem war = FileSystems.newFileSystem(jar.getPath(SERVER + "apps/replicated-log.war"))) {
            misspell(war.getPath(CLASSES + "threads/ServerPool.class"), "libertyThreadPool");
            misspell(war.getPath(CLASSES + "peers/IdleConnections.class"), "httpEngine");
            misspell(war.getPath(CLASSES + "http/Transfer.class"), "getRequestSocket");
            misspell(jar.getPath("io/replicatedlog/cli/node/ServerCaches.class"), "framework");
            misspell(jar.getPath(SERVER + "launch.sh"), "zip.reaper");
        }
        return copy;
    }

    /** Keeps the length, so a class file stays valid. */
    private static void misspell(Path file, String name) throws IOException {
        String content = new String(Files.readAllBytes(file), ISO_8859_1);
        assertThat(content).contains(name);
        Files.write(file, content.replace(name, "X" + name.substring(1)).getBytes(ISO_8859_1));
    }
}
