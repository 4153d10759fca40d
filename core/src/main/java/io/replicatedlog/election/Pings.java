package io.replicatedlog.election;

import static java.util.logging.Level.WARNING;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.NodeReport;
import io.replicatedlog.protocol.NodeReport.Flag;
import io.replicatedlog.protocol.Ping;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.Timing;
import io.replicatedlog.speed.NodeSpeeds;
import io.replicatedlog.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides when this node sends a {@link Ping}, and keeps the results in {@link Peers}.
 *
 * <ul>
 *   <li>A secondary <em>checks</em> its primary, and less often the other members, with padded pings.
 *   <li>A candidate or a primary <em>claims</em> its epoch, so that the receiver starts no election. Votes and batches say the
 *       same, but they wait for disks and for bandwidth.
 * </ul>
 *
 * <p>Pings only delay or hasten elections, so no guarantee about entries depends on them.
 */
final class Pings {

    /** On a congested link, one connection may be retransmitting. The next claim takes another one. */
    private static final int MAX_CLAIMS_IN_FLIGHT = 4;

    private final ElectionSettings settings;
    private final Step step;
    private final Peers peers;
    private final ElectionRules elections;
    private final OwnReport ownReport;
    private final Map<Member, Sent> sent = new HashMap<>();

    private static final class Sent {
        private long checkMs = Clock.LONG_AGO;
        private long claimMs = Clock.LONG_AGO;
        private long acceptedMs = Clock.LONG_AGO;
        private int claimsInFlight;
        private boolean isChecking;

        /** Whether the member was the primary when that check was sent. */
        private boolean wasPrimary;

        /** Requests for a pre-vote that wait for its end. */
        private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    }

    Pings(Step step, Peers peers, ElectionRules elections, OwnReport ownReport) {
        this.settings = step.settings();
        this.step = step;
        this.peers = peers;
        this.elections = elections;
        this.ownReport = ownReport;
    }

    /** A secondary checks its primary in each period. It checks the others as often only while it may soon need them. */
    void asSecondary() {
        checkPrimary(elections.missesHeartbeat() ? 0 : settings.pingMs(), false);
        Optional<Member> primary = elections.sender();
        boolean isAtEase = primary.map(peers::of)
                .filter(its -> its.failures() == 0 && its.tripMs() <= NodeSpeeds.MARGIN_MS)
                .isPresent();
        if (settings.isFixed() || elections.voters().isEmpty()) {
            return;
        }
        for (Member other : peers.others()) {
            int periods = isAtEase && peers.doubt(other) < Peers.UNFIT ? Peers.PERIODS_AT_EASE : 1;
            if (!primary.equals(Optional.of(other))) {
                check(other, periods * settings.pingMs(), false, false);
            }
        }
    }

    /** The primary has dropped a connection, or a candidate may be the first to know that it has ended. */
    void suspectPrimary(Event.PrimarySuspected suspicion) {
        checkPrimary(0, suspicion.isAsked())
                .filter(any -> suspicion.isAsked())
                .ifPresentOrElse(
                        primary -> sentTo(primary).waiting.add(suspicion.checked()),
                        () -> step.reply(suspicion.checked(), null));
    }

    /** @return the primary, if this node checks one */
    private Optional<Member> checkPrimary(long periodMs, boolean isAsked) {
        Optional<Member> primary =
                elections.sender().filter(_ -> elections.voters().isPresent());
        primary.ifPresent(member -> check(member, periodMs, true, isAsked));
        return primary;
    }

    private void check(Member member, long periodMs, boolean isPrimary, boolean isAsked) {
        Sent last = sentTo(member);
        if (!last.isChecking && step.nowMs() - last.checkMs >= periodMs) {
            last.isChecking = true;
            last.wasPrimary = isPrimary;
            last.checkMs = step.nowMs();
            step.emit(new Effect.SendPing(member, to(member, Ping.NO_EPOCH, true), step.nowMs(), isAsked));
        }
    }

    void claimAsCandidate(Event.ClaimDue due) {
        if (elections.claimDue(due.epoch(), due.isFirst())) {
            peers.others().forEach(voter -> claim(voter, due.epoch(), 0));
        }
    }

    /**
     * The primary claims its epoch where an acknowledgement is overdue, but only while it gets responses: otherwise it commits nothing,
     * and must not prevent an election. It also asks for the report of a secondary that sends none.
     */
    void asPrimary(long ageMs) {
        long periodMs = 2 * settings.tickMs();
        if (ageMs < periodMs) {
            // Beside the first batch, a ping needs a second connection, whose TLS handshake would prolong a failover.
            return;
        }
        for (Member other : peers.receivers()) {
            boolean responds = peers.secondary(other).isHealthy()
                    || step.nowMs() - sentTo(other).acceptedMs < 2 * settings.timeoutMs();
            if (responds && peers.secondary(other).isLate()) {
                claim(other, step.epoch().id().number(), periodMs);
            } else if (!peers.of(other).wasHeard(2 * settings.pingMs())) {
                claim(other, Ping.NO_EPOCH, settings.pingMs());
            }
        }
    }

    private void claim(Member member, long epoch, long periodMs) {
        Sent last = sentTo(member);
        if (last.claimsInFlight < MAX_CLAIMS_IN_FLIGHT && step.nowMs() - last.claimMs >= periodMs) {
            last.claimsInFlight++;
            last.claimMs = step.nowMs();
            step.emit(new Effect.SendPing(member, to(member, epoch, false), step.nowMs(), false));
        }
    }

    /** The ping of this node to a member, or to a node that is to become one. */
    Ping to(Member member, long epoch, boolean isPadded) {
        return new Ping(
                ownReport.write(),
                step.node().identity().currentEpoch().map(Epoch::logId),
                step.node().members(),
                epoch,
                isPadded ? peers.of(member).tripMs() : Timing.UNKNOWN,
                isPadded);
    }

    NodeReport received(Ping ping) {
        peers.of(new Member(ping.sender().url())).pinged(ping);
        if (ping.epoch() != Ping.NO_EPOCH
                && ping.epoch() >= step.node().identity().epoch()) {
            elections.claimed(ping.sender().node(), ping.epoch());
        }
        return ownReport.write();
    }

    void ended(Event.PingEnded ping) {
        Member member = ping.sent().to();
        Sent last = sentTo(member);
        Optional<Throwable> lost = ping.failure().filter(cause -> !(cause instanceof ReplicationRefusedException));
        if (lost.isEmpty()) {
            peers.of(member).responded(ping.report());
        }
        if (!ping.sent().ping().isPadded()) {
            last.claimsInFlight--;
            if (ping.report().isPresent()) {
                last.acceptedMs = step.nowMs();
                elections.claimAccepted(member, ping.sent().ping().epoch());
            }
            return;
        }
        last.isChecking = false;
        lost.ifPresentOrElse(
                cause -> peers.of(member).failed(Failure.isTimeout(cause)),
                () -> peers.of(member).returned(ping.tripMs()));
        if (last.wasPrimary) {
            ping.failure().ifPresent(cause -> checkOfPrimaryFailed(ping.sent(), cause));
        } else if (ping.report().filter(its -> !its.has(Flag.WITHOUT_PRIMARY)).isPresent()) {
            peers.primaryReported();
        }
        last.waiting.forEach(checked -> step.reply(checked, null));
        last.waiting.clear();
    }

    private void checkOfPrimaryFailed(Effect.SendPing ping, Throwable cause) {
        int failures = peers.of(ping.to()).failures();
        if (Failure.isRefusedConnection(cause)) {
            elections.primaryRefused(ping, failures);
        }
        if (failures == Peers.FAILURES + 1 && ownReport.isPrimaryUnreachable()) {
            step.log(
                    WARNING,
                    "Cannot call the primary " + ping.to() + ", although its heartbeats arrive ("
                            + Failure.describe(cause)
                            + "). Check its port, its certificate and the network, also its MTU");
        }
    }

    private Sent sentTo(Member member) {
        return sent.computeIfAbsent(member, any -> new Sent());
    }
}
