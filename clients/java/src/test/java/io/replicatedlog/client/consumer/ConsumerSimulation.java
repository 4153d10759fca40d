package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.BILLS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.IDLE;
import static io.replicatedlog.client.consumer.ConsumerInvariants.NO_FALSE_LOSS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.PROGRESS;
import static io.replicatedlog.client.consumer.ConsumerInvariants.PROMPT;
import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.consumer.Surroundings.Failure;
import io.replicatedlog.consumers.ConsumerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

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
    private final SimulatedOperator operator = invariants.operator;
    private final SimulatedInstance[] instances = new SimulatedInstance[3];

    private final boolean hasOutput;
    private final boolean isAsync;
    private final int attempts;
    private final int parallel;
    private final int pauseAfter;
    private final boolean hasOlderInstances;

    /** One of so many messages is late or lost. */
    private final int rarity;

    /** The message of an entry that ends the process. */
    private static final String FATAL = "fatal";

    /** The message of an entry that fails while the handler has its defect. */
    private static final String BAD = "bad";

    /** The messages of entries that fail, as long as the simulation wants that. */
    private final Set<String> failing = new HashSet<>();

    /** The streams that the handler is unavailable for, and the wait that it asks for. */
    private final Set<String> refused = new HashSet<>();

    private long askedMs;

    private long unavailableUntilMs;
    private int fatalEntries;
    private boolean hasFaults = true;
    private int started;
    private String lastDelivered;
    private final List<String> delivered = new ArrayList<>();

    private ConsumerSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L); // close seeds start with similar numbers
        hasOutput = random.nextBoolean();
        isAsync = random.nextBoolean();
        attempts = random.nextBoolean() ? Integer.MAX_VALUE : 1 + random.nextInt(2);
        rarity = 4 + random.nextInt(30);
        parallel = random.nextInt(5) < 3 ? 1 : 2 + random.nextInt(2);
        pauseAfter = random.nextInt(4) == 0 ? 2 : Integer.MAX_VALUE;
        hasOlderInstances = random.nextInt(5) == 0;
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
            if (random.nextBoolean()) {
                time.after(random.nextInt(LEASE_MS), this::operate);
            }
            replaceInstances();
            invariants.accounts.check();
        }
        time.pass(LEASE_MS);
        hasFaults = false;
        failing.clear();
        operator.delayMs = 0;
        time.pass(4 * LEASE_MS);
        replaceInstances();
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
        checkRefusedStreams();
        checkErasure();
        checkOneEntry();
        checkIdle();
        checkTrimOfQuietConsumer();
        checkTakeOversAfterTheLease();
        checkSteadyWork();
    }

    /** A standby would do the retry too, but only after a lease. */
    private void checkRetry() {
        Optional<SimulatedInstance> owner =
                Arrays.stream(instances).filter(each -> each.rules.isOwner()).findAny();
        operator.retry();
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
            failing.add("failing");
            log.append("order-0", "failing");
            log.append("order-0", "behind");
            time.pass(100);
            log.append("order-1", "beside");
            time.pass(100);
            check(ConsumerInvariants.OWN_STREAM, "beside".equals(lastDelivered), () -> lastDelivered);
            failing.clear();
            time.pass(LEASE_MS);
            invariants.checkCaughtUp(PROGRESS);
        }
    }

    private void checkRefusedStreams() {
        if (parallel > 1) {
            askedMs = random.nextBoolean() ? 0 : 20_000;
            refused.addAll(List.of("order-0", "order-2"));
            refused.forEach(stream -> log.append(stream, "refused"));
            for (String message : List.of("sound 1", "sound 2")) {
                time.pass(30_000 + random.nextInt(20_000));
                log.append("order-1", message);
                time.pass(200);
                check(ConsumerInvariants.SOUND, delivered.contains(message), () -> message + " waits");
            }
            time.pass(30_000);
            check(
                    ConsumerInvariants.SOUND,
                    log.position().orElseThrow().remarks().waiting().isEmpty(),
                    log.position()::toString);
            check(ConsumerInvariants.FAILING, operator.failing().size() == 2, operator.failing()::toString);
            refused.clear();
            time.pass(30_000);
            invariants.checkCaughtUp(PROGRESS);
        }
    }

    private void checkErasure() {
        unavailableUntilMs = time.nowMs() + 2 * LEASE_MS;
        List<Long> offsets = List.of(
                log.append("order-1", "erased"), log.append("order-1", "kept"), log.append("order-2", "erased"));
        time.pass(LEASE_MS);
        log.erase(offsets.get(0));
        log.erase(offsets.get(2));
        time.pass(Freshness.FRESH_MS + 100);
        delivered.clear();
        time.pass(10 * LEASE_MS);
        check(ConsumerInvariants.ERASED, Set.of("kept").equals(Set.copyOf(delivered)), delivered::toString);
        invariants.checkCaughtUp(PROGRESS);
    }

    /** The operator frees the second of two failing entries, and retries it before and after a repair. */
    private void checkOneEntry() {
        if (attempts < Integer.MAX_VALUE || isAsync && parallel == 1) {
            return;
        }
        operator.dismiss();
        failing.addAll(List.of("first", "second"));
        long first = log.append("order-0", "first");
        long second = log.append("order-1", "second");
        log.append("order-2", "good");
        time.pass(LEASE_MS);
        checkFailing(parallel > 1 ? List.of(first, second) : List.of(first));
        delivered.clear();
        operator.delayMs = 100;
        operator.dismiss(); // arrives after the next change, whose entry it must leave
        operator.delayMs = 0;
        operator.setAside(second);
        time.pass(LEASE_MS);
        operator.retry(second);
        time.pass(LEASE_MS);
        checkFailing(List.of(first));
        check(ConsumerInvariants.RETRY, operator.failed().equals(List.of(second)), log.position()::toString);
        operator.setAside(first);
        failing.clear();
        time.pass(LEASE_MS);
        operator.retry(first);
        time.pass(LEASE_MS);

        check(ConsumerInvariants.ALONE, operator.failed().equals(List.of(second)), log.position()::toString);
        check(
                ConsumerInvariants.ALONE,
                Collections.frequency(delivered, "good") == (parallel > 1 ? 0 : 1)
                        && Collections.frequency(delivered, "second") == 1,
                delivered::toString);
        operator.retry();
        time.pass(LEASE_MS);
        invariants.checkCaughtUp(PROGRESS);
    }

    private void checkFailing(List<Long> offsets) {
        List<ConsumerState.Failing> shown = operator.failing();
        check(
                ConsumerInvariants.FAILING,
                shown.stream().map(ConsumerState.Failing::offset).toList().equals(offsets)
                        && shown.stream().allMatch(entry -> entry.attempts() > 0 && "no luck".equals(entry.error())),
                shown::toString);
    }

    private void checkIdle() {
        int end = log.end();
        log.append("other", "not for this consumer");
        time.pass(ConsumerRules.REFRESH_MS);
        check(IDLE, log.end() == end + 2, () -> log.entries.subList(end, log.end()) + " were appended");
    }

    private void checkTrimOfQuietConsumer() {
        operator.dismiss();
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

    /** One entry a second, and then a burst. The handler has no output, which would be stored at once. */
    private void checkSteadyWork() {
        int leaseMs = 4_000 + random.nextInt(16_000);
        for (int slot = 0; slot < instances.length; slot++) {
            instances[slot].stop();
            start(slot, leaseMs);
            instances[slot].handler = (instance, attempt) -> instance.finish(attempt, 1, true);
        }
        time.pass(RECOVERY_MS);
        String owner = log.position().orElseThrow().owner();
        int end = log.end();
        int seconds = 30;
        for (int i = 0; i < seconds; i++) {
            log.append("order-1", "steady");
            time.pass(1_000);
        }
        long most = 3 + seconds * 1_000 / Math.min(7_000, leaseMs / 2);
        check(
                ConsumerInvariants.THRIFTY,
                log.end() - end - seconds <= most,
                () -> log.entries.subList(end, log.end()).toString());
        Arrays.stream(instances)
                .filter(each -> each.rules.isOwner())
                .forEach(each -> each.pausedUntilMs = time.nowMs() + leaseMs - 1_100);
        time.pass(2 * leaseMs);
        log.append("order-1", "alone");
        time.pass(1_100);
        check(
                ConsumerInvariants.THRIFTY,
                owner.equals(log.position().orElseThrow().owner()),
                log.position()::toString);

        for (int i = 0; i < 100; i++) {
            log.append("order-1", "in a burst");
        }
        time.pass(1_200);
        invariants.checkCaughtUp(ConsumerInvariants.SAVED);
    }

    private void start(int slot) {
        start(slot, LEASE_MS / 2 + random.nextInt(LEASE_MS));
    }

    private void start(int slot, int leaseMs) {
        ConsumerOptions options = new ConsumerOptions()
                .lease(Duration.ofMillis(leaseMs))
                .attempts(attempts)
                .parallel(parallel)
                .pauseAfter(pauseAfter)
                .maxUnacknowledged((parallel > 1 ? 4 : 1) + random.nextInt(8))
                .closeTimeout(Duration.ofMillis(random.nextInt(LEASE_MS)));
        SimulatedInstance instance = new SimulatedInstance("instance-" + started++, options, time, log, invariants);
        instance.network = this;
        instance.isAsync = isAsync;
        instance.isOlder = hasFaults && hasOlderInstances && random.nextBoolean();
        instance.handler = this::handle;
        instances[slot] = instance;
    }

    /** A supervisor starts the instances that a deletion has ended. After the faults, it upgrades the older ones. */
    private void replaceInstances() {
        for (int slot = 0; slot < instances.length; slot++) {
            if (instances[slot].rules.isEnded() || instances[slot].isOlder && !hasFaults) {
                instances[slot].stop();
                start(slot);
            }
        }
    }

    private void handle(SimulatedInstance instance, Attempt attempt) {
        lastDelivered = attempt.message();
        delivered.add(lastDelivered);
        int slot = Arrays.asList(instances).indexOf(instance);
        if (time.nowMs() < unavailableUntilMs || refused.contains(attempt.stream())) {
            instance.findUnavailable(attempt, delayMs(), refused.isEmpty() ? 0 : askedMs);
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
        instance.finish(attempt, delayMs(), !isRare() && !failing.contains(attempt.message()));
    }

    /** The operator acts until the instance has left its handler, which may ignore an interrupt. */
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
                if (random.nextBoolean()) {
                    operator.setAside(attempt.offset());
                } else {
                    operator.rewind(log.end());
                }
                rewindWhileHanging(instance, attempt);
            }
        });
    }

    /** The operator knows that a command has failed, also after a trim has removed its hold. */
    private void repeatUnfinishedChange() {
        if (log.entries.stream()
                .filter(entry -> entry.stream().equals(BILLING.positionStream()))
                .reduce((earlier, later) -> later)
                .filter(SimulatedLog::isHold)
                .isPresent()) {
            operator.rewind(recentOffset());
        }
    }

    private String nextMessage() {
        boolean isFatal = attempts < Integer.MAX_VALUE && fatalEntries < 2 && random.nextInt(100) == 0;
        fatalEntries += isFatal ? 1 : 0;
        return isFatal ? FATAL : random.nextInt(15) == 0 ? BAD : "message";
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
            case 12 -> operator.rewind(recentOffset());
            case 13 -> log.trimAndKeep(recentOffset());
            case 14, 15 -> failing.add(BAD);
            case 16 -> failing.clear();
            case 17 -> log.goAway(random.nextInt(4 * LEASE_MS));
            case 18 -> {
                log.append(BILLING.positionStream(), "{\"hold\":" + log.start + "}");
                time.after(delayMs(), random.nextBoolean() ? operator::retry : this::repeatUnfinishedChange);
            }
            case 19 -> unavailableUntilMs = time.nowMs() + random.nextInt(3 * LEASE_MS);
            default -> {
                log.restore(recentOffset());
                invariants.accounts.forgetFrom(log.end());
            }
        }
    }

    /** Uses any route, mostly for an entry that the consumer shows. */
    private void operate() {
        operator.delayMs = random.nextInt(3) * random.nextInt(200);
        List<Long> failed = operator.failed();
        List<Long> stuck =
                operator.failing().stream().map(ConsumerState.Failing::offset).toList();
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4 -> operator.setAside(any(stuck));
            case 5, 6, 7 -> operator.setAside(any(random.nextBoolean() ? failed : List.of()));
            case 8, 9, 10, 11 -> operator.retry(any(failed));
            case 12, 13 -> operator.retry();
            case 14, 15, 16 -> operator.dismiss(any(failed));
            case 17 -> operator.dismiss();
            case 18 -> operator.rewind(recentOffset());
            default -> operator.delete();
        }
    }

    private long any(List<Long> offsets) {
        return offsets.isEmpty() ? recentOffset() : offsets.get(random.nextInt(offsets.size()));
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
