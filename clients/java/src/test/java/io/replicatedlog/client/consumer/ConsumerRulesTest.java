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
    private final SimulatedOperator operator = invariants.operator;
    private final List<Attempt> delivered = new ArrayList<>();
    private final List<Long> deliveredMs = new ArrayList<>();

    /** The time that the handler needs for an entry. It fails the message "bad", and never ends "hangs". */
    private long handlerMs;

    @ParameterizedTest
    @CsvSource({"3000, 15000", "600000, 500"})
    void shouldTakeOverOneLeaseAfterEntriesAreUnreadUnlessTheLeaseWasOver(long idleMs, long waitMs) {
        SimulatedInstance owner = start("a", DEFAULTS);
        SimulatedInstance other = start("b", DEFAULTS);
        owner.isKilled = true;
        time.pass(idleMs);
        assertThat(other.rules.isOwner()).isFalse();

        order("first");
        time.pass(waitMs);
        assertThat(delivered).isEmpty();
        time.pass(30);

        assertThat(messages()).containsExactly("first");
    }

    @Test
    void shouldLeaveAnEntryToItsOwnerAfterAMinuteWithoutTheLog() {
        handlerMs = 120_000;
        start("a", DEFAULTS);
        start("b", DEFAULTS);
        order("long");
        time.pass(7_000);

        log.goAway(60_000);
        time.pass(200_000);

        assertThat(messages()).containsExactly("long");
    }

    @ParameterizedTest
    @CsvSource({"true, false, 5000", "false, true, 15000", "false, false, 30000"})
    void shouldContinueAfterARewindPastAHangingHandler(boolean isInterruptible, boolean hasStandby, long waitMs) {
        SimulatedInstance owner = start("a", DEFAULTS);
        if (hasStandby) {
            start("b", DEFAULTS);
        }
        if (isInterruptible) {
            owner.onInterrupt = () -> owner.finish(delivered.get(0), 0, false);
        }
        order("hangs");
        long next = log.append("order-1", "next");
        time.pass(60_000);

        operator.rewind(next);
        time.pass(waitMs + 1_300);

        assertThat(messages()).containsExactly("hangs", "next");
    }

    @Test
    void shouldSetAsideOnlyTheEntryThatEndsTheProcess() {
        List.of("good", "fatal", "last").forEach(this::order);

        for (String name : List.of("a", "b", "c")) {
            start(name, DEFAULTS.attempts(2));
            time.pass(20_000);
        }

        assertThat(messages()).containsExactly("good", "fatal", "good", "fatal", "last");
        assertThat(log.of("failed:billing"))
                .singleElement()
                .asString()
                .contains("\"attempts\":2", "\"message\":\"fatal\"");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotRepeatAnEntryThatIsErasedDuringItsWait(int parallel) {
        SimulatedInstance owner = start("a", DEFAULTS.parallel(parallel));
        long offset = log.append("order-1", "bad");
        time.pass(500);

        log.erase(offset);
        time.pass(60_000);

        assertThat(messages()).containsExactly("bad");
        assertThat(owner.rules.failure()).isEmpty();
    }

    @Test
    void shouldStayParallelAfterATakeOver() {
        handlerMs = 200;
        ConsumerOptions options = DEFAULTS.parallel(16).attempts(3);
        IntStream.range(0, 4_000).forEach(i -> log.append("order-" + i % 100, "good"));
        SimulatedInstance owner = start("a", options);
        start("b", options);
        time.pass(5_000);

        owner.isKilled = true;
        time.pass(15_000 + 4_000 / 16 * handlerMs);

        invariants.checkCaughtUp("80 entries a second");
    }

    @Test
    void shouldContinueWithOtherStreamsIfTheHandlerIsUnavailableForOne() {
        SimulatedInstance owner = start("a", DEFAULTS.parallel(2).attempts(1));
        owner.handler = (self, attempt) -> {
            if ("order-0".equals(attempt.stream())) {
                self.findUnavailable(attempt, 1, 0);
            } else {
                delivered.add(attempt);
                self.finish(attempt, 1, true);
            }
        };
        log.append("order-0", "of a tenant without a database");
        time.pass(60_000);
        assertThat(owner.rules.failure())
                .contains("Consumer billing waits for its handler, and counts no attempt: no database");

        order("good");
        time.pass(5_100);

        assertThat(messages()).containsExactly("good");
        assertThat(log.of("failed:billing")).isEmpty();
    }

    @Test
    void shouldCountFailedEntriesAndDeliverThemAgain() {
        SimulatedInstance owner = start("a", DEFAULTS.attempts(1));
        List.of("bad 1", "bad 2").forEach(this::order);
        time.pass(1_000);
        assertThat(owner.rules.failedEntries()).isEqualTo(2);
        assertThat(owner.rules.failure())
                .contains("Consumer billing has set its last 2 entries aside in failed:billing");
        owner.handler = (self, attempt) -> {
            delivered.add(attempt);
            self.finish(attempt, 0, !"bad 2".equals(attempt.message()));
        };

        operator.retry();
        order("good");
        time.pass(2_000);

        assertThat(messages()).containsExactly("bad 1", "bad 2", "bad 1", "bad 2", "good");
        assertThat(delivered.subList(2, 4))
                .map(Attempt::generation)
                .doesNotHaveDuplicates()
                .allMatch(number -> number < 0);
        assertThat(owner.rules.failedEntries()).isOne();
        assertThat(owner.rules.failure()).isEmpty();
    }

    @Test
    void shouldEndWhenItIsDeletedAndLetTheNextInstanceBeginAnew() {
        SimulatedInstance running = start("a", DEFAULTS);
        order("first");
        time.pass(2_000);

        operator.delete();
        time.pass(10);
        start("b", DEFAULTS);

        assertThat(running.rules.endCause().orElseThrow()).hasMessage("Consumer billing was deleted");
        assertThat(delivered).map(Attempt::generation).containsExactly(0L, 1L);
    }

    @Test
    void shouldWarnOnceOfOutputThatItReadsItself() {
        SimulatedInstance owner = start("a", DEFAULTS);
        owner.handler = (self, attempt) -> {
            attempt.append("order-2", Long.toString(attempt.offset()));
            self.finish(attempt, 0, true);
        };

        order("first");
        time.pass(500);

        assertThat(owner.reports)
                .filteredOn(line -> line.contains("appends to order-2, which it reads"))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, true, 5000", "1, false, 30000", "2, true, 5000", "2, false, 30000"})
    void shouldContinueWithoutAnEntryWhoseHandlerHangs(int parallel, boolean isInterruptible, long waitMs) {
        SimulatedInstance owner = start("a", DEFAULTS.parallel(parallel));
        if (isInterruptible) {
            owner.onInterrupt = () -> owner.finish(delivered.get(0), 0, false);
        }
        long hanging = log.append("order-1", "hangs");
        order("next");
        time.pass(60_000);

        operator.setAside(hanging);
        time.pass(waitMs + 100);

        assertThat(messages()).containsExactly("hangs", "next");
        assertThat(delivered).map(Attempt::generation).containsOnly(0L);
        assertThat(operator.failed()).containsExactly(hanging);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldPauseAfterEntriesInARowAlsoThroughARestart(int parallel) {
        ConsumerOptions options = DEFAULTS.attempts(1).pauseAfter(3).parallel(parallel);
        SimulatedInstance first = start("a", options);
        IntStream.range(0, 20).forEach(i -> log.append("order-" + i, "bad"));
        time.pass(60_000);
        first.stop();
        SimulatedInstance second = start("b", options);
        time.pass(60_000);

        assertThat(operator.failed()).hasSize(3);
        assertThat(operator.show().orElseThrow().state().problems(time.nowMs()))
                .contains("waits for its handler: 3 entries in a row were set aside, and the next one fails too")
                .anyMatch(problem -> problem.endsWith("waits for its handler: no luck"));

        second.handler = (self, attempt) -> self.finish(attempt, 0, true);
        time.pass(20_000);
        invariants.checkCaughtUp(ConsumerInvariants.PROGRESS);
        assertThat(operator.failed()).hasSize(3);
    }

    @Test
    void shouldBeginAtTheEndOnlyWithoutAPosition() {
        order("old");
        invariants.accounts.setAside.add(0L); // the invariants know no other reason to pass an entry
        SimulatedInstance first = start("a", DEFAULTS.fromEnd());
        order("new");
        time.pass(10);
        first.stop();
        order("while no instance runs");
        time.pass(10);

        start("b", DEFAULTS.fromEnd());

        assertThat(messages()).containsExactly("new", "while no instance runs");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void shouldLetAllStreamsWaitIfTheHandlerAsksThatOfEach(int parallel) {
        SimulatedInstance owner = start("a", DEFAULTS.parallel(parallel));
        owner.handler = (self, attempt) -> {
            delivered.add(attempt);
            self.findUnavailable(attempt, 1, 20_000);
        };

        IntStream.range(0, 100).forEach(i -> log.append("order-" + i, "message"));
        time.pass(19_000);

        assertThat(delivered).as("the first entry, and in parallel one probe").hasSize(parallel == 1 ? 1 : 2);
    }

    @Test
    void shouldFindAnErasureOfAnEntryThatHasWaitedInTheConnection() {
        Backlog backlog = new Backlog(BILLING, DEFAULTS, 0, 0, RetryPlan.NONE);
        Entry large = new Entry("log", 0, 0, 0, "order-1", "x".repeat(4 << 20));
        Entry late = new Entry("log", 1, 0, 0, "order-1", "sent before the feed was blocked");
        backlog.add(large, large, 0);
        assertThat(backlog.hasRoom(0)).isFalse();

        Attempt first = backlog.next(60_000);
        backlog.begin(first);
        backlog.acknowledge(first);
        assertThat(backlog.hasRoom(60_000)).isTrue();
        backlog.add(late, late, 60_000);

        assertThat(Freshness.isFresh(backlog.next(60_000), 60_000)).isFalse();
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

    @ParameterizedTest
    @CsvSource({"7, 0, 10", "30, 0, 9", "2, 0, 35", "7, 250, 18", "7, 600, 70"})
    void shouldStoreProgressAfterItsPeriodOrASecondOfWork(int periodSeconds, long workMs, int stored) {
        handlerMs = workMs;
        start("a", DEFAULTS.positionPeriod(Duration.ofSeconds(periodSeconds)));

        for (int i = 0; i < 70; i++) {
            order("steady");
            time.pass(1_000);
        }

        assertThat(positions()).hasSizeBetween(stored, stored + 2);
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
                .map(ms -> ms - 2) // the check for an erasure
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
        time.pass(10_000);

        assertThat(log.of("failed:billing").map(Entry::message))
                .containsExactly(
                        "{\"stream\":\"order-1\",\"offset\":1,\"attempts\":2,\"error\":\"no luck\",\"message\":\"bad\"}",
                        "{\"stream\":\"order-1\",\"offset\":2,\"attempts\":2,\"error\":\"no luck\"}");
        invariants.checkCaughtUp(ConsumerInvariants.PROGRESS);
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

        owner.stop();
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

        owner.stop();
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

        operator.rewind(0);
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
        first.stop();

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
        Backlog backlog = new Backlog(BILLING, DEFAULTS, 0, 0, RetryPlan.NONE);
        String message = "x".repeat(characters);

        while (backlog.hasRoom(0) && backlog.readEnd() <= entries) {
            Entry entry = new Entry("log", backlog.readEnd(), 0, 0, "order-1", message);
            backlog.add(entry, entry, 0);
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
        Backlog backlog = new Backlog(new Assignment("billing", streams), DEFAULTS, 0, 0, RetryPlan.NONE);

        Entry entry = new Entry("log", 0, 0, 0, stream, "message");
        backlog.add(entry, entry, 0);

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
            self.isKilled = attempt.message().equals("fatal");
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
