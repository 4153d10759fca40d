package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.BILLS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.IDLE;
import static io.replicatedlog.client.consumer.ConsumerInvariants.NO_FALSE_LOSS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.PROGRESS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.PROMPT;
import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.consumer.Surroundings.Failure;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;

/** Three instances of one consumer under faults that a seed decides. Afterwards the consumer must catch up, and rest. */
final class ConsumerSimulation implements SimulatedInstance.Network {

    private static final int FAULTS = 25;
    private static final int LEASE_MS = 3_000;

    /** Time for the longest wait before an attempt, and for the entries behind it. */
    private static final long RECOVERY_MS = 120_000;

    /** Less than the shortest lease. */
    private static final long PROMPT_MS = 1_000;

    private final Random random;
    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final ConsumerInvariants invariants = new ConsumerInvariants(time, log);
    private final SimulatedInstance[] instances = new SimulatedInstance[3];

    private final boolean hasOutput;
    private final boolean isAsync;
    private final int attempts;
    private final int parallel;

    /** One of so many messages is late or lost. */
    private final int rarity;

    /** The message of an entry that ends the process. */
    private static final String FATAL = "fatal";

    /** The message of an entry that fails, as long as the simulation wants that. */
    private String failing;

    private long unavailableUntilMs;
    private int fatalEntries;
    private boolean hasFaults = true;
    private int started;
    private String lastDelivered;

    private ConsumerSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // close seeds start with similar numbers
        hasOutput = random.nextBoolean();
        isAsync = random.nextBoolean();
        attempts = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(2);
        rarity = 4 + random.nextInt(30);
        parallel = random.nextInt(5) < 3 ? 1 : 2 + random.nextInt(2);
    }

    /** @throws AssertionError if an invariant is broken */
    static void run(long seed) {
        new ConsumerSimulation(seed).run();
    }

    private void run() {
        for (int slot = 0; slot < instances.length; slot++) {
            start(slot);
        }
        produce();
        for (int i = 0; i < FAULTS; i++) {
            time.pass(random.nextInt(2 * LEASE_MS));
            causeFault(random.nextInt(instances.length));
        }
        hasFaults = false;
        time.pass(4 * LEASE_MS);
        repeatUnfinishedChange();
        time.pass(3 * LEASE_MS);
        time.pass(RECOVERY_MS);
        checkRetry();
        log.append("order-1", "the last one");
        time.pass(RECOVERY_MS);
        invariants.checkCaughtUp(PROGRESS);
        for (SimulatedInstance instance : instances) {
            check(PROGRESS, instance.rules.failure().isEmpty(), instance.rules.failure()::toString);
        }
        checkOutage();
        checkFailingStream();
        checkIdle();
        checkTrimOfQuietConsumer();
        checkTakeOversAfterTheLease();
    }

    /** A standby would do the retry too, but only after a lease. */
    private void checkRetry() {
        Optional<SimulatedInstance> owner =
                Arrays.stream(instances).filter(each -> each.rules.isOwner()).findAny();
        log.retry();
        time.pass(3 * LEASE_MS);
        check(
                ConsumerInvariants.RETRY,
                fatalEntries > 0 || owner.isEmpty() || owner.get().rules.isOwner(),
                log.position()::toString);
    }

    private void checkOutage() {
        long failed = log.of(BILLING.failedStream()).count();
        unavailableUntilMs = time.nowMs() + 10 * LEASE_MS;
        log.append("order-1", "in an outage");
        time.pass(9 * LEASE_MS);
        check(
                ConsumerInvariants.EXPLAINED,
                "no database".equals(log.position().orElseThrow().remarks().waiting()),
                log.position()::toString);

        // Not even the end of several owners may count against the entry.
        for (int kills = 0; kills < 4; kills++) {
            unavailableUntilMs = time.nowMs() + 5 * LEASE_MS;
            for (int slot = 0; slot < instances.length; slot++) {
                if (instances[slot].rules.isOwner()) {
                    instances[slot].isKilled = true;
                    start(slot);
                }
            }
            time.pass(4 * LEASE_MS);
        }
        time.pass(10 * LEASE_MS);
        invariants.checkCaughtUp(PROGRESS);
        check(ConsumerInvariants.UNCOUNTED, log.of(BILLING.failedStream()).count() == failed, log.position()::toString);
        check(
                ConsumerInvariants.EXPLAINED,
                log.position().orElseThrow().remarks().waiting().isEmpty(),
                log.position()::toString);
    }

    private void checkFailingStream() {
        if (parallel > 1) {
            failing = "failing";
            log.append("order-0", failing);
            log.append("order-0", "behind");
            time.pass(100);
            log.append("order-1", "beside");
            time.pass(100);
            check(ConsumerInvariants.OWN_STREAM, "beside".equals(lastDelivered), () -> lastDelivered);
            failing = null;
            time.pass(LEASE_MS);
            invariants.checkCaughtUp(PROGRESS);
        }
    }

    private void checkIdle() {
        int end = log.end();
        log.append("other", "not for this consumer");
        time.pass(ConsumerRules.REFRESH_MS);
        check(IDLE, log.end() == end + 2, () -> log.entries.subList(end, log.end()) + " were appended");
    }

    private void checkTrimOfQuietConsumer() {
        log.dismiss();
        log.append("other", "not for this consumer");
        time.pass(LEASE_MS);
        log.trimAndKeep(log.end());
        time.pass(LEASE_MS);
        StoredPosition position = log.position().orElseThrow();
        check(NO_FALSE_LOSS, position.next() >= log.start && position.setbacks().lostBelow() == 0, position::toString);
    }

    /** First a standby follows an idle owner. Then a new instance follows an owner that had work. */
    private void checkTakeOversAfterTheLease() {
        time.pass(2 * LEASE_MS);
        Arrays.stream(instances).forEach(instance -> instance.isKilled = instance.rules.isOwner());
        log.append("order-1", "for a standby");
        time.pass(PROMPT_MS);
        check(PROMPT, "for a standby".equals(lastDelivered), () -> "a standby waits");

        Arrays.stream(instances).forEach(instance -> instance.isKilled = true);
        log.append("order-1", "for a new instance");
        time.pass(4 * LEASE_MS);
        start(0);
        time.pass(PROMPT_MS + 1_200); // a new instance reads no entries at first
        check(PROMPT, "for a new instance".equals(lastDelivered), () -> "a new instance waits");
    }

    private void start(int slot) {
        ConsumerOptions options = new ConsumerOptions()
                .lease(Duration.ofMillis(LEASE_MS / 2 + random.nextInt(LEASE_MS)))
                .attempts(attempts)
                .parallel(parallel)
                .maxUnacknowledged((parallel > 1 ? 3 : 1) + random.nextInt(8))
                .closeTimeout(Duration.ofMillis(random.nextInt(LEASE_MS)));
        SimulatedInstance instance = new SimulatedInstance("instance-" + started++, options, time, log, invariants);
        instance.network = this;
        instance.isAsync = isAsync;
        instance.handler = this::handle;
        instances[slot] = instance;
    }

    private void handle(SimulatedInstance instance, Attempt attempt) {
        lastDelivered = attempt.message();
        int slot = Arrays.asList(instances).indexOf(instance);
        if (time.nowMs() < unavailableUntilMs) {
            instance.findUnavailable(attempt, delayMs());
            return;
        }
        if (FATAL.equals(attempt.message())) {
            instance.isKilled = true;
            if (slot >= 0) {
                start(slot);
            }
            return;
        }
        if (slot >= 0 && isRare() && isRare() && random.nextInt(4) == 0) { // the stop makes the handler fail
            instance.stop();
            start(slot);
            instance.finish(attempt, 1, false);
            return;
        }
        if (!isAsync && isRare() && isRare()) {
            hang(instance, attempt);
            return;
        }
        if (hasOutput) {
            attempt.append(BILLS, isRare() && isRare() ? SimulatedLog.REFUSED : Long.toString(attempt.offset()));
        }
        instance.finish(attempt, delayMs(), !isRare() && !attempt.message().equals(failing));
    }

    /** The operator rewinds until the instance has left its handler, which may ignore an interrupt. */
    private void hang(SimulatedInstance instance, Attempt attempt) {
        boolean isInterruptible = random.nextBoolean();
        instance.onInterrupt = () -> {
            if (isInterruptible && instance.rules.handling().contains(attempt)) {
                instance.finish(attempt, 1, false);
            }
        };
        rewindWhileHanging(instance, attempt);
    }

    private void rewindWhileHanging(SimulatedInstance instance, Attempt attempt) {
        time.after(4 * LEASE_MS, () -> {
            if (instance.rules.handling().contains(attempt) && !instance.isKilled && !instance.rules.isEnded()) {
                log.rewind(log.end());
                rewindWhileHanging(instance, attempt);
            }
        });
    }

    /** The operator knows that a command has failed, also after a trim has removed its hold. */
    private void repeatUnfinishedChange() {
        if (log.entries.stream()
                .filter(entry -> entry.stream().equals(BILLING.positionStream()))
                .reduce((earlier, later) -> later)
                .flatMap(StoredPosition::heldFrom)
                .isPresent()) {
            log.rewind(recentOffset());
        }
    }

    private String nextMessage() {
        boolean isFatal = attempts < Integer.MAX_VALUE && fatalEntries < 2 && random.nextInt(100) == 0;
        fatalEntries += isFatal ? 1 : 0;
        return isFatal ? FATAL : "message";
    }

    /** Appends in bursts, with pauses in which the owner is idle. */
    private void produce() {
        if (hasFaults) {
            for (int i = random.nextInt(4); i >= 0; i--) {
                log.append(random.nextInt(4) == 0 ? "other" : "order-" + random.nextInt(3), nextMessage());
            }
            time.after(random.nextInt(random.nextInt(8) == 0 ? 3 * LEASE_MS : 600), this::produce);
        }
    }

    private void causeFault(int slot) {
        switch (random.nextInt(21)) {
            case 0, 1, 2, 3, 4 -> instances[slot].pausedUntilMs = time.nowMs() + random.nextInt(3 * LEASE_MS);
            case 5, 6 -> {
                instances[slot].isKilled = true;
                start(slot);
            }
            case 7, 8 -> {
                instances[slot].stop();
                start(slot);
            }
            case 9 -> {
                log.refusal = Failure.Kind.UNKNOWN; // read-only
                time.after(random.nextInt(3 * LEASE_MS), () -> log.refusal = null);
            }
            case 10, 11 -> log.start = recentOffset();
            case 12 -> log.rewind(recentOffset());
            case 13 -> log.trimAndKeep(recentOffset());
            case 14, 15 -> log.retry();
            case 16 -> log.dismiss();
            case 17 -> log.goAway(random.nextInt(4 * LEASE_MS));
            case 18 -> {
                log.append(BILLING.positionStream(), StoredPosition.hold(log.start));
                time.after(delayMs(), random.nextBoolean() ? log::retry : this::repeatUnfinishedChange);
            }
            case 19 -> unavailableUntilMs = time.nowMs() + random.nextInt(3 * LEASE_MS);
            default -> log.restore(recentOffset());
        }
    }

    private int recentOffset() {
        return Math.max(log.start, log.end() - random.nextInt(random.nextBoolean() ? 3 : 40));
    }

    private boolean isRare() {
        return hasFaults && random.nextInt(rarity) == 0;
    }

    @Override
    public long delayMs() {
        return 1 + random.nextInt(isRare() ? 2 * LEASE_MS : 20);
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
