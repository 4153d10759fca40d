package io.replicatedlog.election;

import static java.util.logging.Level.FINE;

import io.replicatedlog.time.WakeableTask;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The one owner of the {@link LeadershipRules}. For each event in its queue, it takes a snapshot, lets the rules take a step, publishes
 * their view, and carries out their effects. Whatever may wait goes to another thread, even a line for the log file.
 *
 * <p>Thread-safe. It has no thread of its own: the thread that finds it idle runs the steps, and any other only adds its event.
 */
final class EventLoop {

    private static final Logger LOG = Logger.getLogger(Leadership.class.getName());

    private final Leadership.Parts parts;
    private final Leadership.Environment environment;
    private final Supplier<Snapshot> snapshots;
    private final LeadershipRules rules;
    private final PeerCalls calls;
    private final DiskWork disk;

    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private final Queue<Effect.LogLine> lines = new ConcurrentLinkedQueue<>();
    private final WakeableTask logging;

    private volatile LeadershipView view;

    EventLoop(
            ElectionSettings settings,
            Leadership.Parts parts,
            Leadership.Environment environment,
            Membership membership,
            Supplier<Snapshot> snapshots) {
        this.parts = parts;
        this.environment = environment;
        this.snapshots = snapshots;
        rules = new LeadershipRules(settings, snapshots.get(), environment.random(), environment.ids());
        view = rules.view();
        calls = new PeerCalls(parts, environment, membership, this);
        disk = new DiskWork(settings, parts, environment, this);
        logging = new WakeableTask(environment.executor(), this::writeLines);
    }

    /** Adds an event, and may take its step on this thread, which must hold no lock. Events of other threads can overtake it. */
    void submit(Event event) {
        environment.arrivals().execute(() -> {
            events.add(event);
            run();
        });
    }

    /** Adds an event before it returns, and leaves the step to another thread. So events keep the order of the caller's lock. */
    void post(Event event) {
        events.add(event);
        environment.executor().execute(() -> environment.arrivals().execute(this::run));
    }

    /** Submits a request. What depends on the reply runs outside the steps, so it may wait. */
    <T> CompletionStage<T> ask(Function<CompletableFuture<T>, Event> request) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        submit(request.apply(reply));
        return reply.isDone() ? reply : reply.whenCompleteAsync((value, failure) -> {}, environment.executor());
    }

    LeadershipView view() {
        return view;
    }

    DiskWork disk() {
        return disk;
    }

    /** Returns whether this node is a candidate in an epoch, and will still be after the events that wait. */
    boolean standsIn(long epoch) {
        return events.stream().noneMatch(Event.Interruption.class::isInstance)
                && view.elections().candidacy().equals(OptionalLong.of(epoch));
    }

    private void run() {
        while (!events.isEmpty() && isRunning.compareAndSet(false, true)) {
            try {
                if (!events.isEmpty()) {
                    step(snapshots.get()).forEach(this::carryOut);
                }
            } finally {
                isRunning.set(false);
            }
        }
    }

    /** The event stays in the queue until the view shows its result, so {@link #standsIn} never misses it. */
    private List<Effect> step(Snapshot node) {
        try {
            List<Effect> effects = rules.step(events.element(), node);
            view = rules.view();
            return effects;
        } finally {
            events.remove();
        }
    }

    private void carryOut(Effect effect) {
        try {
            switch (effect) {
                case Effect.Call call -> calls.start(call);
                case Effect.OnDisk work -> disk.start(work);
                case Effect.SendHeartbeats(boolean toAll)
                when toAll -> parts.replication().callAgain();
                case Effect.SendHeartbeats _ -> parts.replication().wake();
                case Effect.RejectAppends(var cause, String why) ->
                    parts.readOnlyMode().enter(cause, why);
                case Effect.Restate(var cause, String why) ->
                    parts.readOnlyMode().restate(cause, why);
                case Effect.EndRejection(var cause) -> parts.readOnlyMode().leave(cause);
                case Effect.Schedule(long delayMs, Event event) ->
                    environment.scheduler().after(delayMs, () -> submit(event));
                case Effect.Reply<?> reply -> complete(reply);
                case Effect.Refuse(var request, RuntimeException why) -> request.completeExceptionally(why);
                case Effect.LogLine line -> log(line);
                case Effect.AnnouncePrimary _ -> environment.executor().execute(parts.listener()::primaryChanged);
                case Effect.CountElection(var outcome) -> parts.listener().electionEnded(outcome);
            }
        } catch (RuntimeException e) { // as in a stopping server without beans; the other effects still count
            LOG.log(FINE, e, () -> "Failed: " + effect);
        }
    }

    private static <T> void complete(Effect.Reply<T> reply) {
        reply.to().complete(reply.value());
    }

    private void log(Effect.LogLine line) {
        lines.add(line);
        logging.wake();
    }

    private void writeLines() {
        for (Effect.LogLine line = lines.poll(); line != null; line = lines.poll()) {
            LOG.log(line.level(), line.text());
        }
    }
}
