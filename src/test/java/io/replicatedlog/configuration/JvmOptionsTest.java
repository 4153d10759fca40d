package io.replicatedlog.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.peers.IdleConnections;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JVM options that every node starts with, and those that an operator adds with {@code JVM_ARGS}. */
@Tag("slow")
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

    @Test
    void shouldForgetAFailedLookUpAfterASecond() throws IOException {
        String output = launch(
                Map.of(),
                "--add-opens=java.base/sun.net=ALL-UNNAMED",
                "--class-path=src/target/test-classes",
                FailedLookUps.class.getName());

        assertThat(output).endsWith("seconds: 1");
    }

    /** ShippedStartIT covers the default, which is to use them. */
    @ParameterizedTest
    @CsvSource({
        "JVM_ARGS, -XX:+UseLargePages",
        "JVM_ARGS, -XX:+UseZGC",
        "_JAVA_OPTIONS, -XX:+UseLargePages",
        "JAVA_TOOL_OPTIONS, -XX:-UseTransparentHugePages",
        "JDK_JAVA_OPTIONS, -XX:-UseTransparentHugePages"
    })
    void shouldLeaveTransparentHugePagesOffIfTheyConflictWithAnOperatorsOption(String variable, String option)
            throws IOException {
        assertThat(launch(Map.of(variable, option), "-XX:+PrintFlagsFinal", "-version"))
                .containsPattern("bool UseTransparentHugePages +:?= false");
    }

    /** Runs Java with the {@code JVM_ARGS} of launch.sh, evaluated as the server's script does, and returns its output. */
    private static String launch(Map<String, String> environment, String... arguments) throws IOException {
        ProcessBuilder start = new ProcessBuilder(
                "sh",
                "-c",
                ". \"$SERVER_CONFIG_DIR/launch.sh\"; eval \"exec \\\"\\$0\\\" $JVM_ARGS \\\"\\$@\\\"\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        start.command().addAll(List.of(arguments));
        start.environment().putAll(environment);
        start.environment()
                .put("SERVER_CONFIG_DIR", OPTIONS.toAbsolutePath().getParent().toString());
        return new String(
                start.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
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
