package io.replicatedlog.election;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;

import io.replicatedlog.heartbeat.Health;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;

/**
 * Tells the other members that this node is still working on its epoch, so that they start no election. Votes and batches say the
 * same, but they wait for disks, and a batch also for the bandwidth to carry it. A keepalive is a small call of its own, which
 * neither side stores.
 *
 * <ul>
 *   <li>A candidate sends them while it stores its own vote, collects the others, copies a log and stores its epoch.
 *   <li>A primary sends them to each secondary whose acknowledgement is overdue.
 * </ul>
 *
 * <p>They only delay elections, so no guarantee about entries depends on them. {@link ElectionRules#keepalive} receives them.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held during calls.
 */
final class Keepalives {

    private static final Logger LOG = Logger.getLogger(Keepalives.class.getName());

    /** On a congested link, one connection may be retransmitting. The next keepalive takes another one. */
    private static final int MAX_IN_FLIGHT = 4;

    /** The first keepalive of a candidate should arrive before the next node's turn, which is half a tick later. */
    private static final int FIRST_PER_TICK = 4;

    private final ElectionRules rules;
    private final Membership membership;
    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final long periodMs;
    private final long timeoutMs;

    private final Map<Member, Receiver> receivers = new HashMap<>();

    /** The last epoch in which this node was the primary, and the time of its first tick in that. */
    private long ledEpoch;

    private long ledSinceMs;

    private static final class Receiver {
        private int inFlight;
        private long sentMs = Long.MIN_VALUE / 2;
        private long acceptedMs = Long.MIN_VALUE / 2;
    }

    /** @param timeoutMs the election timeout */
    Keepalives(
            ElectionRules rules,
            Membership membership,
            Leadership.Parts parts,
            Leadership.Environment environment,
            long timeoutMs) {
        this.rules = rules;
        this.membership = membership;
        this.parts = parts;
        this.environment = environment;
        this.periodMs = 2 * rules.tickMs();
        this.timeoutMs = timeoutMs;
    }

    /**
     * Sends keepalives until the election ends. They have a timer of their own, because the thread of a tick may be the one that waits
     * for the disk. With quick disks, the election is over before the first one.
     */
    void startAsCandidate(long epoch, List<Member> voters) {
        environment.scheduler().after(rules.tickMs() / FIRST_PER_TICK, () -> {
            if (rules.isStoringOwnVote()) {
                voters.forEach(voter -> send(voter, epoch));
            }
        });
        repeatAsCandidate(epoch, voters);
    }

    private void repeatAsCandidate(long epoch, List<Member> voters) {
        environment.scheduler().after(periodMs, () -> {
            if (parts.livenessFailure().get().isPresent()) {
                rules.giveUp(); // as the next tick would
            } else if (rules.holdsOffRivals(epoch)) {
                voters.forEach(voter -> send(voter, epoch));
                repeatAsCandidate(epoch, voters);
            }
        });
    }

    /** Called at each tick of the primary. */
    void tickAsPrimary(long epoch) {
        if (hasJustStarted(epoch)) {
            return;
        }
        parts.replication().overdue(rules.tickMs()).forEach((secondary, health) -> {
            if (isDue(secondary, health)) {
                send(secondary, epoch);
            }
        });
    }

    /** A keepalive beside the first batch needs a second connection, whose TLS handshake would prolong a quick failover. */
    private synchronized boolean hasJustStarted(long epoch) {
        long nowMs = environment.clock().nowMs();
        if (epoch != ledEpoch) {
            ledEpoch = epoch;
            ledSinceMs = nowMs;
        }
        return nowMs - ledSinceMs < periodMs;
    }

    /**
     * A primary that gets no responses commits nothing, and must let the others elect a successor. So keepalives go only to a secondary
     * that passes its health checks or, as one with a hung disk does, still accepts keepalives.
     */
    private synchronized boolean isDue(Member secondary, Health health) {
        Receiver receiver = receiver(secondary);
        long nowMs = environment.clock().nowMs();
        boolean responds = health == Health.HEALTHY || nowMs - receiver.acceptedMs < 2 * timeoutMs;
        return responds && nowMs - receiver.sentMs >= periodMs;
    }

    private void send(Member member, long epoch) {
        if (reserve(member)) {
            environment
                    .executor()
                    .execute(() -> Failure.staged(() -> parts.peers()
                                    .apply(member)
                                    .requestPreVote(membership.introduction().asKeepalive(epoch)))
                            .whenComplete(checked((position, failure) -> {
                                release(member, failure == null);
                                if (failure == null) {
                                    rules.keepaliveAccepted(member, epoch);
                                } else {
                                    LOG.log(FINE, failure, () -> member + " has not accepted a keepalive");
                                }
                            })));
        }
    }

    private synchronized boolean reserve(Member member) {
        Receiver receiver = receiver(member);
        if (receiver.inFlight >= MAX_IN_FLIGHT) {
            return false;
        }
        receiver.inFlight++;
        receiver.sentMs = environment.clock().nowMs();
        return true;
    }

    private synchronized void release(Member member, boolean isAccepted) {
        Receiver receiver = receiver(member);
        receiver.inFlight--;
        if (isAccepted) {
            receiver.acceptedMs = environment.clock().nowMs();
        }
    }

    private Receiver receiver(Member member) {
        return receivers.computeIfAbsent(member, any -> new Receiver());
    }
}
