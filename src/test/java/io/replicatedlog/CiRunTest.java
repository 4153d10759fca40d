package io.replicatedlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What {@code .ci/run} does after a failure. All programs that it calls are stubs. */
@EnabledOnOs(OS.LINUX)
class CiRunTest {

    /** Notes its call, and fails if that matches the pattern in {@code FAILS}. */
    private static final String STUB = """
            #!/bin/sh
            call="${0##*/} $*"
            echo "$call" >>"$CALLS"
            status=0
            ! echo "$call" | grep -qE "$FAILS" || status=1
            case $status$call in
              0mvn*) echo '[INFO] BUILD SUCCESS' ;;
              1mvn*)
                echo '[ERROR] a.SomeTest.shouldWork -- Time elapsed: 0.1 s <<< FAILURE!'
                echo '[INFO] BUILD FAILURE'
                case $call in *--fail-never*) status=0 ;; esac
                ;;
              0git*) echo 1234567 ;;
            esac
            exit $status
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void makeACheckout() throws IOException {
        for (String name :
                ".ci/install .ci/lint .ci/clients .ci/containers scripts/release lab bin/mvn bin/npm bin/promtool bin/git"
                        .split(" ")) {
            program(name, STUB);
        }
        program(
                "bin/nice",
                "#!/bin/sh\n[ $# = 0 ] || { shift 2; exec \"$@\"; }\n"); // a busy machine would starve a stage
        program(".ci/run", Files.readString(Path.of(".ci/run")));
    }

    private void program(String name, String text) throws IOException {
        Path file = folder.resolve("checkout").resolve(name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void shouldRunAllStagesAndListAllFailuresAtTheEndOfAFullRun() throws IOException {
        String output = run("^lint|-Plint|^clients test|^release", "--full").output(1);

        assertThat(output.substring(output.indexOf("ci: these have failed")).lines())
                .map(String::strip)
                .contains(".ci/lint", "stage lint", "stage release", "test a.SomeTest.shouldWork", "stage units")
                .contains(".ci/clients test", "stage nodes")
                .doesNotContain(".ci/clients lint", "stage containers");
        assertThat(output).contains("failed    units", "failed    nodes", " s  containers");
        assertThat(String.join("\n", calls())).contains("promtool", "-Dintegration.forks=2", "-Dtest=MutantTest");
        assertThat(calls()).contains("containers ");
    }

    @Test
    void shouldFailIfOnlyATestOfAFullRunFails() {
        assertThat(run("^mvn.* verify", "--full", "nodes").output(1)).contains("    test a.SomeTest.shouldWork");
    }

    @Test
    void shouldSucceedWithoutAFailure() {
        assertThat(run("^none", "--full", "nodes").output()).doesNotContain("failed");
    }

    @Test
    void shouldStopTheGateAtAFailure() throws IOException {
        run("^mvn", "nodes").output(1);

        assertThat(calls()).last().asString().startsWith("mvn").contains("!side-by-side");
    }

    private Program run(String fails, String... arguments) {
        return new Program("sh", "-c", ".ci/run " + String.join(" ", arguments))
                .in(folder.resolve("checkout"))
                .with("PATH", folder + "/checkout/bin:" + System.getenv("PATH"))
                .with("CI_WORK", "") // a real run may have started this test
                .with("CALLS", folder + "/calls")
                .with("FAILS", fails);
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(folder.resolve("calls"));
    }
}
