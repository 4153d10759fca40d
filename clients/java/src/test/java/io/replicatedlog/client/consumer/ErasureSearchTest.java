package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.consumer.SimulatedDatabase.Calls;
import io.replicatedlog.client.consumer.SimulatedDatabase.HeldClaim;
import io.replicatedlog.syntax.Erasure;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How far the search for a resent event reaches, as "Delete your own copies" in the manual states it. */
class ErasureSearchTest {

    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final CheckpointStore inbox = new SimulatedDatabase("own", true).connect(Calls.RELIABLE);

    @ParameterizedTest
    @CsvSource({"order-*, 999, false", "order-*, 1000, true", "order-1, 2500, false"})
    void shouldSearchAWholeStreamButOnlyTheStartOfAPrefix(String streams, int between, boolean isDeleted) {
        Entry first = append("order-1", "address");
        HeldClaim claim = (HeldClaim) inbox.claim(Optional.empty(), "").orElseThrow();
        claim.handleOnce(new Attempt(first, first.offset(), 0, Attempt.Retry.NONE), false, () -> {});
        IntStream.range(0, between).forEach(number -> append("order-1", "event " + number));
        append("order-1", "address");
        Entry erasure = append(Erasure.STREAM, new Erasure(streams, first.offset() + 1).message(""));
        log.erased.add(first.offset());

        ErasedEntries erased = new ErasureSearch(
                        new SimulatedPositionLog(log, Calls.RELIABLE, () -> {}), BILLING, Optional.of(inbox))
                .find(erasure);

        assertThat(erased.contains(first.stream(), first.offset(), first.timestamp()))
                .isEqualTo(isDeleted);
    }

    private Entry append(String stream, String message) {
        time.pass(1);
        return log.entries.get((int) log.append(stream, message));
    }
}
