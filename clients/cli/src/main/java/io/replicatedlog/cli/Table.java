package io.replicatedlog.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Rows with aligned columns. */
final class Table {

    private final List<List<String>> rows = new ArrayList<>();

    Table(String... headings) {
        rows.add(List.of(headings));
    }

    void add(Object... cells) {
        rows.add(Stream.of(cells).map(String::valueOf).toList());
    }

    /** Writes the rows and forgets them, so that a long table can be written in parts. */
    void writeTo(Lines out) {
        Map<Integer, Integer> widths = new HashMap<>();
        for (List<String> row : rows) {
            IntStream.range(0, row.size())
                    .forEach(i -> widths.merge(i, row.get(i).length(), Math::max));
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                line.append(row.get(i))
                        .append(" ".repeat(widths.get(i) - row.get(i).length() + 2));
            }
            out.write(line.toString().stripTrailing());
        }
        rows.clear();
    }
}
