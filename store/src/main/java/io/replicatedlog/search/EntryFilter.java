package io.replicatedlog.search;

import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.StreamName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Selects entries by a value in their JSON, by a text, or by their writer. All conditions must hold. An erased entry has neither a
 * message nor a writer, so no condition holds for it. Immutable.
 */
public final class EntryFilter {

    public static final EntryFilter NONE = of(List.of(), List.of(), Optional.empty(), false);

    /** The limit of values, and of texts. */
    public static final int MAX_CONDITIONS = 16;

    private final List<String> paths;

    /** The value for each path. */
    private final List<SearchedValue> values;

    private final List<SearchedText> texts;
    private final Optional<String> writer;
    private final boolean hidesPositions;

    private EntryFilter(
            List<String> paths,
            List<SearchedValue> values,
            List<SearchedText> texts,
            Optional<String> writer,
            boolean hidesPositions) {
        this.paths = paths;
        this.values = values;
        this.texts = texts;
        this.writer = writer;
        this.hidesPositions = hidesPositions;
    }

    /**
     * @param where conditions such as {@code customer.id=17}
     * @param ignoresCase applies to values and texts
     * @throws IllegalArgumentException for a malformed condition. The message has an example, and never repeats the condition
     */
    public static EntryFilter of(List<String> where, List<String> contains, Optional<String> by, boolean ignoresCase) {
        require(
                Math.max(where.size(), contains.size()) <= MAX_CONDITIONS,
                "A filter can have \"where\" and \"contains\" up to " + MAX_CONDITIONS + " times each");
        require(!contains.contains(""), "\"contains\" needs a text, such as ada@example.org");
        require(!by.equals(Optional.of("")), "\"by\" needs the name in a writer's token, such as payments");
        List<String> paths = new ArrayList<>();
        List<SearchedValue> values = new ArrayList<>();
        for (String condition : where) {
            int sign = condition.indexOf('=');
            require(
                    sign >= 0 && JsonValues.isPath(condition.substring(0, sign)),
                    "\"where\" must be a path, an equals sign and a value, such as type=refunded or customer.id=17;"
                            + " there is no other comparison, and a path into an array has no brackets");
            paths.add(Accents.composed(condition.substring(0, sign)));
            values.add(new SearchedValue(condition.substring(sign + 1), ignoresCase));
        }
        List<SearchedText> texts = contains.stream()
                .map(text -> new SearchedText(text, ignoresCase))
                .toList();
        require(
                !(where.toString() + contains + by).contains("\uFFFD"),
                "The filter is not in UTF-8; in a URL, write \u00e9 as %C3%A9");
        return new EntryFilter(paths, values, texts, by, false);
    }

    private static void require(boolean condition, String cause) {
        if (!condition) {
            throw new IllegalArgumentException(cause);
        }
    }

    /** This filter, which also leaves out the entries in which consumers store their positions. */
    public EntryFilter withoutPositions() {
        return new EntryFilter(paths, values, texts, writer, true);
    }

    /** Returns whether there is a condition on messages or writers. */
    public boolean isSearch() {
        return readsMessages() || writer.isPresent();
    }

    private boolean readsMessages() {
        return !texts.isEmpty() || !values.isEmpty();
    }

    /** Returns whether every entry matches. */
    public boolean isEmpty() {
        return !isSearch() && !hidesPositions;
    }

    /** What a block needs to have a match. A text to contain rules no block out. */
    public TermQuery terms() {
        return writer.map(Terms::ofWriter).orElse(TermQuery.ANY).and(Terms.ofValues(paths, values));
    }

    /** Tests the entry at an offset, which must be in the records. */
    public boolean matches(Records records, long offset) {
        return (!readsMessages() || matches(records.messageAt(offset)))
                && (writer.isEmpty() || writer.get().equals(records.writerAt(offset)))
                && !(hidesPositions && isPosition(records.streamAt(offset)));
    }

    private static boolean isPosition(String stream) {
        return stream != null && stream.startsWith(StreamName.POSITIONS);
    }

    private boolean matches(String message) {
        for (SearchedText text : texts) {
            if (!text.isIn(message)) {
                return false;
            }
        }
        for (SearchedValue value : values) {
            if (!value.mayBeIn(message)) {
                return false;
            }
        }
        return paths.isEmpty() || hasValues(message);
    }

    private boolean hasValues(String message) {
        BitSet held = new BitSet();
        boolean isJson = JsonValues.find(paths, message, value -> {
            if (value.member().isEmpty() && values.get(value.wanted()).matches(value)) {
                held.set(value.wanted());
            }
        });
        return isJson && held.cardinality() == paths.size();
    }
}
