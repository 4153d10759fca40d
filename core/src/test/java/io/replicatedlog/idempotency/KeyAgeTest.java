package io.replicatedlog.idempotency;

import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.NODE;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static io.replicatedlog.primary.SamplePrimary.repeated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.SamplePrimary;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lifetime of a key with right and wrong wall clocks. */
class KeyAgeTest {

    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;

    private final Log log = new InMemoryLog(1_000_000);
    private final SamplePrimary node =
            new SamplePrimary(log, IdentityStore.inMemory(NODE), new KeyLimits(2, HOUR_MS)).establish(FIRST);

    @Test
    void shouldKeepKeysWhileTheWallClockStaysAheadOrGoesBack() {
        append("early");
        node.time.setWallClock(node.time.wallClockMs() + DAY_MS);
        assertThat(append("early")).isZero();
        node.time.setWallClock(node.time.wallClockMs() - 5 * DAY_MS);
        assertThat(append("early")).isZero();

        node.time.advance(HOUR_MS - 1);
        assertThat(append("early")).isZero();
        node.time.advance(1);
        assertThat(append("early")).as("an hour has passed").isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepEarlierKeysWhenTheWallClockJumpsAheadForOneAppend(boolean readsKeysFromTheLog) {
        append("early");
        long now = node.time.wallClockMs();
        node.time.setWallClock(now + DAY_MS);
        append("ahead");
        node.time.setWallClock(now);
        append("late");

        if (readsKeysFromTheLog) {
            node.establish(SECOND);
        }

        assertThat(append("early")).isZero();
        assertThat(append("ahead")).isEqualTo(1);
        assertThat(append("late")).isEqualTo(2);
        node.time.advance(HOUR_MS - 1);
        assertThat(append("ahead")).as("the key counts as new").isEqualTo(1);
        node.time.advance(1);
        assertThat(append("ahead")).as("the key has expired").isEqualTo(3);
    }

    /** The clock of the next or of the previous primary is wrong. */
    @ParameterizedTest
    @ValueSource(longs = {-400 * DAY_MS, -DAY_MS, 25 * HOUR_MS, 400 * DAY_MS})
    void shouldKnowAllKeysAfterAFailoverWithAWrongClock(long aheadMs) {
        append("early");
        long now = node.time.wallClockMs();
        node.time.setWallClock(now + aheadMs);
        append("with the wrong clock");

        SamplePrimary next = node.another(-2 * aheadMs);
        next.establish(SECOND);

        assertThat(append(next, "early")).isZero();
        assertThat(append(next, "with the wrong clock")).isEqualTo(1);
        assertThat(log.end()).isEqualTo(2);
    }

    @Test
    void shouldKnowAllKeysOnAPrimaryThatStartsWithAClockFarAhead() {
        append("early");
        SamplePrimary next = node.another(400 * DAY_MS).establish(SECOND);

        append(next, "with the wrong clock");

        assertThat(append(next, "early")).isZero();
    }

    /** The primaries before and after it have the right time. */
    @Test
    void shouldKnowTheKeysOfAPrimaryWhoseClockWasBehind() {
        append("early");
        node.time.setWallClock(node.time.wallClockMs() - DAY_MS);
        append("behind");
        node.time.setWallClock(node.time.wallClockMs() + DAY_MS);
        append("late");
        SamplePrimary next = node.another(0);
        next.establish(SECOND);

        assertThat(append(next, "behind")).isEqualTo(1);
    }

    @Test
    void shouldMeasureTheAgeOfAKeyFromItsReadIfItIsUnknown() {
        append("early");
        SamplePrimary next = node.another(0);
        next.establish(SECOND);
        next.acknowledge(1, SECOND, log.end());

        next.time.advance(HOUR_MS - 1);
        assertThat(append(next, "early")).isZero();
        next.time.advance(1);

        assertThat(append(next, "early")).isEqualTo(1);
    }

    @Test
    void shouldForgetAKeyOnceAllItsEntriesAreTrimmed() {
        append("gone");
        node.append(keyed("cut", 1, "x", "y", "z")).join();
        append("whole");
        log.trim(2);

        node.establish(SECOND);

        assertThatThrownBy(() -> node.append(keyed("cut", 1, "other", "y", "z")))
                .hasMessageContaining("at offset 1, whose messages were erased or trimmed");
        assertThat(node.append(repeated(keyed("cut", 1, "x", "y", "z"), 1))
                        .join()
                        .offset())
                .isEqualTo(3);
        assertThat(append("whole")).isEqualTo(4);
        assertThat(append("gone")).as("a new append").isEqualTo(5);
    }

    @Test
    void shouldReturnTheTimestampOfTheFirstAppend() {
        long first = timestamp("early");
        node.time.advance(10);
        long second = timestamp("late");

        assertThat(second).isEqualTo(first + 10);
        assertThat(timestamp("early")).isEqualTo(first);
        node.establish(SECOND);
        assertThat(timestamp("early")).isEqualTo(first);
        assertThat(timestamp("late")).isEqualTo(second);
        assertThat(log.end()).isEqualTo(2);
    }

    /** The clock of the next primary is behind. */
    @ParameterizedTest
    @CsvSource({"5000, 0", "3600000, 0", "3600001, -3600001"})
    void shouldLetNoTimestampFallUnlessTheLastIsFarAhead(long behindMs, long changeMs) {
        long last = timestamp("early");
        SamplePrimary next = node.another(-behindMs);
        next.establish(SECOND);

        append(next, "late");
        next.time.setWallClock(next.time.wallClockMs() + (changeMs == 0 ? 1 : -1));
        append(next, "later");

        assertThat(List.of(log.read(1, 1, 1).timestampAt(1), log.read(2, 1, 1).timestampAt(2)))
                .containsOnly(last + changeMs);
    }

    private long timestamp(String key) {
        return node.primary
                .append(keyed(key, 1, "message of " + key), Long.MAX_VALUE, Optional.empty())
                .timestamp();
    }

    /** @return the offset of the entry */
    private long append(String key) {
        return append(node, key);
    }

    private static long append(SamplePrimary node, String key) {
        long offset = node.append(keyed(key, 1, "message of " + key)).join().offset();
        node.acknowledge(1, node.primary.currentEpoch().orElseThrow(), node.log.end());
        return offset;
    }
}
