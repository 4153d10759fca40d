package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.OTHER_LOG;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.node;
import static io.replicatedlog.election.SampleNode.LAST_EPOCH;
import static io.replicatedlog.election.SampleNode.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.election.Leadership.Role;
import io.replicatedlog.election.SampleNode.Configured;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.Timing;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Who claims an epoch and for how long, and whose claims count. {@code SlownessTest} has their effect on a cluster. */
class ClaimsTest {

    private final SampleNode node =
            new SampleNode(Configured.PLAIN).holding("a").started();

    @Test
    void shouldSendNoneInAQuickElectionOrToAQuickSecondary() {
        node.winsElection();
        node.passes(TIMEOUT_MS / 8); // the first batch is in flight

        for (int tick = 0; tick < 40; tick++) {
            node.passes(TIMEOUT_MS / 8);
            node.second.acknowledges(1);
        }

        assertThat(node.second.claims()).isZero();
    }

    @Test
    void shouldWaitForASlowVoteForTenTimeouts() {
        node.second.acceptsClaims();
        node.startsElection();

        node.passes(10 * TIMEOUT_MS);
        assertThat(node.role()).isEqualTo(Role.CANDIDATE);

        node.passes(2 * TIMEOUT_MS + TIMEOUT_MS / 4);
        assertThat(node.electionResults).containsExactly(false);
    }

    @Test
    void shouldNotWaitForAMemberThatCannotStoreItsVote() {
        node.second.acceptsClaims();
        node.startsElection();
        node.second.failsVoteRequest(new IOException("status 503"));

        node.passes(2 * TIMEOUT_MS + TIMEOUT_MS / 4);

        assertThat(node.electionResults).containsExactly(false);
    }

    @Test
    void shouldStartNoPreVoteUntilTheClaimsOfACandidateEnd() {
        receivesClaims(3, LOG, LAST_EPOCH + 1);
        assertThat(node.preVotes()).isZero();
        assertThat(node.leadership.primary()).isEmpty();

        node.passes(TIMEOUT_MS + TIMEOUT_MS / 4);

        assertThat(node.preVotes()).isOne();
    }

    @Test
    void shouldGrantAPreVoteOnlyToTheSenderMeanwhile() {
        receivesClaims(3, LOG, LAST_EPOCH + 1);

        assertThat(receives(request(2, LOG))).isCompletedExceptionally();
        assertThat(receives(request(3, LOG))).isCompleted();
    }

    @Test
    void shouldIgnoreThoseOfAnEarlierEpoch() {
        receivesClaims(3, LOG, LAST_EPOCH - 1);

        assertThat(node.preVotes()).isPositive();
    }

    @Test
    void shouldIgnoreThoseOfAnotherLog() {
        receivesClaims(3, OTHER_LOG, LAST_EPOCH + 1);

        assertThat(node.preVotes()).isPositive();
    }

    @Test
    void shouldIgnoreThoseOfANodeThatIsNoMember() {
        receivesClaims(4, LOG, LAST_EPOCH + 1);

        assertThat(node.preVotes()).isPositive();
    }

    private void receivesClaims(int sender, UUID log, long epoch) {
        for (int sent = 0; sent < 20; sent++) {
            node.passes(TIMEOUT_MS / 4);
            Ping ping = new Ping(
                    SampleMembers.report(sender),
                    Optional.of(log),
                    node.stored().members(),
                    epoch,
                    Timing.UNKNOWN,
                    false);
            catchThrowable(() -> node.leadership.receivePing(ping));
        }
    }

    private CompletableFuture<?> receives(PreVoteRequest request) {
        return node.leadership.receivePreVote(request).toCompletableFuture();
    }

    private PreVoteRequest request(int sender, UUID log) {
        return new PreVoteRequest(
                node(sender),
                member(sender).url(),
                Optional.of(log),
                LAST_EPOCH,
                1,
                node.stored().members());
    }
}
