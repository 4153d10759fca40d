package io.replicatedlog.primary;

import static io.replicatedlog.log.SampleRecords.messages;
import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Trimming on the primary. */
class PrimaryLogTrimTest {

    private final Log log = new InMemoryLog(1_000_000);
    private final SamplePrimary node = new SamplePrimary(log);

    @BeforeEach
    void commitThreeOfFour() {
        node.establish(FIRST);
        for (String message : new String[] {"a", "b", "c", "d"}) {
            node.append(message, 1);
        }
        node.primary.force();
        node.acknowledge(1, FIRST, 3);
    }

    @Test
    void shouldTrimCommittedEntries() {
        assertThat(node.primary.trim(3, node.primary.markRules())).isEqualTo(3);

        assertThat(messages(log)).containsExactly("d");
    }

    @Test
    void shouldReturnTheCurrentStartIfTheEntriesWereTrimmed() {
        node.primary.trim(2, node.primary.markRules());

        assertThat(node.primary.trim(1, node.primary.markRules())).isEqualTo(2);
        assertThat(node.primary.trim(2, node.primary.markRules())).isEqualTo(2);
    }

    @Test
    void shouldRefuseToTrimUncommittedEntries() {
        assertThatThrownBy(() -> node.primary.trim(4, node.primary.markRules()))
                .isInstanceOfSatisfying(
                        RequestRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.NOT_COMMITTED))
                .hasMessageContaining("committed only up to offset 3");

        assertThat(log.start()).isZero();
    }

    @Test
    void shouldRefuseToTrimWithoutAnEpoch() {
        node.primary.stepDown("over");

        assertThatThrownBy(() -> node.primary.trim(1, node.primary.markRules()))
                .isInstanceOfSatisfying(
                        RequestRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.READ_ONLY));

        assertThat(log.start()).isZero();
    }

    @Test
    void shouldSendItsStartAndTheEntriesFromThere() {
        node.primary.trim(2, node.primary.markRules());

        Batch probe = node.read(new ReplicationProgress.Call(4, 0, 0));
        assertThat(probe.logStart()).isEqualTo(2);
        assertThat(probe.records().first()).isEqualTo(4);
        Batch fromBelow = node.read(new ReplicationProgress.Call(1, 10, 1_000));
        assertThat(fromBelow.records().first()).isEqualTo(2);
        assertThat(fromBelow.records().count()).isEqualTo(2);
        assertThat(fromBelow.previousEpoch()).isEqualTo(FIRST.number());
    }
}
