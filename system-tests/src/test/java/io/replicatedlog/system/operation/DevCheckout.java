package io.replicatedlog.system.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.ProcessFamily;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Dev mode in a copy of the sources that was never built. As on macOS, {@code java} is a wrapper and {@code JAVA_HOME} is unset. */
final class DevCheckout implements AutoCloseable {

    static final String READY = "Liberty is running in dev mode";
    static final String RELOADED = "CWWKZ0003I";
    static final Duration LIMIT = Duration.ofMinutes(10);

    private final Path checkout;
    private final Path console;
    private final ProcessFamily processes;

    /** The length of the output before the last action. */
    private int mark;

    DevCheckout(Path folder, Map<String, String> environment, String... command) throws IOException {
        checkout = folder.resolve("checkout");
        console = Path.of("target/dev-mode-" + folder.getFileName() + ".log").toAbsolutePath();
        new Program("bash", "-ec", """
        mkdir "$0/checkout" "$0/bin"
        tar -c --exclude=target --exclude=node_modules . | tar -x -C "$0/checkout"
        printf '#!/bin/sh\\nexec "%s/bin/java" "$@"\\n' "$1" >"$0/bin/java"
        chmod +x "$0/bin/java"
        """, folder.toString(), System.getProperty("java.home")).output();
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .redirectOutput(console.toFile());
        builder.environment().keySet().removeIf(name -> name.equals("JAVA_HOME") || name.startsWith("MAVEN_"));
        builder.environment().put("PATH", folder.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().remove("HTTP_HOST");
        builder.environment().putAll(environment);
        processes = ProcessFamily.start(builder);
    }

    /** What dev mode has printed since the last action. */
    String output() throws IOException {
        return new String(Files.readAllBytes(console), UTF_8).substring(mark);
    }

    List<String> errors() throws IOException {
        return output().lines()
                .filter(line -> line.matches(
                        ".*(\\[ERROR|: error: |had errors|\\[WARNING] .*[Ii]nclude|] [0-9a-f]{8} \\S+ +E ).*"))
                .toList();
    }

    /** Waits for a text. An error ends the wait, unless it is what the caller waits for. */
    void awaitOutput(String text) {
        await(text).atMost(LIMIT).until(() -> {
            boolean isAlive = processes.first().isAlive();
            if (!text.contains("errors")) {
                assertThat(errors()).as("errors in %s", console).isEmpty();
            }
            boolean isPrinted = output().contains(text);
            assertThat(isPrinted || isAlive)
                    .as("dev mode runs; see %s", console)
                    .isTrue();
            return isPrinted;
        });
    }

    void save(String file, String before, String after) throws IOException {
        String source = Files.readString(checkout.resolve(file));
        assertThat(source).contains(before);
        mark += output().length();
        Files.writeString(checkout.resolve(file), source.replace(before, after));
    }

    void type(String line) throws IOException {
        mark += output().length();
        processes.first().getOutputStream().write((line + "\n").getBytes(UTF_8));
        processes.first().getOutputStream().flush();
    }

    void quit() throws IOException, InterruptedException {
        type("q");
        awaitOutput("BUILD SUCCESS");
        assertThat(processes.first().waitFor(2, TimeUnit.MINUTES)).isTrue();
        assertThat(processes.first().exitValue()).isZero();
    }

    @Override
    public void close() {
        processes.kill();
    }
}
