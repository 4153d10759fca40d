package io.replicatedlog.rocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real library, where the temporary directory and the data directory are mounted {@code noexec}. */
@Tag("exhaustive")
@Timeout(120)
class RocksLibraryTest {

    @TempDir
    private Path noexec;

    @TempDir
    private Path server;

    private boolean isMounted;

    @BeforeEach
    void mount() {
        isMounted = Command.succeeds(
                "mount", "-t", "tmpfs", "-o", "noexec,size=200m", "replicated-log-test", noexec.toString());
        assumeTrue(isMounted, "a file system can be mounted");
    }

    @AfterEach
    void unmount() {
        if (isMounted) {
            Command.run("umount", noexec.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 3", "false, 120"})
    void shouldUnpackTheLibraryRarelyInAnHourOfFailures(boolean isNoexec, long mostAttempts) {
        ManualTime time = new ManualTime();
        UnloadableLibrary library = new UnloadableLibrary(isNoexec, time);

        time.every(1_000, library);
        time.advance(3_600_000);

        assertThat(library.attempts()).isBetween(1L, mostAttempts);
    }

    @Test
    void shouldLoadFromTheDirectoryOfTheServerAndLeaveNoFile() throws IOException {
        assertThat(save(server)).startsWith("0 failures");

        assertThat(server).isEmptyDirectory();
        assertThat(noexec.toFile().list()).containsExactly("stream-index");
    }

    @Test
    void shouldUnpackOnceInEachDirectoryAndNameTheCure() throws IOException {
        String output = save(noexec);

        assertThat(output).startsWith("20 failures").contains("not mounted noexec", noexec.toString());
        assertThat(Long.parseLong(output.replaceFirst("(?s).*wchar: (\\d+).*", "$1")))
                .as("written bytes, for a library of less than 20 MB")
                .isLessThan(2 * 20_000_000);
        assertThat(noexec).isEmptyDirectory();
    }

    private String save(Path serverDirectory) throws IOException {
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + noexec,
                        "-Dserver.output.dir=" + serverDirectory,
                        "--class-path=" + System.getProperty("java.class.path"),
                        Saves.class.getName(),
                        noexec.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(java.getInputStream().readAllBytes(), UTF_8);
        assertThat(java.onExit().join().exitValue()).as(output).isZero();
        return output;
    }

    /** Writes to a store 20 times in a process of its own, because a process loads the library once. */
    static final class Saves {
        private Saves() {}

        public static void main(String[] arguments) throws IOException {
            RocksStore store = new RocksStore(Path.of(arguments[0]), RocksStore.Use.STREAMS);
            int failures = 0;
            String last = "";
            for (int save = 0; save < 20; save++) {
                try {
                    store.write(Map.of("key", new byte[1]));
                } catch (StorageException e) {
                    failures++;
                    last = e.getMessage();
                }
            }
            store.close();
            System.out.println(failures + " failures: " + last + "\n" + Files.readString(Path.of("/proc/self/io")));
        }
    }
}
