package io.replicatedlog.election;

import static io.replicatedlog.election.MemberReadiness.WITHOUT_PRIMARY_MS;
import static io.replicatedlog.election.SampleNode.LAST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.storage.Divergence;
import io.replicatedlog.storage.Note;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class MemberReadinessTest {

    private final SampleNode node = new SampleNode(Configured.PLAIN);
    private Optional<String> storageFailure = Optional.empty();
    private final AtomicBoolean isIndexBuilding = new AtomicBoolean();
    private final MemberReadiness readiness = new MemberReadiness(
            node.leadership,
            node.replica,
            node.identity,
            () -> storageFailure,
            new Liveness(),
            new Divergence(Note.inMemory()),
            isIndexBuilding::get);

    private void startAsMember() {
        node.holding("a").storesMembers(3);
        node.started();
    }

    @Test
    void shouldNeverBeReadyWithoutALog() {
        node.started().passes(2 * WITHOUT_PRIMARY_MS);

        assertThat(readiness.obstacle().orElseThrow()).contains("lacks entries");
    }

    @Test
    void shouldWaitForItsIndexOnlyUntilItIsReadyOnce() {
        startAsMember();
        assertThat(readiness.obstacle().orElseThrow()).contains("not caught up");
        isIndexBuilding.set(true);
        readiness.leads();
        assertThat(readiness.obstacle().orElseThrow()).contains("index of streams");

        isIndexBuilding.set(false);
        assertThat(readiness.obstacle()).isEmpty();

        isIndexBuilding.set(true);
        assertThat(readiness.obstacle()).isEmpty();
    }

    @Test
    void shouldNotBeReadyAfterItsRemoval() {
        startAsMember();
        readiness.leads();
        Members present = node.stored().members().orElseThrow();

        node.identity.update(known -> known.changed(present.left(SampleMembers.member(1))));

        assertThat(readiness.obstacle().orElseThrow()).contains("not a member");
    }

    @Test
    void shouldLearnOfItsRemovalAlthoughItStartsNoElections() {
        SampleNode manual = new SampleNode(Configured.MANUAL).holding("a");
        manual.storesMembers(3);
        manual.started();
        assertThat(manual.leadership.membership().isMember()).isTrue();

        manual.passes(0);
        manual.second.rejectsPing(manual.stored().members().orElseThrow().left(SampleMembers.member(1)));

        assertThat(manual.leadership.membership().isMember()).isFalse();
        assertThat(manual.electionEpochs()).isEmpty();
    }

    @Test
    void shouldBeReadyOnceItHasEverythingThatIsCommitted() {
        startAsMember();
        Batch level = node.heartbeat(2, LAST_EPOCH);
        node.replica.receive(new Batch(
                level.currentEpoch(),
                level.previousEpoch(),
                5,
                level.start(),
                5,
                0,
                level.acknowledged(),
                0,
                level.node(),
                level.primary(),
                level.members(),
                1,
                level.records()));
        assertThat(readiness.obstacle().orElseThrow()).contains("not caught up");

        node.replica.receive(level);

        assertThat(readiness.obstacle()).isEmpty();
    }

    @Test
    void shouldBeReadyWithoutAPrimaryAfterTheLimit() {
        startAsMember();
        node.passes(WITHOUT_PRIMARY_MS - 1);
        assertThat(readiness.obstacle()).isPresent();

        node.passes(1);

        assertThat(readiness.obstacle()).isEmpty();
    }

    @Test
    void shouldWaitForAPrimaryThatOnlyTheOthersHave() {
        startAsMember();
        node.passes(WITHOUT_PRIMARY_MS / 2);
        node.startsPreVote();
        node.third.refusesPreVote(Reason.LED, LAST_EPOCH);

        node.passes(WITHOUT_PRIMARY_MS - 1);

        assertThat(readiness.obstacle()).isPresent();
    }

    @Test
    void shouldNotBeReadyAfterALossOrWithAFailedStorage() {
        startAsMember();
        readiness.leads();
        assertThat(readiness.obstacle()).isEmpty();

        node.identity.update(Identity::incomplete);
        assertThat(readiness.obstacle().orElseThrow()).contains("lacks entries");
        storageFailure = Optional.of("damaged");
        assertThat(readiness.obstacle().orElseThrow()).contains("storage");
    }
}
