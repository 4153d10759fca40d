package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class RecipeProcessesTest {

    /** Starts a child, and an orphan in another process group. */
    private static final String START_TWO = "sleep 60 & echo $! >>pids; (setsid sleep 60 & echo $! >>pids); ";

    @TempDir
    private Path folder;

    @AfterEach
    void kill() throws IOException {
        Recipe.kill(folder.resolve("pids"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 1", "echo unexpected"})
    void shouldKillOnlyTheProcessesOfTheFailedRecipe(String failure) throws Exception {
        new Recipe(START_TWO, "").cook(bash());

        assertThatThrownBy(() -> new Recipe(START_TWO + failure, "").cook(bash()))
                .isInstanceOf(AssertionError.class);

        assertThat(running()).isEqualTo(2);
    }

    @Test
    void shouldKillTheProcessesWhenTheTestTimesOut() throws IOException {
        FutureTask<String> task =
                new FutureTask<>(() -> Recipe.output(bash().command("bash", "-c", START_TWO + "touch started; wait")));
        Thread test = new Thread(task);
        test.start();
        await().until(() -> Files.exists(folder.resolve("started")));

        test.interrupt();

        assertThatThrownBy(task::get).hasCauseInstanceOf(InterruptedException.class);
        assertThat(running()).isZero();
    }

    @Test
    void shouldKillTheProcessesOfAFailedProgram() throws IOException {
        assertThatThrownBy(() -> new Program("bash", "-c", START_TWO + "exit 1")
                        .in(folder)
                        .output())
                .isInstanceOf(AssertionError.class);

        assertThat(running()).isZero();
    }

    private ProcessBuilder bash() {
        return new ProcessBuilder().directory(folder.toFile());
    }

    private long running() throws IOException {
        return Files.readAllLines(folder.resolve("pids")).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .filter(process -> process.info().command().isPresent())
                .count();
    }
}
