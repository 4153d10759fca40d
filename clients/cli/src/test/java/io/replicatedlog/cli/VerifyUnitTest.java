package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the auditor's systemd unit. The metric 1 raises the critical alert, and a higher one a warning. */
@Timeout(60)
class VerifyUnitTest {

    private static final Path UNIT = Path.of("../../systemd/replicated-log-verify.service");

    private Sandbox box;

    @BeforeEach
    void seal(@TempDir Path folder) {
        box = new Sandbox(folder);
        box.seal();
    }

    @AfterEach
    void close() {
        box.close();
    }

    @Test
    void shouldReportADifferenceAndNotRepeatThatRun() throws Exception {
        assertThat(metric("exited", verify())).isZero();

        box.log.set(1, new FakeLog.Entry(1, "", "forged"));

        assertThat(metric("exited", verify())).isOne();
        assertThat(setting("RestartPreventExitStatus")).isEqualTo(Integer.toString(verify()));
    }

    @Test
    void shouldSealFirstAndTakeAnOverdueSealForNoDifference() throws Exception {
        box.log.fillTo(5, "written during the night");

        assertThat(metric("exited", verify())).isEqualTo(3);
        assertThat(List.of(setting("Wants"), setting("After")))
                .allMatch(units -> units.contains("replicated-log-seal.service"));
    }

    @Test
    void shouldTakeAMissingJarOrASignalForNoDifference() throws Exception {
        int status = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-jar",
                        box.folder.resolve("missing.jar").toString())
                .start()
                .waitFor();

        assertThat(metric("exited", status)).isEqualTo(3);
        assertThat(metric("killed", "TERM")).isEqualTo(3);
    }

    @Test
    void shouldAcceptTheErasureThatTheOperatorNames() throws Exception {
        sealAndErase();

        assertThat(metric("exited", verify("--streams audit-*"))).isOne();
        assertThat(verify("--streams audit-* --accept-erasure 3")).isZero();
    }

    @Test
    void shouldAcceptNoErasureByAgeUntilTheAuditorNamesOne() throws Exception {
        sealAndErase();

        assertThat(arguments(Map.of())).doesNotContain("--keep");
        assertThat(metric("exited", verify(Map.of()))).isOne();
        assertThat(verify(Map.of("KEEP", "0s"))).isZero();
    }

    private void sealAndErase() {
        box.log.fillTo(3, "m");
        box.log.set(2, new FakeLog.Entry(2, "audit-1", "a name"));
        box.succeed("audit seal @evidence --key @key");
        box.log.erase("'streams':'audit-1','before':3", 2);
        box.succeed("audit seal @evidence --key @key");
    }

    private int verify() throws IOException, InterruptedException {
        return verify("");
    }

    private int verify(String options) throws IOException, InterruptedException {
        return verify(Map.of("KEEP", "90d", "VERIFY_OPTIONS", options));
    }

    private int verify(Map<String, String> environmentFile) throws IOException, InterruptedException {
        return box.run(arguments(environmentFile).replace("evidence", "@evidence"), InputStream.nullInputStream())
                .status();
    }

    /** What the unit passes to the jar. */
    private static String arguments(Map<String, String> environmentFile) throws IOException, InterruptedException {
        String command = setting("ExecStart").replace("$$", "$").replaceFirst("/usr/bin/java .*\\.jar", "echo");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command);
        for (String preset : setting("Environment").split(" ")) {
            shell.environment().put(preset.split("=")[0], preset.split("=")[1]);
        }
        shell.environment().putAll(environmentFile);
        Process echo = shell.start();
        assertThat(echo.waitFor()).isZero();
        return echo.inputReader().readLine();
    }

    /** Runs the unit's last command with the variables that systemd gives it. */
    private int metric(String code, Object status) throws IOException, InterruptedException {
        String command = setting("ExecStopPost").substring(1).replace("$$", "$").replace("%%", "%");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command);
        shell.environment()
                .putAll(Map.of(
                        "EXIT_CODE",
                        code,
                        "EXIT_STATUS",
                        status.toString(),
                        "METRICS_DIRECTORY",
                        box.folder.toString()));
        assertThat(shell.start().waitFor()).isZero();
        String line =
                Files.readAllLines(box.folder.resolve("replicated-log.prom")).get(0);
        return Integer.parseInt(line.replace("replicatedlog_evidence_status ", ""));
    }

    private static String setting(String name) throws IOException {
        return Files.readString(UNIT)
                .replace("\\\n", " ")
                .lines()
                .filter(line -> line.startsWith(name + "="))
                .findFirst()
                .orElseThrow()
                .substring(name.length() + 1);
    }
}
