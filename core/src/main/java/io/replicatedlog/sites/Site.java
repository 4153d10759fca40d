package io.replicatedlog.sites;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.policy.LoggedRules;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.SiteCall;
import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.protocol.SiteReport.Grade;
import io.replicatedlog.rulebook.RulesEntry;
import io.replicatedlog.time.OnceAMinute;
import io.replicatedlog.time.WakeableTask;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;

/** This node's part in two sites. Thread-safe. Without another site, it starts no task and makes no call. */
public final class Site {

    /** The most that a standby node asks for at once, as a multiple of the largest batch. */
    public static final int BATCHES_PER_FETCH = StandbyCopy.BATCHES_PER_FETCH;

    private static final Logger LOG = Logger.getLogger(Site.class.getName());

    /** A standby node asks its source so many times in each period. */
    private static final int POLLS_PER_PERIOD = 5;

    /** With more lag than so many periods, a standby node counts as cut off. */
    private static final int PERIODS_UP_TO_DATE = 5;

    private final SiteParts parts;
    private final Contacts contacts;
    private final SiteChanges changes;
    private final StandbyCopy copy;
    private final SiteCommands commands;
    private final AppendGuard appendGuard;

    /** The last report of each node, until it was acted on. Guarded by its own monitor. */
    private final Map<Member, SiteReport> unheard = new LinkedHashMap<>();

    private final WakeableTask hearing;

    private final OnceAMinute<Class<?>> warnings = new OnceAMinute<>();

    public Site(SiteParts parts) {
        this.parts = parts;
        hearing = new WakeableTask(parts.environment().disk(), this::hearUnheard);
        contacts = new Contacts(parts, this::report, new Contacts.Listener() {
            @Override
            public void answered(Contacts.Answer answer) {
                copy().answered(answer);
            }

            @Override
            public void heard(SiteReport report) {
                synchronized (unheard) {
                    unheard.put(report.sender(), report);
                }
                hearing.wake();
            }
        });
        changes = new SiteChanges(parts, this::callAll);
        copy = new StandbyCopy(parts, contacts, changes::followSwitch);
        commands = new SiteCommands(parts, contacts, changes, this);
        appendGuard = new AppendGuard(parts, contacts, this::report, this::hearAll);
    }

    private StandbyCopy copy() {
        return copy;
    }

    /** Called once, before the node can become the primary. */
    public void start() {
        if (!parts.sites().other().isEmpty()) {
            appendGuard.start();
            parts.environment()
                    .scheduler()
                    .every(
                            parts.periodMs() / POLLS_PER_PERIOD,
                            () -> copy.source().ifPresent(contacts::callUnlessBusy));
        }
    }

    /** Call it once in each period. May wait for the disk. */
    public void follow() {
        callAll();
        attempt(changes::followSwitch);
        appendGuard.check();
    }

    /** Tells the other nodes of this one's state now. Does not wait. */
    public void callAll() {
        contacts.callAll();
        copy.wake();
    }

    private void hearUnheard() {
        List<SiteReport> reports;
        synchronized (unheard) {
            reports = List.copyOf(unheard.values());
            unheard.clear();
        }
        hearAll(reports);
    }

    private void hearAll(List<SiteReport> reports) {
        reports.forEach(this::hear);
        copy.wake();
    }

    /** May wait for the disk. */
    void hear(SiteReport report) {
        attempt(() -> changes.hear(report, this::report));
    }

    /** The next report causes the same change again. */
    private void attempt(Runnable change) {
        try {
            change.run();
        } catch (ReplicatedLogException e) {
            boolean isNews = parts.storage().failure().isEmpty() && warnings.isDue(e.getClass());
            LOG.log(isNews ? Level.WARNING : Level.FINE, () -> "Cannot follow the other site: " + e.getMessage());
        }
    }

    /**
     * Answers another node. Without an order, it does not wait.
     *
     * @return fails with a {@link ReplicationRefusedException} if the order will never be carried out
     */
    public CompletionStage<SiteReport> receive(SiteCall call) {
        contacts.heard(call.report().sender(), call.report());
        return call.order().map(this::carryOut).orElseGet(() -> CompletableFuture.completedFuture(report()));
    }

    CompletionStage<SiteReport> carryOut(SiteCall.Order order) {
        Executor disk = parts.environment().disk();
        CompletionStage<?> done = switch (order) {
            case SiteCall.HandOver handOver ->
                CompletableFuture.supplyAsync(() -> handOver(handOver), disk)
                        .thenCompose(Function.identity())
                        .thenRunAsync(changes::followSwitch, disk);
            case SiteCall.Fork fork -> CompletableFuture.runAsync(() -> changes.fork(fork), disk);
            case SiteCall.Rejoin rejoin ->
                CompletableFuture.runAsync(() -> hear(rejoin.active()), disk) // it may not be fenced yet
                        .thenRunAsync(() -> changes.rejoin(rejoin), disk);
        };
        return done.thenApply(_ -> report());
    }

    /** The mark of the rules ties the entry to the epoch in which the turn was checked. */
    private CompletionStage<Long> handOver(SiteCall.HandOver order) {
        LoggedRules.Seen seen = parts.rules().see();
        boolean isNext = parts.primaryLog()
                .members()
                .filter(present -> present.succeededBy(order.next().ids()).equals(order.next()))
                .isPresent();
        if (!isNext || !seen.mark().epoch().logId().equals(order.logId())) {
            throw refused("The log has changed its site meanwhile");
        }
        if (!parts.sites().isOther(order.next())) {
            throw refused(parts.self() + " does not have " + order.next().list() + " in its replicatedlog.other-site");
        }
        parts.members()
                .obstacleToAny(seen.newest().book())
                .filter(_ -> parts.identity().turn() == 0)
                .ifPresent(why -> {
                    throw refused(why);
                });
        return parts.rules().append(seen, new RulesEntry.Switch(order.next().text(), order.logId()), order.writer());
    }

    private ReplicationRefusedException refused(String why) {
        return ReplicationRefusedException.of(
                ReplicationRefusedException.Reason.NOT_A_MEMBER,
                why,
                parts.identity(),
                parts.log().end());
    }

    /** Does not wait. */
    SiteReport report() {
        Identity own = parts.identity();
        boolean isStandby = parts.sites().isStandby(own);
        Log log = parts.log();
        long start = log.start();
        long committed = Math.min(parts.storage().committed().get(), log.durable());
        Optional<Copy> held = own.logId()
                .flatMap(logId -> own.members()
                        .map(members -> new Copy(
                                logId,
                                own.lineage(),
                                members,
                                start,
                                committed,
                                log.end(),
                                copy.lastMs(),
                                grade(own))));
        return new SiteReport(
                parts.self(),
                own.node(),
                // The offsets must be those of this log.
                held.filter(_ -> parts.identity().logId().equals(own.logId())),
                isStandby ? copy.lagMs() : OptionalLong.empty(),
                parts.liveness().failure().or(() -> copy.problem().filter(_ -> isStandby)),
                saved());
    }

    private Grade grade(Identity own) {
        if (parts.primaryLog().isEstablished()
                && parts.primaryLog().currentEpoch().filter(own::isOf).isPresent()
                && parts.leadership().hasPrimary()) {
            return Grade.PRIMARY;
        }
        if (own.matched() > 0) {
            return Grade.WHOLE;
        }
        return own.isComplete() ? Grade.CAUGHT_UP : Grade.PARTIAL;
    }

    private List<String> saved() {
        return parts.storage().keptFiles().stream()
                .filter(name -> name.startsWith(ForkedEntries.PREFIX))
                .map(name -> parts.storage().disk().orElseThrow().locate(name))
                .toList();
    }

    /** Empty if there is no other site. Does not wait. */
    public Optional<SiteState> state() {
        return contacts.otherSite().isEmpty() && !parts.isStandby()
                ? Optional.empty()
                : Optional.of(SiteState.of(report(), contacts, parts.nowMs()));
    }

    /** Returns whether this is a standby node that has had everything a moment ago. */
    public boolean isUpToDate() {
        return parts.isStandby() && isUpToDate(copy.measuredLagMs());
    }

    boolean isUpToDate(OptionalLong lagMs) {
        return lagMs.orElse(Long.MAX_VALUE) <= PERIODS_UP_TO_DATE * parts.periodMs();
    }

    public SiteCommands commands() {
        return commands;
    }
}
