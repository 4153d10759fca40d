package io.replicatedlog.cli.audit;

import io.replicatedlog.syntax.Erasure;
import jakarta.json.Json;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import java.io.StringReader;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The erasures of some evidence, without superseded ones. Their selections come from the signed leaves, so a node can neither
 * widen nor hide one. Each erasure is listed once. Not thread-safe.
 */
public final class SealedErasures {

    private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());

    private final TiledTree tree;

    /** The indexes of the leaves that are not listed yet, by their offsets. */
    private final NavigableMap<Long, Long> unlisted = new TreeMap<>();

    private final ErasureIndex index = new ErasureIndex();

    private final List<Runs.Run> current;
    private final Demands demands;

    /** The offset of the last erasure; -1 for none. */
    private long last = -1;

    /** @param runs the result of {@link Evidence#checkAll} */
    public SealedErasures(Evidence evidence, Runs runs, Demands demands) {
        this.tree = evidence.tree();
        this.current = runs.current(tree);
        this.demands = demands;
        for (Runs.Run run : current) {
            for (long leaf : runs.erasures().subSet(run.index(), run.index() + run.count())) {
                Leaf erasure = Leaf.parse(tree.leaf(leaf));
                last = erasure.offset();
                if (isOfChosen(erasure)) {
                    unlisted.put(erasure.offset(), leaf);
                    index.add(erasure);
                }
            }
        }
    }

    private boolean isOfChosen(Leaf erasure) {
        ChosenStreams streams = demands.streams();
        Optional<Erasure> ofEntry = erasure.selection().filter(Erasure::isOfOneEntry);
        if (streams.includes(erasure.stream()) || ofEntry.isEmpty()) {
            return streams.has(erasure);
        }
        return current.stream()
                .flatMapToLong(run -> run.find(ofEntry.get().before() - 1, tree).stream())
                .anyMatch(leaf -> streams.includes(Leaf.parse(tree.leaf(leaf)).stream()));
    }

    /**
     * Reports each erasure that has taken entries younger than the auditor demands. Needs no copy of the log, so it also finds an erasure
     * of entries that only an archive had.
     *
     * @return false if there is none
     */
    public boolean reportEarly(Consumer<String> report) {
        if (index.isEmpty()) {
            return false;
        }
        Map<ErasureIndex.Found, Long> early = new TreeMap<>(Comparator.comparingLong(ErasureIndex.Found::offset));
        for (Runs.Run run : current) {
            for (long leaf = run.index(); leaf < run.index() + run.count(); leaf++) {
                Leaf entry = Leaf.parse(tree.leaf(leaf));
                index.find(entry)
                        .filter(erasure -> !entry.isErasure() && demands.isEarly(entry, erasure))
                        .ifPresent(erasure -> early.merge(erasure, 1L, Long::sum));
            }
        }
        early.forEach((erasure, count) -> report.accept(Words.erasedEarly(count, erasure)));
        return !early.isEmpty();
    }

    boolean hasOneAfter(long offset) {
        return last > offset;
    }

    /** The first erasure that selects the entry. */
    Optional<ErasureIndex.Found> find(Leaf entry) {
        return index.find(entry);
    }

    /** Lists an erasure whose message matches its leaf, unless another copy has done that. */
    void list(Leaf erasure, String message, Consumer<String> report) {
        if (unlisted.remove(erasure.offset()) != null) {
            report.accept(describe(erasure) + "; " + reason(message));
        }
    }

    /** Lists the erasures that no copy has shown as they were sealed, such as trimmed ones. */
    public void listRest(Consumer<String> report) {
        unlisted.values()
                .forEach(leaf ->
                        report.accept(describe(Leaf.parse(tree.leaf(leaf))) + "; no compared copy has its reason"));
        unlisted.clear();
    }

    private static String describe(Leaf erasure) {
        return "erasure " + erasure.offset() + " of " + Words.selection(erasure) + ", at "
                + Instant.ofEpochMilli(erasure.timestamp())
                + (erasure.writer().isEmpty() ? ", without a writer" : ", by " + erasure.writer());
    }

    private static String reason(String message) {
        try (JsonReader reader = READERS.createReader(new StringReader(message))) {
            String reason = reader.readObject().getString("reason", "");
            return reason.isEmpty() ? "no reason" : "reason: " + reason;
        } catch (RuntimeException e) { // the parser has several kinds, also for its limits
            return "its message is not JSON";
        }
    }
}
