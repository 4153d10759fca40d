package io.replicatedlog.heartbeat;

import static io.replicatedlog.fatal.BrokenClasses.checked;
import static java.util.logging.Level.FINE;
import static java.util.logging.Level.INFO;
import static java.util.logging.Level.SEVERE;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.time.Scheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Logger;

/**
 * Sends heartbeats to the members, and keeps their health. Each member has its own schedule, so a member that hangs
 * does not delay the others; at most one heartbeat to a member is under way.
 *
 * <p>Thread-safe. The listener is called without a lock, by the thread that received the answer.
 */
public final class Heartbeats {

    private static final Logger LOG = Logger.getLogger(Heartbeats.class.getName());

    /** The members that receive heartbeats. Replaced under the monitor. */
    private volatile Map<Member, Poll> polls = Map.of();

    private final Function<Member, Probe> probes;
    private final long periodMs;
    private final Scheduler scheduler;
    private final Consumer<Heartbeat> listener;

    /** Sends one heartbeat to a member. */
    @FunctionalInterface
    public interface Probe {

        /**
         * @return empty if the member is alive; else the missed heartbeat. May be complete already
         */
        CompletionStage<Optional<Miss>> ask();
    }

    private record Poll(Probe probe, MemberHealth health) {}

    /**
     * Sends no heartbeats before {@link #watch}.
     *
     * @param periodMs the time from the end of a heartbeat to the next one to the same member, in milliseconds
     * @param listener receives every heartbeat
     */
    public Heartbeats(
            Function<Member, Probe> probes, long periodMs, Scheduler scheduler, Consumer<Heartbeat> listener) {
        this.probes = probes;
        this.periodMs = periodMs;
        this.scheduler = scheduler;
        this.listener = listener;
    }

    /**
     * Sends heartbeats to these members only, from now on. Members that already received heartbeats keep their health.
     */
    public synchronized void watch(List<Member> members) {
        Map<Member, Poll> before = polls;
        Map<Member, Poll> next = new LinkedHashMap<>();
        for (Member member : members) {
            Poll known = before.get(member);
            next.put(member, known != null ? known : new Poll(probes.apply(member), new MemberHealth()));
        }
        polls = next;
        next.forEach((member, poll) -> {
            if (poll != before.get(member)) {
                scheduler.after(0, () -> beat(member, poll));
            }
        });
    }

    /** The health of a member; SUSPECTED if it receives no heartbeats. */
    public Health health(Member member) {
        Poll poll = polls.get(member);
        return poll == null ? Health.SUSPECTED : poll.health().health();
    }

    /** The reason of a member's last heartbeat, if that one was missed. */
    public Optional<String> lastMiss(Member member) {
        return Optional.ofNullable(polls.get(member))
                .flatMap(poll -> poll.health().lastMiss())
                .map(Miss::why);
    }

    /** The member acknowledged entries: a sign of life, as an answered heartbeat. */
    public void alive(Member member) {
        Poll poll = polls.get(member);
        if (poll != null && poll.health().health() != Health.HEALTHY) {
            report(member, poll.health().answered(), "acknowledged entries");
        }
    }

    private void beat(Member member, Poll poll) {
        if (isWatched(member, poll)) {
            Failure.staged(poll.probe()::ask).whenComplete(checked((miss, failure) -> {
                handle(member, poll, failure == null ? miss : Optional.of(Miss.of(failure)));
                // A member that is down is counted out within four thirds of a period.
                long delayMs = poll.health().awaitsConfirmation() ? periodMs / 3 : periodMs;
                scheduler.after(delayMs, () -> beat(member, poll));
            }));
        }
    }

    private boolean isWatched(Member member, Poll poll) {
        return polls.get(member) == poll;
    }

    /** Never throws, because the next heartbeat must be scheduled. */
    private void handle(Member member, Poll poll, Optional<Miss> miss) {
        try {
            if (isWatched(member, poll)) {
                MemberHealth health = poll.health();
                report(
                        member,
                        miss.map(health::missed).orElseGet(health::answered),
                        miss.map(Miss::why).orElse("answered"));
            }
        } catch (RuntimeException | Error e) {
            BrokenClasses.check(e);
            LOG.log(SEVERE, "Handling a heartbeat of " + member + " failed; the next one follows", e);
        }
    }

    private void report(Member member, MemberHealth.Change change, String why) {
        LOG.log(
                change.changed() ? INFO : FINE,
                () -> "Secondary " + member + " is " + change.after() + ", was " + change.before() + " (" + why
                        + "; missed heartbeats in a row: " + change.misses() + ")");
        listener.accept(new Heartbeat(member, change.before(), change.after()));
    }
}
