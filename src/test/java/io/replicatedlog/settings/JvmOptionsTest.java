package io.replicatedlog.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.protocol.IdleConnections;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JVM options that every node starts with, and those that an operator adds with {@code JVM_ARGS}. */
class JvmOptionsTest {

    private static final Path OPTIONS = Path.of("src/main/liberty/config/jvm.options");

    /** The JVM would choose the serial collector with one processor, as in a small container. */
    @ParameterizedTest
    @CsvSource({
        "-XX:ActiveProcessorCount=1, UseG1GC",
        "-XX:+UseParallelGC, UseParallelGC",
        "-XX:+DebugNonSafepoints, UseG1GC",
        "-XX:+OptionThatThisJvmLacks, UseG1GC"
    })
    void shouldSelectTheCollector(String added, String collector) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        Files.readAllLines(OPTIONS).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .forEach(command::add);
        command.addAll(List.of("-XX:ActiveProcessorCount=1", added, "-XX:+PrintFlagsFinal", "-version"));

        Process java = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(java.getInputStream().readAllBytes(), UTF_8))
                .containsPattern("bool " + collector + " +:?= true");
    }

    @Test
    void shouldKeepIdleConnectionsForForwardingAsLongAsTheOthers() throws IOException {
        assertThat(Files.readAllLines(OPTIONS))
                .contains("-Djdk.httpclient.keepalive.timeout=" + IdleConnections.MAX_IDLE_MS / 1_000);
    }

    /** Evaluates {@code JVM_ARGS} as the server's script does. */
    @Test
    void shouldForgetAFailedLookUpAfterASecond() throws IOException {
        ProcessBuilder start = new ProcessBuilder(
                "sh",
                "-c",
                ". \"$SERVER_CONFIG_DIR/launch.sh\"; eval \"exec \\\"\\$0\\\" $JVM_ARGS \\\"\\$@\\\"\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/sun.net=ALL-UNNAMED",
                "--class-path=src/target/test-classes",
                FailedLookUps.class.getName());
        start.environment()
                .put("SERVER_CONFIG_DIR", OPTIONS.toAbsolutePath().getParent().toString());

        assertThat(start.redirectErrorStream(true).start().getInputStream())
                .asString(UTF_8)
                .endsWith("seconds: 1");
    }

    /** The application rejects a value that reaches it unchanged. */
    @ParameterizedTest
    @CsvSource({"50, 50", "1280000, 64", "1280001, 1280001", "many, many"})
    void shouldCapOnlyAValidConnectionLimit(String configured, String effective) throws IOException {
        ProcessBuilder start = new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -n 256; . \"$0\"; printf %s \"$HTTP_MAX_CONNECTIONS\"",
                OPTIONS.resolveSibling("launch.sh").toString());
        start.environment().put("HTTP_MAX_CONNECTIONS", configured);

        assertThat(start.start().getInputStream()).asString(UTF_8).isEqualTo(effective);
    }

    /** Prints how long the JVM remembers them. */
    static final class FailedLookUps {
        private FailedLookUps() {}

        public static void main(String[] arguments) throws ReflectiveOperationException {
            System.out.print("seconds: "
                    + Class.forName("sun.net.InetAddressCachePolicy")
                            .getMethod("getNegative")
                            .invoke(null));
        }
    }
}
