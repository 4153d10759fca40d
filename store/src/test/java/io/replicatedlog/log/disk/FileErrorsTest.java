package io.replicatedlog.log.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.log.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recognizes failures although the system describes them in the language of the user who started the process. */
class FileErrorsTest {

    private static final Path FULL = Path.of("/dev/full");

    @TempDir
    private Path directory;

    /**
     * Uses a separate process, because the language is set when a process starts. A system without the translation
     * answers in English.
     */
    @ParameterizedTest
    @ValueSource(strings = {"en", "de", "ja"})
    void shouldRecognizeAFullDiskInEveryLanguage(String language) throws Exception {
        assumeTrue(Files.exists(FULL), "the system has no device that is always full");
        Path full = Files.createSymbolicLink(directory.resolve("full"), FULL);
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                WriteToFullDisk.class.getName(),
                directory.toString());
        java.environment().put("LC_ALL", "C.UTF-8");
        java.environment().put("LANGUAGE", language);
        Process process = java.redirectErrorStream(true).start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        Files.delete(full);

        assertThat(output.lines()).contains("NoSpaceException: no space left on device: " + full);
    }

    @Test
    void shouldDistinguishOtherFailuresFromAFullDisk() {
        assertThat(FileErrors.explain(directory.resolve("f"), new IOException("Eingabe-/Ausgabefehler")))
                .isNotInstanceOf(NoSpaceException.class)
                .hasMessage("Eingabe-/Ausgabefehler: " + directory.resolve("f"));
    }

    @Test
    void shouldHaveNoMessageWithoutAFullDevice() {
        assertThat(NoSpaceErrors.textOf(directory.resolve("missing"))).isEmpty();
        assertThat(NoSpaceErrors.textOf(Path.of("/dev/null"))).isEmpty();
    }

    static final class WriteToFullDisk {

        private WriteToFullDisk() {}

        public static void main(String[] arguments) throws IOException {
            try (Disk disk = new DirectoryDisk(Path.of(arguments[0]));
                    DiskFile file = disk.open("full")) {
                file.write(0, ByteBuffer.allocate(100));
            } catch (IOException e) {
                System.out.println(e.getClass().getSimpleName() + ": " + e.getMessage());
            }
        }
    }
}
