package io.replicatedlog.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LastEntryTest {

    /** The log has the epochs 2, 2, 2, 5, 5, 9. */
    @ParameterizedTest
    @CsvSource({"3, 2, 3", "7, 2, 3", "5, 5, 5", "8, 9, 6", "4, 3,", "1, 1,", "7, 10,"})
    void shouldFindTheForkOnlyWhereTheLogHasTheEpoch(long offset, long epoch, Long fork) {
        Log log = new InMemoryLog(1 << 20);
        LongStream.of(2, 2, 2, 5, 5, 9).forEach(own -> SampleRecords.append(log, own, "m"));

        assertThat(new LastEntry(offset, epoch).forkIn(log)).isEqualTo(Optional.ofNullable(fork));
    }
}
