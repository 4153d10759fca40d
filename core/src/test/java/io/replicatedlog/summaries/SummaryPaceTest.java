package io.replicatedlog.summaries;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SummaryPaceTest {

    private long end = 1_000_000;
    private boolean isIdle;
    private final SummaryPace pace = new SummaryPace(1_000, () -> end, () -> isIdle);

    @Test
    void shouldPauseOnABusyNodeOnlyDuringABulkLoad() {
        assertThat(pace.workMs()).isEqualTo(30);
        end += SummaryPace.BULK_ENTRIES + 1;
        assertThat(pace.workMs()).isZero();
        end += SummaryPace.BULK_ENTRIES;
        assertThat(pace.workMs()).isEqualTo(30);
    }

    @Test
    void shouldUseIdleTimeEvenDuringABulkLoad() {
        pace.workMs();
        isIdle = true;
        end += SummaryPace.BULK_ENTRIES + 1;

        assertThat(pace.workMs()).isEqualTo(700);
    }
}
