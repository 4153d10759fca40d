package io.replicatedlog.api.append;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.append.AppendResult.AppendAnswer;
import io.replicatedlog.api.append.Submission.Item;
import io.replicatedlog.api.append.Submission.Sender;
import io.replicatedlog.consumers.ConsumerLog;
import io.replicatedlog.consumers.MirrorNames;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.http.WaitingClients;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.primary.Admission;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.StreamMovedException;
import io.replicatedlog.primary.UnconfirmedRefusalException;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.reading.Place;
import io.replicatedlog.reading.WrongLogException;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.wiring.ReplicationBean;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** The one way of all appends, from every route, at the primary and at a secondary. Thread-safe. */
@ApplicationScoped
public class Appends {

    @Inject
    private NodeConfig config;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private SecondaryAppends secondary;

    @Inject
    private AppendMeters meters;

    @Inject
    private WaitingClients clients;

    @Inject
    private ReadOnlyMode readOnlyMode;

    @Inject
    private NodeThreads threads;

    @Inject
    private Shutdown shutdown;

    @Inject
    private ReplicationBean replication;

    @Inject
    private ClientHeap heap;

    private Admission admission;
    private HeldAppends held;
    private MirrorNames mirrors;

    @PostConstruct
    void open() {
        admission = node.admission(heap.budget());
        mirrors = new MirrorNames(new ConsumerLog(node.shown(), node.streams()));
        HeldAppends.Node self = new HeldAppends.Node() {
            @Override
            public CompletionStage<AppendResult> attempt(Submission submission) {
                return storeOrForward(submission);
            }

            @Override
            public boolean knowsPrimary() {
                return node.leadership().primary().isPresent();
            }

            @Override
            public boolean expectsPrimary() {
                return node.leadership().expectsPrimary();
            }
        };
        held = new HeldAppends(
                self,
                config.bounds().maxForwarded(),
                heap.budget(),
                threads.answers(),
                node.intake().clock(),
                shutdown);
        replication.whenPrimaryChanges(held::primaryChanged);
    }

    /** Reads a request's body, and decodes it. */
    interface Decoding {
        CompletionStage<Submission> start() throws IOException;
    }

    /** Submits what a route decodes, and answers the client. */
    CompletionStage<Response> answer(Sender sender, long announcedBytes, Decoding decoding) throws IOException {
        CompletionStage<Submission> decoded;
        try {
            if (!admission.hasRoomFor(announcedBytes)) {
                throw new BadRequestProblem(
                        ProblemType.TOO_MANY_WAITING,
                        "The nodes cannot store appends as fast as they arrive; try again in a moment");
            }
            decoded = decoding.start();
        } catch (BadRequestProblem e) {
            decoded = CompletableFuture.failedFuture(e);
        }
        return decoded.thenCompose(this::submit).handle((result, failure) -> {
            if (failure == null) {
                return result.response();
            }
            Response rejection = ProblemMapper.answer(failure);
            return sender.isForwarded() ? rejection : meters.answered(rejection);
        });
    }

    /**
     * Stores the appends if this node is the primary, and forwards them otherwise. If a fail-over spoils that attempt, the
     * node that the client has called tries again, unless that could store an append twice. That node also counts the appends.
     *
     * @return never completes exceptionally
     */
    public CompletionStage<AppendResult> submit(Submission submission) {
        long committedBefore = node.storage().committed().get();
        boolean wasPrimary = node.primaryLog().currentEpoch().isPresent();
        CompletionStage<AppendResult> attempt = storeOrForward(submission);
        if (submission.sender().isForwarded()) {
            return attempt;
        }
        int appends = submission.items().size();
        return held.repeatAfterFailOver(attempt, submission, committedBefore, wasPrimary)
                .thenApply(result -> {
                    meters.count(result, appends);
                    return result;
                });
    }

    private CompletionStage<AppendResult> storeOrForward(Submission submission) {
        Rights rights = submission.sender().permit().rights();
        return Failure.staged(() -> {
                    submission.sender().permit().requireUnrevoked(); // a body can take a minute
                    Optional<Members> members = node.primaryLog().members(); // empty unless this node is the primary
                    return members.isPresent()
                            ? store(submission, members.get().list().size())
                            : secondary.forward(submission);
                })
                .exceptionally(failure -> failed(failure, rights));
    }

    /**
     * The steps of an append at the primary. No stage refers to the submission, or a waiting request would keep its
     * messages in memory.
     *
     * @param nodes the number of members
     */
    private CompletionStage<AppendResult> store(Submission submission, int nodes) {
        // Check the rights, and the write concerns: only the primary surely knows the members.
        Sender sender = submission.sender();
        AtomicBoolean waitsForMajority = new AtomicBoolean(true);
        List<Item> items = submission.items().stream()
                .map(item -> item.checked(request -> {
                    request.requireAllowed(sender.permit());
                    request.requireFitForConsumers();
                    requireNoForgedRecord(request);
                    if (request.quorum(config, nodes).nodes() < Quorum.majority(nodes)) {
                        waitsForMajority.set(false);
                    }
                }))
                .toList();
        if (!submission.hasIndependentAppends() && items.get(0).isRefused()) {
            throw items.get(0).refusal();
        }

        // Wait for room behind the uncommitted entries.
        long startMs = node.intake().clock().nowMs();
        long bytes = items.stream().mapToLong(Item::entryBytes).sum();
        return admission.pass(
                submission, bytes, waitsForMajority.get(), () -> write(submission, items, nodes, startMs));
    }

    private Admission.Written<AppendResult> write(Submission submission, List<Item> items, int nodes, long startMs) {
        Sender sender = submission.sender();
        if (nodes > 1 && node.leadership().mayBeDeposed()) {
            throw new RequestRefusedException(
                    Reason.READ_ONLY,
                    "The primary comes back from a pause, and may have a successor; try again in a moment");
        }

        Identity own = node.storage().identity().load();
        Optional<Place> foreign = sender.place().filter(place -> !place.isIn(own));
        if (foreign.isPresent()) {
            return new Admission.Written<>(refuse(() -> node.witnesses().await(foreign.get())), false);
        }
        Optional<LastEntry> lost =
                sender.lastEntry().filter(last -> !node.witnesses().has(last));
        if (lost.isPresent()) {
            return new Admission.Written<>(refuse(() -> node.witnesses().await(lost.get())), false);
        }

        // Write the entries, on this thread. A failure concerns only its own append.
        AppendIntake.Appender appender = node.intake().begin(startMs);
        List<CompletableFuture<AppendResult>> results = new ArrayList<>(items.size());
        for (Item item : items) {
            results.add(Failure.staged(() -> write(continued(item, sender, own), sender, nodes, appender))
                    .exceptionally(failure -> failed(failure, sender.permit().rights()))
                    .toCompletableFuture());
        }

        // Send them to the secondaries and force the disk, on other threads.
        boolean isStored = !appender.accepted().isEmpty();
        appender.replicateAndForce();

        // Wait until enough nodes hold each append, or until the client disconnects.
        CompletableFuture<AppendResult> result =
                submission.hasIndependentAppends() ? listed(results, appender.epoch()) : results.get(0);
        clients.watch(
                sender.connection(),
                result,
                () -> appender.accepted().forEach(one -> node.pending().leave(one.outcome())));
        return new Admission.Written<>(result, isStored);
    }

    /** An append for the log of the sender's place is meant for the log that continues that place. */
    private static Item continued(Item item, Sender sender, Identity own) {
        if (item.isRefused() || sender.place().isEmpty()) {
            return item;
        }
        AppendCondition condition = item.request().condition();
        UUID placed = sender.place().get().logId();
        return condition.logId().orElse(placed).equals(placed)
                ? new Item(item.request().with(condition.in(own.currentEpoch().map(Epoch::logId))), null)
                : item;
    }

    /** The true primary continues the history of every client, unless the log has lost entries. */
    private CompletionStage<AppendResult> refuse(Supplier<CompletionStage<Void>> comparison) {
        return Failure.staged(comparison).handle((found, failure) -> {
            throw switch (Failure.unwrap(failure)) {
                case OtherLogException other -> other;
                case WrongLogException wrong -> wrong;
                case null, default -> unconfirmed();
            };
        });
    }

    /** The status 403 ends a consumer, which would retry any other refusal for ever. */
    private CompletionStage<AppendResult> refuseName(AppendRequest request) {
        return Failure.staged(node.witnesses()::awaitPresent)
                .handleAsync(
                        (present, failure) -> {
                            String why = mirrors.conflict(request.streams(), request.messages())
                                    .filter(any -> failure == null)
                                    .orElseThrow(Appends::unconfirmed);
                            return new AppendResult.Failed(Problem.of(ProblemType.FORBIDDEN, why));
                        },
                        threads::writeToReader);
    }

    private static RequestRefusedException unconfirmed() {
        return new RequestRefusedException(
                Reason.READ_ONLY, "This node cannot confirm that its log is current; try again in a moment");
    }

    /** Auditors rely on these streams. */
    private void requireNoForgedRecord(AppendRequest request) {
        List<String> streams = request.streams().names();
        if (streams.contains(StreamName.RULES)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "Only a change of the rules appends to " + StreamName.RULES
                            + "; leave those lines out of an import");
        }
        if (streams.contains(StreamName.TRIMS)
                && node.rules().committed().keep().isPresent()) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "With replicatedlog.keep or the rule keep, only a trim appends to " + StreamName.TRIMS);
        }
    }

    /** @return completes with the answer once enough nodes hold the append, or have confirmed its refusal */
    private CompletionStage<AppendResult> write(Item item, Sender sender, int nodes, AppendIntake.Appender appender) {
        if (item.isRefused()) {
            throw item.refusal();
        }
        AppendRequest request = item.request();
        if (mirrors.conflict(request.streams(), request.messages()).isPresent()) {
            return refuseName(request);
        }

        long startNs = System.nanoTime();
        Append.Accepted one;
        try {
            one = appender.append(request.toAppend(request.quorum(config, nodes), sender), request.timeoutMs());
        } catch (UnconfirmedRefusalException e) {
            return e.answer();
        }
        int count = request.messages().size();
        boolean isBulk = request.isBulk();
        return one.outcome().thenApply(outcome -> {
            meters.waited(outcome.w(), System.nanoTime() - startNs);
            return new AppendResult.Accepted(
                    AppendAnswer.of(outcome, one.timestamp(), count, isBulk),
                    one.epoch().logId().toString());
        });
    }

    private AppendResult failed(Throwable thrown, Rights rights) {
        Throwable failure = Failure.unwrap(thrown);
        if (failure instanceof RequestRefusedException refused
                && refused.reason() == Reason.READ_ONLY
                && !readOnlyMode.isLasting()) {
            return new AppendResult.Failed(
                    ProblemMapper.problem(refused).with(HeldAppends.CAUSE, HeldAppends.FAIL_OVER));
        }
        // A limited token learns where a stream ends only if it may read that stream.
        if (failure instanceof StreamMovedException moved
                && !rights.has(Rights.WRITER)
                && !rights.reads(moved.stream())) {
            return new AppendResult.Failed(
                    Problem.of(ProblemType.END_MOVED, "Stream " + moved.stream() + " has other entries than expected")
                            .with("stream", moved.stream()));
        }
        return AppendResult.failed(failure);
    }

    /** @param epoch of the appends; empty if none has reached the log */
    private CompletableFuture<AppendResult> listed(
            List<CompletableFuture<AppendResult>> results, Optional<Epoch> epoch) {
        String logId = epoch.map(Epoch::logId)
                .or(node.primaryLog()::logId)
                .orElseThrow()
                .toString();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> new AppendResult.Listed(
                        results.stream().map(CompletableFuture::join).toList(), logId));
    }
}
