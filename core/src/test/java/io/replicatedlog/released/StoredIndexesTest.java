package io.replicatedlog.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A node continues with a release's summary and measured ages, under the settings of the recording. */
@ParameterizedClass
@EnumSource(value = Release.class, from = "WITH_SUMMARIES")
class StoredIndexesTest extends LoneNode {

    private static final long START = 262_000;

    private final SimulatedDisk files = new SimulatedDisk();

    @Parameter
    private Release release;

    @Override
    protected Disk disk() {
        return files;
    }

    @BeforeEach
    void open() throws IOException {
        try (Stream<Path> stored = Files.list(release.file("data").resolve(RecordedData.INDEXED))) {
            for (Path file : stored.filter(Files::isRegularFile).toList()) {
                files.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
        }
        RecordedData data = new RecordedData(release);
        settings.put("replicatedlog.nodes", data.url(RecordedData.INDEXED));
        settings.put("replicatedlog.advertised-url", data.url(RecordedData.INDEXED));
        settings.put("replicatedlog.retention", "12h");
        settings.put("replicatedlog.expire", "cart-*=10h");
        time = new ManualTime();
        time.setWallClock(
                Long.parseLong(data.entries(RecordedData.INDEXED).getLast().split(" ")[2]) + 600_000);
        start();
    }

    @Test
    void shouldFindEachEntryThatIsNotErased() {
        for (int number = 1; number <= 150; number++) {
            EntryFilter filter = EntryFilter.of(List.of("n=" + number), List.of(), Optional.empty(), false);

            assertThat(node.streams()
                            .matching(filter)
                            .page(START, 1_000, Long.MAX_VALUE)
                            .entries())
                    .map(Entry::offset)
                    .isEqualTo(number % 3 == 0 ? List.of() : List.of(START + number - 1));
        }
    }

    @Test
    void shouldDeleteNothingThatIsYoungerThanItsAge() {
        time.advance(120_000);

        assertThat(node.storage().log().start()).isEqualTo(START);
        assertThat(messages("cart-1")).containsExactly("not expired");
    }
}
