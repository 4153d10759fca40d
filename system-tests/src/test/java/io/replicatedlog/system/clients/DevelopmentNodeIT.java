package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code replicated-log dev}. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Alone
class DevelopmentNodeIT {

    private static final String JAR =
            Path.of("target/replicated-log.jar").toAbsolutePath().toString();
    private static final String JAVA = System.getProperty("java.home") + "/bin/java";

    @TempDir
    private Path folder;

    @Test
    void shouldRunTwiceAtOnceAndLeaveNothingAfterASignalOrAKill() throws IOException {
        Process first = dev();
        Process second = dev();
        try {
            String url = first.inputReader().readLine();
            String other = second.inputReader().readLine();
            assertThat(List.of(url, other))
                    .doesNotHaveDuplicates()
                    .allMatch(one -> one.matches("http://127.0.0.1:[0-9]+"));
            new Program("sh", "-c", "seq 2500 | \"$0\" -jar \"$1\" append a --url \"$2\"", JAVA, JAR, url).output();
            assertThat(Program.jar("read", "a", "--last", "2", "--url", url).output())
                    .isEqualTo("2499\n2500\n");
            assertThat(Program.jar("read", "--last", "9999", "--url", url).output())
                    .hasLineCount(2_500);
            assertThat(Program.jar("dev", "--port", url.replaceFirst(".*:", "")).output(1))
                    .contains("--port 0");
            List<ProcessHandle> servers = second.descendants().toList();

            first.toHandle().destroy();
            second.toHandle().destroyForcibly();

            assertThat(first.inputReader().readLine()).isNull();
            assertThat(first.onExit().join().exitValue()).isZero();
            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                assertThat(folder).isEmptyDirectory();
                assertThat(servers)
                        .noneMatch(process -> process.info().command().isPresent());
            });
        } finally {
            first.destroyForcibly();
            second.destroyForcibly();
        }
    }

    /** With the settings of a real node in its environment. */
    private Process dev() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        JAVA, "-Djava.io.tmpdir=" + folder, "-Duser.home=" + folder, "-jar", JAR, "dev", "--port", "0")
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("REPLICATEDLOG_DATA_DIRECTORY", folder + "/data");
        builder.environment().put("REPLICATEDLOG_NODES", "https://localhost:1,https://localhost:2");
        builder.environment().put("TLS", "on");
        return builder.start();
    }
}
