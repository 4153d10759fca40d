package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LogClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code java -jar replicated-log.jar}, outside of the checkout. */
class RunnableJarIT {

    private static final int PORT = 18_790;

    @TempDir
    private Path home;

    /** The server runs from files that are deleted when the node stops. Its data must survive, by default and at a relative path. */
    @Test
    void shouldKeepItsDataInTheHomeDirectoryOrWhereTheCommandWasGiven() throws Exception {
        LogClient client = new LogClient("http://localhost:" + PORT);
        List<Map<String, String>> runs = List.of(Map.of("REPLICATEDLOG_DATA_DIRECTORY", "replicated-log"), Map.of());
        for (int run = 0; run < runs.size(); run++) {
            Process node = start(runs.get(run));
            try {
                await().atMost(Duration.ofMinutes(2))
                        .failFast(() -> !node.isAlive())
                        .until(client::isReady);
                assertThat(client.append("message", 1).status()).isEqualTo(200);
                assertThat(client.get("/metrics").body()).contains("threadpool_size");
            } finally {
                stop(node);
            }
            assertThat(Files.readString(home.resolve("output.txt")))
                    .contains("Log in " + home.resolve("replicated-log") + ": " + run + " entries");
        }
    }

    @Test
    void shouldExitWithTheReasonIfItsPortIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(PORT, 1, InetAddress.getLoopbackAddress())) {
            Process node = start(Map.of());
            try {
                assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();
            } finally {
                stop(node);
            }

            // Open Liberty's launcher adds that line when it ends, unless JAVA_HOME is set.
            assertThat(Files.readAllLines(home.resolve("output.txt")))
                    .filteredOn(line -> !line.startsWith("Setting the JAVA_HOME environment variable"))
                    .last()
                    .asString()
                    .contains("HTTP_PORT is \"" + taken.getLocalPort(), "already in use");
            assertThat(node.exitValue()).isEqualTo(78);
        }
    }

    /** Signals only the process that the user has started. */
    private static void stop(Process node) throws Exception {
        List<ProcessHandle> server = node.descendants().toList();
        try {
            node.toHandle().destroy();
            node.waitFor();
            await().atMost(Duration.ofMinutes(1)).until(() -> server.stream().noneMatch(ProcessHandle::isAlive));
        } finally {
            server.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private Process start(Map<String, String> settings) throws IOException {
        Path jar = Path.of("target/replicated-log.jar").toAbsolutePath();
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Duser.home=" + home,
                        "-jar",
                        jar.toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("output.txt").toFile());
        builder.environment().put("HTTP_PORT", Integer.toString(PORT));
        builder.environment().put("JVM_ARGS", "-XX:TieredStopAtLevel=1 -Duser.home=" + home);
        builder.environment().putAll(Map.of("HOME", home.toString(), "HTTP_HOST", "127.0.0.1"));
        builder.environment().putAll(settings);
        return builder.start();
    }
}
