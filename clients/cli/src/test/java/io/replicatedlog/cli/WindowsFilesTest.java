package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import io.replicatedlog.backup.ArchiveCopy;
import io.replicatedlog.backup.Archives;
import io.replicatedlog.backup.Range;
import io.replicatedlog.cli.setup.ClusterFiles;
import io.replicatedlog.cli.setup.NodeAddress;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands' files on a file system like that of Windows: it has no POSIX attributes, and opens no directory. */
class WindowsFilesTest {

    private final FileSystem windows = Jimfs.newFileSystem(Configuration.windows());

    @AfterEach
    void close() throws IOException {
        windows.close();
    }

    @Test
    void shouldMakeAndRenewTheFilesOfInit() throws Exception {
        Path prod = windows.getPath("C:\\keys\\prod");
        ClusterFiles files = new ClusterFiles(prod, List.of());
        List<NodeAddress> nodes = List.of(NodeAddress.parse("https://n1:8443"));

        files.create(nodes);
        String first = Files.readString(prod.resolve("n1\\node.pem"));
        files.add(NodeAddress.parse("https://n2:8443"), Optional.empty());
        files.renew(nodes);

        assertThat(Files.readString(prod.resolve("n1\\node.pem")))
                .isNotEqualTo(first)
                .contains("CERTIFICATE");
        assertThat(prod.resolve("n2\\node.env")).isRegularFile();
    }

    @Test
    void shouldArchiveAndRestore() throws IOException {
        Path backup = Files.write(windows.getPath("C:\\log.backup"), Sandbox.backup());
        Path archive = windows.getPath("C:\\archive");
        Archives archives =
                new Shell(null, null, OutputStream.nullOutputStream(), Map.of(), any -> false).archives(line -> {});

        archives.copy(new ArchiveCopy(backup, Range.ALL, archive, false, false, Optional.empty()));
        archives.restore(archive, Range.ALL, windows.getPath("C:\\data"), null);

        assertThat(windows.getPath("C:\\data\\identity")).isRegularFile();
    }
}
