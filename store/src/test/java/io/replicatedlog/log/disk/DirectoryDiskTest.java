package io.replicatedlog.log.disk;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryDiskTest {

    private static final SegmentedLog.Limits LIMITS = new SegmentedLog.Limits(1_000, 0);

    @TempDir
    private Path parent;

    @Test
    void shouldCreateAndLockItsDirectory() throws IOException {
        Path directory = parent.resolve("a/b");
        try (Disk disk = new DirectoryDisk(directory)) {
            assertThat(disk.locate("f")).isEqualTo(directory.resolve("f").toString());
            assertThatThrownBy(() -> new DirectoryDisk(directory))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("another process uses")
                    .hasMessageContaining("a/b");
        }
        new DirectoryDisk(directory).close();
    }

    @Test
    void shouldNameAFileThatIsNotADirectory() throws IOException {
        Path file = Files.writeString(parent.resolve("file"), "x");

        assertThatThrownBy(() -> new DirectoryDisk(file))
                .isInstanceOf(IOException.class)
                .hasMessage("not a directory: " + file);
        assertThatThrownBy(() -> new DirectoryDisk(file.resolve("below")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not a directory: ");
    }

    @Test
    @Tag("exhaustive")
    void shouldReportAMissingWritePermission() throws IOException {
        Path directory = Files.createDirectory(parent.resolve("closed"));
        assertThat(directory.toFile().setWritable(false)).isTrue();
        List<String> command = new ArrayList<>();
        if (Files.isWritable(directory)) { // root ignores permissions unless it loses this capability
            command.addAll(List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"));
        }
        String java = System.getProperty("java.home") + "/bin/java";
        command.addAll(List.of(
                java, "-cp", System.getProperty("java.class.path"), Open.class.getName(), directory.toString()));

        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(process.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("IOException: permission denied: " + directory.resolve("lock") + ";")
                .contains("chown -R " + Files.getAttribute(directory, "unix:uid") + ":");
    }

    /** Opens a directory in a process of its own. */
    static final class Open {
        public static void main(String[] arguments) throws IOException {
            new DirectoryDisk(Path.of(arguments[0])).close();
        }
    }

    @Test
    void shouldNameTheFaultAndTheFile() {
        Path path = Path.of("/data/lock");
        assertThat(List.of(
                        new AccessDeniedException("/data"),
                        new NoSuchFileException("/data"),
                        new NotDirectoryException("/data"),
                        new FileAlreadyExistsException("/data"),
                        new FileSystemException("/data", null, "Read-only file system"),
                        new FileSystemException("/data", null, "Not a directory"),
                        new FileSystemException("/data", null, "No space left on device"),
                        new IOException("No space left on device"),
                        new IOException("Disk quota exceeded"),
                        new IOException("Input/output error"),
                        new IOException("Read-only file system"),
                        new IOException(),
                        new EOFException("/data/lock ends before 7")))
                .extracting(failure -> FileErrors.explain(path, failure).getMessage())
                .containsExactly(
                        "permission denied: /data",
                        "no such file or directory: /data",
                        "not a directory: /data",
                        "not a directory: /data",
                        "read-only file system: /data",
                        "not a directory: /data",
                        "no space left on device: /data",
                        "no space left on device: /data/lock",
                        "no space left on device: /data/lock",
                        "Input/output error: /data/lock",
                        "read-only file system: /data/lock",
                        "IOException: /data/lock",
                        "/data/lock ends before 7");
        assertThat(FileErrors.explain(path, new IOException("No space left on device")))
                .isInstanceOf(NoSpaceException.class);
    }

    @Test
    void shouldDeleteTheTemporaryFileOfAFailedReplacement() throws IOException {
        try (Disk disk = new DirectoryDisk(parent)) {
            Files.createDirectories(parent.resolve("f/full"));

            assertThatThrownBy(() -> disk.replace("f", new byte[] {1})).isInstanceOf(IOException.class);

            assertThat(disk.list()).containsExactlyInAnyOrder("f", "lock");
        }
    }

    @Test
    void shouldReplaceASmallFile() throws IOException {
        try (Disk disk = new DirectoryDisk(parent)) {
            assertThat(disk.read("f")).isEmpty();
            disk.replace("f", new byte[] {1, 2, 3});
            disk.replace("f", new byte[] {4});

            assertThat(disk.read("f")).hasValue(new byte[] {4});
            assertThat(disk.list()).containsExactlyInAnyOrder("f", "lock");
            disk.delete("f");
            disk.delete("f");
            assertThat(disk.read("f")).isEmpty();
        }
    }

    @Test
    void shouldReadAndWriteByPosition() throws IOException {
        try (Disk disk = new DirectoryDisk(parent);
                DiskFile file = disk.open("f")) {
            byte[] large = new byte[1_000_000];
            large[999_999] = 7;
            file.write(3, ByteBuffer.wrap(large));
            ByteBuffer read = ByteBuffer.allocate(1_000_000);
            file.read(3, read);

            assertThat(read.array()).isEqualTo(large);
            assertThatThrownBy(() -> file.read(4, read.clear())).isInstanceOf(EOFException.class);
            file.truncate(10);
            assertThat(file.size()).isEqualTo(10);
            assertThat(disk.usableBytes()).isPositive();
        }
    }

    @Test
    void shouldKeepFilesOpenWhenAReaderIsInterrupted() throws Exception {
        try (SegmentedLog log = new SegmentedLog(new DirectoryDisk(parent), LIMITS)) {
            append(log, 1, "a");
            AtomicBoolean stillInterrupted = new AtomicBoolean();
            Thread reader = new Thread(() -> {
                Thread.currentThread().interrupt();
                messages(log);
                stillInterrupted.set(Thread.currentThread().isInterrupted());
            });
            reader.start();
            reader.join(10_000);

            assertThat(stillInterrupted).isTrue();
            append(log, 1, "b");
            assertThat(log.force()).isEqualTo(2);
            assertThat(messages(log)).containsExactly("a", "b");
        }
    }

    @Test
    void shouldKnowWhetherItsNameStillLeadsToAnOpenFile() throws IOException {
        try (Disk disk = new DirectoryDisk(parent);
                DiskFile file = disk.open("f")) {
            assertThat(file.isInPlace()).isTrue();
            Files.delete(parent.resolve("f"));
            assertThat(file.isInPlace()).isFalse();
            Files.createFile(parent.resolve("f"));
            assertThat(file.isInPlace()).isFalse();
        }
    }

    @Test
    void shouldLockAgainAfterItsLockWasDeleted() throws IOException {
        try (Disk disk = new DirectoryDisk(parent)) {
            Files.delete(parent.resolve("lock"));
            disk.requireOwn();
            assertThatThrownBy(() -> new DirectoryDisk(parent)).hasMessageContaining("another process uses");
        }
    }

    @Test
    void shouldOwnNoOtherDirectoryAtItsPath() throws IOException {
        Path directory = parent.resolve("data");
        try (Disk disk = new DirectoryDisk(directory)) {
            Path moved = Files.move(directory, parent.resolve("moved"));
            assertThatThrownBy(disk::requireOwn).hasMessageContaining("moved, deleted or replaced");
            Files.createDirectory(directory);
            assertThatThrownBy(disk::requireOwn).hasMessageContaining("moved, deleted or replaced");
            assertThat(directory).isEmptyDirectory();

            Files.delete(directory);
            Files.move(moved, directory);
            disk.requireOwn();
        }
    }

    @Test
    void shouldLetALogSaveItsDeletedFilesWhenItCloses() throws IOException {
        List<String> messages =
                Stream.of("a", "b", "c", "d").map(letter -> letter.repeat(600)).toList();
        try (Disk disk = new DirectoryDisk(parent);
                SegmentedLog log = new SegmentedLog(disk, LIMITS)) {
            messages.forEach(message -> SampleRecords.append(log, 1, message));
            log.force();
            log.trim(1);
            for (String name : disk.list()) {
                Files.delete(parent.resolve(name));
            }
        }

        try (Disk disk = new DirectoryDisk(parent);
                SegmentedLog log = new SegmentedLog(disk, LIMITS)) {
            assertThat(SampleRecords.messages(log)).isEqualTo(messages.subList(1, 4));
            assertThat(log.isLossy()).isFalse();
        }
    }
}
