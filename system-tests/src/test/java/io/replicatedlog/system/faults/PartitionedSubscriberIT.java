package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A subscriber must not stay with a node that receives no new entries. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Alone
class PartitionedSubscriberIT {

    @Test
    void shouldDisconnectASubscriberTenSecondsAfterThePrimaryLosesItsDiskAndNetwork()
            throws IOException, GeneralSecurityException, InterruptedException {
        assumeTrue(ForceFaults.arePossible(), "strace cannot trace a node");
        try (SecuredCluster cluster = new SecuredCluster("partitioned-subscriber", Map.of());
                Cuts cuts = new Cuts(cluster)) {
            cluster.start();
            Member primary = cluster.awaitPrimary();
            Process hungDisk = ForceFaults.inject(primary.node(), ForceFaults.HANG);
            try (InputStream events = subscribe(cluster, primary.admin())) {
                cuts.cutOff(primary);
                long cutNs = System.nanoTime();
                primary.admin().appendAsync("waits for the disk", 2);

                assertThatIOException().isThrownBy(() -> events.transferTo(OutputStream.nullOutputStream()));

                assertThat(Duration.ofNanos(System.nanoTime() - cutNs))
                        .isBetween(Duration.ofSeconds(8), Duration.ofSeconds(12));
            } finally {
                Command.stop(hungDisk);
            }
        }
    }

    private static InputStream subscribe(SecuredCluster cluster, LogClient node)
            throws IOException, InterruptedException {
        HttpRequest request = node.request("/api/v1/entries")
                .header("Accept", "text/event-stream")
                .build();
        HttpResponse<InputStream> response = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(cluster.trust)
                .build()
                .send(request, HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }
}
