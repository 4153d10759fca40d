package io.replicatedlog.search;

import io.replicatedlog.log.Entry;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An entry as the cells of a table for people: offset, time, stream and writer, and then the chosen fields, or else the message.
 *
 * @param fields paths in a JSON message, such as {@code customer.id}; or {@code *} for the whole message
 */
public record EntryColumns(List<String> fields, ZoneId zone) {

    public static final int MAX_FIELDS = 100;

    /** Stands for the message of an erased entry. */
    public static final String ERASED = "(erased)";

    private static final String WHOLE = "*";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

    /** @throws IllegalArgumentException for too many fields, or for an empty one */
    public EntryColumns {
        if (fields.size() > MAX_FIELDS || fields.contains("")) {
            throw new IllegalArgumentException("A field must be a path such as amount or customer.id, and there can be "
                    + MAX_FIELDS + " of them");
        }
        fields = fields.isEmpty()
                ? List.of(WHOLE)
                : fields.stream().map(Accents::composed).toList();
    }

    public List<Cell> headings() {
        return Stream.concat(
                        Stream.of("offset", "time (" + zone.getId() + ")", "stream", "writer"),
                        fields.stream().map(field -> WHOLE.equals(field) ? "message" : field))
                .map(Cell::of)
                .toList();
    }

    public List<Cell> cells(Entry entry) {
        Stream<Cell> head = Stream.of(
                        Long.toString(entry.offset()),
                        TIME.format(Instant.ofEpochMilli(entry.timestamp()).atZone(zone)),
                        entry.stream(),
                        entry.writer())
                .map(Cell::of);
        List<Cell> values = entry.kind() == Entry.Kind.ERASED
                ? Collections.nCopies(fields.size(), Cell.of(ERASED))
                : values(fields, entry.message());
        return Stream.concat(head, values.stream()).toList();
    }

    /** Returns those of some {@link #fields} whose cells are empty for a message. */
    public static List<String> emptyFields(List<String> fields, String message) {
        List<Cell> cells = values(fields, message);
        return IntStream.range(0, fields.size())
                .filter(i -> cells.get(i).text().isEmpty())
                .mapToObj(fields::get)
                .toList();
    }

    private static List<Cell> values(List<String> fields, String message) {
        List<Values> found = Stream.generate(Values::new).limit(fields.size()).toList();
        boolean isJson = !fields.stream().allMatch(WHOLE::equals)
                && JsonValues.find(
                        fields, message, value -> found.get(value.wanted()).add(value));
        return IntStream.range(0, fields.size())
                .mapToObj(i -> WHOLE.equals(fields.get(i))
                        ? Cell.of(message)
                        : isJson ? found.get(i).cell() : Cell.of(""))
                .toList();
    }

    /** A field that is an array or an object has all its values in one cell, as far as a cell can show them. */
    private static final class Values {
        private final StringBuilder text = new StringBuilder();
        private JsonValues.Value only;
        private long length;
        private boolean isFirst = true;

        private void add(JsonValues.Value value) {
            only = isFirst && value.member().isEmpty() ? value : null;
            append(isFirst ? "" : " | ");
            append(value.member().isEmpty() ? "" : value.member() + ": ");
            append(value.text());
            isFirst = false;
        }

        private void append(String part) {
            text.append(part, 0, Math.min(part.length(), Csv.MAX_CELL_CHARS + 1 - text.length()));
            length += part.length();
        }

        private Cell cell() {
            return only == null
                    ? new Cell(text.toString(), false, length)
                    : new Cell(only.text(), !only.isString(), length);
        }
    }
}
