package io.replicatedlog.retention;

import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.primary.SamplePrimary;
import io.replicatedlog.storage.Note;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasuredAgeTest {

    private static final long KEPT_MS = 100_000;

    private final SamplePrimary node = new SamplePrimary(new InMemoryLog(1_000_000)).establish(FIRST);
    private final Note note = Note.inMemory();
    private MeasuredAge age = new MeasuredAge(node.log, node.primary, KEPT_MS, note, node.time);

    @Test
    void shouldCountFromTheCommitOfAnEntry() {
        node.append("not committed yet", 1);
        assertThat(expiredAfter(0)).isZero();
        assertThat(expiredAfter(2 * KEPT_MS)).isZero();
        node.acknowledge(1, FIRST, 1);

        assertThat(expiredAfter(0)).isZero();
        assertThat(expiredAfter(KEPT_MS)).isZero();
        assertThat(expiredAfter(1)).isOne();
    }

    /** The first entry has expired, and the second one is 60 seconds old. */
    @ParameterizedTest
    @CsvSource({"false, true, 1, 2", "true, true, 0, 0", "true, false, 0, 0"})
    void shouldKeepTheMeasuredTimeOnlyForTheSameLog(boolean isReplaced, boolean isRestarted, long atOnce, long later) {
        commit();
        expiredAfter(0);
        expiredAfter(KEPT_MS);
        commit();
        expiredAfter(0);
        assertThat(expiredAfter(60_000)).isOne();
        if (isReplaced) {
            node.reset(new UUID(1, 2));
            node.primary.establish();
            commit();
            commit();
        }
        if (isRestarted) {
            age = new MeasuredAge(node.log, node.primary, KEPT_MS, note, node.time);
        }

        assertThat(expiredAfter(0)).isEqualTo(atOnce);
        assertThat(expiredAfter(KEPT_MS - 60_000)).isEqualTo(atOnce);
        assertThat(expiredAfter(1)).isEqualTo(later);
    }

    private void commit() {
        node.append("entry", 1);
        node.acknowledge(1, node.primary.currentEpoch().orElseThrow(), node.log.end());
    }

    private long expiredAfter(long ms) {
        node.time.advance(ms);
        age.observe();
        return age.expiredBefore();
    }
}
