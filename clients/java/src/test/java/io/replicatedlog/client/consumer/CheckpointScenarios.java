package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.InboxInvariants.EFFECT;
import static io.replicatedlog.client.consumer.InboxInvariants.NEEDED;
import static io.replicatedlog.client.consumer.InboxInvariants.SETTLES;
import static io.replicatedlog.client.consumer.InboxInvariants.SKIPPED;
import static io.replicatedlog.client.consumer.InboxInvariants.STOPS;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.consumer.SimulatedDatabase.HeldClaim;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Histories that few seeds of the {@link InboxSimulation} reach. Each begins with ten events, and an owner that has claimed offset 0. */
final class CheckpointScenarios implements SimulatedDatabase.Calls {

    /** More than the blocking calls of one comparison. */
    static final int PAUSES = 16;

    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final SimulatedDatabase database = new SimulatedDatabase("own", false);
    private final Instance owner = new Instance("a");
    private final Instance other = new Instance("b");
    private final long pauseAt;

    private long callsUntilPause = -1;
    private Runnable duringPause;
    private int catchUps;

    private CheckpointScenarios(long pauseAt) {
        this.pauseAt = pauseAt;
        for (int i = 0; i < 10; i++) {
            log.append("order-1", "event " + i);
        }
        owner.takeOver(0);
    }

    /** @param pauseAt the number of blocking calls before the pause, in the scenarios that have one */
    static void run(long pauseAt) {
        List.<Consumer<CheckpointScenarios>>of(
                        CheckpointScenarios::loseRetryOfEntrySetAside,
                        CheckpointScenarios::loseRetryOfTrimmedRecord,
                        CheckpointScenarios::loseWorkBeforeTrimAndRewind,
                        CheckpointScenarios::trimBeforeRewindWithoutLoss,
                        CheckpointScenarios::trimDuringCatchUp,
                        CheckpointScenarios::rewindDuringCatchUp,
                        CheckpointScenarios::restoreLogDuringCatchUp,
                        CheckpointScenarios::restoreLogDuringReprocessing,
                        CheckpointScenarios::restoreLogAfterDeadLetterOfCatchUp,
                        CheckpointScenarios::commitLostEventDuringClaim,
                        CheckpointScenarios::takeOverDuringClaim,
                        CheckpointScenarios::returnDuringComparison,
                        CheckpointScenarios::workDuringComparisonOfStandby)
                .forEach(scenario -> scenario.accept(new CheckpointScenarios(pauseAt)));
    }

    private void loseRetryOfEntrySetAside() {
        retry(0, ",\"aside\":[5]");
        database.restore(1);
        other.takeOver(0, ",\"aside\":[5]");
        check(EFFECT, position().setbacks().aside().isEmpty(), position()::toString);
    }

    private void loseRetryOfTrimmedRecord() {
        long record = retry(14, "");
        log.trimAndKeep((int) record + 1);
        database.restore(1);
        other.takeOver(14);
        check(EFFECT, position().next() < log.start, position()::toString);
    }

    /** Retries the entry at offset 5. The last commit is the checkpoint after that. */
    private long retry(long next, String fields) {
        long record = log.append(
                BILLING.failedStream(), "{\"stream\":\"order-1\",\"offset\":5,\"attempts\":1,\"error\":\"bad\"}");
        owner.store(0, fields);
        owner.store(0, fields);
        owner.store(next, fields + ",\"retryOnly\":[" + record + "]");
        owner.store(next, fields + ",\"closed\":[" + record + "]");
        return record;
    }

    private void loseWorkBeforeTrimAndRewind() {
        long skipped = skipAfterTrimmedPosition();
        database.restore(1);
        other.takeOver(skipped + 1);
        check(EFFECT, position().next() == 0, position()::toString);
        other.takeOver(0);
        check(SKIPPED, other.skips(entry(skipped)), position()::toString);
        Attempt retried = new Attempt(log.entries.get((int) skipped), skipped, -1, Attempt.Retry.NONE);
        check(EFFECT, !other.skips(retried), position()::toString);
    }

    private void trimBeforeRewindWithoutLoss() {
        other.takeOver(skipAfterTrimmedPosition() + 1);
        check(NEEDED, catchUps == 0, position()::toString);
    }

    private long skipAfterTrimmedPosition() {
        owner.store(10, "");
        long skipped = log.append("order-1", "skipped");
        rewind(skipped + 1);
        log.trimAndKeep((int) skipped);
        return skipped;
    }

    private void trimDuringCatchUp() {
        owner.store(10, "");
        database.restore(1);
        other.takeOver(10);
        log.trimAndKeep(5);
        other.takeOver(5, ",\"lostBelow\":5");
        check(SETTLES, catchUps == 1, position()::toString);
    }

    private void rewindDuringCatchUp() {
        owner.store(3, "");
        rewind(8);
        database.restore(1);
        other.takeOver(8);
        rewind(0);
        other.takeOver(0);
        check(EFFECT, !other.skips(entry(5)), position()::toString);
    }

    private void restoreLogDuringCatchUp() {
        owner.store(10, "");
        int backup = log.end();
        database.restore(1);
        other.takeOver(10);
        other.takeOver(0);
        log.restore(backup);
        other.takeOver(10);
        check(EFFECT, position().next() == 0, position()::toString);
    }

    private void restoreLogDuringReprocessing() {
        owner.store(10, "");
        int backup = log.end();
        rewind(0);
        other.takeOver(0);
        log.restore(backup);
        other.takeOver(10);
        check(EFFECT, position().next() == 0, position()::toString);
    }

    private void restoreLogAfterDeadLetterOfCatchUp() {
        owner.store(10, "");
        int backup = log.end();
        database.restore(1);
        other.takeOver(10);
        other.takeOver(0);
        other.store(10, ",\"failed\":1");
        log.restore(backup);
        other.takeOver(10);
        check(EFFECT, position().next() == 0, position()::toString);
    }

    private void commitLostEventDuringClaim() {
        Attempt lost = entry(log.append("order-1", "lost"));
        log.restore((int) lost.offset());
        pause(() -> owner.handle(lost));
        other.takeOver(0);
        other.reconcile();
        check(STOPS, database.rows().isEmpty() == other.rules.termOf(entry(0)).isPresent(), database.rows()::toString);
    }

    private void takeOverDuringClaim() {
        pause(() -> {
            owner.takeOver(0);
            owner.handle(entry(log.append("order-1", "new")));
        });
        other.takeOver(0);
        check(STOPS, other.problem.isEmpty(), () -> other.problem);
    }

    private void returnDuringComparison() {
        other.takeOver(0);
        pause(() -> owner.append(0, "", false));
        owner.reconcile();
        owner.append(0, "", false);
        owner.reconcile();
        check(NEEDED, catchUps == 0, position()::toString);
    }

    private void workDuringComparisonOfStandby() {
        other.reconcile();
        pause(() -> owner.store(10, ""));
        other.reconcile();
        check(NEEDED, catchUps == 0, position()::toString);
    }

    private void pause(Runnable meanwhile) {
        callsUntilPause = pauseAt;
        duringPause = meanwhile;
    }

    @Override
    public <T> T run(Supplier<T> call) {
        if (callsUntilPause-- == 0) {
            duringPause.run();
        }
        return call.get();
    }

    private void rewind(long target) {
        EntryAccounts accounts = new EntryAccounts(log);
        log.entries.forEach(entry -> accounts.handled.add(entry.offset())); // no handler runs here
        new SimulatedOperator(time, log, accounts).rewind(target);
    }

    private StoredPosition position() {
        return log.position().orElseThrow();
    }

    private Attempt entry(long offset) {
        return new Attempt(log.entries.get((int) offset), offset, position().generation(), Attempt.Retry.NONE);
    }

    private final class Instance {
        private final String name;
        private final CheckpointRules rules;
        private String problem = "";

        Instance(String name) {
            this.name = name;
            PositionLog positions = new SimulatedPositionLog(log, CheckpointScenarios.this, () -> catchUps++);
            this.rules = new CheckpointRules(
                    BILLING,
                    false,
                    name,
                    positions,
                    database.connect(CheckpointScenarios.this),
                    time::nowMs,
                    text -> {});
        }

        void takeOver(long next, String... fields) {
            append(next, String.join("", fields), false);
            reconcile();
        }

        void store(long next, String fields) {
            append(next, fields, true);
        }

        void append(long next, String fields, boolean isOwner) {
            time.pass(1);
            String position = "{\"streams\":\"order-*\",\"next\":%s,\"generation\":%s,\"owner\":\"%s\",\"serial\":1%s}"
                    .formatted(
                            next, log.position().map(StoredPosition::generation).orElse(0L), name, fields);
            long expected = log.lastPosition().map(last -> last.offset() + 1).orElse(0L);
            String marked = rules.beforeAppend(position, new Bookmark(log.id, expected), isOwner);
            if (isOwner) {
                reconcile();
            }
            log.append(BILLING.positionStream(), marked);
        }

        void reconcile() {
            attempt(() -> rules.reconcile(true));
        }

        void handle(Delivery entry) {
            attempt(() -> ((HeldClaim) rules.termOf(entry).orElseThrow().claim()).handleOnce(entry, false, () -> {}));
        }

        boolean skips(Delivery entry) {
            return rules.termOf(entry).orElseThrow().skips(entry);
        }

        private void attempt(Runnable step) {
            try {
                step.run();
            } catch (HandlerUnavailableException e) {
                problem = e.getMessage();
            }
        }
    }
}
