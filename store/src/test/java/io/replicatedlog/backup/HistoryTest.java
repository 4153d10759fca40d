package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.entries;
import static io.replicatedlog.backup.SampleArchive.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryTest {

    private static final Path SOURCE = Path.of("backup");

    /** The history ends with the offsets 3 to 5 in epoch 2. Older records of epoch 1 do not change that. */
    @ParameterizedTest
    @CsvSource({
        "6, 8, 2, 3, true",
        "6, 8, 3, 3, false",
        "4, 6, 2, 2, true",
        "4, 6, 2, 3, false",
        "4, 8, 2, 3, false",
        "7, 8, 3, 3, true",
        "0, 3, 0, 1, true"
    })
    void shouldCompareTheEpochOfItsLastEntry(long from, long end, long previousEpoch, long epoch, boolean isAccepted)
            throws IOException {
        History history = new History();
        history.add(SOURCE, 7, records(entries(0, 3, 1)));
        history.add(SOURCE, 1, records(entries(3, 6, 2)));
        history.add(SOURCE, 0, records(entries(0, 2, 1)));

        Throwable refusal =
                catchThrowable(() -> history.add(SOURCE, previousEpoch, records(entries(from, end, epoch))));

        if (isAccepted) {
            assertThat(refusal).isNull();
        } else {
            assertThat(refusal).hasMessageContaining("another history").hasMessageContaining("offset 5");
        }
    }
}
