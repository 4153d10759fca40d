package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Databases store these keys, so a changed result would let duplicates through after an upgrade. */
class EventKeysTest {

    @Test
    void shouldKeepItsResults() {
        UUID entry = EventKeys.ofEntry(17, 1_800_000_000_000L);

        assertThat(entry).hasToString("01a3185c-5000-8c29-a358-cec03fc291a7");
        assertThat(EventKeys.ofId("order-17", "é1")).hasToString("2854e7a8-e323-890a-813e-c78e06984b23");
        assertThat(EventKeys.derived("billing", entry, "bill-17", "billed", 1))
                .hasToString("01a3185c-5000-8c49-abcd-dcb2f67d8df1");
        assertThat(EventKeys.ofId("order-17", entry.toString())).hasToString("01a3185c-5000-8714-9aeb-39a1b84629e4");
    }

    @Test
    void shouldDeriveTheSameIdsWhateverAHandlerWritesToOtherStreams() {
        UUID cause = EventKeys.fresh(1);

        assertThat(idsFor(cause, "a", "c", "b", "b")).doesNotHaveDuplicates().containsAll(idsFor(cause, "b", "b", "c"));
    }

    private static List<UUID> idsFor(UUID cause, String... streams) {
        HandlerScope scope = new HandlerScope("billing", cause, null, null);
        return Stream.of(streams)
                .map(stream -> {
                    UUID id = scope.nextId(stream, "billed");
                    scope.noteEvent(stream, "billed");
                    return id;
                })
                .toList();
    }
}
