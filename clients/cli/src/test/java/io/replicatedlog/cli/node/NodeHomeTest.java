package io.replicatedlog.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeHomeTest {

    private static final Path NO_HOME = Path.of("/nonexistent");

    @TempDir
    private Path folder;

    @Test
    void shouldReuseEqualFilesAndReplaceThoseOfAnotherVersion() throws IOException {
        Path server = folder.resolve(".replicated-log/node-8080/wlp");
        unpack(Map.of(), Map.of("wlp/same", "1", "wlp/changed", "1", "wlp/old", "1", "Main.class", "1"));
        Path same = Files.createLink(folder.resolve("link"), server.resolve("same"));
        Files.setLastModifiedTime(same, FileTime.fromMillis(0));

        unpack(Map.of(), Map.of("wlp/same", "1", "wlp/changed", "2"));

        assertThat(server.toFile().list()).containsExactlyInAnyOrder("same", "changed");
        assertThat(server.resolve("changed")).hasContent("2");
        assertThat(Files.isSameFile(same, server.resolve("same"))).isTrue();
        assertThat(Files.getLastModifiedTime(same)).isEqualTo(Files.getLastModifiedTime(server.resolve("changed")));
    }

    @Test
    void shouldDeleteNothingInTheDirectoryThatTheOperatorNames() throws IOException {
        Path log = Files.writeString(
                Files.createDirectories(folder.resolve("wlp/data")).resolve("identity"), "");

        unpack(Map.of("WLP_JAR_EXTRACT_DIR", folder.toString()), Map.of("wlp/new", "1"));

        assertThat(log).exists();
        assertThat(folder.resolve("wlp/new")).exists();
    }

    @Test
    void shouldUseATemporaryDirectoryOnlyIfItIsPrivate() throws IOException {
        try (NodeHome home = NodeHome.claim(Map.of(), NO_HOME, folder)) {
            Files.setPosixFilePermissions(home.directory().getParent(), PosixFilePermissions.fromString("rwxrwxrwx"));
        }

        assertThatThrownBy(() -> NodeHome.claim(Map.of(), NO_HOME, folder))
                .hasMessageContaining("open to another user");
    }

    @Test
    void shouldRefuseADirectoryOfOthersBelowAnyRoot() throws IOException {
        Files.setPosixFilePermissions(
                Files.createDirectory(folder.resolve("node-8080")), PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThatThrownBy(() -> NodeHome.claim(Map.of("WLP_JAR_EXTRACT_ROOT", folder.toString()), NO_HOME, folder))
                .hasMessageContaining("open to another user");
    }

    @Test
    void shouldKeepKeyStoresInTheirDefaultPlace() throws IOException {
        String store = "wlp/usr/servers/replicated-log/resources/security/keystore.p12";
        unpack(Map.of(), Map.of(store, "key"));

        unpack(Map.of(), Map.of("wlp/new", "1"));

        assertThat(folder.resolve(".replicated-log/node-8080").resolve(store)).hasContent("key");
    }

    private void unpack(Map<String, String> environment, Map<String, String> files) throws IOException {
        Path jar = folder.resolve("program.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue().getBytes(UTF_8));
            }
        }
        try (NodeHome home = NodeHome.claim(environment, folder, folder)) {
            home.unpack(jar);
        }
    }
}
