package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class ExpandedPrefixTest {

    @Test
    void shouldRejectAPrefixThatJavaHasReplacedWithAFileName(@TempDir Path folder) {
        String launched = System.setProperty("sun.java.command", "C:\\My Programs\\replicated-log.jar read order-*");
        try (Sandbox sandbox = new Sandbox(folder)) {
            var expanded = sandbox.run("read order-notes.txt", InputStream.nullInputStream());

            assertThat(expanded.status()).isEqualTo(2);
            assertThat(expanded.err()).contains("replaced order-* with file names");
            assertThat(sandbox.node.requests).isEmpty();
            sandbox.succeed("read order-* --help");
        } finally {
            System.setProperty("sun.java.command", launched);
        }
    }
}
