package io.replicatedlog.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadinessReportTest {

    @TempDir
    private Path folder;

    private Optional<String> obstacle = Optional.empty();

    @Test
    void shouldWithdrawReadinessWithItsReason() {
        Path file = folder.resolve("readiness");
        ReadinessReport report = new ReadinessReport(() -> obstacle, () -> "primary", Optional.of(file));
        report.update();
        assertThat(file).hasContent("ready");

        obstacle = Optional.of("removed");
        report.update();

        assertThat(file).hasContent("removed");
    }

    @Test
    void shouldRetryAFailedWrite() throws IOException {
        Path file = folder.resolve("missing/readiness");
        ReadinessReport report = new ReadinessReport(() -> obstacle, () -> "primary", Optional.of(file));
        report.update();

        Files.createDirectory(file.getParent());
        report.update();

        assertThat(file).hasContent("ready");
    }
}
