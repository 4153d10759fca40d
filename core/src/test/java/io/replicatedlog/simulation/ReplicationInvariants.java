package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The invariants of votes, epochs and acknowledgements that one node must keep. */
final class ReplicationInvariants {

    private final Node node;
    private final Invariants invariants;

    /** The highest offset that this node has acknowledged as a secondary in each epoch. */
    private final Map<Epoch, Long> acknowledged = new HashMap<>();

    /** The highest epoch of each log in which this node has voted or followed a primary. */
    private final Map<UUID, Long> epochs = new HashMap<>();

    /** The candidate that has received the vote of this node in each epoch. */
    private final Map<Long, UUID> votes = new HashMap<>();

    /** The last election of this node, and the positions of its voters until the epoch starts. */
    private long electionEpoch;

    private final Map<Node, LogPosition> voters = new LinkedHashMap<>();

    /** The first epoch that this node has led or followed since an operator permitted a recovery; {@code null} before. */
    private Epoch recovery;

    ReplicationInvariants(Node node, Invariants invariants) {
        this.node = node;
        this.invariants = invariants;
    }

    /** Allows this node to repeat votes and earlier epochs, because its storage is lost or an older copy. */
    void storageLost() {
        epochs.clear();
        votes.clear();
    }

    void recoveryPermitted() {
        recovery = null;
    }

    void startNewLog() {
        acknowledged.clear();
        epochs.clear();
    }

    /**
     * Checks that this node is not the primary of a lower epoch than it has voted in. The next primary might not have
     * the entries that this node would append.
     */
    void checkEpoch() {
        if (node.isUp()) {
            invariants.check(() -> node.process().primaryLog().currentEpoch().ifPresent(epoch -> {
                if (epoch.number() < node.identity().epoch()) { // AssertJ is too slow for each step
                    throw new AssertionError(node + " is the primary in " + epoch + ", but has voted in epoch "
                            + node.identity().epoch());
                }
            }));
        }
    }

    /** Checks that only the single member of a log would keep the log for itself if it started under another URL. */
    void checkSoleMember() {
        if (node.isUp() && node.identity().isSoleMember()) {
            invariants.check(() -> assertThat(node.members())
                    .as("the members that %s knows, which would follow its address", node)
                    .containsExactly(node));
        }
    }

    /** Checks that a new vote is never for an epoch that this node has left behind. */
    void checkStoredVote(Identity before, Identity after) {
        if (!after.vote().equals(before.vote())) {
            invariants.check(() -> assertThat(after.vote().orElseThrow().epoch())
                    .as("the epoch of the vote that %s stores", node)
                    .isGreaterThanOrEqualTo(before.epoch()));
        }
    }

    // --- as a candidate

    /** A vote for this node has arrived. */
    void granted(Vote vote, Node voter, LogPosition position) {
        if (vote.epoch() > electionEpoch) {
            electionEpoch = vote.epoch();
            voters.clear();
            voters.put(node, node.process().replica().position());
        }
        if (vote.epoch() == electionEpoch && !voters.isEmpty()) {
            voters.put(voter, position);
        }
    }

    /** Checks that a majority has voted, not counting a node of which another voter knows that its disk is an old copy. */
    private void checkVoters(Epoch epoch) {
        if (epoch.number() == electionEpoch && voters.keySet().stream().anyMatch(voter -> voter.disk.isRolledBack())) {
            List<Node> counted = voters.keySet().stream()
                    .filter(voter -> !voter.disk.isRolledBack() || !isKnownAsOldCopy(voter))
                    .toList();
            invariants.check(() -> assertThat(counted)
                    .as("the voters of %s in %s that are not known to have an old copy of their disk", node, epoch)
                    .hasSizeGreaterThanOrEqualTo(Quorum.majority(node.members().size())));
        }
        voters.clear();
    }

    private boolean isKnownAsOldCopy(Node voter) {
        return voters.entrySet().stream()
                .filter(other -> other.getKey() != voter)
                .flatMap(other -> other.getValue().known().stream())
                .anyMatch(known -> known.areMissingAt(voters.get(voter)));
    }

    // --- as a secondary

    void voted(Vote vote, LogPosition position) {
        if (position.votedEpoch() == vote.epoch()) {
            position.currentEpoch().ifPresent(epoch -> checkEpochRises(epoch.logId(), vote.epoch()));
            invariants.check(() -> assertThat(votes.putIfAbsent(vote.epoch(), vote.candidate()))
                    .as("another candidate with the vote of %s in epoch %d", node, vote.epoch())
                    .isIn(null, vote.candidate()));
            checkEpoch();
        }
    }

    void acknowledged(Batch batch, Acknowledgement acknowledgement) {
        recovery = recovery == null ? batch.currentEpoch() : recovery;
        if (!node.disk.isDamaged()) { // a repair may have shortened the log since
            invariants.check(() -> assertThat(acknowledgement.end())
                    .as("%s acknowledges only durable entries", node)
                    .isLessThanOrEqualTo(node.log().durable()));
        }
        checkEpochRises(batch.currentEpoch().logId(), batch.currentEpoch().number());
        checkEpoch();
        acknowledged.merge(batch.currentEpoch(), acknowledgement.isComplete() ? acknowledgement.end() : 0, Math::max);
    }

    private void checkEpochRises(UUID logId, long epoch) {
        invariants.check(() -> assertThat(epoch)
                .as("the epoch that %s votes in or follows", node)
                .isGreaterThanOrEqualTo(epochs.getOrDefault(logId, 0L)));
        epochs.merge(logId, epoch, Math::max);
    }

    /** Checks that a node that reports no loss holds all entries that it has acknowledged to the primary. */
    void checkLossIsReported(Batch batch) {
        invariants.check(() -> {
            if (node.disk.isComplete()) {
                assertThat(node.log().durable())
                        .as("%s reports no loss, and has acknowledged", node)
                        .isGreaterThanOrEqualTo(batch.acknowledged()
                                .getOrDefault(node.identity().node(), 0L));
            }
        });
    }

    // --- as the primary

    void checkPrimary(Epoch epoch) {
        invariants.checkPrimary(epoch, node.machine);
        checkVoters(epoch);
        recovery = recovery == null ? epoch : recovery;
        if (node.process()
                .leadership()
                .risk()
                .filter(why -> why.contains("recovery-answers"))
                .isPresent()) {
            invariants.check(() -> assertThat(epoch)
                    .as("the epoch that %s has started without a majority", node)
                    .isEqualTo(recovery));
        }
    }

    /** Checks that a secondary holds the entries of this node up to the offset that it has acknowledged. */
    void checkSameEntries(Node secondary, Batch batch, long end) {
        invariants.check(() -> {
            if (!secondary.disk.isDamaged() && isPrimaryOf(Optional.of(batch.currentEpoch()))) {
                Log own = node.log();
                Log other = secondary.log();
                long from = Math.max(own.start(), other.start());
                if (end > from) {
                    int count = (int) (end - from);
                    assertThat(other.read(from, count, Integer.MAX_VALUE)
                                    .sameUntil(own.read(from, count, Integer.MAX_VALUE)))
                            .as("%s holds the entries of the primary", secondary)
                            .isEqualTo(end);
                }
            }
        });
    }

    /** Checks that enough nodes hold an entry whose client has received an acknowledgement. */
    void checkWriteConcern(PendingAppends.Outcome outcome, Epoch epoch) {
        invariants.check(() -> {
            assertThat(node.process().primaryLog().currentEpoch())
                    .as("the epoch of an acknowledged append")
                    .contains(epoch);
            assertThat(node.log().durable())
                    .as("the durable end of the primary's log")
                    .isGreaterThan(outcome.offset());
            assertThat(node.members().stream()
                            .filter(other -> other != node
                                    && other.replicationInvariants.hasAcknowledged(outcome.offset(), epoch))
                            .count())
                    .as("secondaries that have acknowledged offset %d", outcome.offset())
                    .isGreaterThanOrEqualTo(outcome.w() - 1);
        });
    }

    private boolean hasAcknowledged(long offset, Epoch epoch) {
        return offset < acknowledged.getOrDefault(epoch, 0L);
    }

    /** Checks that an entry that a majority holds is committed. */
    void checkCommitted(PendingAppends.Outcome outcome, Optional<Epoch> epoch) {
        invariants.check(() -> {
            if (isPrimaryOf(epoch)) {
                assertThat(node.committed())
                        .as("the committed offset of %s, which acknowledged %s", node, outcome)
                        .isGreaterThan(outcome.offset());
            }
        });
    }

    private boolean isPrimaryOf(Optional<Epoch> epoch) {
        return node.isUp() && node.process().primaryLog().currentEpoch().equals(epoch);
    }
}
