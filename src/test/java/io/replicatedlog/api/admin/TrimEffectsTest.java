package io.replicatedlog.api.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.consumers.ConsumerLog;
import io.replicatedlog.consumers.SampleConsumerLog;
import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.time.RacingClock;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrimEffectsTest extends LoneNode {

    private final SimulatedDisk disk = new SimulatedDisk();

    @Override
    protected Disk disk() {
        return disk;
    }

    @ParameterizedTest
    @CsvSource({"1, '', ''", "2, audit-*, ''", "3, audit-*, billing", "4, audit-* ledger, billing"})
    void shouldNameTheProtectedStreamsAndTheConsumersThatLoseEntries(long before, String protect, String consumers) {
        start();
        List.of("ledger-2", "audit-2", "order-1", "ledger", "audit-1").forEach(stream -> append(stream, stream));
        append("consumer:billing", "{\"streams\":\"order-*\",\"next\":0}");

        TrimEffects effects = effects(before, "audit-*", "led", "ledger");

        assertThat(String.join(" ", effects.protect())).isEqualTo(protect);
        assertThat(String.join(" ", effects.consumers())).isEqualTo(consumers);
        assertThat(effects.isComplete()).isTrue();
        if (protect.isEmpty()) {
            effects.requireNone();
        } else {
            assertThatThrownBy(effects::requireNone).hasMessageContainingAll("audit-*", consumers, "--force");
        }
    }

    @Test
    void shouldFindAProtectedStreamBehindTheFirstPageOfNames() {
        start();
        append("audit-z", "old");
        IntStream.range(0, 1_000).forEach(i -> append("audit-" + i, "new " + i));

        assertThat(effects(1, "audit-*")).isEqualTo(new TrimEffects(List.of("audit-*"), List.of(), true));
    }

    @ParameterizedTest
    @CsvSource({"1000, false", "0, true"})
    void shouldAdmitThatASearchHasRunOutOfTime(int streams, boolean hasConsumer) {
        SampleConsumerLog sample = new SampleConsumerLog();
        sample.append("order-1", "old");
        IntStream.range(0, streams).forEach(i -> sample.append("audit-" + i, "new"));
        if (hasConsumer) {
            sample.append("consumer:billing", "{\"streams\":\"order-*\",\"next\":0}");
        }

        assertThat(TrimEffects.of(1, List.of("audit-*"), sample.log, new RacingClock())
                        .isComplete())
                .isFalse();
    }

    @Test
    void shouldRejectATrimWhoseLossesAreUnknown() {
        assertThatThrownBy(new TrimEffects(List.of(), List.of(), false)::requireNone)
                .hasMessageContaining("could not check");
    }

    private TrimEffects effects(long before, String... rules) {
        return TrimEffects.of(before, List.of(rules), new ConsumerLog(node.shown(), node.streams()), time);
    }
}
