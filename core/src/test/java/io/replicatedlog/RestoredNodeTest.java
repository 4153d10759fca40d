package io.replicatedlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.streams.IndexLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that starts with entries, but without their index. */
class RestoredNodeTest extends LoneNode {

    private final Disk files = new SimulatedDisk();

    @Override
    protected Disk disk() {
        return files;
    }

    @Test
    void shouldBeReadyOnceItCanReadStreams() {
        start();
        List.of("a", "b", "c").forEach(message -> append("order-1", message));
        indexLimits = new IndexLimits(128, 100, 2, 100, 0);
        build();
        node.start();

        time.advance(900);
        assertThat(node.primaryLog().isEstablished()).isTrue();
        assertThat(node.readiness().obstacle().orElseThrow()).contains("index");

        time.advance(200);
        assertThat(node.readiness().obstacle()).isEmpty();
        assertThat(messages("order-1")).containsExactly("a", "b", "c");
    }
}
