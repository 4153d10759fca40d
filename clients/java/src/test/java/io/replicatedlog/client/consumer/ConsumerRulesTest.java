package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.BILLS;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.consumer.Surroundings.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The times and reports of a consumer, in scenarios on a simulated log. */
class ConsumerRulesTest {

    private static final ConsumerOptions DEFAULTS = new ConsumerOptions();

    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final ConsumerInvariants invariants = new ConsumerInvariants(time, log);
    private final List<Attempt> delivered = new ArrayList<>();
    private final List<Long> deliveredMs = new ArrayList<>();

    /** The time that the handler needs for an entry. It fails the message "bad", and never ends "hangs". */
    private long handlerMs;

    @Test
    void shouldTakeOverOneLeaseAfterEntriesAreUnread() {
        SimulatedInstance owner = start("a", DEFAULTS);
        SimulatedInstance other = start("b", DEFAULTS);
        owner.isKilled = true;
        time.pass(600_000);
        assertThat(other.rules.isOwner()).isFalse();

        order("first");
        time.pass(15_000);
        assertThat(delivered).isEmpty();
        time.pass(10);

        assertThat(messages()).containsExactly("first");
    }

    @Test
    void shouldKeepTheNameDuringALongHandlerAndSayThatItWaits() {
        SimulatedInstance owner = start("a", DEFAULTS);
        start("b", DEFAULTS);

        order("hangs");
        time.pass(61_000);

        assertThat(positions())
                .hasSize(1 + 12)
                .allMatch(position -> position.owner().equals("a"));
        assertThat(owner.reports).last().asString().contains("WARNING", "60 s for its handler to acknowledge offset 1");
        assertThat(owner.rules.failure()).isPresent();
    }

    @Test
    void shouldStoreAtMostOnePositionASecond() {
        handlerMs = 10;
        start("a", DEFAULTS);

        IntStream.range(0, 500).forEach(i -> order("message"));
        time.pass(60_000);

        assertThat(positions()).hasSizeBetween(6, 7).last().matches(position -> position.next() > 500);
    }

    @Test
    void shouldRepeatAFailedEntryAfterGrowingWaits() {
        SimulatedInstance owner = start("a", DEFAULTS);
        start("b", DEFAULTS);

        order("bad");
        order("behind it");
        time.pass(200_000);

        assertThat(messages()).containsOnly("bad");
        assertThat(IntStream.range(1, delivered.size()).mapToObj(i -> deliveredMs.get(i) - deliveredMs.get(i - 1)))
                .containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 32_000L, 60_000L, 60_000L);
        assertThat(owner.reports).filteredOn(line -> line.startsWith("WARNING")).hasSize(9);
        assertThat(owner.rules.failure())
                .contains("Consumer billing: attempt 9 at offset 1 of order-1 failed: no luck");
    }

    @Test
    void shouldRecordAnEntryAfterItsLastAttemptWithoutAVeryLongMessage() {
        start("a", DEFAULTS.attempts(2));

        order("bad");
        order("bad" + "\n".repeat(1 << 19));
        order("good");
        time.pass(5_000);

        assertThat(log.of("failed:billing").map(Entry::message))
                .containsExactly(
                        "{\"stream\":\"order-1\",\"offset\":1,\"attempts\":2,\"error\":\"no luck\",\"message\":\"bad\"}",
                        "{\"stream\":\"order-1\",\"offset\":2,\"attempts\":2,\"error\":\"no luck\"}");
        invariants.checkCaughtUp();
    }

    @Test
    void shouldFailOnlyTheEntryWhoseOutputIsRefused() {
        SimulatedInstance owner = start("a", DEFAULTS.attempts(1));
        owner.handler = (self, attempt) -> {
            attempt.append(BILLS, attempt.offset() == 2 ? SimulatedLog.REFUSED : Long.toString(attempt.offset()));
            self.finish(attempt, 0, true);
        };

        IntStream.range(0, 3).forEach(i -> order("message"));
        time.pass(1_000);

        assertThat(log.of(BILLS).map(Entry::message)).containsExactly("1", "3");
        assertThat(log.of("failed:billing")).singleElement().asString().contains("\"offset\":2");
    }

    @Test
    void shouldRefuseOutputThatComesTooLateOrIsAPosition() {
        start("a", DEFAULTS);
        order("message");
        time.pass(10);

        assertThatIllegalStateException().isThrownBy(() -> delivered.get(0).append(BILLS, "late"));
        assertThatIllegalArgumentException().isThrownBy(() -> delivered.get(0).append("consumer:other", "{}"));
    }

    @Test
    void shouldHandOverAtOnceWhenTheRunningHandlerHasReturned() {
        handlerMs = 3_000;
        SimulatedInstance owner = start("a", DEFAULTS);
        start("b", DEFAULTS);
        order("first");
        order("second");
        time.pass(10);

        owner.after(0, owner.rules::stop);
        time.pass(3_010);

        assertThat(owner.rules.isEnded()).isTrue();
        assertThat(messages()).containsExactly("first", "second");
    }

    @Test
    void shouldGiveUpACloseThatTheLogDoesNotAnswer() {
        SimulatedInstance owner = start("a", DEFAULTS.closeTimeout(Duration.ofSeconds(2)));
        order("hangs");
        time.pass(10);
        log.refusal = Failure.Kind.UNKNOWN;

        owner.after(0, owner.rules::stop);
        time.pass(7_000);

        assertThat(owner.rules.isEnded()).isTrue();
        assertThat(owner.reports).last().asString().contains("WARNING", "closed before it could store its position");
    }

    @Test
    void shouldPauseAndWarnWhileTheLogIsReadOnly() {
        SimulatedInstance owner = start("a", DEFAULTS);
        time.pass(10_000);
        order("message");
        log.refusal = Failure.Kind.UNKNOWN;

        time.pass(100_000);
        assertThat(delivered).isEmpty();
        assertThat(owner.reports)
                .filteredOn(line -> line.startsWith("WARNING Consumer billing cannot store its position"))
                .hasSize(4);

        log.refusal = null;
        time.pass(2_100);
        assertThat(messages()).containsExactly("message");
        assertThat(owner.rules.failure()).isEmpty();
    }

    @Test
    void shouldWarnOfAnAppendWithoutAnAnswer() {
        SimulatedInstance owner = start("a", DEFAULTS);
        time.pass(10_000);
        order("message");
        owner.network = new SimulatedInstance.Network() {
            @Override
            public long delayMs() {
                return 120_000;
            }
        };

        time.pass(5_001);

        assertThat(delivered).isEmpty();
        assertThat(owner.reports).last().asString().contains("WARNING", "waits for the log to store its position");
    }

    @Test
    void shouldEndLoudlyWithoutTheRoleToWrite() {
        order("message");
        log.refusal = Failure.Kind.FORBIDDEN;

        SimulatedInstance instance = start("a", DEFAULTS);

        assertThat(delivered).isEmpty();
        assertThat(instance.rules.endCause()).isPresent();
        assertThat(instance.reports).singleElement().asString().contains("SEVERE", "log-writer");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hello",
                "{\"streams\":\"order-*\",\"next\":1,\"generation\":0,\"owner\":\"a\\nb\",\"leaseMs\":1,\"serial\":1}",
                "{\"streams\":\"order-*\",\"next\":\"1\",\"generation\":0}",
                "{\"streams\":\"order-*\",\"next\":2,\"generation\":0}",
                "{\"streams\":\"payments\",\"next\":1,\"generation\":0}"
            })
    void shouldWaitForARewindInsteadOfGuessing(String position) {
        order("message");
        log.append(BILLING.positionStream(), position);

        SimulatedInstance instance = start("a", DEFAULTS);
        time.pass(60_000);
        assertThat(delivered).isEmpty();
        assertThat(instance.rules.failure().orElseThrow()).contains("rewind billing --streams 'order-*'");

        log.rewind(0);
        time.pass(10);
        assertThat(messages()).containsExactly("message");
        assertThat(delivered.get(0).generation()).isPositive();
    }

    @Test
    void shouldReportALossOnceAndContinueAtTheStart() {
        order("trimmed");
        order("kept");
        log.start = 1;
        SimulatedInstance first = start("a", DEFAULTS);
        first.after(0, first.rules::stop);

        SimulatedInstance second = start("b", DEFAULTS);
        time.pass(5_000);

        assertThat(messages()).containsExactly("kept");
        assertThat(first.reports).anyMatch(line -> line.contains("may have lost entries"));
        assertThat(second.reports).noneMatch(line -> line.startsWith("WARNING"));
    }

    @Test
    void shouldDeliverOnlyOnDemandAndWithinItsBound() {
        SimulatedInstance owner = start("a", DEFAULTS.onDemand().maxUnacknowledged(3));
        owner.isAsync = true;
        IntStream.range(0, 10).forEach(i -> order("hangs"));

        owner.after(0, () -> owner.rules.request(2));
        time.pass(100);
        assertThat(delivered).hasSize(2);

        owner.after(0, () -> owner.rules.request(Long.MAX_VALUE));
        owner.finish(delivered.get(1), 0, true);
        time.pass(100);
        assertThat(delivered).hasSize(3);

        owner.finish(delivered.get(0), 0, true);
        time.pass(100);
        assertThat(delivered).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"1, 4096", "1048576, 4"})
    void shouldHoldALimitedPartOfTheLog(int characters, int entries) {
        Backlog backlog = new Backlog(BILLING, DEFAULTS, 0, 0);
        String message = "x".repeat(characters);

        while (backlog.hasRoom() && backlog.readEnd() <= entries) {
            backlog.add(new Entry("log", backlog.readEnd(), 0, 0, "order-1", message));
        }

        assertThat(backlog.readEnd()).isEqualTo(entries);
    }

    @ParameterizedTest
    @CsvSource({
        "*, orders, false",
        "*, consumer:other, true",
        "f*, failed:other, true",
        "failed:other, failed:other, false",
        "failed:*, failed:other, false",
        "failed:*, failed:billing, true",
        "consumer:*, consumer:billing, true"
    })
    void shouldSkipTheStreamsOfConsumersUnlessItAsksForThem(String streams, String stream, boolean isSkipped) {
        Backlog backlog = new Backlog(new Assignment("billing", streams), DEFAULTS, 0, 0);

        backlog.add(new Entry("log", 0, 0, 0, stream, "message"));

        assertThat(backlog.position()).isEqualTo(isSkipped ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"'', orders", "a b, orders", "billing, a*b", "billing, ''", "billing, failed:billing"})
    void shouldRefuseInvalidNames(String name, String streams) {
        assertThatIllegalArgumentException().isThrownBy(() -> new Assignment(name, streams));
    }

    private SimulatedInstance start(String name, ConsumerOptions options) {
        SimulatedInstance instance = new SimulatedInstance(name, options, time, log, invariants);
        instance.handler = (self, attempt) -> {
            delivered.add(attempt);
            deliveredMs.add(time.nowMs());
            if (!attempt.message().equals("hangs")) {
                self.finish(attempt, handlerMs, !attempt.message().startsWith("bad"));
            }
        };
        time.pass(10);
        return instance;
    }

    private void order(String message) {
        log.append("order-1", message);
    }

    private List<String> messages() {
        return delivered.stream().map(Attempt::message).toList();
    }

    private List<StoredPosition> positions() {
        return log.of(BILLING.positionStream()).map(SimulatedLog::parse).toList();
    }
}
