package io.replicatedlog.cli.audit;

import jakarta.json.Json;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import java.io.StringReader;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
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

    /** @param runs the result of {@link Evidence#checkAll} */
    public SealedErasures(Evidence evidence, Runs runs) {
        tree = evidence.tree();
        for (Runs.Run run : runs.current()) {
            for (long leaf : runs.erasures().subSet(run.index(), run.index() + run.count())) {
                Leaf erasure = Leaf.parse(tree.leaf(leaf));
                unlisted.put(erasure.offset(), leaf);
                index.add(erasure);
            }
        }
    }

    /** The offset of an erasure that selects the entry. */
    OptionalLong find(Leaf entry) {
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
