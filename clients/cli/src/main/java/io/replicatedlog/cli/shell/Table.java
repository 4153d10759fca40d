package io.replicatedlog.cli.shell;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Rows with aligned columns. */
public final class Table {

    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... headings) {
        rows.add(List.of(headings));
    }

    public void add(Object... cells) {
        rows.add(Stream.of(cells).map(String::valueOf).toList());
    }

    /** Writes the rows and forgets them, so that a long table can be written in parts. */
    public void writeTo(Lines out) {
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
