package io.replicatedlog.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ShippedStartIT} checks that the server accepts the caches. */
class ServerCachesTest {

    private static final String TEXT = "platform/kernel.cache";
    private static final String BINARY = "org.eclipse.osgi/framework.info.3";

    @TempDir
    private Path folder;

    private Path installation;
    private Path workArea;

    /** The new path is so long that both bytes of a text's length change. */
    @BeforeEach
    void buildAndInstallElsewhere() throws IOException {
        Path built = Files.createDirectory(folder.toRealPath().resolve("built"));
        workArea = folder.resolve("replicated-log/workarea");
        Files.writeString(created(TEXT), "kernel=" + built + "/lib/kernel.jar");
        Files.write(created(BINARY), binary(built));
        Files.writeString(created("org.eclipse.osgi/8/data/variableCacheData"), "HTTP_PORT=1");
        new ServerCaches(built).save(folder);
        created(".sRunning");
        installation = Files.move(built, built.resolveSibling("x".repeat(250)));
    }

    @Test
    void shouldReplaceTheWorkAreaOfAKilledServerWithCachesForThisPlace() throws IOException {
        new ServerCaches(installation).restore(folder);

        assertRestored();
    }

    @Test
    void shouldRestoreAllOrNothingWhicheverByteIsDamaged() throws IOException {
        Path archive = installation.resolve(ServerCaches.ARCHIVE);
        byte[] intact = Files.readAllBytes(archive);
        int refused = 0;
        for (int i = 0; i < intact.length; i++) {
            byte[] damaged = intact.clone();
            damaged[i] ^= (byte) (1 << i % 8);
            Files.write(archive, damaged);

            new ServerCaches(installation).restore(folder);

            if (cached().isEmpty()) {
                refused++;
            } else {
                assertRestored();
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void shouldDeleteNothingBehindALink() throws IOException {
        Path disk = Files.move(workArea, folder.resolve("disk"));
        Path other = Files.createFile(disk.resolve("other"));
        Files.createSymbolicLink(workArea, disk);

        new ServerCaches(installation).restore(folder);

        assertRestored();
        assertThat(other).exists();
    }

    @Test
    void shouldNotSaveTheWorkAreaOfAKilledServer() {
        assertThatIOException()
                .isThrownBy(() -> new ServerCaches(installation).save(folder))
                .withMessageContaining("has not stopped in order");
    }

    @Test
    void shouldEmptyTheWorkAreaWithoutCaches() throws IOException {
        Files.delete(installation.resolve(ServerCaches.ARCHIVE));

        new ServerCaches(installation).restore(folder);

        assertThat(cached()).isEmpty();
    }

    @Test
    void shouldUseNoCachesInAPathThatTheServerEscapes() throws IOException {
        new ServerCaches(Files.move(installation, folder.resolve("my server"))).restore(folder);

        assertThat(cached()).isEmpty();
    }

    @Test
    void shouldLeaveTheWorkAreaOfARunningServerAlone() throws Exception {
        List<String> before = cached();
        try (FileChannel server = FileChannel.open(created(".sLock"), StandardOpenOption.WRITE)) {
            server.lock();

            Process second = new ProcessBuilder(
                            System.getProperty("java.home") + "/bin/java",
                            "--class-path=target/classes",
                            ServerCaches.class.getName(),
                            "restore",
                            installation.toString(),
                            folder.toString())
                    .start();

            assertThat(second.waitFor()).isZero();
        }
        assertThat(cached()).isEqualTo(before);
    }

    private void assertRestored() throws IOException {
        assertThat(cached()).containsExactly(BINARY, TEXT);
        assertThat(workArea.resolve(TEXT)).hasContent("kernel=" + installation + "/lib/kernel.jar");
        assertThat(workArea.resolve(BINARY)).hasBinaryContent(binary(installation));
    }

    private List<String> cached() throws IOException {
        try (Stream<Path> files = Files.walk(workArea)) {
            return files.filter(file -> Files.isRegularFile(file) && !file.endsWith(".sLock"))
                    .map(file -> workArea.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    private Path created(String name) throws IOException {
        Files.createDirectories(workArea.resolve(name).getParent());
        return Files.createFile(workArea.resolve(name));
    }

    private static byte[] binary(Path place) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            for (String prefix : List.of("", "kernel@reference:file:", "feature@reference:file:")) {
                out.writeUTF(prefix + place + "/lib/bundle.jar");
                out.writeLong(-2);
            }
        }
        return bytes.toByteArray();
    }
}
