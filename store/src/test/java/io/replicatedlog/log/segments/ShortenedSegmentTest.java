package io.replicatedlog.log.segments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.DiskFile;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ShortenedSegmentTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    static Stream<Named<Consumer<SegmentedLog>>> uses() {
        return Stream.of(
                Named.of("the regular look", SegmentedLog::inspect),
                Named.of("an append", log -> SampleRecords.append(log, 1, "third")),
                Named.of("a read", log -> log.read(0, 10, 1_000)),
                Named.of("a check of all records", log -> log.verify(bytes -> {})),
                Named.of("a truncation", log -> log.truncate(1)));
    }

    @ParameterizedTest
    @MethodSource("uses")
    void shouldNameTheCauseWhicheverUseComesFirst(Consumer<SegmentedLog> use) throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(100_000, 0))) {
            SampleRecords.append(log, 1, "first");
            SampleRecords.append(log, 1, "second");
            log.force();
            try (DiskFile file = disk.open(Segment.name(0))) {
                file.truncate(10);
            }

            Throwable thrown = catchThrowable(() -> use.accept(log));

            assertThat(log.failure().orElseThrow()).hasMessageContaining("another program has shortened");
            assertThat(thrown).isIn(null, log.failure().orElseThrow());
        }
    }
}
