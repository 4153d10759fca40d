package io.replicatedlog.search;

import io.replicatedlog.log.Entry;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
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

    /** @throws IllegalArgumentException for too many fields, or for one that is no path */
    public EntryColumns {
        if (fields.size() > MAX_FIELDS || !fields.stream().allMatch(JsonValues::isPath)) {
            throw new IllegalArgumentException(
                    "A field must be a path such as amount or customer.id, without brackets, and there can be "
                            + MAX_FIELDS + " of them");
        }
        fields = fields.isEmpty() ? List.of(WHOLE) : List.copyOf(fields);
    }

    public List<String> headings() {
        return Stream.concat(
                        Stream.of("offset", "time (" + zone.getId() + ")", "stream", "writer"),
                        fields.stream().map(field -> WHOLE.equals(field) ? "message" : field))
                .toList();
    }

    public List<String> cells(Entry entry) {
        List<String> cells = new ArrayList<>(List.of(
                Long.toString(entry.offset()),
                TIME.format(Instant.ofEpochMilli(entry.timestamp()).atZone(zone)),
                entry.stream(),
                entry.writer()));
        if (entry.kind() == Entry.Kind.ERASED) {
            cells.addAll(Collections.nCopies(fields.size(), ERASED));
        } else {
            cells.addAll(values(entry.message()));
        }
        return cells;
    }

    /** A field that is an array or an object has all its values in one cell. */
    private List<String> values(String message) {
        List<StringJoiner> cells =
                fields.stream().map(field -> new StringJoiner(" | ")).toList();
        boolean hasPaths = !fields.stream().allMatch(WHOLE::equals);
        for (JsonValues.Value value : hasPaths ? JsonValues.at(fields, message) : List.<JsonValues.Value>of()) {
            cells.get(value.wanted())
                    .add(value.member().isEmpty() ? value.text() : value.member() + ": " + value.text());
        }
        return IntStream.range(0, fields.size())
                .mapToObj(i ->
                        WHOLE.equals(fields.get(i)) ? message : cells.get(i).toString())
                .toList();
    }
}
