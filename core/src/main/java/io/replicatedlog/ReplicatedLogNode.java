package io.replicatedlog;

import io.replicatedlog.age.AgesFile;
import io.replicatedlog.aging.AgeExchange;
import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.election.ElectionSettings;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.election.LinearizableReads;
import io.replicatedlog.election.MemberReadiness;
import io.replicatedlog.election.Witnesses;
import io.replicatedlog.erasure.Eraser;
import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.erasure.Expiry;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.Miss;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.heartbeat.QuorumWatch;
import io.replicatedlog.idempotency.KeyLimits;
import io.replicatedlog.idempotency.UsedKeys;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Log;
import io.replicatedlog.policy.LoggedRules;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.RuleRequests;
import io.replicatedlog.policy.RuleUpkeep;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.primary.Admission;
import io.replicatedlog.primary.AppendDeadlines;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.Backlog;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.primary.GroupCommit;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PendingReads;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.primary.ReplicationProgress;
import io.replicatedlog.primary.SecondaryReplicator;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogReads;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadableEnd;
import io.replicatedlog.reading.ReplacedLogDetector;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.reading.WholeLog;
import io.replicatedlog.retention.Retention;
import io.replicatedlog.retention.TrimGuards;
import io.replicatedlog.retention.TrimRequests;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.secondary.VoteLifetime;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfig.Failover;
import io.replicatedlog.sites.Site;
import io.replicatedlog.sites.SiteParts;
import io.replicatedlog.storage.RecoveryPermission;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.streams.IndexLimits;
import io.replicatedlog.streams.MemoryStore;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.SortedStore;
import io.replicatedlog.summaries.SectionFiles;
import io.replicatedlog.summaries.Summarizer;
import io.replicatedlog.summaries.SummaryLimits;
import io.replicatedlog.summaries.SummaryPace;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import io.replicatedlog.time.WakeableTask;
import io.replicatedlog.tracing.Tracing;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One node of the replicated log. Builds its parts and connects them:
 *
 * <pre>
 * as the primary:    intake() ─► primaryLog ─► storage ◄─ groupCommit
 *                                    └───────► replication ─► the other nodes
 * as a secondary:    batches ─► replica ─► storage
 * elections:         vote requests ─► replica, leadership ─► the other nodes
 * as a standby:      site ─► the other site's committed records ─► replica ─► storage
 * clients that read: logReads() ─► the whole log, or a stream ─► storage
 * </pre>
 *
 * <p>Each part is thread-safe by itself. Time, threads, randomness, the disk and the other nodes are given to the constructor: the
 * server brings those of the platform, the simulation its own.
 */
public final class ReplicatedLogNode {

    private final Storage storage;
    private final MeasuredAges ages;
    private final AgeExchange ageExchange;
    private final Replica replica;
    private final PendingAppends pending;
    private final PrimaryLog primaryLog;
    private final WaitingReaders readers;
    private final ShownRecords shown;
    private final NamedStreams streams;
    private final ErasureRequests erasures;
    private final Optional<Summarizer> summarizer;
    private final SummaryPace summaryPace;
    private final Eraser eraser;
    private final TrimRequests trims;
    private final Heartbeats heartbeats;
    private final NodeIds ids;
    private final Replication replication;
    private final AppendIntake intake;
    private final Backlog backlog;
    private final Leadership leadership;
    private final MemberReadiness readiness;
    private final LinearizableReads linearizableReads;
    private final Witnesses witnesses;
    private final LogReads logReads;
    private final Retention retention;
    private final LoggedRules rules;
    private final RulesWriter rulesWriter;
    private final RuleRequests ruleRequests;
    private final RuleUpkeep ruleUpkeep;
    private final Site site;
    private final Runtime runtime;
    private final ReadOnlyMode readOnlyMode;
    private final NodeConfig config;
    private final NodeConfig.Bounds bounds;
    private final Member self;
    private final Tracing tracing;
    private final Listener listener;

    /**
     * The executors of a node, by the work that each one runs.
     *
     * @param replication calls a secondary with entries, and waits for its answer
     * @param overlapping waits for the answers to further calls to the same secondary; may refuse a task
     * @param calls calls other nodes for elections and reads, and wakes readers
     * @param disk waits for the disk: forces, trims, and reads keys and streams
     * @param answers completes what clients wait for
     * @param events brings the events of leadership to their queue; the calling thread will do
     */
    public record Threads(
            Executor replication,
            Executor overlapping,
            Executor calls,
            Executor disk,
            Executor answers,
            Executor events) {}

    /**
     * The threads, the clock and the randomness of a node.
     *
     * @param logIds draws the id of a log that this node creates
     * @param maxGatherNs how long a call or a force may wait for more entries, in nanoseconds
     * @param hasBacklog whether requests queue for one of the server's threads
     * @param keysMs how often a node looks for the idempotency keys and the erasures among new entries, in milliseconds
     * @param retentionMs how often the log is trimmed to what the configuration keeps, in milliseconds
     */
    public record Runtime(
            Threads threads,
            Scheduler scheduler,
            Clock clock,
            RandomGenerator random,
            Supplier<UUID> logIds,
            long maxGatherNs,
            BooleanSupplier hasBacklog,
            long keysMs,
            long retentionMs) {}

    /** Opens what a node has stored. */
    public interface Stores {

        /** Opens the log and the identity, once; they are closed by the caller of the node's constructor. */
        Storage open(Storage.Signals signals);

        /** The store for the index of streams; called once, after {@link #open}. The node closes it. */
        default SortedStore streamIndex() {
            return new MemoryStore();
        }

        /** As {@link #streamIndex}, for the index of idempotency keys. */
        default SortedStore keyIndex() {
            return new MemoryStore();
        }

        default IndexLimits indexLimits() {
            return IndexLimits.DEFAULT;
        }

        /** The bytes of uncommitted entries that a primary always admits. */
        default long backlogBytes() {
            return Backlog.BATCH_BYTES;
        }

        default SummaryLimits summaryLimits() {
            return SummaryLimits.DEFAULT;
        }

        /** Returns whether work in the background may take more than a small share. */
        default boolean hasIdleProcessor() {
            return true;
        }

        /** Receives the number of bytes after each read for a rewrite; may wait, to limit its rate. */
        default void rewrote(int bytes) {}

        /** The rules of the file of revoked tokens; the same object until it changes. */
        default List<Rule> revoked() {
            return List.of();
        }

        /** The log as the secondary side writes it. */
        default Log received(Log log) {
            return log;
        }

        /** The log as the primary writes it. */
        default Log led(Log log) {
            return log;
        }

        /** The identity as votes and elections change it. */
        default IdentityStore voted(IdentityStore identity) {
            return identity;
        }

        /** The identity as the primary changes it. */
        default IdentityStore led(IdentityStore identity) {
            return identity;
        }
    }

    /** Creates the connections to other nodes. */
    public interface Connections {

        /** The client for calls to a member. */
        Peer peer(Member member);

        /**
         * Asks a member whether it is alive.
         *
         * @param identify takes the node id in an answer, and returns a miss if it is that of another member
         */
        Heartbeats.Probe heartbeat(Member member, Function<UUID, Optional<Miss>> identify);

        /** What the last heartbeat of a member has said about its rules; empty before the first one. */
        default Optional<MemberRules.Report> rulesOf(Member member) {
            return Optional.empty();
        }
    }

    /** Told what a node does, for metrics and for clients that follow the primary. Must not wait. */
    public interface Listener extends Leadership.Listener {

        /** Counts the calls to one secondary. */
        default SecondaryReplicator.Meters replicationTo(Member member) {
            return SecondaryReplicator.Meters.NONE;
        }

        /** Entries were forced to the primary's disk. */
        default void forced(long entries, long nanos) {}

        @Override
        default void primaryChanged() {}

        @Override
        default void electionEnded(Leadership.Outcome outcome) {}
    }

    /**
     * Opens the storage and builds the node; {@link #start} lets it take part in the cluster.
     *
     * @param liveness shows whether this node is well
     * @param readOnlyMode shows whether appends are accepted
     * @throws io.replicatedlog.log.StorageException if the storage cannot be used
     */
    public ReplicatedLogNode(
            NodeConfig config,
            Liveness liveness,
            ReadOnlyMode readOnlyMode,
            Stores stores,
            Connections connections,
            Runtime runtime,
            Tracing tracing,
            Listener listener) {
        this.config = config;
        this.bounds = config.bounds();
        this.self = new Member(config.url());
        this.runtime = runtime;
        this.readOnlyMode = readOnlyMode;
        this.tracing = tracing;
        this.listener = listener;
        // Listeners call leadership() and replication(), because these parts are created after those that report to
        // them.
        storage = stores.open(new Storage.Signals(
                liveness, readOnlyMode, change -> leadership().onStorageChange(change)));
        Log log = storage.log();
        IdentityStore identity = stores.voted(storage.identity());

        ReadableEnd readable = new ReadableEnd(log, storage.committed());
        readers = new WaitingReaders(
                bounds.maxReaders(), readable::end, runtime.threads().calls());
        shown = new ShownRecords(log, readers, storage::storeCommitted);
        streams = newStreams(stores);

        ages = newAges();
        ageExchange = new AgeExchange(
                self,
                storage.identity(),
                ages,
                connections::peer,
                runtime.threads().calls(),
                runtime.keysMs());

        replica = newReplica(stores.received(log), identity);

        pending = new PendingAppends(
                List.of(), storage.committed(), runtime.threads().answers());
        primaryLog = newPrimaryLog(stores.led(log), stores.led(storage.identity()), stores.keyIndex());

        ids = new NodeIds(self, storage.identity().load().node());
        heartbeats = new Heartbeats(
                member -> connections.heartbeat(
                        member, id -> ids.claim(member, id).map(Miss::ofWrongNode)),
                config.heartbeatPeriodMs(),
                runtime.scheduler(),
                heartbeat -> replication().onHeartbeat(heartbeat));
        replication = newReplication(connections);
        backlog = new Backlog(
                stores.backlogBytes(),
                primaryLog,
                () -> 1 + replication.followers() >= Quorum.majority(pending.nodes()),
                runtime.scheduler(),
                runtime.clock());
        AppendDeadlines deadlines = new AppendDeadlines(pending, runtime.scheduler(), runtime.clock());
        Confirmations confirmations = new Confirmations(
                primaryLog,
                replication,
                deadlines,
                new Confirmations.Settings(
                        config.requestTimeoutMs(), config.failover() == Failover.NONE, config.quorum()),
                runtime.scheduler(),
                runtime.clock());
        intake = new AppendIntake(
                primaryLog,
                readOnlyMode,
                newGroupCommit(),
                replication,
                deadlines,
                confirmations,
                runtime.clock(),
                bounds.maxWaitMs(),
                this::moved);

        leadership = newLeadership(identity, liveness, connections);
        readiness = new MemberReadiness(
                leadership,
                replica,
                storage.identity(),
                storage::failure,
                liveness,
                storage.divergence(),
                streams::isIndexBuilding);
        linearizableReads = new LinearizableReads(
                self,
                config.sites(),
                config.requestTimeoutMs(),
                leadership::primary,
                confirmations,
                connections::peer,
                readers,
                storage.identity(),
                runtime.threads().calls(),
                runtime.scheduler());
        witnesses = new Witnesses(storage, linearizableReads);
        ReplacedLogDetector replaced = new ReplacedLogDetector(
                log,
                readOnlyMode,
                primaryLog::isEstablished,
                () -> replica.status().primaryEnd(),
                replica::calls);
        logReads = new LogReads(log, storage.committed(), replaced, runtime.scheduler());

        rules = newRules(stores);
        rulesWriter = new RulesWriter(rules, intake);
        MemberRules members = new MemberRules(self, primaryLog, connections::rulesOf);
        Age wait = config.storage().rules().waitAge();
        ruleRequests = new RuleRequests(rulesWriter, members, wait);
        ruleUpkeep = new RuleUpkeep(
                rulesWriter, members, log, ages, wait, config.storage().segmentBytes());

        erasures = new ErasureRequests(shown, streams, rulesWriter, ages, runtime.clock());
        summarizer = storage.disk()
                .map(disk -> new Summarizer(
                        streams.summaries(),
                        shown,
                        new SectionFiles(disk, 2 * config.storage().reserveBytes()),
                        stores.summaryLimits(),
                        runtime.clock()));
        // The index comes first, because the node needs it to be ready.
        summaryPace = new SummaryPace(
                runtime.keysMs(), log::end, () -> !streams.isIndexBuilding() && stores.hasIdleProcessor());
        eraser = new Eraser(
                shown, streams, summarizer, config.storage().erase().periodMs(), stores::rewrote, runtime.clock());

        TrimGuards guards = new TrimGuards(log, streams, ages);
        trims = new TrimRequests(rulesWriter, guards, runtime.threads().disk());
        retention = new Retention(
                primaryLog,
                new Retention.Rules(rulesWriter::see, confirmations::ofEpoch, rulesWriter::clearBefore),
                guards,
                runtime.threads().disk());
        site = newSite(members, liveness, connections);
    }

    private Site newSite(MemberRules members, Liveness liveness, Connections connections) {
        return new Site(new SiteParts(
                self,
                config.sites(),
                storage,
                replica,
                primaryLog,
                leadership,
                linearizableReads,
                shown,
                streams,
                ages,
                rulesWriter,
                members,
                liveness,
                readOnlyMode,
                connections::peer,
                this::moved,
                new SiteParts.Environment(
                        runtime.threads().calls(),
                        runtime.threads().disk(),
                        runtime.scheduler(),
                        runtime.clock(),
                        runtime.logIds()),
                runtime.keysMs(),
                bounds.maxBatchBytes()));
    }

    /** Reads them at once, so that no request finds a revoked token valid. */
    private LoggedRules newRules(Stores stores) {
        LoggedRules read = new LoggedRules(
                new LoggedRules.Source(
                        storage.log(),
                        storage.committed()::get,
                        () -> storage.identity().load().firstLogId(),
                        config.storage().rules().rules(),
                        stores::revoked),
                storage.note("rules"));
        read.newest();
        return read;
    }

    /** Up to release 0.11.0, retention and each age of expiry had a note of their own. */
    private MeasuredAges newAges() {
        Stream<String> former = Stream.concat(
                Stream.of("retention"),
                config.storage().rules().of(Rule.Kind.EXPIRE).stream().map(rule -> "expiry-" + rule.amount()));
        return new MeasuredAges(
                new MeasuredAges.Source(
                        storage.log(),
                        storage.committed()::get,
                        () -> storage.identity().load().logId()),
                storage.note(AgesFile.NAME),
                former.map(storage::note).toList(),
                runtime.clock());
    }

    private NamedStreams newStreams(Stores stores) {
        IdentityStore identity = storage.identity();
        return new NamedStreams(
                new NamedStreams.Source(
                        shown,
                        () -> identity.load().firstLogId(),
                        () -> identity.load().recordVersion() > 1),
                stores.streamIndex(),
                stores.indexLimits(),
                runtime.clock(),
                runtime.threads().disk());
    }

    private Replica newReplica(Log received, IdentityStore identity) {
        return new Replica(
                received,
                identity,
                storage.committed(),
                storage::requireResponsive,
                new Replica.Listener() {
                    @Override
                    public void voted(long epoch) {
                        leadership().voted(epoch);
                    }

                    @Override
                    public void emptied() {
                        leadership().emptied();
                    }

                    @Override
                    public void turns() {
                        leadership().turns();
                    }

                    @Override
                    public void follows(Batch batch) {
                        leadership().follows(batch);
                    }

                    @Override
                    public void trims() {
                        streams.beforeTrim();
                    }

                    @Override
                    public void diverged(Epoch caller, String why) {
                        // Beside a working primary, the caller is the node that has strayed.
                        if (identity.load().isOf(caller) || !leadership().hasPrimary()) {
                            storage.divergence().found(why);
                        }
                    }

                    @Override
                    public boolean lacksPrimary() {
                        return leadership().role() != Leadership.Role.PRIMARY
                                && !leadership().hasPrimary();
                    }

                    @Override
                    public boolean isStranger() {
                        return config.isUrlConfigured()
                                && config.failover() != Failover.NONE
                                && leadership().membership().exclusion().isPresent();
                    }

                    @Override
                    public void agrees() {
                        storage.divergence().ended();
                    }

                    @Override
                    public void moved() {
                        ReplicatedLogNode.this.moved();
                    }
                },
                runtime.random(),
                new Replica.ReorderBounds(bounds.maxHeldBackEntries(), bounds.maxHeldBackBytes()),
                config.failover() == Failover.NONE
                        ? VoteLifetime.NONE
                        : VoteLifetime.of(config.electionTimeoutMs(), runtime.clock()),
                runtime.clock());
    }

    private PrimaryLog newPrimaryLog(Log log, IdentityStore identity, SortedStore keyIndex) {
        return new PrimaryLog(
                log,
                identity,
                pending,
                new PendingReads(bounds.maxReaders(), runtime.threads().answers()),
                streams,
                new UsedKeys.Place(
                        keyIndex,
                        new KeyLimits(bounds.idempotencyEntries(), bounds.idempotencyMs()),
                        ages,
                        runtime.threads().disk()),
                new PrimaryLog.Settings(config.url(), bounds.maxWaitingAppends(), bounds.maxStreams()),
                runtime.clock());
    }

    private Replication newReplication(Connections connections) {
        return new Replication(
                primaryLog,
                (member, answered) -> newReplicator(member, connections.peer(member), answered),
                new Replication.Node(
                        self,
                        ids,
                        heartbeats,
                        new QuorumWatch(config.quorum(), readOnlyMode),
                        member -> leadership().isFull(member),
                        readOnlyMode,
                        runtime.clock(),
                        runtime.scheduler(),
                        this::moved,
                        this::established,
                        (over, by) -> leadership().onFenced(over, by)));
    }

    private SecondaryReplicator newReplicator(Member member, Peer peer, SecondaryReplicator.Listener answered) {
        // A call has a connect, a write and a read in it, each with the time-out; longer than that it hangs.
        ReplicationProgress.Limits limits = new ReplicationProgress.Limits(
                bounds.maxBatchEntries(), bounds.maxBatchBytes(), bounds.idleProbeMs(), 3L * config.requestTimeoutMs());
        return new SecondaryReplicator(
                member,
                peer,
                primaryLog,
                new ReplicationProgress(
                        limits, new Backoff(bounds.backoffBaseMs(), bounds.backoffCapMs()), runtime.random()),
                runtime.maxGatherNs(),
                2L * bounds.maxBatchEntries(),
                new SecondaryReplicator.Services(
                        runtime.threads().replication(),
                        runtime.threads().overlapping(),
                        runtime.scheduler(),
                        runtime.clock(),
                        ids,
                        tracing,
                        answered),
                listener.replicationTo(member));
    }

    private GroupCommit newGroupCommit() {
        return new GroupCommit(
                storage.log(),
                primaryLog,
                runtime.threads().disk(),
                runtime.clock(),
                runtime.maxGatherNs(),
                runtime.hasBacklog(),
                new GroupCommit.Listener() {
                    @Override
                    public void forced(long entries, long nanos) {
                        moved();
                        replication.forced();
                        replica.fsyncs().took(nanos / 1_000_000);
                        listener.forced(entries, nanos);
                    }

                    @Override
                    public boolean failed() {
                        storage.check();
                        return storage.failure().isEmpty();
                    }
                });
    }

    private Leadership newLeadership(IdentityStore identity, Liveness liveness, Connections connections) {
        return new Leadership(
                new ElectionSettings(
                        self,
                        config.members().isEmpty() ? Optional.empty() : Optional.of(Members.of(config.members())),
                        config.sites(),
                        config.createsLog(),
                        config.forbidsEmptyLog(),
                        config.failover() == Failover.NONE,
                        config.failover() == Failover.AUTOMATIC,
                        config.replacesSlowPrimary(),
                        config.electionTimeoutMs(),
                        config.requestTimeoutMs(),
                        bounds.maxBatchBytes()),
                new Leadership.Parts(
                        storage.log(),
                        identity,
                        new RecoveryPermission(config.recoveryAnswers(), storage.disk()),
                        liveness::failure,
                        storage::hasRoom,
                        () -> storage.divergence().cause().isPresent(),
                        this::hasFailingIndex,
                        backlog::isOverrun,
                        ids,
                        replica,
                        primaryLog,
                        replication,
                        readOnlyMode,
                        connections::peer,
                        listener),
                new Leadership.Environment(
                        runtime.threads().calls(),
                        runtime.threads().events(),
                        runtime.scheduler(),
                        runtime.clock(),
                        runtime.random(),
                        runtime.logIds()));
    }

    /** Takes part in the cluster from now on; called once. */
    public void start() {
        site.start();
        leadership.start();
        runtime.scheduler()
                .every(runtime.keysMs(), () -> runtime.threads().disk().execute(this::followCommitted));
        repeatOnDisk(runtime.keysMs(), this::measureAges);
        repeatOnDiskIf(Policy::hasRetention, retention::run);
        repeatOnDisk(
                runtime.keysMs(),
                () -> { // one task, because both change the summaries
                    try {
                        summarizer.ifPresent(its -> its.extend(summaryPace::workMs));
                    } finally {
                        eraser.run();
                    }
                });
        repeatOnDiskIf(
                policy -> !policy.streams().expire().isEmpty(),
                new Expiry(rulesWriter, storage, shown, erasures, ages, runtime.clock())::run);
    }

    /** Repeats a task that deletes, while the rules need it. */
    private void repeatOnDiskIf(Predicate<Policy> isNeeded, Runnable task) {
        WakeableTask deleting = new WakeableTask(runtime.threads().disk(), task);
        runtime.scheduler().every(runtime.retentionMs(), () -> {
            if (isNeeded.test(rules.known())) {
                deleting.wake();
            }
        });
    }

    private void measureAges() {
        ages.observe();
        ageExchange.run();
    }

    /** Repeats a task that may take longer than its period. Its runs do not overlap. */
    private void repeatOnDisk(long periodMs, Runnable task) {
        runtime.scheduler().every(periodMs, new WakeableTask(runtime.threads().disk(), task)::wake);
    }

    /** The way of every client's request into the log. */
    public AppendIntake intake() {
        return intake;
    }

    /** Reads and follows {@link #wholeLog} or one of the {@link #streams}. */
    public LogReads logReads() {
        return logReads;
    }

    /** All entries that a level shows. */
    public EntrySource wholeLog(ReadLevel level) {
        return new WholeLog(shown, level);
    }

    /** The records as clients may see them. */
    public ShownRecords shown() {
        return shown;
    }

    /** How old the entries are known to be. */
    public MeasuredAges ages() {
        return ages;
    }

    public LoggedRules rules() {
        return rules;
    }

    public RuleRequests ruleRequests() {
        return ruleRequests;
    }

    public RuleUpkeep ruleUpkeep() {
        return ruleUpkeep;
    }

    public Retention retention() {
        return retention;
    }

    /** As {@link Storage#erasing}. */
    public Storage.Erasing erasing() {
        return storage.erasing(rules::isChange);
    }

    public TrimRequests trims() {
        return trims;
    }

    public ErasureRequests erasures() {
        return erasures;
    }

    /** Reads the keys and the streams of new committed entries, so that little is left to read when they are needed, checks new failed records, and keeps the rules up to date. */
    private void followCommitted() {
        primaryLog.followKeys();
        streams.follow();
        erasures.eraseLateCopies();
        rules.follow();
        ruleUpkeep.run();
        site.follow();
    }

    private void established(Epoch currentEpoch) {
        storage.divergence().ended();
        readiness.leads();
        leadership.onEstablished(currentEpoch);
        site.callAll();
        if (!config.storage().rules().rules().isEmpty()) {
            runtime.threads().disk().execute(ruleUpkeep::run);
        }
    }

    /** Wakes readers if there may be more to read, and appends if there may be room for them. */
    private void moved() {
        readers.moved();
        backlog.moved();
    }

    /** Ends the waits of all readers, now and from now on. */
    public void releaseReaders() {
        readers.close();
    }

    /**
     * Stops the calls to other nodes, and refuses appends.
     *
     * @return how many appends waited, whose clients were told that the outcome is unknown
     */
    public int stop() {
        replication.stop();
        readers.close();
        int waiting = primaryLog.close();
        streams.close();
        ages.store();
        return waiting;
    }

    /** The log, the identity and the committed offset, as they are stored. */
    public Storage storage() {
        return storage;
    }

    /** The log as the primary extends it. */
    public PrimaryLog primaryLog() {
        return primaryLog;
    }

    /** Returns whether the index of streams or that of idempotency keys fails, so that a primary rejects some appends, or soon will. */
    public boolean hasFailingIndex() {
        return streams.isIndexFailing() || primaryLog.isKeyIndexFailing();
    }

    /** Admits the requests of clients to {@link #intake}. */
    public Admission admission(HeapBudget heap) {
        return new Admission(backlog, heap, runtime.threads().disk());
    }

    /** The appends that wait for other nodes. */
    public PendingAppends pending() {
        return pending;
    }

    /** The secondaries, as the primary sees them. */
    public Replication replication() {
        return replication;
    }

    /** The ids with which other nodes have answered. */
    public NodeIds ids() {
        return ids;
    }

    /** The primary's health checks of its secondaries. */
    public Heartbeats heartbeats() {
        return heartbeats;
    }

    /** The log as a secondary writes it. */
    public Replica replica() {
        return replica;
    }

    /** The role of this node, and who leads. */
    public Leadership leadership() {
        return leadership;
    }

    /** This node's part in two sites. */
    public Site site() {
        return site;
    }

    /** Returns whether new entries can reach this node, from its primary or from the other site. */
    public boolean getsEntries() {
        return leadership.getsEntries() || site.isUpToDate();
    }

    /** Decides whether clients may be sent to this node. */
    public MemberReadiness readiness() {
        return readiness;
    }

    /** Where readers wait for more entries. */
    public WaitingReaders readers() {
        return readers;
    }

    /** The entries that carry the name of a stream. */
    public NamedStreams streams() {
        return streams;
    }

    /** Reads that show everything that was committed before them. */
    public LinearizableReads linearizableReads() {
        return linearizableReads;
    }

    /** Checks the last entries that clients name. */
    public Witnesses witnesses() {
        return witnesses;
    }
}
