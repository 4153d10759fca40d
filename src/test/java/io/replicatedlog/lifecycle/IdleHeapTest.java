package io.replicatedlog.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** {@code ShippedStartIT} checks the effect on a real node. */
class IdleHeapTest {

    private final IdleHeap heap = new IdleHeap();

    private Duration cpu = Duration.ZERO;

    @Test
    void shouldCollectForAWhileAfterTheHeapHasGrownWhateverItsSize() {
        assertThat(collectingLooks(100, 50)).isEqualTo(IdleHeap.LOOKS);
        assertThat(collectingLooks(90, 50)).isZero();
        assertThat(collectingLooks(4_000, 50)).isEqualTo(IdleHeap.LOOKS);
    }

    @Test
    void shouldCollectAfterALongLoadWithASteadyHeap() {
        assertThat(collectingLooks(400, 4_000)).isEqualTo(100);
        assertThat(collectingLooks(400, 50)).isEqualTo(IdleHeap.LOOKS - 1);
    }

    /** Of 100 looks. */
    private int collectingLooks(long heapMib, long cpuMsEach) {
        int count = 0;
        for (int look = 0; look < 100; look++) {
            cpu = cpu.plusMillis(cpuMsEach);
            count += heap.needsCollections(heapMib << 20, cpu) ? 1 : 0;
        }
        return count;
    }
}
