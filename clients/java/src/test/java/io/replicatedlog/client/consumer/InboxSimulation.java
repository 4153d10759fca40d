package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.InboxInvariants.SETTLES;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.consumer.SimulatedDatabase.Calls;
import io.replicatedlog.client.consumer.SimulatedDatabase.HeldClaim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Two instances of a consumer with an inbox. A seed chooses some kinds of faults, so that no kind always hides another one.
 * A slow blocking call runs the timeline from within, so anything can happen between two calls, and no thread is needed.
 */
final class InboxSimulation implements SimulatedInstance.Network {

    private static final int LEASE_MS = 3_000;
    private static final long RECOVERY_MS = 70_000;

    private final Random random;
    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final SimulatedInstance[] instances = new SimulatedInstance[2];
    private final List<Runnable> faults = new ArrayList<>();
    private final SimulatedDatabase database;
    private final InboxInvariants invariants;
    private final SimulatedOperator operator;
    private final ConsumerOptions options;
    private final boolean hasSlowCalls;
    private final boolean hasFailingCalls;
    private final boolean hasBadEvents;
    private final int rarity;

    private boolean hasFaults;
    private boolean isInSlowCall;
    private long databaseAwayUntilMs;
    private int events;
    private int started;

    private InboxSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // close seeds start with similar numbers
        database = new SimulatedDatabase("own", random.nextInt(4) > 0);
        invariants = new InboxInvariants(log, database);
        operator = new SimulatedOperator(time, log, invariants.accounts);
        hasSlowCalls = random.nextBoolean();
        hasFailingCalls = random.nextBoolean();
        hasBadEvents = random.nextBoolean();
        rarity = 8 + random.nextInt(40);
        options = (random.nextInt(4) == 0 ? new ConsumerOptions().fromEnd() : new ConsumerOptions())
                .lease(Duration.ofMillis(LEASE_MS))
                .attempts(random.nextBoolean() ? Integer.MAX_VALUE : 1)
                .parallel(random.nextBoolean() ? 1 : 3);
        faults.add(this::replaceInstance);
        maybe(this::restoreDatabase);
        maybe(this::restoreDatabase, this::restoreWhileStopped);
        maybe(this::restoreLog);
        maybe(database.hasIds ? this::trim : this::restoreLog); // a trim hides the loss of an event without an id
        maybe(this::rewind);
        maybe(this::setAside, operator::retry, this::treatDeadLetters);
        maybe(() -> instances[random.nextInt(2)].pausedUntilMs = time.nowMs() + random.nextInt(3 * LEASE_MS));
        maybe(() -> databaseAwayUntilMs = time.nowMs() + random.nextInt(2 * LEASE_MS));
    }

    private void maybe(Runnable... kind) {
        if (random.nextBoolean()) {
            faults.addAll(List.of(kind));
        }
    }

    /** @throws AssertionError if an invariant is broken */
    static void run(long seed) {
        new InboxSimulation(seed).run();
    }

    private void run() {
        appendEvents();
        if (random.nextInt(4) == 0) {
            runWithoutInbox();
        }
        hasFaults = true;
        start(0);
        start(1);
        repeat(this::appendEvents);
        repeat(this::causeFault);
        time.after(5_000 + random.nextInt(30_000), () -> hasFaults = false);
        time.pass(35_000);
        checkCalm();

        instances[random.nextInt(2)].isKilled = true; // nobody replaces an idle owner
        restoreDatabase();
        checkCalm();
    }

    private void runWithoutInbox() {
        SimulatedInstance plain = new SimulatedInstance("plain", options, time, log, invariants);
        time.pass(LEASE_MS);
        plain.stop();
        time.pass(LEASE_MS);
        invariants.skipped(0, log.position().orElseThrow().next());
    }

    private void checkCalm() {
        time.pass(RECOVERY_MS);
        int end = log.end();
        time.pass(4 * LEASE_MS);
        StoredPosition position = log.position().orElseThrow();
        check(
                SETTLES,
                log.end() == end
                        && LongStream.range(Math.max(log.start, position.next()), end)
                                .noneMatch(offset -> log.isOrder(offset)
                                        && !position.setbacks().aside().contains(offset)),
                position::toString);
        invariants.excuse(position.next(), log.start); // the server shows a position below the log's start as a loss
        invariants.checkEffects();
    }

    private void repeat(Runnable step) {
        time.after(1 + random.nextInt(random.nextInt(4) == 0 ? 2 * LEASE_MS : 800), () -> {
            if (hasFaults) {
                step.run();
                repeat(step);
            }
        });
    }

    private void appendEvents() {
        for (int i = random.nextInt(3); i >= 0; i--) {
            log.append(random.nextInt(5) == 0 ? "other" : "order-" + random.nextInt(3), Integer.toString(events++));
        }
    }

    // --- instances

    private void start(int slot) {
        SimulatedInstance instance = new SimulatedInstance("instance-" + started++, options, time, log, invariants);
        SimulatedCheckpoints checkpoints = new SimulatedCheckpoints(
                instance,
                new SimulatedPositionLog(log, calls(() -> instance.isKilled), invariants::catchingUp),
                database.connect(calls(() -> instance.isKilled || isDatabaseAway())),
                invariants);
        checkpoints.start();
        instance.network = this;
        instance.handler = (self, attempt) -> checkpoints.awaitTerm(
                attempt,
                term -> term.ifPresentOrElse(
                        held -> self.after(delayMs(), () -> handle(self, attempt, held)),
                        () -> self.findUnavailable(attempt, 1, 0)));
        instances[slot] = instance;
    }

    private boolean isDatabaseAway() {
        return time.nowMs() < databaseAwayUntilMs;
    }

    private void handle(SimulatedInstance instance, Attempt attempt, Term term) {
        try {
            if (!term.skips(attempt)) {
                failIf(isDatabaseAway());
                ((HeldClaim) term.claim()).handleOnce(attempt, instance.options.isParallel(), () -> {
                    if (hasFaults && hasBadEvents && random.nextInt(5) == 0) {
                        throw new IllegalArgumentException("a bad event");
                    }
                    invariants.committing(attempt);
                });
            }
            instance.finish(attempt, 1, true);
        } catch (HandlerUnavailableException e) {
            instance.findUnavailable(attempt, 1, 0);
        } catch (IllegalArgumentException e) {
            instance.finish(attempt, 1, false);
        }
    }

    private Calls calls(BooleanSupplier isAway) {
        return new Calls() {
            @Override
            public <T> T run(Supplier<T> call) {
                maybeBlock();
                failIf(isAway.getAsBoolean() || hasFailingCalls && isRare());
                T result = call.get();
                maybeBlock();
                failIf(hasFailingCalls && isRare());
                return result;
            }
        };
    }

    private static void failIf(boolean fails) {
        if (fails) {
            throw new HandlerUnavailableException("no response");
        }
    }

    private void maybeBlock() {
        if (hasSlowCalls && !isInSlowCall && isRare()) {
            isInSlowCall = true; // NOPMD: the steps that run meanwhile read it
            time.pass(random.nextInt(random.nextBoolean() ? 400 : 3 * LEASE_MS));
            isInSlowCall = false;
        }
    }

    // --- faults

    private void causeFault() {
        faults.get(random.nextInt(faults.size())).run();
        log.position()
                .ifPresent(position -> invariants.excuse(0, position.setbacks().lostBelow()));
    }

    private void replaceInstance() {
        int slot = random.nextInt(2);
        instances[slot].isKilled = random.nextBoolean();
        instances[slot].stop();
        start(slot);
    }

    private void restoreDatabase() {
        database.restore(1 + random.nextInt(random.nextBoolean() ? 6 : 60));
        invariants.restored();
        excuseTrimmedWithoutCheckpoint();
    }

    /** Without a checkpoint or a mark on the oldest position, the inbox seems to have been enabled only there. */
    private void excuseTrimmedWithoutCheckpoint() {
        if (database.checkpoint().isEmpty()) {
            log.of(BILLING.positionStream())
                    .filter(entry -> entry.offset() >= log.start)
                    .findFirst()
                    .filter(oldest -> !oldest.message().contains("\"inbox\""))
                    .ifPresent(oldest -> invariants.excuse(0, log.start));
        }
    }

    private void restoreWhileStopped() {
        for (int slot = 0; slot < instances.length; slot++) {
            instances[slot].isKilled = true;
            start(slot);
        }
        restoreDatabase();
    }

    /** A backup contains whole appends, and the position that a trim has kept. Outboxes resend the events that have an id. */
    private void restoreLog() {
        int end = recentOffset();
        boolean isBackup = (end == 0 || !log.entries.get(end - 1).stream().equals(BILLING.failedStream()))
                && (log.start == 0
                        || log.of(BILLING.positionStream())
                                .anyMatch(entry -> entry.offset() >= log.start && entry.offset() < end));
        List<Entry> lost = List.copyOf(log.entries.subList(end, log.end()));
        if (isBackup && lost.stream().allMatch(entry -> entry.timestamp() < time.nowMs())) {

            log.restore(end);
            invariants.restored();
            lost.stream()
                    .filter(entry -> database.hasIds && entry.stream().startsWith("order-"))
                    .forEach(entry -> log.append(entry.stream(), entry.message()));
        }
    }

    private void trim() {
        if (log.position().isPresent()) {
            log.trimAndKeep(recentOffset());
            invariants.trimmed();
            excuseTrimmedWithoutCheckpoint();
        }
    }

    private void rewind() {
        log.position().ifPresent(old -> {
            int target = recentOffset();
            operator.rewind(target);
            invariants.skipped(old.next(), target);
        });
    }

    private void setAside() {
        log.position().ifPresent(old -> {
            int end = log.end();
            long offset = old.next() + random.nextInt(end - (int) old.next());
            operator.setAside(offset);
            if (log.end() > end) {
                invariants.deadLettered(offset);
                if (random.nextBoolean()) {
                    operator.retry(offset);
                }
            }
        });
    }

    private void treatDeadLetters() {
        List<Long> failed = operator.failed();
        if (!failed.isEmpty()) {
            long offset = failed.get(random.nextInt(failed.size()));
            switch (random.nextInt(4)) {
                case 0 -> operator.dismiss(offset);
                case 1 -> {
                    invariants.excuse(0, log.start);
                    operator.dismiss();
                }
                default -> operator.retry(offset);
            }
        }
    }

    private int recentOffset() {
        return Math.max(log.start, log.end() - random.nextInt(random.nextBoolean() ? 4 : 30));
    }

    private boolean isRare() {
        return hasFaults && random.nextInt(rarity) == 0;
    }

    @Override
    public long delayMs() {
        return 1 + random.nextInt(isRare() ? LEASE_MS : 20);
    }

    @Override
    public boolean fails() {
        return isRare();
    }

    @Override
    public boolean repeats() {
        return isRare();
    }
}
