package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.SideBySide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the start of {@code docs/security.md} with the jar: from {@code init} to a revoked token and a renewed certificate. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@SideBySide
class SecureManualIT {

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        Path launcher = Files.createDirectory(folder.resolve("bin")).resolve("replicated-log");
        Files.writeString(launcher, """
                #!/bin/sh
                exec '%s/bin/java' -XX:TieredStopAtLevel=1 -Duser.home='%s' -jar '%s' "$@"
                """.formatted(
                        System.getProperty("java.home"),
                        folder,
                        Path.of("target/replicated-log.jar").toAbsolutePath()));
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
    }

    @AfterEach
    void kill() throws IOException {
        Path pids = folder.resolve("pids");
        if (Files.exists(pids)) {
            List<ProcessHandle> all = Files.readAllLines(pids).stream()
                    .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                    .flatMap(node -> Stream.concat(Stream.of(node), node.descendants()))
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            all.stream().allMatch(one -> one.info().command().isEmpty()));
        }
    }

    @Test
    void shouldKeepServicesApart() throws Exception {
        List<Recipe> manual = Recipe.of(Path.of("docs/security.md"));
        assertThat(manual).hasSize(6);
        String exports = manual.get(0)
                .script()
                .lines()
                .filter(line -> line.startsWith("export "))
                .collect(Collectors.joining("\n", "", "\n"));

        for (Recipe recipe : manual) {
            cook(onOwnPorts(exports + recipe.script()), onOwnPorts(recipe.output()));
        }

        cook(
                "ls prod/*/data/identity | wc -l; grep -h CWWKO0219I .replicated-log/*/*/logs/messages.log | grep -vc ssl || :",
                "3\n0");
        cook("grep -hE 'ERROR|CWPKI....[EW]' localhost-*.log | grep -v CWWKO0801E || :", "");
    }

    @Test
    void shouldNotRunAnOpenNodeForAWrongDirectory() throws Exception {
        cook("replicated-log --config bin || echo $?", "Node stops, …bin/node.env does not exist…\n78");
    }

    @Test
    void shouldGiveTheDirectoryToTheNodeOfSystemdIfItExists() throws Exception {
        String start = Files.readAllLines(Path.of("systemd/replicated-log.service")).stream()
                .filter(line -> line.startsWith("ExecStart="))
                .findFirst()
                .orElseThrow()
                .replace("ExecStart=", "")
                .replace("$$", "$")
                .replace("/usr/bin/java", "echo")
                .replace("/etc/", "");

        cook(start, "-jar /opt/replicated-log.jar");
        cook("mkdir replicated-log.d; " + start, "-jar /opt/replicated-log.jar --config replicated-log.d");
    }

    private static String onOwnPorts(String text) {
        return text.replace("944", "1886");
    }

    private void cook(String script, String output) throws Exception {
        ProcessBuilder bash = new ProcessBuilder().directory(folder.toFile());
        bash.environment().clear();
        bash.environment()
                .putAll(Map.of(
                        "PATH",
                        folder.resolve("bin") + ":/usr/bin:/bin",
                        "HTTP_HOST",
                        "127.0.0.1",
                        "REPLICATEDLOG_WARM_UP",
                        "off",
                        "SCRIPT",
                        script));
        new Recipe("timeout 180 bash -euo pipefail -c \"$SCRIPT\" || { tail -n 30 ./*.log; exit 1; }", output)
                .cook(bash);
    }
}
