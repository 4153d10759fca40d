package io.replicatedlog.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HoldsTest {

    private final Log log = new InMemoryLog(100_000);
    private final List<Long> trims = new ArrayList<>();

    private long freeBytes = Long.MAX_VALUE;
    private final Holds holds = new Holds(log, () -> freeBytes);

    @BeforeEach
    void fill() {
        IntStream.range(0, 10).forEach(i -> SampleErasures.append(log, "a", "message"));
        log.trim(2);
    }

    /** @param spareBytes the free space beyond a tenth of all space */
    @ParameterizedTest
    @CsvSource({
        "5, false, 0, 8, [5]",
        "5, false, 0, 4, [4]",
        "2, false, 0, 8, []",
        "5, true, 0, 8, [8]",
        "5, true, 0, 2, []",
        "5, false, -1, 8, [8]"
    })
    void shouldKeepHeldEntriesUntilTheHoldExpiresOrSpaceIsShort(
            long held, boolean isExpired, long spareBytes, long wanted, String trimmed) {
        freeBytes = log.sizeInBytes() / 9 + spareBytes;
        holds.take(() -> false).advance(9);
        holds.take(() -> isExpired).advance(held);

        holds.trim(wanted, trims::add);

        assertThat(trims).hasToString(trimmed);
    }

    @Test
    void shouldHoldAllEntriesExceptThoseOfARunningTrim() {
        assertThatThrownBy(() -> holds.trim(8, before -> {
                    assertThat(holds.take(() -> false).first()).isEqualTo(8);
                    throw new LogFullException("no space");
                }))
                .isInstanceOf(LogFullException.class);

        assertThat(holds.take(() -> false).first()).isEqualTo(2);
    }
}
