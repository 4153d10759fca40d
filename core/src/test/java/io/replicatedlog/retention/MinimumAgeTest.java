package io.replicatedlog.retention;

import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.primary.SamplePrimary;
import io.replicatedlog.retention.MinimumAge.Allowed;
import io.replicatedlog.syntax.Age;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinimumAgeTest {

    private final SamplePrimary node = new SamplePrimary(new InMemoryLog(1_000_000)).establish(FIRST);
    private final MinimumAge age = new MinimumAge(Optional.of(Age.of("60s")), node.log, node.primary, node.time);

    @ParameterizedTest
    @CsvSource({"59999, 0, 0", "60000, 0, 2", "59999, 1000, 0", "60000, -1, 0"})
    void shouldAllowEntriesThatAreOldEnoughByBothClocks(long passedMs, long jumpMs, long allowed) {
        appendTwo();
        node.time.advance(passedMs);
        node.time.setWallClock(node.time.wallClockMs() + jumpMs);

        assertThat(age.allowed(2)).isEqualTo(new Allowed(allowed, true));
    }

    @Test
    void shouldAllowNoMoreThanIsWanted() {
        appendTwo();
        node.time.advance(60_000);

        assertThat(age.allowed(2).offset()).isEqualTo(2);
        assertThat(age.allowed(1).offset()).isEqualTo(1);
    }

    @Test
    void shouldFindTheFirstYoungEntryBehindManyPages() {
        for (int i = 0; i < 2_500; i++) {
            node.log.append(1, node.time.wallClockMs() + (i == 2_100 ? 1 : 0), new byte[0], List.of(new byte[1]));
        }
        node.time.advance(60_000);

        assertThat(age.allowed(2_500)).isEqualTo(new Allowed(2_100, true));
    }

    @Test
    void shouldCheckTheEntriesOfAnotherLogAgain() {
        appendTwo();
        node.time.advance(60_000);
        assertThat(age.allowed(2).offset()).isEqualTo(2);

        node.reset(new UUID(1, 2));
        node.primary.establish();
        appendTwo();

        assertThat(age.allowed(2).offset()).isZero();
    }

    private void appendTwo() {
        node.append("a", 1);
        node.append("b", 1);
        node.acknowledge(1, node.primary.currentEpoch().orElseThrow(), 2);
    }
}
