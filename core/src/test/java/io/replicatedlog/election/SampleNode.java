package io.replicatedlog.election;

import static io.replicatedlog.election.SampleMembers.LOG;
import static io.replicatedlog.election.SampleMembers.member;
import static io.replicatedlog.election.SampleMembers.members;
import static io.replicatedlog.election.SampleMembers.node;
import static io.replicatedlog.log.SampleRecords.append;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.aging.SampleAges;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.heartbeat.QuorumWatch;
import io.replicatedlog.idempotency.KeyLimits;
import io.replicatedlog.idempotency.UsedKeys;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendDeadlines;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.primary.PendingReads;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.primary.ReplicationProgress;
import io.replicatedlog.primary.SecondaryReplicator;
import io.replicatedlog.primary.WriteQuorum;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.PreVoteRequest;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.secondary.VoteLifetime;
import io.replicatedlog.storage.RecoveryPermission;
import io.replicatedlog.streams.MemoryStore;
import io.replicatedlog.streams.SampleStreams;
import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.ManualTime;
import io.replicatedlog.tracing.Tracing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The first of three members with all parts that leadership uses, wired as in the product; tests drive its time. */
final class SampleNode {

    static final long TIMEOUT_MS = 1_000;
    static final long READ_TIMEOUT_MS = 300;
    static final int MAX_READS = 4;

    /** The epoch of the second member as the last primary. */
    static final long LAST_EPOCH = 5;

    static final UUID NEW_LOG = new UUID(3, 3);

    final ManualTime time = new ManualTime();
    final Log log = new InMemoryLog(Long.MAX_VALUE);
    final IdentityStore identity = IdentityStore.inMemory(node(1));
    final ReadOnlyMode readOnlyMode = new ReadOnlyMode();
    final FakeMember second = new FakeMember(2, new InMemoryLog(Long.MAX_VALUE));
    final FakeMember third = new FakeMember(3, new InMemoryLog(Long.MAX_VALUE));
    final FakeMember fourth = new FakeMember(4, new InMemoryLog(Long.MAX_VALUE));
    final CommittedOffset committed = new CommittedOffset(0);
    final PrimaryLog primaryLog;
    final Replica replica;
    final Leadership.Parts parts;
    final Leadership.Environment environment;
    final Leadership leadership;
    final WaitingReaders readers = new WaitingReaders(
            MAX_READS,
            level -> level == ReadLevel.LOCAL ? log.durable() : Math.min(log.durable(), committed.get()),
            this::execute);
    final LinearizableReads reads;
    private final Replication replication;

    /** The reported primaries, in order. */
    final List<Optional<Member>> primaries = new ArrayList<>();

    final List<Boolean> electionResults = new ArrayList<>();

    /** The reason of a failed liveness check. */
    Optional<String> livenessFailure = Optional.empty();

    /** The changed settings of this node, if there are any. */
    record Configured(
            boolean createsLog, boolean isFixed, boolean isAutomatic, boolean isMember, OptionalInt sufficient) {

        static final Configured PLAIN = new Configured(false, false, true, true, OptionalInt.empty());
        static final Configured CREATES_LOG = new Configured(true, false, true, true, OptionalInt.empty());
        static final Configured FIXED = new Configured(true, true, false, true, OptionalInt.empty());
        static final Configured FIXED_SECONDARY = new Configured(false, true, false, true, OptionalInt.empty());
        static final Configured MANUAL = new Configured(false, false, false, true, OptionalInt.empty());
        static final Configured MANUAL_CREATES_LOG = new Configured(true, false, false, true, OptionalInt.empty());
        static final Configured NOT_A_MEMBER = new Configured(false, false, true, false, OptionalInt.empty());

        Configured allows(int answers) {
            return new Configured(createsLog, isFixed, isAutomatic, isMember, OptionalInt.of(answers));
        }
    }

    SampleNode(Configured configured) {
        this(configured, any -> VoteLifetime.NONE);
    }

    SampleNode(Configured configured, Function<Clock, VoteLifetime> voteLifetime) {
        time.setWallClock(-1_000_000_000); // keeps epochs small
        PendingAppends pending = new PendingAppends(List.of(), committed, Runnable::run);
        Member self = configured.isMember() ? member(1) : member(9);
        primaryLog = new PrimaryLog(
                log,
                identity,
                pending,
                new PendingReads(100, Runnable::run),
                SampleStreams.of(log, committed),
                new UsedKeys.Place(new MemoryStore(), new KeyLimits(100, 100_000), SampleAges.none(), Runnable::run),
                new PrimaryLog.Settings(self.url(), 100, SampleStreams.MOST),
                time);
        replica = new Replica(
                log,
                identity,
                committed,
                () -> {},
                listener(),
                new Random(1),
                new Replica.ReorderBounds(10, 10_000),
                voteLifetime.apply(time),
                time);
        Heartbeats heartbeats = new Heartbeats(
                any -> () -> CompletableFuture.completedFuture(Optional.empty()),
                500,
                time,
                beat -> replication().onHeartbeat(beat));
        Map<Member, FakeMember> others = Map.of(member(2), second, member(3), third, member(4), fourth);
        NodeIds ids = new NodeIds(self, node(1));
        replication = new Replication(
                primaryLog,
                (to, listener) -> new SecondaryReplicator(
                        to,
                        others.get(to),
                        primaryLog,
                        new ReplicationProgress(
                                new ReplicationProgress.Limits(10, 1_000, 100, 100_000),
                                new Backoff(1, 1),
                                new Random(1)),
                        0,
                        100,
                        new SecondaryReplicator.Services(
                                this::execute, this::execute, time, time, ids, Tracing.none(), listener),
                        SecondaryReplicator.Meters.NONE),
                new Replication.Node(
                        self,
                        ids,
                        heartbeats,
                        new QuorumWatch(OptionalInt.empty(), readOnlyMode),
                        any -> false,
                        readOnlyMode,
                        time,
                        time,
                        readers::moved,
                        currentEpoch -> leadership().onEstablished(currentEpoch),
                        (over, by) -> leadership().onFenced(over, by)));
        parts = new Leadership.Parts(
                log,
                identity,
                new RecoveryPermission(configured.sufficient(), Optional.empty()),
                () -> livenessFailure,
                () -> true,
                () -> false,
                () -> false,
                () -> false,
                ids,
                replica,
                primaryLog,
                replication,
                readOnlyMode,
                others::get,
                listenerOfLeadership());
        environment = new Leadership.Environment(
                this::execute, Runnable::run, time, time, withConsecutiveEpochs(), () -> NEW_LOG);
        Sites sites = new Sites(members(3).list(), List.of());
        ElectionSettings settings = new ElectionSettings(
                self,
                Optional.of(members(3)),
                sites,
                configured.createsLog(),
                false,
                configured.isFixed(),
                configured.isAutomatic(),
                true,
                TIMEOUT_MS,
                2 * TIMEOUT_MS,
                1_000_000);
        leadership = new Leadership(settings, parts, environment);
        reads = new LinearizableReads(
                self,
                sites,
                READ_TIMEOUT_MS,
                leadership::primary,
                new Confirmations(
                        primaryLog,
                        replication,
                        new AppendDeadlines(pending, time, time),
                        new Confirmations.Settings(READ_TIMEOUT_MS, configured.isFixed(), OptionalInt.empty()),
                        time,
                        time),
                others::get,
                readers,
                identity,
                this::execute,
                time);
    }

    private Leadership leadership() {
        return leadership;
    }

    private Replication replication() {
        return replication;
    }

    private void execute(Runnable task) {
        time.after(0, task);
    }

    private Leadership.Listener listenerOfLeadership() {
        return new Leadership.Listener() {
            @Override
            public void primaryChanged() {
                primaries.add(leadership().primary());
            }

            @Override
            public void electionEnded(Leadership.Outcome outcome) {
                if (outcome != Leadership.Outcome.ABANDONED) {
                    electionResults.add(outcome == Leadership.Outcome.WON);
                }
            }
        };
    }

    private Replica.Listener listener() {
        return new Replica.Listener() {
            @Override
            public void voted(long epoch) {
                leadership().voted(epoch);
            }

            @Override
            public void emptied() {
                leadership().emptied();
            }

            @Override
            public void follows(Batch batch) {
                leadership().follows(batch);
            }
        };
    }

    // --- given

    /** The node is complete, has these entries of the last epoch, and followed the second member in it. */
    SampleNode holding(String... messages) {
        Epoch last = new Epoch(LOG, LAST_EPOCH);
        identity.update(before -> before.following(
                        last, Optional.of(node(2)), Optional.of(member(2).url()), Optional.of(members(3)))
                .matchedEpoch());
        for (String message : messages) {
            append(log, LAST_EPOCH, message);
        }
        return this;
    }

    /** The process starts. */
    SampleNode started() {
        leadership.start();
        return this;
    }

    // --- when

    /** The log has this number of members, in contrast to the configuration. */
    void storesMembers(int number) {
        identity.update(before -> before.following(
                before.currentEpoch().orElseThrow(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(members(number).inEpoch(2))));
    }

    /** This time passes. */
    void passes(long ms) {
        time.advance(ms);
    }

    /** Time passes until the node starts the next pre-vote. */
    void startsPreVote() {
        int before = preVotes();
        for (long waitedMs = 0; preVotes() == before; waitedMs += TIMEOUT_MS / 8) {
            assertThat(waitedMs).as("without a pre-vote, in ms").isLessThan(10 * TIMEOUT_MS);
            passes(TIMEOUT_MS / 8);
        }
    }

    /** The node starts a pre-vote, and the second member grants it: that is a majority. */
    void startsElection() {
        startsPreVote();
        second.grantsPreVote(position());
        passes(0);
    }

    /** The second member votes for the node, too. */
    void winsElection() {
        startsElection();
        second.grantsVote(position());
        passes(0);
    }

    /** The second member follows the new epoch, and its log ends at the same offset. */
    void becomesPrimary() {
        winsElection();
        second.acknowledges(log.end());
        passes(0);
    }

    /** The position of the second member: the same as this node's. */
    LogPosition position() {
        return SampleMembers.holds(2, LAST_EPOCH, log.end());
    }

    /** Another member sends a batch as the primary of this epoch, which started at the end of this node's log. */
    void receivesHeartbeat(int primary, long epoch) {
        replica.receive(heartbeat(primary, epoch));
        passes(0);
    }

    Batch heartbeat(int primary, long epoch) {
        return new Batch(
                new Epoch(LOG, epoch),
                log.epochBefore(log.end()),
                0,
                log.end(),
                log.end(),
                0,
                Map.of(),
                0,
                node(primary),
                member(primary).url(),
                Optional.empty(),
                1,
                Records.empty(log.end()));
    }

    /** Another member requests a vote in this epoch. */
    LogPosition votesFor(int candidate, long epoch) {
        LogPosition position = replica.vote(new VoteRequest(
                new Vote(epoch, node(candidate)),
                member(candidate).url(),
                Optional.of(LOG),
                identity.load().members()));
        passes(0);
        return position;
    }

    /** Another member asks for a pre-vote. The primary, if this node has one, responds to the ping that this causes. */
    CompletableFuture<LogPosition> answersPreVote(PreVoteRequest request) {
        CompletableFuture<LogPosition> response =
                leadership.receivePreVote(request).toCompletableFuture();
        passes(0);
        if (!response.isDone()) {
            second.answersPingAs(2);
            passes(0);
        }
        assertThat(response).isDone();
        return response;
    }

    /** A client appends with this write concern. */
    CompletableFuture<Outcome> appends(String message, int w) {
        CompletionStage<Outcome> outcome = primaryLog
                .append(
                        new Append("", List.of(message.getBytes(UTF_8)), new WriteQuorum(w), OptionalLong.empty()),
                        Long.MAX_VALUE,
                        Optional.empty())
                .outcome();
        primaryLog.force();
        return outcome.toCompletableFuture();
    }

    /** The testing API replaces the log of the primary. */
    Epoch replacesTheLog() {
        return replication.reset(SampleMembers.OTHER_LOG, members(3));
    }

    /** The process stops. */
    CompletableFuture<Leadership.Transfer> stops() {
        leadership.stop();
        return leadership.transferLeadershipOnStop().toCompletableFuture();
    }

    // --- then

    Leadership.Role role() {
        return leadership.role();
    }

    Identity stored() {
        return identity.load();
    }

    /** The number of pre-votes that the second member was asked for. */
    int preVotes() {
        return second.preVoteRequests().size();
    }

    private static Random withConsecutiveEpochs() {
        return new Random(1) {
            @Override
            public long nextLong(long bound) {
                return bound == EpochNumbers.STEPS ? 0 : super.nextLong(bound);
            }
        };
    }

    /** The epochs in which the node requested the second member's vote. */
    List<Long> electionEpochs() {
        return second.voteRequests().stream()
                .map(request -> request.vote().epoch())
                .toList();
    }
}
