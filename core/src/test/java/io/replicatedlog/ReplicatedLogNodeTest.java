package io.replicatedlog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.TooManyReadersException;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.time.ManualTime;
import io.replicatedlog.tracing.Tracing;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Appends to a primary in memory whose secondaries do not answer. */
class ReplicatedLogNodeTest {

    private static final UUID ID = new UUID(1, 1);

    /** No two limits are equal, so that one cannot stand in for another. */
    private static final Map<String, String> LIMITS = Map.of(
            "replicatedlog.max-waiting-appends", "2",
            "replicatedlog.max-readers", "3",
            "replicatedlog.idempotency-entries", "5",
            "replicatedlog.idempotency-ms", "600",
            "replicatedlog.max-wait-ms", "700");

    private final NodeConfig config =
            new NodeConfigReader(name -> Optional.ofNullable(LIMITS.get(name)), 1 << 30, name -> false).read();
    private final ManualTime time = new ManualTime();
    private final ReadOnlyMode readOnlyMode = new ReadOnlyMode();
    private final ReplicatedLogNode node = new ReplicatedLogNode(
            config,
            new Liveness(),
            readOnlyMode,
            signals -> Storage.inMemory(10_000, ID, signals),
            new SilentNodes(),
            new ReplicatedLogNode.Runtime(
                    new ReplicatedLogNode.Threads(
                            Runnable::run, Runnable::run, Runnable::run, Runnable::run, Runnable::run, Runnable::run),
                    time,
                    time,
                    new Random(1),
                    () -> ID,
                    0,
                    () -> false,
                    1,
                    1),
            Tracing.none(),
            new ReplicatedLogNode.Listener() {});

    @BeforeEach
    void lead() {
        node.replication()
                .reset(ID, Members.of(List.of(config.url(), URI.create("http://b:8080"), URI.create("http://c:8080"))));
        for (Cause cause : Cause.values()) {
            readOnlyMode.leave(cause);
        }
    }

    @Test
    void shouldAnswerAnAppendThatEnoughNodesHold() {
        assertThat(append("a", 1, OptionalInt.empty())).isCompletedWithValue(new Outcome(0, 1, 1, true));
    }

    @Test
    void shouldStoreNothingInReadOnlyMode() {
        readOnlyMode.enter(Cause.QUORUM, "no quorum: 1 of 3");

        assertThatThrownBy(() -> append("a", 1, OptionalInt.empty()))
                .isInstanceOf(RequestRefusedException.class)
                .hasMessageContaining("no quorum: 1 of 3");

        assertThat(node.storage().log().end()).isZero();
    }

    @Test
    void shouldLimitEachWaitToTheConfiguredMaximum() {
        CompletableFuture<Outcome> unlimited = append("a", 3, OptionalInt.empty());
        CompletableFuture<Outcome> patient = append("b", 3, OptionalInt.of(Integer.MAX_VALUE));

        time.advance(699);
        assertThat(unlimited).isNotDone();
        assertThat(patient).isNotDone();
        time.advance(1);

        assertThat(unlimited).isCompletedWithValue(new Outcome(0, 3, 1, false));
        assertThat(patient).isCompletedWithValue(new Outcome(1, 3, 1, false));
    }

    @Test
    void shouldShowAnAppendToWaitingReadersAtOnce() {
        CompletableFuture<Void> reader =
                node.readers().await(ReadLevel.LOCAL, 0).toCompletableFuture();
        assertThat(reader).isNotDone();

        append("a", 1, OptionalInt.empty());

        assertThat(reader).isDone();
    }

    @Test
    void shouldLimitTheAppendsThatWait() {
        append("a", 3, OptionalInt.empty());
        append("b", 3, OptionalInt.empty());

        assertThatThrownBy(() -> append("c", 3, OptionalInt.empty())).isInstanceOf(RequestRefusedException.class);
        assertThat(node.storage().log().end()).isEqualTo(2);
    }

    @Test
    void shouldLimitTheReadersThatWait() {
        for (int i = 0; i < 3; i++) {
            assertThat(node.readers().await(ReadLevel.LOCAL, 0)).isNotDone();
        }

        assertThatThrownBy(() -> node.readers().await(ReadLevel.LOCAL, 0)).isInstanceOf(TooManyReadersException.class);
    }

    @ParameterizedTest
    @CsvSource({"50, 599, true", "0, 601, false"})
    void shouldRememberAKeyForItsTime(int laterEntries, long laterMs, boolean isRemembered) {
        Append keyed = new Append("key", List.of("once".getBytes(UTF_8)), new WriteQuorum(1), OptionalLong.empty());
        node.intake().append(keyed, OptionalInt.empty());
        for (int i = 0; i < laterEntries; i++) {
            append("later", 1, OptionalInt.empty());
        }
        node.storage().committed().raise(node.storage().log().end());
        node.ages().observe();
        time.advance(laterMs);

        node.intake().append(keyed, OptionalInt.empty());

        assertThat(node.storage().log().end()).isEqualTo(laterEntries + (isRemembered ? 1 : 2));
    }

    private CompletableFuture<Outcome> append(String message, int w, OptionalInt timeoutMs) {
        return node.intake()
                .append(Append.of(List.of(message.getBytes(UTF_8)), new WriteQuorum(w)), timeoutMs)
                .outcome()
                .toCompletableFuture();
    }

    /** Every call to them waits for ever. */
    private static final class SilentNodes implements ReplicatedLogNode.Connections {
        @Override
        public Peer peer(Member member) {
            return (Peer) Proxy.newProxyInstance(
                    Peer.class.getClassLoader(),
                    new Class<?>[] {Peer.class},
                    (peer, method, arguments) ->
                            method.getReturnType() == void.class ? null : new CompletableFuture<>());
        }

        @Override
        public Heartbeats.Probe heartbeat(Member member, Function<UUID, Optional<Miss>> identify) {
            return () -> new CompletableFuture<>();
        }
    }
}
