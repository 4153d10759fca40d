package io.replicatedlog.wiring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.replicatedlog.Gate;
import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.system.fixture.Alone;
import jakarta.inject.Inject;
import java.io.File;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.ArquillianExtension;
import org.jboss.shrinkwrap.api.ArchivePath;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.rocksdb.util.Environment;

/** The application of the build on a managed Liberty; the tests run inside it, with its beans injected. */
@ExtendWith(ArquillianExtension.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Alone
@Gate
class WiringIT {

    @Inject
    private NodeConfig config;

    @Inject
    private Log log;

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Inject
    private Heartbeats heartbeats;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private PrimaryLog primaryLog;

    @Inject
    private Replication replication;

    @Inject
    private Leadership leadership;

    @Deployment
    static WebArchive application() {
        return ShrinkWrap.createFromZipFile(WebArchive.class, new File("src/target/replicated-log.war"))
                .filter(WiringIT::isForThisSystem)
                .addPackage(WiringIT.class.getPackage());
    }

    /** Packing and unpacking the native libraries of all systems would take longer than the tests. */
    private static boolean isForThisSystem(ArchivePath file) {
        return !file.get().contains("librocksdbjni")
                || file.get().endsWith(Environment.getJniLibraryFileName("rocksdb"));
    }

    @Test
    void shouldShareOneLogAndOneConfigurationAmongTheBeans() {
        await(primaryLog::isEstablished);
        assertTrue(config.createsLog());
        assertEquals(2, config.members().size());
        assertEquals(Leadership.Role.PRIMARY, leadership.role());
        assertEquals(1, replication.status().size());
        assertEquals(log.end(), primaryLog.end());
    }

    /** The configuration makes this node the primary without a vote of the other node, which it calls from then on. */
    @Test
    void shouldRefuseAppendsBeforeAQuorumIsHealthyAndAfterItIsLost() throws Exception {
        await(primaryLog::isEstablished); // only the quorum is missing then
        long end = log.end();
        await(() -> readOnlyMode.reason().orElseThrow().startsWith("no quorum: 1 of 2 nodes"));
        assertThrows(RequestRefusedException.class, () -> append("refused"));
        assertEquals(end, log.end());

        Member secondary = new Member(config.members().get(1));
        heartbeats.alive(secondary);
        assertTrue(readOnlyMode.reason().isPresent(), "healthy, and not following");
        primaryLog.acknowledge(
                secondary,
                primaryLog.currentEpoch().orElseThrow(),
                primaryLog.round(),
                new Acknowledgement(new UUID(9, 1), end, 0));
        replication.acknowledged(secondary);

        assertTrue(readOnlyMode.reason().isEmpty());
        assertEquals(new Outcome(end, 1, 1, true), append("accepted"));
        assertEquals(end + 1, log.end());

        await(() -> heartbeats.health(secondary) == Health.SUSPECTED);
        assertTrue(readOnlyMode.reason().isEmpty(), "one heartbeat is late");
        await(() -> readOnlyMode.reason().isPresent());
        assertEquals(Health.UNHEALTHY, heartbeats.health(secondary));
        assertThrows(RequestRefusedException.class, () -> append("refused again"));
    }

    /** Waits without a limit of its own; the test has a time-out. */
    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private Outcome append(String message) throws Exception {
        return node.intake()
                .append(Append.of(List.of(message.getBytes(UTF_8)), new WriteQuorum(1)), OptionalInt.empty())
                .outcome()
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }
}
