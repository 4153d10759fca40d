package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.InboxInvariants.CONFLICT;
import static io.replicatedlog.client.consumer.InboxInvariants.EFFECT;
import static io.replicatedlog.client.consumer.InboxInvariants.ONCE;
import static io.replicatedlog.client.consumer.InboxInvariants.SETTLES;

import io.replicatedlog.client.consumer.SimulatedDatabase.Calls;
import io.replicatedlog.client.consumer.SimulatedDatabase.HeldClaim;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Two instances of one consumer with a database each, whose inboxes get pruned. In the end, an operator stops either one. */
final class TwoDatabasesSimulation {

    private static final int LEASE_MS = 3_000;

    private final Random random;
    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final List<Service> services = List.of(new Service("first"), new Service("second"));

    private int events;
    private int catchUps;
    private int started;

    private TwoDatabasesSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
    }

    static void run(long seed) {
        new TwoDatabasesSimulation(seed).run();
    }

    private void run() {
        services.get(0).start();
        appendEvents();
        services.get(0).pruneAtRest();
        services.get(1).start();
        for (int step = random.nextInt(25); step > 0; step--) {
            Service service = services.get(random.nextInt(2));
            switch (random.nextInt(6)) {
                case 0 -> service.pruneAtRest();
                case 1 -> service.instance.pausedUntilMs = time.nowMs() + random.nextInt(3 * LEASE_MS);
                case 2, 3 -> appendEvents();
                default -> {
                    service.stop();
                    service.start();
                }
            }
            time.pass(random.nextInt(random.nextBoolean() ? 300 : 3 * LEASE_MS));
        }
        time.pass(10 * LEASE_MS);
        appendEvents();
        time.pass(2 * DatabaseConflict.REPEAT_MS);
        int before = catchUps;
        time.pass(DatabaseConflict.REPORT_MS);
        check(
                CONFLICT,
                services.stream().allMatch(one -> one.checkpoints.conflict().isPresent()),
                log.lastPosition()::toString);
        check(SETTLES, catchUps - before <= 8, () -> catchUps - before + " catch-ups");

        int wrong = random.nextInt(2);
        Service right = services.get(1 - wrong);
        services.get(wrong).stop();
        time.pass(DatabaseConflict.REPEAT_MS + DatabaseConflict.REPORT_MS);
        check(EFFECT, right.effects.size() == events, () -> right.effects + " of " + events);
        check(CONFLICT, right.checkpoints.conflict().isEmpty(), right.checkpoints.conflict()::toString);
    }

    private void appendEvents() {
        for (int i = random.nextInt(8); i >= 0; i--) {
            log.append("order-" + random.nextInt(3), Integer.toString(events++));
        }
    }

    private final class Service {
        final SimulatedDatabase database;
        final Set<String> effects = new HashSet<>();
        SimulatedInstance instance;
        SimulatedCheckpoints checkpoints;

        Service(String name) {
            database = new SimulatedDatabase(name, true);
        }

        void start() {
            InboxInvariants observer = new InboxInvariants(log, database);
            ConsumerOptions options = new ConsumerOptions().lease(Duration.ofMillis(LEASE_MS));
            instance = new SimulatedInstance("instance-" + started++, options, time, log, observer);
            SimulatedCheckpoints own = new SimulatedCheckpoints(
                    instance,
                    new SimulatedPositionLog(log, Calls.RELIABLE, () -> catchUps++),
                    database.connect(Calls.RELIABLE),
                    observer);
            own.start();
            checkpoints = own;
            instance.handler = (self, attempt) ->
                    own.awaitTerm(attempt, term -> self.after(random.nextInt(300), () -> handle(self, attempt, term)));
        }

        private void handle(SimulatedInstance self, Attempt attempt, Optional<Term> term) {
            try {
                Term held = term.orElseThrow(() -> new HandlerUnavailableException("no claim"));
                if (!held.skips(attempt)) {
                    ((HeldClaim) held.claim())
                            .handleOnce(
                                    attempt,
                                    false,
                                    () -> check(ONCE, effects.add(attempt.message()), attempt::toString));
                }
                self.finish(attempt, 1, true);
            } catch (HandlerUnavailableException e) {
                self.findUnavailable(attempt, 1, 0);
            }
        }

        /** The manual prunes while the consumer is up to date. */
        void pruneAtRest() {
            time.pass(10 * LEASE_MS);
            if (effects.size() == events) {
                database.prune();
            }
        }

        void stop() {
            instance.isKilled = random.nextBoolean();
            instance.stop();
        }
    }
}
