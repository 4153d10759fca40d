package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.consumers.ConsumerLog;
import io.replicatedlog.consumers.ConsumerName;
import io.replicatedlog.consumers.ConsumerState;
import io.replicatedlog.consumers.ConsumerSurvey;
import io.replicatedlog.consumers.FailedEntry;
import io.replicatedlog.consumers.PositionChanges;
import io.replicatedlog.consumers.PositionChanges.Change;
import io.replicatedlog.consumers.SampleConsumerLog;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.time.ManualTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;

/** An operator at the routes for consumers. The real rules of the server decide each request, on a copy of the simulated log. */
final class SimulatedOperator {

    private static final ConsumerName NAME = new ConsumerName(BILLING.name());

    /** The time between the decision of a change and its append. */
    long delayMs;

    /** The reason of the last refusal. */
    String refusal;

    private final Timeline time;
    private final SimulatedLog log;
    private final EntryAccounts accounts;
    private final ManualTime clock = new ManualTime();

    private String copiedId;
    private SampleConsumerLog copy;
    private ConsumerSurvey survey;

    SimulatedOperator(Timeline time, SimulatedLog log, EntryAccounts accounts) {
        this.time = time;
        this.log = log;
        this.accounts = accounts;
    }

    private ConsumerLog primary() {
        if (!log.id.equals(copiedId)) {
            copiedId = log.id;
            copy = new SampleConsumerLog();
            survey = new ConsumerSurvey(copy.log, ConsumerSurvey.Keeper.NONE, clock);
        }
        for (FeedEvent.Entry entry : log.entries.subList((int) copy.stored.end(), log.end())) {
            copy.append(entry.stream(), entry.message(), entry.timestamp());
        }
        copy.stored.trim(log.start);
        return copy.log;
    }

    /** The request of an instance. */
    void report(Map<Long, String> errors) {
        primary();
        survey.errors().report(NAME, errors);
    }

    Optional<ConsumerSurvey.Details> show() {
        primary();
        return survey.show(NAME, 0, Integer.MAX_VALUE / 2);
    }

    List<ConsumerState.Failing> failing() {
        return show().stream()
                .flatMap(details -> details.state().failing().stream())
                .toList();
    }

    /** The offsets of the failed entries. */
    List<Long> failed() {
        return show().stream()
                .flatMap(details -> details.failed().stream())
                .map(FailedEntry::offset)
                .toList();
    }

    void setAside(long offset) {
        request(changes -> changes.setAside(offset, streams -> {}, survey.errors(), 1 << 20), change -> {
            accounts.setAside.add(offset);
            check(
                    ConsumerInvariants.ALONE,
                    change.after().generation() == change.before().orElseThrow().generation(),
                    change::toString);
        });
    }

    /** @param offsets none for all */
    void retry(Long... offsets) {
        request(changes -> changes.retry(Set.of(offsets)), change -> {});
    }

    void dismiss(long offset) {
        request(changes -> changes.dismiss(Set.of(offset)), change -> accounts.skipped.add(offset));
    }

    /** Dismisses what a list has shown, as the console does. */
    void dismiss() {
        long end = log.end();
        List<Long> shown = failed();
        request(changes -> changes.dismissAll(end), change -> {
            accounts.skipped.addAll(shown);
            accounts.skipped.addAll(
                    accounts.openFailed(end)); // an older instance may have opened records again meanwhile
        });
    }

    void rewind(long offset) {
        request(changes -> changes.rewind(end -> offset, Optional.of(BILLING.streams())), change -> {
            List<Long> passed = log.position()
                    .filter(old -> !old.isDeleted())
                    .map(old -> LongStream.range(Math.max(old.next(), log.start), offset)
                            .filter(one ->
                                    log.isOrder(one) && !old.setbacks().aside().contains(one))
                            .boxed()
                            .toList())
                    .orElse(List.of());
            long said =
                    new PositionChanges(primary(), NAME, clock).passedBy(change).count();
            check(
                    ConsumerInvariants.ACCOUNTED,
                    said == passed.size(),
                    () -> "a rewind passes " + passed + ", and says " + said);
            accounts.skipped.addAll(passed);
            if (change.before().isEmpty()) { // the operator sets a position where none is known
                LongStream.range(0, offset).forEach(accounts.skipped::add);
            }
        });
    }

    void delete() {
        request(PositionChanges::delete, change -> {});
    }

    /** @param beforeAppend runs once the condition holds */
    private void request(Function<PositionChanges, Change> decision, Consumer<Change> beforeAppend) {
        PositionChanges changes = new PositionChanges(primary(), NAME, clock);
        String logId = log.id;
        refusal = null;
        Optional<Change> first = decide(changes, decision);
        Runnable append = () -> first.filter(any -> logId.equals(log.id))
                .flatMap(change -> log.lastPosition()
                                        .filter(last -> last.offset() >= change.expected())
                                        .isPresent()
                                || log.start > copy.stored.start()
                        ? decide(changes, decision)
                        : Optional.of(change))
                .filter(change -> change.position().isPresent())
                .ifPresent(change -> {
                    beforeAppend.accept(change);
                    change.record().ifPresent(record -> log.append(BILLING.failedStream(), record));
                    log.append(BILLING.positionStream(), change.message());
                    accounts.check();
                });
        if (delayMs == 0) {
            append.run();
        } else {
            time.after(delayMs, append);
        }
    }

    private Optional<Change> decide(PositionChanges changes, Function<PositionChanges, Change> decision) {
        primary();
        try {
            return Optional.of(decision.apply(changes));
        } catch (RequestRefusedException e) {
            refusal = e.getMessage();
            return Optional.empty();
        }
    }
}
