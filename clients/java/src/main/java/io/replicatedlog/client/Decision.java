package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.ProblemDocument;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One call of {@link LogClient#decide} or {@link Events#decide}. Not thread-safe: the end of each request starts the next one. */
final class Decision {

    private static final int PAGE_ENTRIES = 10_000;

    /** The longest pause grows by this time with each conflict, up to its limit. {@code clients/scenarios.txt} has that rule. */
    private static final long PAUSE_STEP_MS = 5;

    private static final long MAX_PAUSE_MS = 200;

    private final LogWriter writer;
    private final LogReader reader;
    private final boolean acceptsErased;
    private final Function<Map<String, List<FeedEvent.Entry>>, AtomicAppend> decision;
    private final BooleanSupplier isLate;
    private final Map<String, List<FeedEvent.Entry>> entries = new LinkedHashMap<>();

    /** The offset at which each stream continues. From 0, a node refuses a trimmed stream. */
    private final Map<String, Long> next = new HashMap<>();

    private final CompletableFuture<Optional<Appended>> result = new CompletableFuture<>();

    /** Completes when the next decision on these streams may begin. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private DecisionQueue queue;
    private String logId = "";
    private Position last = Position.START;

    /** All streams are read up to this offset, so the function never sees half of an atomic append; -1 before a round's first page. */
    private long end = -1;

    private int conflicts;

    /** The application's stage, which the application may cancel or let time out. */
    private CompletableFuture<?> given;

    Decision(
            LogWriter writer,
            LogReader reader,
            List<String> streams,
            DecideOptions options,
            Function<Map<String, List<FeedEvent.Entry>>, AtomicAppend> decision) {
        if (streams.isEmpty() || !streams.containsAll(options.starts().keySet())) {
            throw new IllegalArgumentException("Expected at least one stream, and a start only for some of these");
        }
        this.writer = writer;
        this.reader = reader;
        this.queue = reader.decisions();
        this.acceptsErased = options.acceptsErased();
        this.decision = decision;
        this.isLate = reader.timeOut();
        for (String stream : streams) {
            entries.put(NameOrPrefix.requireName(stream), new ArrayList<>());
            next.put(stream, options.starts().getOrDefault(stream, 0L));
        }
    }

    /** Decides on the calling thread. */
    Optional<Appended> run(Deadline deadline) {
        queue = reader.blockingDecisions();
        try {
            deadline.read(this::turn);
            return decideUntilStored(deadline);
        } finally {
            ended.complete(null);
        }
    }

    /** As {@link #run}, for a function that returns no message, and so can meet no conflict. */
    void readOnly(Deadline deadline) {
        deadline.read(writer::turn);
        decideUntilStored(deadline);
    }

    private CompletableFuture<Void> turn() {
        return CompletableFuture.allOf(writer.turn(), reader.turnToDecide(queue, entries.keySet(), ended));
    }

    private Optional<Appended> decideUntilStored(Deadline deadline) {
        while (true) {
            for (Optional<String> unread = unread(); unread.isPresent(); unread = unread()) {
                String stream = unread.get();
                add(stream, deadline.read(() -> read(stream)));
            }
            Optional<AtomicAppend> append = decide();
            try {
                return append.map(decided -> deadline.change(() -> writer.append(decided, new AppendOptions())));
            } catch (RefusedException e) {
                if (!mustRepeat(e)) {
                    throw e;
                }
                deadline.read(this::pause);
            }
        }
    }

    /** Decides on the client's executor. */
    CompletionStage<Optional<Appended>> start() {
        CompletionStage<Optional<Appended>> stage = reader.stage(result);
        given = stage.toCompletableFuture();
        result.whenComplete((_, _) -> ended.complete(null));
        turn().thenRun(this::proceed).exceptionally(this::fail);
        return stage;
    }

    private void proceed() {
        if (given.isDone()) {
            result.cancel(false);
        } else {
            unread().ifPresentOrElse(
                            stream -> read(stream)
                                    .thenAccept(page -> {
                                        add(stream, page);
                                        proceed();
                                    })
                                    .exceptionally(this::fail),
                            () -> decide().filter(any -> !given.isDone())
                                    .ifPresentOrElse(this::append, () -> result.complete(Optional.empty())));
        }
    }

    private void append(AtomicAppend append) {
        writer.append(append, new AppendOptions()).whenComplete((appended, failure) -> {
            if (failure == null) {
                result.complete(Optional.of(appended));
            } else if (mustRepeat(failure)) {
                pause().thenRun(this::proceed).exceptionally(this::fail);
            } else {
                fail(failure);
            }
        });
    }

    private Optional<String> unread() {
        return entries.keySet().stream()
                .filter(stream -> end < 0 || next.get(stream) < end)
                .findFirst();
    }

    private CompletionStage<FeedPage> read(String stream) {
        return new Feed(reader, Selection.of(stream))
                .read(new Bookmark(logId, next.get(stream)).withLastEntry(last), PAGE_ENTRIES, Level.LINEARIZABLE);
    }

    private void add(String stream, FeedPage page) {
        if (page.erased() && !acceptsErased) {
            String why = stream + " has erased entries, so its state is unknown; acceptErased decides without them";
            throw new RefusedException(new ProblemDocument(0, "erased", why, true, -1, -1, stream));
        }
        if (next.get(stream) > page.committed()) {
            throw new LogReplacedException(
                    "The decision on " + stream + " starts at offset " + next.get(stream) + ", but the log ends at "
                            + page.committed() + ": it has lost those entries; read the stream again",
                    page.committed(),
                    next.get(stream));
        }
        end = end < 0 ? page.committed() : end;
        logId = page.next().logId();
        last = page.next().lastEntry();
        FeedPage known = page.before(end);
        entries.get(stream).addAll(known.entries());
        next.merge(stream, known.next().offset(), Math::max);
    }

    /** @return empty if the function has no message */
    private Optional<AtomicAppend> decide() {
        Map<String, List<FeedEvent.Entry>> copies = new LinkedHashMap<>();
        entries.forEach((stream, all) -> copies.put(stream, List.copyOf(all)));
        AtomicAppend append = queue.call(() -> decision.apply(copies), ended);
        if (append.messageCount() == 0) {
            return Optional.empty();
        }
        for (String stream : entries.keySet()) {
            append = append.expect(stream, new Bookmark(logId, end).withLastEntry(last));
        }
        return Optional.of(append);
    }

    private boolean mustRepeat(Throwable failure) {
        boolean isConflict = NoAnswer.unwrap(failure) instanceof RefusedException refused
                && "end-moved".equals(refused.type())
                && refused.stream().filter(entries::containsKey).isPresent();
        return isConflict && !isLate.getAsBoolean();
    }

    /** Begins the next round. Chance keeps rivals from meeting again. */
    private CompletionStage<Void> pause() {
        end = -1;
        conflicts++;
        return reader.pause(
                ThreadLocalRandom.current().nextLong(1 + Math.min(MAX_PAUSE_MS, PAUSE_STEP_MS * conflicts)));
    }

    private Void fail(Throwable failure) {
        result.completeExceptionally(NoAnswer.unwrap(failure));
        return null;
    }
}
