package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.BILLS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.IDLE;
import static io.replicatedlog.client.consumer.ConsumerInvariants.PROGRESS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.check;

import io.replicatedlog.client.consumer.Surroundings.Failure;
import java.time.Duration;
import java.util.Random;

/** Three instances of one consumer under faults that a seed decides. Afterwards the consumer must catch up, and rest. */
final class ConsumerSimulation implements SimulatedInstance.Network {

    private static final int FAULTS = 25;
    private static final int LEASE_MS = 3_000;

    /** Time for the longest wait before an attempt, and for the entries behind it. */
    private static final long RECOVERY_MS = 120_000;

    private final Random random;
    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final ConsumerInvariants invariants = new ConsumerInvariants(time, log);
    private final SimulatedInstance[] instances = new SimulatedInstance[3];

    private final boolean hasOutput;
    private final boolean isAsync;
    private final int attempts;

    /** One of so many messages is late or lost. */
    private final int rarity;

    private boolean hasFaults = true;
    private int started;

    private ConsumerSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // close seeds start with similar numbers
        hasOutput = random.nextBoolean();
        isAsync = random.nextBoolean();
        attempts = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(2);
        rarity = 4 + random.nextInt(30);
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
        time.pass(3 * LEASE_MS);
        log.append("order-1", "the last one");
        time.pass(RECOVERY_MS);
        invariants.checkCaughtUp();
        for (SimulatedInstance instance : instances) {
            check(PROGRESS, instance.rules.failure().isEmpty(), instance.rules.failure()::toString);
        }
        int end = log.end();
        log.append("other", "not for this consumer");
        time.pass(RECOVERY_MS);
        check(IDLE, log.end() == end + 1, () -> log.entries.subList(end, log.end()) + " were appended");
    }

    private void start(int slot) {
        ConsumerOptions options = new ConsumerOptions()
                .lease(Duration.ofMillis(LEASE_MS / 2 + random.nextInt(LEASE_MS)))
                .attempts(attempts)
                .maxUnacknowledged(1 + random.nextInt(8))
                .closeTimeout(Duration.ofMillis(random.nextInt(LEASE_MS)));
        SimulatedInstance instance = new SimulatedInstance("instance-" + started++, options, time, log, invariants);
        instance.network = this;
        instance.isAsync = isAsync;
        instance.handler = this::handle;
        instances[slot] = instance;
    }

    private void handle(SimulatedInstance instance, Attempt attempt) {
        if (hasOutput) {
            attempt.append(BILLS, isRare() && isRare() ? SimulatedLog.REFUSED : Long.toString(attempt.offset()));
        }
        instance.finish(attempt, delayMs(), !isRare());
    }

    /** Appends in bursts, with pauses in which the owner is idle. */
    private void produce() {
        if (hasFaults) {
            for (int i = random.nextInt(4); i >= 0; i--) {
                log.append(random.nextInt(4) == 0 ? "other" : "order-" + random.nextInt(3), "message");
            }
            time.after(random.nextInt(random.nextInt(8) == 0 ? 3 * LEASE_MS : 600), this::produce);
        }
    }

    private void causeFault(int slot) {
        switch (random.nextInt(14)) {
            case 0, 1, 2, 3, 4 -> instances[slot].pausedUntilMs = time.nowMs() + random.nextInt(3 * LEASE_MS);
            case 5, 6 -> {
                instances[slot].isKilled = true;
                start(slot);
            }
            case 7, 8 -> {
                instances[slot].after(0, instances[slot].rules::stop);
                start(slot);
            }
            case 9 -> {
                log.refusal = Failure.Kind.UNKNOWN; // read-only
                time.after(random.nextInt(3 * LEASE_MS), () -> log.refusal = null);
            }
            case 10, 11 -> log.start = recentOffset();
            case 12 -> log.rewind(recentOffset());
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
