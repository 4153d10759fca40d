package io.replicatedlog.primary;

import static java.util.logging.Level.FINE;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.heartbeat.Heartbeat;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.heartbeat.QuorumWatch;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.logging.Logger;

/**
 * Replicates the primary's log with one {@link SecondaryReplicator} for each secondary. A replicator passes each
 * acknowledgement to the {@link PrimaryLog}. This class then wakes the readers, establishes the epoch if possible, and
 * checks the quorum, in this order.
 *
 * <p>Thread-safe. The monitor is held only while the quorum is checked or replicators are replaced.
 */
public final class Replication implements SecondaryReplicator.Listener {

    private static final Logger LOG = Logger.getLogger(Replication.class.getName());

    /** The interval at which the committed offset is stored for the next start, in milliseconds. */
    private static final long NOTE_COMMITTED_MS = 10_000;

    private final PrimaryLog log;
    private final ReplicatorFactory factory;
    private final Node node;

    /**
     * The replicators to the receivers of the present epoch, in the order of its members and learners, and to removed
     * nodes until they know of their removal. After the epoch, those of the last one.
     */
    private volatile Map<Member, SecondaryReplicator> replicators = Map.of();

    private final CommitNotices notices;
    private final Map<Member, Instant> unhealthySince = new ConcurrentHashMap<>();
    private final AtomicLong committedNotedMs;

    /** The last round in which every replicator was woken. */
    private final AtomicLong calledRound = new AtomicLong();

    /**
     * The parts of the node that replication uses.
     *
     * @param self the address of this node
     * @param ids of the nodes that answer
     * @param isFull whether a member, which may be this node, has no room on its disk
     * @param moved run when readers may see more entries
     * @param established tells {@code Leadership.onEstablished} and the node's readiness that the epoch is established
     * @param fenced called when a higher epoch has ended this one
     */
    public record Node(
            Member self,
            NodeIds ids,
            Heartbeats heartbeats,
            QuorumWatch quorum,
            Predicate<Member> isFull,
            ReadOnlyMode readOnlyMode,
            Clock clock,
            Scheduler scheduler,
            Runnable moved,
            Consumer<Epoch> established,
            BiConsumer<Epoch, ReplicationRefusedException> fenced) {}

    /**
     * The state of replication to one secondary.
     *
     * @param isLearner whether it is still being filled, and does not count yet
     * @param acknowledged it holds everything below this offset
     * @param lag the number of entries that it lacks
     * @param remainingSeconds the estimated time until it has caught up; empty if short or unknown
     * @param lastMiss the reason of its last heartbeat, if that one was missed
     * @param isDiverged whether it keeps committed entries that this primary lacks
     */
    public record SecondaryStatus(
            Member member,
            boolean isLearner,
            Health health,
            Optional<String> lastMiss,
            long acknowledged,
            long lag,
            OptionalLong remainingSeconds,
            ReplicationProgress.Status progress,
            boolean isDiverged) {}

    /** @param factory creates the replicator to a secondary, which reports answers to the given listener */
    public Replication(PrimaryLog log, ReplicatorFactory factory, Node node) {
        this.log = log;
        this.factory = factory;
        this.node = node;
        this.notices = new CommitNotices(
                log::committed,
                node.clock(),
                node.scheduler(),
                () -> replicators.values().forEach(SecondaryReplicator::notifyOfCommit));
        this.committedNotedMs = new AtomicLong(node.clock().nowMs());
        judgeQuorum();
    }

    /** Creates the replicator to one secondary. */
    @FunctionalInterface
    public interface ReplicatorFactory {
        SecondaryReplicator make(Member member, SecondaryReplicator.Listener listener);
    }

    /**
     * Starts an epoch with the present entries of the log. Appends are accepted once enough secondaries follow the
     * epoch.
     */
    public void start(ElectionResult electionResult) {
        log.start(electionResult);
        restartReplicators(electionResult.members());
    }

    /** Starts a new, empty log and restarts every replicator. */
    public Epoch reset(UUID logId, Members members) {
        Epoch currentEpoch = log.reset(logId, members);
        restartReplicators(members);
        return currentEpoch;
    }

    /** Stops heartbeats after the end of an epoch, unless the next one has started meanwhile. */
    public synchronized void ended() {
        if (log.currentEpoch().isEmpty()) {
            node.heartbeats().watch(List.of());
            unhealthySince.clear();
        }
    }

    /** Calls every secondary at once, also after a refusal or a failed call. */
    public void callAgain() {
        replicators.values().forEach(SecondaryReplicator::reset);
        wake();
    }

    private void restartReplicators(Members members) {
        sendTo(members.receivers(node.self()));
        node.moved().run();
        replicators.values().forEach(SecondaryReplicator::reset);
        establish();
        judgeQuorum();
        wake();
    }

    private synchronized void sendTo(Collection<Member> receivers) {
        Map<Member, SecondaryReplicator> next = new LinkedHashMap<>();
        for (Member member : receivers) {
            next.put(member, replicators.containsKey(member) ? replicators.get(member) : factory.make(member, this));
        }
        replicators.forEach((member, replicator) -> {
            if (!next.containsKey(member)) {
                replicator.retire();
            }
        });
        replicators = next;
        node.heartbeats().watch(List.copyOf(receivers));
        node.ids().retain(receivers);
        unhealthySince.keySet().retainAll(receivers);
    }

    /**
     * Changes the members by one node, and updates the replicators. A removed node receives the new list, if it answers.
     *
     * @throws RequestRefusedException if that cannot be done now
     */
    public Members change(UnaryOperator<Members> change) {
        Members next = log.changeMembers(before -> requireMajority(change.apply(before)));
        updateReplicators();
        judgeQuorum();
        node.moved().run();
        wake();
        return next;
    }

    /** Uses the present list, because several changes may have been made meanwhile. */
    private synchronized void updateReplicators() {
        log.members().ifPresent(members -> {
            Set<Member> receivers = new LinkedHashSet<>(members.receivers(node.self()));
            receivers.addAll(replicators.keySet());
            sendTo(receivers);
        });
    }

    /** Refuses a list without a majority of followers, which could neither refill a member nor elect a primary. */
    private Members requireMajority(Members next) {
        List<Member> following = next.without(node.self()).stream()
                .filter(this::isHealthyFollower)
                .toList();
        if (1 + following.size() < Quorum.majority(next.list().size())) {
            throw RequestRefusedException.membersUnchanged("Refused: only " + (1 + following.size()) + " of "
                    + next.list().size()
                    + " members would follow the primary; "
                    + Quorum.majority(next.list().size())
                    + " are needed. Start the others, or remove one of them instead");
        }
        return next;
    }

    /** Makes members of the learners that hold everything that is committed. */
    private void admit() {
        for (Member learner : log.caughtUpLearners()) {
            try {
                change(members -> members.isLearner(learner) ? members.joined(learner) : members);
                LOG.info(() -> learner + " holds the log and is now a member; members: " + members());
            } catch (RequestRefusedException | InDoubtException e) {
                LOG.log(FINE, e, () -> learner + " cannot become a member yet");
            }
        }
    }

    private List<Member> members() {
        return log.members().map(Members::list).orElse(List.of());
    }

    private boolean isReceiver(Member member) {
        return log.members()
                .filter(members -> members.isMemberOrLearner(member))
                .isPresent();
    }

    /** Stops calls to a removed node that knows of its removal or does not answer. */
    private synchronized void stopSendingTo(Member member) {
        if (!isReceiver(member) && log.isEstablished() && replicators.containsKey(member)) {
            Set<Member> others = new LinkedHashSet<>(replicators.keySet());
            others.remove(member);
            sendTo(others);
        }
    }

    /**
     * Wakes every replicator, which sends a call if it has entries for its secondary. Call it after each
     * linearizable read.
     */
    public void wake() {
        replicators.values().forEach(SecondaryReplicator::wake);
    }

    /** Wakes every replicator after the appends of a request. */
    void appended() {
        notices.appended();
        replicators.values().forEach(SecondaryReplicator::appended);
    }

    /** The primary has forced entries, which may have committed them. */
    public void forced() {
        notices.check();
    }

    @Override
    public void callEnded(SecondaryReplicator replicator) {
        notices.check();
        if (notices.isDue()) {
            replicator.notifyOfCommit();
        }
    }

    /** The time of a secondary's first missed heartbeat in a row, as far as this primary has seen. */
    public Optional<Instant> unhealthySince(Member member) {
        return Optional.ofNullable(unhealthySince.get(member));
    }

    public void onHeartbeat(Heartbeat heartbeat) {
        if (heartbeat.after() == Health.HEALTHY) {
            unhealthySince.remove(heartbeat.member());
        } else {
            unhealthySince.putIfAbsent(
                    heartbeat.member(), Instant.ofEpochMilli(node.clock().wallClockMs()));
        }
        judgeQuorum(); // also because the room on a disk may have changed
        noteCommittedNowAndThen();
        SecondaryReplicator replicator = replicators.get(heartbeat.member());
        if (replicator != null) {
            replicator.health(heartbeat.before(), heartbeat.after());
        }
        if (heartbeat.after() == Health.UNHEALTHY) {
            stopSendingTo(heartbeat.member());
        }
    }

    @Override
    public void acknowledged(Member member) {
        node.moved().run();
        establish();
        node.heartbeats().alive(member);
        judgeQuorum();
        admit();
        if (!isReceiver(member) && log.hasStoredMembers(member)) {
            stopSendingTo(member);
        }
        long round = log.round();
        if (log.hasReads() || calledRound.getAndSet(round) != round) {
            wake(); // the answer may have ended a round and started the next
        }
    }

    @Override
    public void notFollowing(Member member) {
        judgeQuorum();
        stopSendingTo(member);
    }

    @Override
    public void fenced(Epoch over, ReplicationRefusedException by) {
        judgeQuorum();
        node.fenced().accept(over, by);
    }

    private void establish() {
        if (log.canBeEstablished() && log.establish()) {
            node.moved().run();
        }
        if (node.readOnlyMode().isFor(Cause.RECOVERY)) {
            judgeQuorum(); // before the recovery ends: otherwise a new primary reports a lost quorum for a moment
        }
        if (log.isEstablished() && node.readOnlyMode().leave(Cause.RECOVERY)) { // appends are accepted from here on
            log.currentEpoch().ifPresent(node.established());
        }
    }

    /**
     * The number of secondaries that count for the quorum: they follow this epoch, and are not unhealthy.
     */
    public int followers() {
        return following().size();
    }

    private List<Member> following() {
        return members().stream()
                .filter(member -> log.isFollowedBy(member) && node.heartbeats().health(member) != Health.UNHEALTHY)
                .toList();
    }

    /**
     * Returns whether a secondary would have acknowledged a batch or an idle probe by now if links and disks were quick. One that rejects
     * this primary is not overdue.
     *
     * @param graceMs the time that a quick call may take
     */
    public boolean isOverdue(Member member, long graceMs) {
        SecondaryReplicator replicator = replicators.get(member);
        return replicator != null && replicator.isSilent(graceMs);
    }

    /** Returns whether a secondary has answered its last heartbeat. */
    public boolean isHealthy(Member member) {
        return node.heartbeats().health(member) == Health.HEALTHY;
    }

    /** The time for which large batches have been in flight to a secondary; 0 without any. */
    public long bulkMs(Member member) {
        SecondaryReplicator replicator = replicators.get(member);
        return replicator == null ? 0 : replicator.bulkMs();
    }

    /** Returns whether a secondary answers heartbeats, follows the epoch and counts. */
    public boolean isHealthyFollower(Member member) {
        return log.isFollowedBy(member) && isHealthy(member);
    }

    /** Counts and judges under one lock, so that an older count cannot overtake a newer one. */
    private synchronized void judgeQuorum() {
        log.members().ifPresent(members -> {
            List<Member> following = following();
            // A primary without room rejects appends by itself, with a more precise error.
            List<Member> full = node.isFull().test(node.self())
                    ? List.of()
                    : following.stream().filter(node.isFull()).toList();
            node.quorum().judge(members.list().size(), following.size(), full);
        });
    }

    /** The state of each secondary, in the order of the members, then of the learners. */
    public List<SecondaryStatus> status() {
        return log.members().stream()
                .flatMap(members -> members.receivers(node.self()).stream())
                .flatMap(member -> status(member).stream())
                .toList();
    }

    /** The state of one secondary; empty while this node is not the primary. */
    public Optional<SecondaryStatus> status(Member member) {
        return log.currentEpoch().isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(replicators.get(member)).map(this::status);
    }

    private SecondaryStatus status(SecondaryReplicator replicator) {
        long acknowledged = log.held(replicator.member());
        return new SecondaryStatus(
                replicator.member(),
                log.members()
                        .filter(members -> members.isLearner(replicator.member()))
                        .isPresent(),
                node.heartbeats().health(replicator.member()),
                node.heartbeats().lastMiss(replicator.member()),
                acknowledged,
                Math.max(0, log.end() - acknowledged),
                replicator.remainingSeconds(),
                replicator.status(),
                replicator.isDiverged());
    }

    /** Limits how often the committed offset is stored: each time forces the disk. */
    private void noteCommittedNowAndThen() {
        long last = committedNotedMs.get();
        long now = node.clock().nowMs();
        if (now - last >= NOTE_COMMITTED_MS && committedNotedMs.compareAndSet(last, now)) {
            noteCommitted();
        }
    }

    /** Stores the committed offset for the next start. */
    public void noteCommitted() {
        try {
            log.noteCommitted();
        } catch (StorageException e) {
            LOG.log(FINE, "Cannot store the committed offset; the next start uses an older one", e);
        }
    }

    /** Stops all replicators and heartbeats. A heartbeat that is still in flight has no effect, because the beans are gone by then. */
    public void stop() {
        node.heartbeats().watch(List.of());
        noteCommitted();
        replicators.values().forEach(SecondaryReplicator::stop);
    }
}
