package io.replicatedlog.system.alerts;

import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * Runs the commands of the shipped unit {@code replicated-log-verify} without systemd. {@code ./lab systemd} runs the unit itself.
 *
 * @param directory has the evidence, and gets the metrics
 */
record VerifyUnit(Path directory) {

    /** @param connect gives the command the variables that reach the log */
    void run(UnaryOperator<Program> connect) throws IOException {
        int status;
        try (Program verify = connect.apply(command("ExecStart")).start()) {
            status = verify.awaitStatus();
        }
        command("ExecStopPost")
                .with("EXIT_CODE", "exited")
                .with("EXIT_STATUS", Integer.toString(status))
                .output();
    }

    /** The file that the node exporter would serve. */
    String metrics() {
        try {
            return Files.readString(directory.resolve("replicated-log.prom"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Program command(String directive) throws IOException {
        String script = Files.readString(Path.of("systemd", "replicated-log-verify.service"))
                .replace("\\\n", " ")
                .lines()
                .filter(line -> line.startsWith(directive + "="))
                .findFirst()
                .orElseThrow()
                .replaceFirst("\\w+=\\+?", "")
                .replace("$$", "$")
                .replace("%%", "%")
                .replace("/usr/bin/java", System.getProperty("java.home") + "/bin/java")
                .replace("/opt/", Path.of("target").toAbsolutePath() + "/");
        return new Program("sh", "-c", script)
                .in(directory)
                .with("KEEP", "90d")
                .with("METRICS_DIRECTORY", directory.toString());
    }
}
