package io.replicatedlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The storage settings take effect. */
class DataDirectoryTest {

    private final ManualTime time = new ManualTime();

    @TempDir
    private Path folder;

    private DataDirectory directory;
    private Storage storage;

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void shouldLimitTheSpeedOfARewrite() {
        open("erase-bytes-per-second=65536");

        assertThat(durationOf(() -> directory.rewrote(13_108))).isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }

    @Test
    void shouldLimitTheSpeedOfTheScrubAndRepeatItAfterItsPeriod() {
        open("scrub-bytes-per-second=65536 scrub-period-ms=7000");
        append(13_108);
        directory.start();

        assertThat(durationOf(() -> time.advance(6_999))).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        long once = storage.scrubbed();
        assertThat(once).isPositive();
        time.advance(1);
        assertThat(storage.scrubbed()).isEqualTo(2 * once);
    }

    @Test
    void shouldBeginASegmentAtTheConfiguredSize() throws IOException {
        open("segment-bytes=4096");

        for (int i = 0; i < 3; i++) {
            append(5_000);
        }

        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(file -> file.toString().endsWith(".log"))).hasSizeGreaterThanOrEqualTo(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"disk-reserve-bytes=1000000000000000000", "storage=memory max-log-bytes=1000"})
    void shouldRejectAnAppendBeyondTheConfiguredSpace(String settings) {
        open(settings);

        assertThatThrownBy(() -> append(2_000)).isInstanceOf(LogFullException.class);
        assertThat(storage.log().end()).isZero();
    }

    private void open(String given) {
        Map<String, String> settings = new HashMap<>(Map.of("replicatedlog.data-directory", folder.toString()));
        for (String setting : given.split(" ")) {
            settings.put("replicatedlog." + setting.split("=")[0], setting.split("=")[1]);
        }
        directory = new DataDirectory(
                new NodeConfigReader(name -> Optional.ofNullable(settings.get(name)), 1 << 30, type -> false).read(),
                time,
                member -> {
                    throw new IllegalStateException("There is no other node");
                });
        storage = directory.open(new Storage.Signals(new Liveness(), new ReadOnlyMode(), change -> {}));
    }

    private void append(int bytes) {
        SampleRecords.append(storage.log(), 1, "x".repeat(bytes));
        storage.log().force();
    }

    private static Duration durationOf(Runnable task) {
        long startNs = System.nanoTime();
        task.run();
        return Duration.ofNanos(System.nanoTime() - startNs);
    }
}
