package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.NoAnswer;
import io.replicatedlog.client.internal.http.ProblemDocument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One call of {@link LogClient#decide}. Not thread-safe: the end of each request starts the next one. */
final class Decision {

    private static final int PAGE_ENTRIES = 10_000;

    private final LogWriter writer;
    private final LogReader reader;
    private final boolean acceptsErased;
    private final Function<Map<String, List<FeedEvent.Entry>>, AtomicAppend> decision;
    private final BooleanSupplier isLate;
    private final Map<String, List<FeedEvent.Entry>> entries = new LinkedHashMap<>();

    /** The offset at which each stream continues. From 0, a node refuses a trimmed stream. */
    private final Map<String, Long> next = new HashMap<>();

    private final CompletableFuture<Optional<Appended>> result = new CompletableFuture<>();
    private String logId = "";
    private Position last = Position.START;

    /** All streams are read up to this offset, so the function never sees half of an atomic append; -1 before a round's first page. */
    private long end = -1;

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
        this.acceptsErased = options.acceptsErased();
        this.decision = decision;
        this.isLate = reader.timeOut();
        for (String stream : streams) {
            entries.put(Selection.requireName(stream), new ArrayList<>());
            next.put(stream, options.starts().getOrDefault(stream, 0L));
        }
    }

    CompletionStage<Optional<Appended>> start() {
        proceed();
        return reader.stage(result);
    }

    private void proceed() {
        entries.keySet().stream()
                .filter(stream -> end < 0 || next.get(stream) < end)
                .findFirst()
                .ifPresentOrElse(this::read, this::decide);
    }

    private void read(String stream) {
        new Feed(reader, Selection.of(stream))
                .read(new Bookmark(logId, next.get(stream)).withLastEntry(last), PAGE_ENTRIES, Level.LINEARIZABLE)
                .thenAccept(page -> {
                    add(stream, page);
                    proceed();
                })
                .exceptionally(this::fail);
    }

    private void add(String stream, FeedPage page) {
        if (page.erased() && !acceptsErased) {
            String why = stream + " has erased entries, so its state is unknown; acceptErased decides without them";
            throw new RefusedException(new ProblemDocument(0, "erased", why, true, -1, -1, stream));
        }
        end = end < 0 ? page.committed() : end;
        logId = page.next().logId();
        last = page.next().lastEntry();
        FeedPage known = page.before(end);
        entries.get(stream).addAll(known.entries());
        next.merge(stream, known.next().offset(), Math::max);
    }

    private void decide() {
        Map<String, List<FeedEvent.Entry>> copies = new LinkedHashMap<>();
        entries.forEach((stream, all) -> copies.put(stream, List.copyOf(all)));
        AtomicAppend append = decision.apply(copies);
        if (append.messageCount() == 0) {
            result.complete(Optional.empty());
            return;
        }
        for (String stream : entries.keySet()) {
            append = append.expect(stream, new Bookmark(logId, end).withLastEntry(last));
        }
        writer.append(append, new AppendOptions())
                .thenAccept(appended -> result.complete(Optional.of(appended)))
                .exceptionally(this::repeatAfterConflict);
    }

    private Void repeatAfterConflict(Throwable failure) {
        boolean isConflict = NoAnswer.unwrap(failure) instanceof RefusedException refused
                && "end-moved".equals(refused.type())
                && refused.stream().filter(entries::containsKey).isPresent();
        if (!isConflict || isLate.getAsBoolean()) {
            return fail(failure);
        }
        end = -1;
        proceed();
        return null;
    }

    private Void fail(Throwable failure) {
        result.completeExceptionally(NoAnswer.unwrap(failure));
        return null;
    }
}
