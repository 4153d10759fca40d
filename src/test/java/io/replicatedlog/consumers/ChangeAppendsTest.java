package io.replicatedlog.consumers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.api.append.SampleCluster;
import io.replicatedlog.consumers.PositionChanges.Change;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.runtime.RequestRefusedException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The log has orders at the offsets 0 and 1, the failed record of the first at 2, and a position at 3. */
class ChangeAppendsTest {

    private static final ConsumerName NAME = new ConsumerName("c");
    private static final String POSITION = "{'streams':'order','next':1,'failed':1}";

    private final SampleCluster cluster = new SampleCluster(Map.of());
    private final ReplicatedLogNode node = cluster.primary.node;
    private final ConsumerLog log = new ConsumerLog(node.shown(), node.streams());

    enum Request {
        SET_ASIDE,
        RETRY,
        DISMISS,
        DISMISS_ALL,
        REWIND,
        RESTORE,
        DELETE
    }

    @BeforeEach
    void fill() {
        cluster.append("order", "0");
        cluster.append("order", "1");
        cluster.append(NAME.failed(), "{'stream':'order','offset':0}");
        cluster.append(NAME.positions(), POSITION);
        cluster.time.advance(100);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDecideAgainIfTheOwnerStoresAPositionFirst(Request request) {
        Change change = append(SampleCluster.LOG_ID, () -> {
            Change decided = decide(request);
            if (cluster.end() == 4) {
                cluster.append(NAME.positions(), POSITION);
            }
            return decided;
        });

        assertThat(change.before()).map(ConsumerPosition::offset).hasValue(4L);
        assertThat(cluster.entries(5))
                .map(entry -> entry.writer() + " " + entry.stream())
                .hasSize(request == Request.SET_ASIDE ? 2 : 1)
                .startsWith(request == Request.SET_ASIDE ? "ann failed:c" : "ann consumer:c")
                .endsWith("ann consumer:c");
        assertThat(cluster.entries(cluster.end() - 1)).map(Entry::message).containsExactly(change.message());
    }

    @ParameterizedTest
    @EnumSource(names = "DELETE", mode = EnumSource.Mode.EXCLUDE)
    void shouldNotChangeAMirror(Request request) {
        cluster.append(NAME.positions(), "{'streams':'order','next':1,'failed':1,'mirror':true,'table':'t'}");
        cluster.time.advance(100);

        assertThatThrownBy(() -> decide(request)).hasMessageContaining("is a mirror");
    }

    @Test
    void shouldNotRewindAMirrorToOtherStreams() {
        cluster.append(NAME.positions(), "{'streams':'order','next':1,'mirror':true,'table':'t'}");
        cluster.time.advance(100);

        assertThatThrownBy(() -> new PositionChanges(log, NAME, cluster).rewind(end -> 0, Optional.of("other")))
                .hasMessageContaining("is a mirror");
    }

    @Test
    void shouldNotRestoreTheReportOfAMirror() {
        long report = cluster.append(NAME.positions(), "{'streams':'order','next':1,'mirror':true,'table':'t'}");
        cluster.append(NAME.positions(), "{'deleted':true}");
        cluster.time.advance(100);

        assertThatThrownBy(() -> new PositionChanges(log, NAME, cluster).restore(report))
                .hasMessageContaining("is a mirror");
    }

    @ParameterizedTest
    @EnumSource(names = "RESTORE", mode = EnumSource.Mode.EXCLUDE)
    void shouldNotChangeADeletedConsumer(Request request) {
        cluster.append(NAME.positions(), "{'deleted':true}");
        cluster.time.advance(100);

        assertThatThrownBy(() -> decide(request)).isInstanceOf(RequestRefusedException.class);
    }

    @Test
    void shouldGiveUpBesideAnOwnerThatIsAlwaysFirst() {
        assertThatThrownBy(() -> append(SampleCluster.LOG_ID, () -> {
                    Change decided = decide(Request.DELETE);
                    cluster.append(NAME.positions(), POSITION);
                    cluster.time.advance(500);
                    return decided;
                }))
                .hasMessageContaining("Nothing was changed");

        assertThat(cluster.entries(0)).map(Entry::writer).doesNotContain("ann");
    }

    @Test
    void shouldChangeNothingInAnotherLog() {
        assertThatThrownBy(() -> append(new UUID(9, 9), () -> decide(Request.DELETE)))
                .isInstanceOf(RuntimeException.class);

        assertThat(cluster.end()).isEqualTo(4);
    }

    @Test
    void shouldDoubtAChangeThatNoMajorityHolds() {
        SampleCluster patient = new SampleCluster(Map.of("replicatedlog.election-timeout-ms", "5000"));
        patient.cutOff(patient.primary);
        ReplicatedLogNode alone = patient.primary.node;
        Change change = decide(Request.DELETE);
        Change first = new Change(Optional.empty(), change.position(), 0, Optional.empty(), 0);

        assertThatThrownBy(() ->
                        patient.await(new ChangeAppends(alone.intake(), alone.streams(), patient.time, Runnable::run)
                                .append(NAME, "ann", SampleCluster.LOG_ID, () -> first)))
                .hasCauseInstanceOf(InDoubtException.class);
    }

    private Change append(UUID logId, Supplier<Change> decision) {
        return cluster.await(new ChangeAppends(node.intake(), node.streams(), cluster.time, Runnable::run)
                .append(NAME, "ann", logId, decision));
    }

    private Change decide(Request request) {
        PositionChanges changes = new PositionChanges(log, NAME, cluster);
        return switch (request) {
            case SET_ASIDE -> changes.setAside(1, streams -> {}, new HandlerErrors(log, cluster), 1_000);
            case RETRY -> changes.retry(Set.of());
            case DISMISS -> changes.dismiss(Set.of(0L));
            case DISMISS_ALL -> changes.dismissAll(Long.MAX_VALUE);
            case REWIND -> changes.rewind(end -> 0, Optional.empty());
            case RESTORE -> changes.restore(3);
            case DELETE -> changes.delete();
        };
    }
}
