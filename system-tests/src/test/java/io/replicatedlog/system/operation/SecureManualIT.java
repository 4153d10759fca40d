package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the start of {@code docs/operate/security.md} with the jar, and then the other pages that need TLS and tokens. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
class SecureManualIT {

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        Program.installJar(folder);
    }

    @AfterEach
    void kill() throws IOException {
        Path pids = folder.resolve("pids");
        if (Files.exists(pids)) {
            Recipe.kill(pids);
        }
    }

    @Test
    void shouldKeepServicesApart() throws Exception {
        List<Recipe> manual = Recipe.of(Path.of("docs/operate/security.md"));
        assertThat(manual).hasSize(5);
        String exports = manual.get(0)
                .script()
                .lines()
                .filter(line -> line.startsWith("export "))
                .collect(Collectors.joining("\n", "", "\n"));

        for (Recipe recipe : manual) {
            cook(onOwnPorts(exports + recipe.script()), onOwnPorts(recipe.output()));
        }

        List<Recipe> access = Recipe.of(Path.of("docs/operate/access-control.md"));
        assertThat(access).hasSize(2);
        for (Recipe recipe : access) {
            cook(onOwnPorts(exports + recipe.script()), recipe.output());
        }
        goToProduction(onOwnPorts(exports));
        runSecondLog(onOwnPorts(exports));

        cook(
                "ls prod/*/data/identity | wc -l; grep -h CWWKO0219I: .replicated-log/*/*/logs/trace.log | grep -vc ssl || :",
                "3\n0");
        cook("grep -hE 'ERROR|CWPKI....[EW]:' localhost-*.log || :", "");
    }

    /** The machines of that page do not exist, so its commands use the running nodes after the first step. */
    private void goToProduction(String exports) throws Exception {
        List<Recipe> page = Recipe.of(Path.of("docs/operate/production.md"));
        assertThat(page).hasSize(4);
        cook("mkdir other; cd other\n" + page.get(0).script(), page.get(0).output());
        for (Recipe recipe : page.subList(1, page.size())) {
            cook(exports + "export REPLICATEDLOG_TOKEN_FILE=admin.token\n" + recipe.script(), recipe.output());
        }
    }

    /** As the template unit does: the directory of a running node, with other variables. */
    private void runSecondLog(String exports) throws Exception {
        cook(exports + """
                bulk=https://localhost:18864
                HTTPS_PORT=18864 REPLICATEDLOG_NODES=$bulk REPLICATEDLOG_ADVERTISED_URL=$bulk \\
                  REPLICATEDLOG_DATA_DIRECTORY=$PWD/bulk replicated-log --config prod/localhost-18861 >bulk.log 2>&1 &
                echo $! >>pids
                until curl --cacert prod/ca.pem -fso /dev/null $bulk/api/v1/ready; do sleep 1; done
                echo bulky | replicated-log append order-17 --url $bulk --token-file orders.token
                replicated-log read order-17 --url $bulk --token-file orders.token
                replicated-log read order-17 --token-file orders.token
                """, "bulky\nplaced\npaid");
    }

    @Test
    void shouldNotRunAnOpenNodeForAWrongDirectory() throws Exception {
        cook("replicated-log --config bin || echo $?", "Node stops, …bin/node.env does not exist…\n78");
    }

    @Test
    void shouldTakeAWrongOptionOfJavaForAWrongSetting() throws Exception {
        cook("JVM_ARGS=-Xmx1gb replicated-log || echo $?", "…\nNode stops, …Java refuses JVM_ARGS…-Xmx1gb…\n78");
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
                        "PATH", folder.resolve("bin") + ":/usr/bin:/bin", "HTTP_HOST", "127.0.0.1", "SCRIPT", script));
        new Recipe("timeout 180 bash -euo pipefail -c \"$SCRIPT\" || { tail -n 30 ./*.log; exit 1; }", output)
                .cook(bash);
    }
}
