package io.replicatedlog.api.admin;

import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ConsumerInputs;
import io.replicatedlog.consumers.ChangeAppends;
import io.replicatedlog.consumers.ConsumerName;
import io.replicatedlog.consumers.ConsumerState;
import io.replicatedlog.consumers.ConsumerSurvey;
import io.replicatedlog.consumers.FailedEntry;
import io.replicatedlog.consumers.PositionChanges;
import io.replicatedlog.consumers.PositionChanges.Change;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.metrics.ConsumerWatch;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.JsonObjectBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Answers the requests of {@link ConsumersResource} at the primary, once a majority has confirmed its epoch. Thread-safe. */
@ApplicationScoped
class ConsumerRequests {

    @Inject
    private ConsumerWatch watch;

    @Inject
    private Confirmations confirmations;

    @Inject
    private AppendIntake intake;

    @Inject
    private NodeConfig config;

    /** A search may wait for another one, so it runs on the threads of readers. */
    @Inject
    private NodeThreads threads;

    CompletionStage<JsonObjectBuilder> list(String after, int most, Rights rights) {
        return confirmed(() -> {
            ConsumerSurvey.Page page = survey().list(after, most, name -> rights.reads(name.positions()));
            List<ConsumerState> all = page.consumers();
            JsonObjectBuilder json = ConsumerDocuments.object()
                    .add(
                            "consumers",
                            ConsumerDocuments.array(all, one -> ConsumerDocuments.of(one.shownTo(reads(rights)))));
            return page.hasMore() ? json.add("next", all.getLast().name().text()) : json;
        });
    }

    CompletionStage<JsonObjectBuilder> show(ConsumerName name, long from, int most, Rights rights) {
        return confirmed(() -> {
            boolean mayList = rights.reads(name.failed());
            ConsumerSurvey.Details details = survey().show(name, from, mayList ? most + 1 : 0)
                    .orElseThrow(() -> PositionChanges.noSuchConsumer(name));
            JsonObjectBuilder json = ConsumerDocuments.of(details.state().shownTo(reads(rights)));
            List<FailedEntry> failed = details.failed();
            if (mayList) {
                json.add(
                        "failedEntries",
                        ConsumerDocuments.array(
                                failed.subList(0, Math.min(most, failed.size())),
                                entry -> ConsumerDocuments.of(
                                        entry, details.state().position())));
            }
            if (failed.size() > most) {
                json.add("next", failed.get(most).record());
            }
            return json.add("end", details.end());
        });
    }

    /** Needs no confirmation: the answer states nothing about the log. */
    CompletionStage<JsonObjectBuilder> report(ConsumerName name, Map<Long, String> errors) {
        return CompletableFuture.supplyAsync(
                () -> {
                    survey().errors().report(name, errors);
                    return ConsumerDocuments.object().add("entries", errors.size());
                },
                threads::writeToReader);
    }

    CompletionStage<JsonObjectBuilder> setAside(ConsumerName name, long offset, Permit permit) {
        return change(
                        name,
                        permit,
                        changes(name),
                        changes -> changes.setAside(
                                offset,
                                streams -> ConsumerInputs.requireRead(permit, streams),
                                survey().errors(),
                                config.bounds().maxMessageBytes()))
                .thenApply(change -> ConsumerDocuments.ofSetAside(change, offset));
    }

    CompletionStage<JsonObjectBuilder> retry(ConsumerName name, ConsumerBodies.Chosen chosen, Permit permit) {
        return change(name, permit, changes(name), changes -> changes.retry(chosen.offsets()))
                .thenApply(ConsumerDocuments::ofEntries);
    }

    CompletionStage<JsonObjectBuilder> dismiss(ConsumerName name, ConsumerBodies.Chosen chosen, Permit permit) {
        return change(
                        name,
                        permit,
                        changes(name),
                        changes -> chosen.offsets().isEmpty()
                                ? changes.dismissAll(chosen.before())
                                : changes.dismiss(chosen.offsets()))
                .thenApply(ConsumerDocuments::ofEntries);
    }

    CompletionStage<JsonObjectBuilder> rewind(ConsumerName name, ConsumerBodies.Target target, Permit permit) {
        PositionChanges changes = changes(name);
        Function<PositionChanges, Change> decision = same -> target.restore()
                .map(same::restore)
                .orElseGet(() -> same.rewind(end -> offsetOf(same, target, end), target.streams()));
        CompletionStage<Change> done =
                target.isDryRun() ? confirmed(() -> decision.apply(changes)) : change(name, permit, changes, decision);
        return done.thenApplyAsync(
                change -> {
                    JsonObjectBuilder json = ConsumerDocuments.ofMove(change);
                    boolean isHidden = change.before()
                            .filter(before -> !reads(permit.rights()).test(before.streams()))
                            .isPresent();
                    return isHidden ? json : json.add("passed", ConsumerDocuments.of(changes.passedBy(change)));
                },
                threads::writeToReader);
    }

    private static long offsetOf(PositionChanges changes, ConsumerBodies.Target target, long end) {
        return target.to()
                .map(to -> switch (to) {
                    case ConsumerBodies.START -> changes.start(target.isForced());
                    case ConsumerBodies.END -> end;
                    default -> Long.parseLong(to);
                })
                .orElseGet(() -> changes.since(target.sinceMs(), end, target.isForced()));
    }

    CompletionStage<JsonObjectBuilder> delete(ConsumerName name, Permit permit) {
        return change(name, permit, changes(name), PositionChanges::delete).thenApply(ConsumerDocuments::ofMove);
    }

    private PositionChanges changes(ConsumerName name) {
        return new PositionChanges(watch.log(), name, Clock.SYSTEM);
    }

    private CompletionStage<Change> change(
            ConsumerName name, Permit permit, PositionChanges changes, Function<PositionChanges, Change> decision) {
        Optional<Epoch> epoch = intake.primary().currentEpoch();
        return confirmed(() -> new ChangeAppends(intake, watch.log().streams(), threads, threads::writeToReader)
                        .append(
                                name,
                                permit.caller().name(),
                                epoch.orElseThrow(ConsumerRequests::notEstablished)
                                        .logId(),
                                () -> decision.apply(changes)))
                .thenCompose(Function.identity());
    }

    private <T> CompletionStage<T> confirmed(Supplier<T> work) {
        return confirmations.ofEpoch().thenApplyAsync(sure -> work.get(), threads::writeToReader);
    }

    private ConsumerSurvey survey() {
        return watch.present().orElseThrow(ConsumerRequests::notEstablished);
    }

    private static RequestRefusedException notEstablished() {
        return new RequestRefusedException(Reason.READ_ONLY, "The primary is recovering; try again in a moment");
    }

    private static Predicate<String> reads(Rights rights) {
        return streams -> rights.readsAll(StreamPattern.of(streams));
    }
}
