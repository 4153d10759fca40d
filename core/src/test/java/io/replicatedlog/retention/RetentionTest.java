package io.replicatedlog.retention;

import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static java.util.logging.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Holds.Hold;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.primary.SamplePrimary;
import io.replicatedlog.runtime.LogLines;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary with two secondaries and a limited log. */
class RetentionTest {

    private static final OptionalLong NONE = OptionalLong.empty();

    private final SamplePrimary node = new SamplePrimary(new InMemoryLog(1_000_000)).establish(FIRST);

    @Test
    void shouldTrimEntriesAboveTheMaximumAge() {
        append("a");
        node.time.advance(1_000);
        append("b");
        node.time.advance(1_000);
        append("c");
        Retention retention = keeps(NONE, OptionalLong.of(1_500));

        retention.run();
        assertThat(node.log.start()).isEqualTo(1);
        node.time.advance(499);
        retention.run();
        assertThat(node.log.start()).isEqualTo(1);
        node.time.advance(2);
        retention.run();
        assertThat(node.log.start()).isEqualTo(2);
        node.time.advance(10_000);
        retention.run();
        assertThat(node.log.start()).as("all entries").isEqualTo(3);
    }

    @Test
    void shouldTrimEntriesAboveTheMaximumSize() {
        append("a");
        long one = node.log.sizeInBytes();
        append("b");
        append("c");
        append("d");

        keeps(OptionalLong.of(2 * one), NONE).run();
        assertThat(node.log.start()).isEqualTo(2);
        keeps(OptionalLong.of(2 * one - 1), NONE).run();
        assertThat(node.log.start()).as("the minimum that is kept").isEqualTo(2);
        keeps(OptionalLong.of(one), NONE).run();
        assertThat(node.log.start()).isEqualTo(3);
    }

    /** The four entries are 4, 3, 2 and 1 seconds old. An empty cell is no limit, or no guard. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # entries | ms   | keep | held | start
            3         | 1500 |      |      | 3
            1         | 3500 |      |      | 3
            1         |      | 3s   |      | 2
                      | 1500 | 3s   |      | 2
            1         |      |      | 1    | 1
                      | 1500 |      | 1    | 1
            1         | 1500 | 3s   | 1    | 1
            1         | 1500 | 4s   | 2    | 1
            """)
    void shouldTrimByEitherLimitButPassNoGuard(Long entries, Long ms, String keep, Long held, long start) {
        for (String message : List.of("a", "b", "c", "d")) {
            append(message);
            node.time.advance(1_000);
        }
        if (held != null) {
            node.log.holds().take(() -> false).advance(held);
        }
        Retention.Limits limits = new Retention.Limits(
                entries == null ? NONE : OptionalLong.of(entries * node.log.sizeInBytes() / 4),
                ms == null ? NONE : OptionalLong.of(ms));

        SampleRetention.of(node, limits, keep).run();

        assertThat(node.log.start()).isEqualTo(start);
    }

    @Test
    void shouldTrimHeldEntriesOnceTheyAreReleasedOrTheHoldHasExpired() {
        List.of("a", "b", "c").forEach(this::append);
        Retention retention = keeps(OptionalLong.of(0), NONE);
        AtomicBoolean isExpired = new AtomicBoolean();
        Hold slow = node.log.holds().take(() -> false);
        node.log.holds().take(isExpired::get).advance(2);

        retention.run();
        assertThat(node.log.start()).isZero();
        slow.advance(1);
        retention.run();
        assertThat(node.log.start()).isEqualTo(1);
        slow.close();
        retention.run();
        assertThat(node.log.start()).isEqualTo(2);
        isExpired.set(true);
        retention.run();
        assertThat(node.log.start()).isEqualTo(3);
    }

    @Test
    void shouldTrimHeldEntriesBeforeTheSpaceRunsOut() {
        Retention retention = keeps(OptionalLong.of(100_000), NONE);
        node.log.holds().take(() -> false);
        for (int i = 0; i < 89; i++) {
            append("m".repeat(10_000));
            retention.run();
        }
        assertThat(node.log.start()).isZero();

        append("m".repeat(20_000));
        retention.run();

        assertThat(node.log.sizeInBytes()).isLessThan(120_000);
    }

    @Test
    void shouldKeepUncommittedEntries() {
        append("a");
        node.append("on the primary alone", 1);
        node.time.advance(10_000);

        keeps(OptionalLong.of(0), OptionalLong.of(1)).run();

        assertThat(node.log.start()).isEqualTo(1);
    }

    @Test
    void shouldTrimNoEntriesWithoutAnEpoch() {
        append("a");
        node.primary.stepDown("over");
        node.time.advance(10_000);

        keeps(NONE, OptionalLong.of(1)).run();

        assertThat(node.log.start()).isZero();
    }

    /** A successor may have committed a hold. */
    @Test
    void shouldTrimOnlyOnceAMajorityHasConfirmedTheEpoch() {
        append("a");
        CompletableFuture<Void> confirmed = new CompletableFuture<>();

        SampleRetention.of(node, new Retention.Limits(OptionalLong.of(0), NONE), null, confirmed)
                .run();

        assertThat(node.log.start()).isZero();
        confirmed.complete(null);
        assertThat(node.log.start()).isEqualTo(1);
    }

    @Test
    void shouldLogAFullDiskOnce() {
        boolean[] isFull = {true};
        Log full = (Log) Proxy.newProxyInstance(
                Log.class.getClassLoader(), new Class<?>[] {Log.class}, (proxy, method, args) -> {
                    if (isFull[0] && method.getName().equals("trim")) {
                        throw new LogFullException("no disk space for the note");
                    }
                    return method.invoke(node.log, args);
                });
        SamplePrimary other = new SamplePrimary(full).establish(FIRST);
        other.append("a", 1);
        other.acknowledge(1, FIRST, 1);
        Retention retention = SampleRetention.of(other, new Retention.Limits(OptionalLong.of(0), NONE), null);
        try (LogLines lines = new LogLines(Retention.class)) {
            retention.run();
            retention.run();
            assertThat(lines.at(WARNING)).singleElement().asString().contains("no disk space for the note");

            isFull[0] = false;
            retention.run();

            assertThat(full.start()).isEqualTo(1);
            assertThat(lines.at(WARNING)).hasSize(1);
        }
    }

    private void append(String message) {
        node.append(message, 1);
        node.acknowledge(1, FIRST, node.log.end());
    }

    private Retention keeps(OptionalLong bytes, OptionalLong ms) {
        return SampleRetention.of(node, new Retention.Limits(bytes, ms), null);
    }
}
