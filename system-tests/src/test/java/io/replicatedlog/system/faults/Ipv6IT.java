package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes from the files of {@code init}, with TLS and tokens, that have only a literal IPv6 address. */
@Alone
class Ipv6IT {

    @TempDir
    private Path folder;

    private final List<Program> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        Closing.all(nodes);
    }

    @Test
    void shouldForwardReplicateAndFailOver() throws IOException {
        List<String> urls = Stream.generate(() -> "https://[::1]:" + LibertyCluster.freePort())
                .limit(3)
                .toList();
        command("init", "prod", "--nodes", String.join(",", urls))
                .output()
                .lines()
                .filter(line -> line.contains("--config "))
                .forEach(line -> start(line.split("--config ")[1]));
        Files.writeString(
                folder.resolve("token"),
                command("token", "admin", "--from", "prod", "--admin", "--valid", "1h")
                        .output()
                        .lines()
                        .filter(line -> line.startsWith("eyJ"))
                        .findFirst()
                        .orElseThrow());
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> call(urls.get(0), "status").output());

        append(urls.get(1), "before");
        nodes.remove(0).close();
        append(urls.get(1), "after");

        assertThat(call(urls.get(2), "read", "order-17").output().lines()).containsExactly("before", "after");
    }

    private void start(String directory) {
        String own = folder.resolve("node" + nodes.size()).toString();
        nodes.add(command("--config", directory)
                .with("HTTP_HOST", "::1")
                .with("JVM_ARGS", "-XX:TieredStopAtLevel=1")
                .with("WLP_JAR_EXTRACT_ROOT", own)
                .with("REPLICATEDLOG_DATA_DIRECTORY", own + "-data")
                .start());
    }

    private void append(String url, String message) {
        List<String> line = new ArrayList<>(List.of("sh", "-c", "echo \"$0\" | \"$@\"", message));
        line.addAll(call(url, "append", "order-17").command());
        new Program(line.toArray(String[]::new)).in(folder).output();
    }

    private Program call(String url, String... arguments) {
        Stream<String> options = Stream.of("--url", url, "--cacert", "prod/ca.pem", "--token-file", "token");
        return command(Stream.concat(Stream.of(arguments), options).toArray(String[]::new));
    }

    private Program command(String... arguments) {
        return Program.jar(arguments).in(folder);
    }
}
