package io.replicatedlog.lifecycle;

import static io.replicatedlog.lifecycle.DirectBuffers.GROWTH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** {@code OverloadIT} checks the effect on a real node. */
class DirectBuffersTest {

    @Test
    void shouldCollectAfterEachGrowthAndLeaveBuffersInUseAlone() {
        AtomicLong used = new AtomicLong();
        List<Long> collectedAt = new ArrayList<>();
        DirectBuffers buffers = new DirectBuffers(used::get, () -> collectedAt.add(used.get() * 2 / GROWTH_BYTES));

        for (long halves : List.of(1, 2, 2, 3, 4, 4, 1, 2, 3)) {
            used.set(halves * GROWTH_BYTES / 2);
            buffers.look();
        }

        assertThat(collectedAt).containsExactly(2L, 4L, 3L);
    }
}
