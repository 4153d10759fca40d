package io.replicatedlog.secondary;

import static io.replicatedlog.log.SampleRecords.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import io.replicatedlog.protocol.VoteRequest;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Votes for candidates, the calls that a node refuses after a vote, and the notifications of its own elections. */
class ReplicaVoteTest extends ReplicaFixture {

    private static final Epoch FIFTH = new Epoch(LOG_ID, 5);

    /** Once the primary is dead, only the other nodes can detect that a node's disk is an old copy. */
    @Test
    void shouldVoteWithThePositionOfItsLogAndOfTheOtherNodes() {
        receive(batch(FIRST, 0, 0, "ab").committed(1).members(MEMBERS));
        receive(batch(FIRST, 1, 2, "").committed(1).acknowledged(2));

        assertThat(replica.vote(request(5, ONE)))
                .isEqualTo(new LogPosition(
                        NODE,
                        5,
                        Optional.of(FIRST),
                        1,
                        2,
                        1,
                        1,
                        true,
                        Optional.of(new Holdings(FIRST, 0, Map.of(NODE, 2L, new UUID(8, 1), 1L)))));
        assertThat(identity.load().vote()).contains(new Vote(5, ONE));
        assertThat(identity.load().currentEpoch()).contains(FIRST);
    }

    @Test
    void shouldVoteOnceInAnEpochAndNeverInALowerOne() {
        LogPosition first = replica.vote(request(5, ONE));
        assertThat(first).isEqualTo(new LogPosition(NODE, 5, Optional.empty(), 0, 0, 0, 0, false, Optional.empty()));

        assertThat(refused(Reason.FENCED, () -> replica.vote(request(4, ONE))).epoch())
                .isEqualTo(5);
        refused(Reason.FENCED, () -> replica.vote(request(4, TWO)));
        refused(Reason.FENCED, () -> replica.vote(request(5, TWO)));
        assertThat(replica.vote(request(5, ONE))).as("the same vote again").isEqualTo(first);
        assertThat(replica.vote(request(6, TWO)).votedEpoch()).isEqualTo(6);
        refused(Reason.FENCED, () -> replica.vote(request(5, ONE)));
    }

    @Test
    void shouldVoteInTheEpochThatItFollowsOnlyForThePrimary() {
        receive(batch(FIFTH, 0, 0, "a"));

        refused(Reason.FENCED, () -> replica.vote(request(5, ONE)));
        refused(Reason.FENCED, () -> replica.vote(request(4, ONE)));
        assertThat(replica.vote(request(5, PRIMARY_NODE)).votedEpoch()).isEqualTo(5);
    }

    @Test
    void shouldStoreItsVoteBeforeItAnswers() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        start(new InMemoryLog(1_000), IdentityFile.open(disk, true, NODE), LARGE_BUFFER);
        disk.failForces();
        unchanged(StorageException.class, () -> replica.vote(request(5, TWO)));

        disk.heal();
        replica.vote(request(5, ONE));
        disk.crash(new Random(1));
        start(new InMemoryLog(1_000), IdentityFile.open(disk, true, TWO), LARGE_BUFFER);

        refused(Reason.FENCED, () -> replica.vote(request(5, TWO)));
        assertThat(replica.vote(request(5, ONE)).node()).isEqualTo(NODE);
    }

    @Test
    void shouldAcceptEntriesOnlyFromTheCandidateThatItHasVotedFor() {
        receive(batch(FIRST, 0, 0, "a"));
        replica.vote(request(5, ONE));

        assertThat(refused(Reason.FENCED, () -> receive(batch(FIRST, 1, 1, "b")))
                        .epoch())
                .isEqualTo(5);
        refused(Reason.FENCED, () -> receive(batch(new Epoch(LOG_ID, 4), 1, 1, "")));
        refused(Reason.FENCED, () -> replica.receive(Optional.of(FIRST), List.of()));
        refused(Reason.FENCED, () -> receive(batch(FIFTH, 1, 1, "b").by(TWO, CANDIDATE)));
        receive(batch(FIFTH, 1, 1, "B").by(ONE, CANDIDATE));

        assertThat(content()).isEqualTo("aB");
    }

    /** The candidate knows a log without the batch, and must find out itself whether its entries exist. */
    @Test
    void shouldNotAcknowledgeABatchIfItVotesInAHigherEpochMeanwhile() {
        receive(batch(FIRST, 0, 0, "a"));
        hooks.beforeForce(() -> replica.vote(request(5, ONE)));

        // A committed offset beyond this log takes effect only after the fsync.
        ReplicationRefusedException refused = catchThrowableOfType(
                ReplicationRefusedException.class,
                () -> receive(batch(FIRST, 1, 1, "b").end(3).committed(3)));

        assertThat(refused.reason()).isEqualTo(Reason.FENCED);
        assertThat(refused.epoch()).isEqualTo(5);
        assertThat(replica.status().committed()).isZero();
    }

    @Test
    void shouldNotVoteForACandidateWithAnotherLogUnlessItsOwnIsEmpty() {
        VoteRequest foreign = new VoteRequest(new Vote(5, ONE), CANDIDATE, Optional.of(OTHER_LOG), Optional.empty());
        receive(batch(FIRST, 0, 0, "a"));
        notified.clear();

        assertThat(replica.vote(foreign)).isEqualTo(replica.position());

        assertThat(identity.load().vote()).contains(new Vote(1, PRIMARY_NODE));
        assertThat(notified).isEmpty();
        start(new InMemoryLog(1_000), IdentityStore.inMemory(NODE), LARGE_BUFFER);
        receive(batch(FIRST, 0, 0, ""));
        assertThat(replica.vote(foreign).votedEpoch()).isEqualTo(5);
    }

    /** Without an epoch, the node becomes a new storage, with a node id that is in no member list. */
    @Test
    void shouldKeepItsVoteOnAResetToANewLogAndForgetItOtherwise() {
        replica.vote(request(5, ONE));

        replica.reset(new Epoch(OTHER_LOG, 3));
        refused(Reason.FENCED, () -> replica.vote(request(5, TWO)));

        replica.reset();
        assertThat(replica.vote(request(4, TWO)).node()).isNotEqualTo(NODE);
    }

    @Test
    void shouldNotVoteForAStrangerAnOutdatedMemberOrItsOwnNodeId() {
        receive(batch(FIRST, 0, 0, "a").members(MEMBERS));
        Vote vote = new Vote(5, ONE);
        URI stranger = URI.create("http://stranger:8080");

        refused(
                Reason.NOT_A_MEMBER,
                () -> replica.vote(new VoteRequest(vote, stranger, Optional.of(LOG_ID), Optional.empty())));
        refused(
                Reason.MEMBERS_CHANGED,
                () -> replica.vote(new VoteRequest(vote, CANDIDATE, Optional.of(LOG_ID), Optional.empty())));
        assertThat(refused(Reason.LED, () -> replica.vote(request(5, NODE))))
                .hasMessageContaining(CANDIDATE + " has this node's own id");
    }

    /** Each batch is a sign of life of the primary. */
    @Test
    void shouldNotifyOfEachVoteAndBatchBeforeItChangesTheLog() {
        receive(batch(FIRST, 0, 0, "ab"));
        receive(batch(FIRST, 1, 2, ""));
        receive(batch(FIRST, 1, 5, "f"));
        replica.vote(request(4, ONE));
        receive(batch(FIFTH, 1, 1, "B").start(1).by(ONE, CANDIDATE));

        assertThat(notified)
                .containsExactly(
                        "follows 1 with ",
                        "follows 1 with ab",
                        "follows 1 with ab",
                        "voted in 4 with ab",
                        "follows 5 with ab");
        assertThat(content()).isEqualTo("aB");
    }

    /** Entries from the existing system have an epoch but no node id; this is enough to end another epoch. */
    @Test
    void shouldNotifyOfAHigherEpochOfSingleEntriesAndOfAReset() {
        replica.receive(Optional.of(FIFTH), entries(0, 5, "a"));
        replica.receive(Optional.of(FIFTH), entries(1, 5, "b"));
        replica.reset(new Epoch(OTHER_LOG, 2));
        replica.reset();

        String every = "emptied with ";
        assertThat(notified).containsExactly("voted in 5 with ", every + "ab", every);
    }

    @Test
    void shouldNotForgetAnAcknowledgedOffsetAtALateBatch() {
        receive(batch(FIRST, 0, 0, "ab"));
        receive(batch(FIRST, 1, 2, "").acknowledged(2));

        receive(batch(FIRST, 1, 2, "").acknowledged(1));
        receive(batch(FIRST, 1, 2, ""));

        assertThat(replica.position().known()).contains(new Holdings(FIRST, 0, Map.of(NODE, 2L)));
    }
}
