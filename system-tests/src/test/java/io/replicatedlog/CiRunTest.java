package io.replicatedlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code .ci/run} does after a failure or a skip, and above its budget. All programs that it calls are stubs. */
@EnabledOnOs(OS.LINUX)
@Tag("exhaustive")
@Gate
class CiRunTest {

    /**
     * Notes its call, and fails if that matches the pattern in {@code FAILS}. Maven's only test has the result {@code RESULT}, and
     * {@code mvn verify} also runs the classes in {@code QUICK}.
     */
    private static final String STUB = """
            #!/bin/sh
            call="${0##*/} $*"
            case $call in *-Dlane=own*) eval "$LAUNCHES" ;; esac
            echo "$call" >>"$CALLS"
            [ "$call" != "mvn verify" ] || CLASS="$CLASS $QUICK"
            status=0
            ! echo "$call" | grep -qE -e "$FAILS" || status=1
            report() {
              mkdir -p src/target/failsafe-reports
              for class in $CLASS $(echo "$call" | sed -n '/-Dseeds.percent/s/.*-Dtest=//p' | cut -d " " -f 1 | tr , " "); do
                echo "<testsuite name='a.$class'><testcase classname='a.$class' name='shouldWork'>$1</testcase></testsuite>" \
                  >"src/target/failsafe-reports/TEST-a.$class.xml"
              done
            }
            case $status$call in
              0mvn*) report "$RESULT"; echo '[INFO] BUILD SUCCESS' ;;
              1mvn*)
                report "${RESULT:-<failure/>}"
                echo '[INFO] BUILD FAILURE'
                case $call in *--fail-never*) status=0 ;; esac
                ;;
              0git*) echo 1234567 ;;
            esac
            exit $status
            """;

    @TempDir
    private Path folder;

    /** The interpreter itself, because a version manager's script on the path takes longer than the programs. */
    private static Path python;

    @BeforeAll
    static void findPython() {
        assumeTrue(
                Command.succeeds("python3", "-c", "import sys; assert sys.version_info >= (3, 10)"),
                "needs Python 3.10");
        python = Path.of(new Program("python3", "-c", "import sys; print(sys.executable)")
                .output()
                .strip());
    }

    @BeforeEach
    void makeACheckout() throws IOException {
        for (String name :
                ".ci/install .ci/lint .ci/clients .ci/containers .ci/language-server scripts/release lab bin/mvn bin/npm bin/promtool bin/git"
                        .split(" ")) {
            program(name, STUB);
        }
        program(
                "bin/nice",
                "#!/bin/sh\n[ $# = 0 ] || { shift 2; exec \"$@\"; }\n"); // a busy machine would starve a stage
        Files.createSymbolicLink(folder.resolve("checkout/bin/python3"), python);
        program(".ci/run", Files.readString(Path.of(".ci/run")));
        program(".ci/results.py", Files.readString(Path.of(".ci/results.py")));
        program(".ci/launches.py", Files.readString(Path.of(".ci/launches.py")));
        program(".ci/allowed-skips", "ListedTest.* | needs a moon | No machine has one.");
    }

    private void program(String name, String text) throws IOException {
        Path file = folder.resolve("checkout").resolve(name);
        Files.createDirectories(file.getParent());
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void shouldRunAllStagesAndListAllFailuresAtTheEndOfAFullRun() throws IOException {
        String output = run("^lint| test -Dsurefire.excludes|^clients test|^release", "--full")
                .output(1);

        assertThat(output.substring(output.indexOf("ci: these have failed")).lines())
                .map(String::strip)
                .contains(".ci/lint", "stage lint", "stage release", "test a.SomeTest.shouldWork", "stage units")
                .contains("stage clients", "stage nodes")
                .doesNotContain(".ci/clients lint", "stage containers");
        assertThat(output).contains("failed    the rest of: units", "failed    nodes", " s  containers");
        assertThat(String.join("\n", calls())).contains("promtool", "-Dintegration.groups=!alone", "-Dtest=MutantTest");
        assertThat(calls()).contains("mvn verify", "containers ");
    }

    @Test
    void shouldFailIfOnlyATestOfAFullRunFails() {
        assertThat(run("-Dintegration.groups=alone", "--full", "nodes").output(1))
                .contains("    test a.SomeTest.shouldWork");
    }

    @Test
    void shouldSucceedWithoutAFailure() {
        assertThat(run("^none", "--full", "nodes").output()).doesNotContain("failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvn verify", "alone & gate", "-Dlane=shared", " test -Dsurefire.excludes"})
    void shouldStopTheGateAtAFailure(String failing) throws IOException {
        assertThat(run(failing).output(1)).doesNotContain("the rest of: lint");
        assertThat(calls()).anyMatch(call -> call.contains(failing));
    }

    @Test
    void shouldCallTheCommandOfTheReadmeAndRepeatOnlyWhatItHasRunInPart() throws IOException {
        program(".ci/budget", "node starts: 0\nother JVM launches: 0\n");
        program("src/test/java/QuickIT.java", "class QuickIT {}");
        program("src/test/java/QuickTest.java", "class QuickTest {}");
        program("src/test/java/NamesakeTest.java", "class NamesakeTest {}");
        program("core/src/test/java/NamesakeTest.java", "@Tag(\"slow\") class NamesakeTest {}");
        program("src/test/java/RandomTest.java", "class RandomTest { { Seeds.each(9, random -> {}); } }");
        program("src/test/java/HeirTest.java", "class HeirTest extends RandomContract {}");

        run("^none")
                .with("QUICK", "QuickIT QuickTest NamesakeTest RandomTest HeirTest")
                .output();

        assertThat(Files.readAllLines(Path.of("README.md"))).contains("mvn verify");
        assertThat(calls()).containsOnlyOnce("mvn verify").noneMatch(call -> call.contains("-DskipTests"));
        assertThat(calls())
                .filteredOn(call -> call.contains("failsafe:integration-test"))
                .hasSize(4)
                .allMatch(call -> call.matches(".* -Dfailsafe.excludes=\\S*/QuickIT.java,.*"));
        assertThat(calls())
                .filteredOn(call -> call.contains("-Dsurefire.excludes"))
                .hasSize(2)
                .allSatisfy(call -> assertThat(call)
                        .containsPattern("-Dsurefire.excludes=\\S*/QuickTest.java,")
                        .doesNotContain("NamesakeTest", "RandomTest", "HeirTest"));
    }

    @Test
    void shouldFailTheGateIfOneOfItsClassesHasNotRun() throws IOException {
        program("src/test/java/RanIT.java", "class RanIT {}");
        program("src/test/java/UnmarkedIT.java", "class UnmarkedIT {}");
        program("system-tests/src/test/java/ChosenIT.java", "@Alone\n@Gate\nclass ChosenIT {}");
        program("system-tests/src/test/java/SlowIT.java", "@Alone\nclass SlowIT {}");

        assertThat(run("^none", "nodes").with("CLASS", "RanIT").output(1))
                .contains("no test of these classes has run: ChosenIT, UnmarkedIT\n");
    }

    @Test
    void shouldFailAFullRunForASkipInALane() {
        String output = run("^none", "--full", "nodes")
                .with("RESULT", "<skipped message='needs a moon'/>")
                .output(1);

        assertThat(output).contains("    the tests in lanes");
    }

    /** One node has no environment, one JVM is an orphan, and one only stops a server. */
    @ParameterizedTest
    @CsvSource({"2, 2, 0, s in all", "1, 2, 1, too many node starts", "2, 1, 1, too many other JVM launches"})
    void shouldCountLaunchesAndFailAboveTheBudget(int nodes, int others, int status, String line) throws IOException {
        program(".ci/budget", "# A comment\nnode starts: %d\nother JVM launches: %d\n".formatted(nodes, others));
        String java = "%s/bin/java -cp %s '%s'"
                .formatted(
                        System.getProperty("java.home"),
                        Path.of("system-tests/target/test-classes").toAbsolutePath(),
                        Pausing.class.getName());
        String launches =
                "(%1$s &); env -i %1$s /ws-server.jar a & %1$s /ws-server.jar a --stop & %1$s /ws-server.jar b; wait";

        assertThat(run("^none").with("LAUNCHES", launches.formatted(java)).output(status))
                .contains("2 node starts, with a budget of " + nodes + " (own 2)", "2 other JVM launches", line);
    }

    /** A JVM that lives long enough to be seen on a busy machine. */
    static final class Pausing {
        public static void main(String[] arguments) throws InterruptedException {
            Thread.sleep(2_000);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SomeTest, <skipped message='needs a moon'/>, a.SomeTest.shouldWork: needs a moon",
        "ListedTest, <skipped>needs root</skipped>, a.ListedTest.shouldWork: needs root",
        "ListedTest, <error/>, test a.ListedTest.shouldWork",
        "SomeTest, <cut, unreadable report"
    })
    void shouldFailAFullRunForAProblemInAReport(String name, String result, String problem) {
        assertThat(run("^none", "--full", "units")
                        .with("CLASS", name)
                        .with("RESULT", result)
                        .output(1))
                .contains(problem);
    }

    @Test
    void shouldAllowAListedSkipOnlyWithItsReason() throws IOException {
        Program run = run("^none", "--full", "units")
                .with("CLASS", "ListedTest")
                .with("RESULT", "<skipped>needs a moon</skipped>");
        run.output();

        program(".ci/allowed-skips", "ListedTest.* | needs a moon |");

        assertThat(run.output(1)).contains("needs a test, a message and a reason");
    }

    @Test
    void shouldIgnoreTheSkipsOfAnEarlierRunOfTheGate() {
        run("^none", "units")
                .with("CLASS", "EarlierTest")
                .with("RESULT", "<skipped/>")
                .output();

        assertThat(run("^none", "--full", "units").output()).doesNotContain("failed");
    }

    @Test
    void shouldNotCountAClassOfAnEarlierRun() {
        run("^none", "--full", "mutants").with("CLASS", "MutantTest").output();

        assertThat(run("^none", "--full", "mutants").output(1)).contains("MutantTest has not run");
    }

    @Test
    void shouldFailIfTheBuildFailsWithoutAFailedTest() {
        assertThat(run("^mvn", "--full", "units")
                        .with("RESULT", "<system-out/>")
                        .output(1))
                .contains("stage units");
    }

    private Program run(String fails, String... arguments) {
        return new Program("sh", "-c", ".ci/run " + String.join(" ", arguments))
                .in(folder.resolve("checkout"))
                .with("PATH", folder + "/checkout/bin:" + System.getenv("PATH"))
                .with("CI_WORK", "") // a real run may have started this test
                .with("CALLS", folder + "/calls")
                .with("CLASS", "SomeTest")
                .with("QUICK", "")
                .with("RESULT", "")
                .with("LAUNCHES", "")
                .with("FAILS", fails);
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(folder.resolve("calls"));
    }
}
