package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LogApi;
import io.replicatedlog.system.fixture.LogApi.Append;
import io.replicatedlog.system.fixture.LogApi.Appended;
import io.replicatedlog.system.fixture.SharedCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.microshed.testing.jaxrs.RestClientBuilder;

/** Calls running nodes through the typed REST client of MicroShed Testing, without a container engine. */
@ExtendWith(SharedCluster.class)
class RestClientIT {

    @Test
    void shouldStoreARetriedAppendOnceOnEveryNode(LibertyCluster cluster) {
        LogApi[] nodes = cluster.nodes().stream()
                .map(node -> new RestClientBuilder()
                        .withAppContextRoot(node.url())
                        .withJaxrsPath("/")
                        .build(LogApi.class))
                .toArray(LogApi[]::new);

        Appended first = nodes[1].appendOnce("payment-17", new Append("paid", 3));
        Appended retried = nodes[2].appendOnce("payment-17", new Append("paid", 3));

        assertThat(first.acks).isEqualTo(3);
        assertThat(retried.offset).isEqualTo(first.offset);
        assertThat(nodes)
                .hasSize(3)
                .allSatisfy(node -> assertThat(
                                node.read(first.offset, 10, "linearizable").messages())
                        .containsExactly("paid"));
    }
}
