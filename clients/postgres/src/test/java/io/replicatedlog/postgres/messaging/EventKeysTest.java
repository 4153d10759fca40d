package io.replicatedlog.postgres.messaging;

import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import static org.assertj.core.api.Assertions.assertThat;

/** Databases store these keys, so a changed result would let duplicates through after an upgrade. */
class EventKeysTest {

    @Test
    void shouldKeepItsResults() {
        UUID entry = EventKeys.ofEntry(17, 1_800_000_000_000L);

        assertThat(entry).hasToString("01a3185c-5000-8c29-a358-cec03fc291a7");
        assertThat(EventKeys.ofId("order-17", "é1")).hasToString("2854e7a8-e323-890a-813e-c78e06984b23");
        assertThat(EventKeys.derived("billing", entry, "billed", 1)).hasToString("01a3185c-5000-8647-b2fc-f8cec50059d1");
    }

    @Test
    void shouldScopeOnlyForeignIdsToTheirStream() {
        UUID own = EventKeys.fresh(1);

        assertThat(EventKeys.ofId("order-17", own.toString())).isEqualTo(own);
        assertThat(EventKeys.ofId("order-17", "1")).isNotEqualTo(EventKeys.ofId("order-18", "1"));
    }

    @Test
    void shouldDeriveAnIdForEachEventOfAHandlerAndTheSameOnesAgain() {
        UUID cause = EventKeys.fresh(1);
        Supplier<List<UUID>> run = () -> Stream.of("billed", "billed", "mailed").map(new HandlerScope("billing", cause, null)::nextId).toList();

        assertThat(run.get()).doesNotHaveDuplicates().isEqualTo(run.get());
    }
}
