package io.replicatedlog.election;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NodeReport.Flag;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.speed.NodeSpeeds;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.logging.Logger;

/**
 * Says when each role sends its {@link Pings}, and passes their results to the rules. Thread-safe, and has no state.
 *
 * @param tickAfter adds a tick after so many milliseconds
 */
record PingSchedule(
        Leadership.Settings settings,
        Leadership.Parts parts,
        Leadership.Environment environment,
        ElectionRules rules,
        Peers peers,
        Pings pings,
        LongConsumer tickAfter) {

    private static final Logger LOG = Logger.getLogger(PingSchedule.class.getName());

    /** A secondary checks its primary in each period. It checks the others as often only while it may soon need them. */
    void asSecondary() {
        checkPrimary(rules.missesHeartbeat() ? 0 : settings.pingMs(), false);
        Optional<Member> primary = rules.sender();
        boolean isAtEase = primary.map(peers::of)
                .filter(its -> its.failures() == 0 && its.tripMs() <= NodeSpeeds.MARGIN_MS)
                .isPresent();
        if (settings.isFixed() || rules.voters().isEmpty()) {
            return;
        }
        for (Member other : peers.others()) {
            int periods = isAtEase && peers.doubt(other) < Peers.UNFIT ? Peers.PERIODS_AT_EASE : 1;
            if (!primary.equals(Optional.of(other))) {
                pings.check(other, periods * settings.pingMs(), (its, failure) -> {
                    if (its != null && !its.has(Flag.WITHOUT_PRIMARY)) {
                        rules.primaryReported();
                    }
                });
            }
        }
    }

    /**
     * @param isAsked whether another node has asked for a pre-vote
     * @return completes when the last check of the primary has had its effect
     */
    CompletableFuture<?> checkPrimary(long periodMs, boolean isAsked) {
        long sentMs = environment.clock().nowMs();
        return rules.sender()
                .filter(primary ->
                        !primary.equals(settings.self()) && rules.voters().isPresent())
                .<CompletableFuture<?>>map(primary -> pings.check(primary, periodMs, (its, failure) -> {
                    int failures = peers.of(primary).failures();
                    if (failure != null && Failure.isRefusedConnection(failure)) {
                        rules.primaryRefused(sentMs, failures, isAsked).ifPresent(tickAfter::accept);
                    }
                    if (failure != null && failures == Peers.FAILURES + 1 && isPrimaryUnreachable()) {
                        LOG.warning("Cannot call the primary " + primary + ", although its heartbeats arrive ("
                                + Failure.describe(failure)
                                + "). Check its port, its certificate and the network, also its MTU");
                    }
                }))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /**
     * The primary claims its epoch where an acknowledgement is overdue, but only while it gets responses: otherwise it commits nothing,
     * and must not prevent an election. It also asks for the report of a secondary that sends none.
     */
    void asPrimary(Tenure present) {
        long periodMs = 2 * settings.tickMs();
        if (present.ageMs() < periodMs) {
            // Beside the first batch, a ping needs a second connection, whose TLS handshake would prolong a failover.
            return;
        }
        for (Member other : peers.receivers()) {
            boolean responds =
                    parts.replication().isHealthy(other) || pings.hasAcceptedClaim(other, 2 * settings.timeoutMs());
            if (responds && parts.replication().isOverdue(other, settings.tickMs())) {
                pings.claim(other, present.epoch().number(), periodMs, () -> {});
            } else if (!peers.of(other).wasHeard(2 * settings.pingMs())) {
                pings.claim(other, Ping.NO_EPOCH, settings.pingMs(), () -> {});
            }
        }
    }

    /**
     * A candidate claims its epoch on a timer of its own, because the thread of a tick may be the one that waits for the disk. The first
     * claim arrives before the next node's turn. With quick disks, the vote is stored by then, and none is sent.
     */
    void asCandidate(long epoch, long delayMs) {
        long periodMs = 2 * settings.tickMs();
        environment.scheduler().after(delayMs, () -> {
            if (!rules.standsIn(epoch)) {
                return;
            }
            if (rules.claims(epoch) && (delayMs == periodMs || rules.isStoringOwnVote())) {
                peers.others().forEach(voter -> pings.claim(voter, epoch, 0, () -> rules.claimAccepted(voter, epoch)));
            }
            asCandidate(epoch, periodMs);
        });
    }

    /** Returns whether this node's calls to the primary that it follows keep failing. */
    boolean isPrimaryUnreachable() {
        return !settings.isFixed()
                && rules.sender()
                        .filter(primary -> peers.of(primary).failures() >= Peers.FAILURES)
                        .isPresent();
    }
}
