package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondaries;
import static io.replicatedlog.primary.SampleNodes.secondary;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.Seeds;
import io.replicatedlog.reading.CommittedOffset;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commit rule, among five nodes. */
class PendingAppendsCommitTest {

    private final CommittedOffset committed = new CommittedOffset(0);
    private final PendingAppends pending = new PendingAppends(secondaries(4), committed, Runnable::run);

    @Test
    void shouldCommitWhatAMajorityHoldsInAnEstablishedEpoch() {
        pending.established(0);
        pending.forced(3);
        pending.acknowledge(secondary(1), 2, true);
        assertThat(pending.committed()).isZero();

        pending.acknowledge(secondary(2), 1, true);

        assertThat(pending.committed()).isEqualTo(1);
        assertThat(committed.get()).as("readers see it").isEqualTo(1);
    }

    /**
     * The followers that established the epoch hold the entries below its start, and a later primary has the log of one
     * of these followers.
     */
    @ParameterizedTest
    @CsvSource({"3, 3", "4, 4"})
    void shouldCommitTheEntriesOfEarlierEpochsOnceTheEpochIsEstablished(long firstEnd, long offset) {
        pending.forced(5);
        pending.acknowledge(secondary(1), firstEnd, true);
        pending.acknowledge(secondary(2), 5, true);
        assertThat(pending.committed()).as("before the epoch is established").isZero();

        pending.established(3);

        assertThat(pending.committed()).isEqualTo(offset);
    }

    @Test
    void shouldCommitAllEntriesOfAnAppendOrNone() {
        pending.established(2);
        pending.appended(2, 3);
        pending.appended(3, 6);
        pending.appended(6, 7);
        pending.appended(7, 9);
        pending.forced(9);
        pending.acknowledge(secondary(1), 9, true);
        long[] whole = {2, 2, 2, 3, 3, 3, 6, 7, 7, 9};

        for (int end = 0; end <= 9; end++) {
            pending.acknowledge(secondary(2), end, true);

            assertThat(pending.committed()).as("a majority holds %d", end).isEqualTo(whole[end]);
        }
    }

    @Test
    void shouldForgetTheAppendsOfAnEpochThatHasEnded() {
        pending.established(0);
        pending.appended(0, 5);
        pending.fail(new IllegalStateException());
        pending.forced(4);
        pending.acknowledge(secondary(1), 4, true);
        pending.acknowledge(secondary(2), 4, true);

        pending.established(2);

        assertThat(pending.committed()).isEqualTo(4);
    }

    /** The offset advances less often with too many appends to track separately, but finally reaches the end. */
    @Test
    void shouldCommitAppendsTogetherIfTooManyAreUncommitted() {
        pending.established(0);
        pending.acknowledge(secondary(1), Long.MAX_VALUE, true);
        int appends = 150_000;
        for (int i = 0; i < appends; i++) {
            pending.appended(2 * i, 2 * i + 2);
        }
        pending.forced(2 * appends);
        for (int end = 0; end < 2 * appends; end += 999) {
            pending.acknowledge(secondary(2), end, true);
            assertThat(pending.committed()).isEven().isBetween(Math.min(end - 1L, 199_998), (long) end);
        }
        pending.acknowledge(secondary(2), 2 * appends, true);

        assertThat(pending.committed()).isEqualTo(2 * appends);
    }

    @Test
    void shouldCommitNothingOnceTheEpochHasEnded() {
        pending.established(0);
        pending.fail(new IllegalStateException());
        pending.forced(1);
        for (int number = 1; number <= 4; number++) {
            pending.acknowledge(secondary(number), 1, true);
        }

        assertThat(pending.committed()).isZero();
    }

    /** Random losses and sequences of epochs. */
    @Test
    void shouldNeverFallOrPassTheStartOfTheEpochAndTheOffsetOfTheMajority() {
        Seeds.each(300, random -> {
            PendingAppends rule =
                    new PendingAppends(secondaries(random.nextInt(6)), new CommittedOffset(0), Runnable::run);
            long end = 0;
            long start = 0;
            boolean isEstablished = false;
            long before = 0;
            Set<Long> boundaries = new HashSet<>(Set.of(0L));
            for (int step = 0; step < 100; step++) {
                switch (random.nextInt(6)) {
                    case 0 -> {
                        start = end;
                        isEstablished = true;
                        rule.established(start);
                    }
                    case 1 -> {
                        long first = end;
                        end += isEstablished ? 1 + random.nextInt(4) : 0;
                        rule.appended(first, end);
                        boundaries.add(end);
                    }
                    case 2 -> rule.forced(random.nextLong(end + 1));
                    case 3 -> {
                        if (random.nextInt(10) == 0) {
                            isEstablished = false;
                            rule.fail(new IllegalStateException());
                        }
                    }
                    default -> {
                        if (rule.nodes() > 1) {
                            rule.acknowledge(
                                    secondary(1 + random.nextInt(rule.nodes() - 1)),
                                    random.nextLong(end + 1),
                                    random.nextInt(4) > 0);
                        }
                    }
                }
                assertThat(rule.committed()).isGreaterThanOrEqualTo(before).isIn(boundaries);
                if (rule.committed() > before) {
                    assertThat(isEstablished).isTrue();
                    assertThat(rule.committed()).isLessThanOrEqualTo(Math.max(start, rule.heldByMajority()));
                }
                before = rule.committed();
            }
        });
    }
}
