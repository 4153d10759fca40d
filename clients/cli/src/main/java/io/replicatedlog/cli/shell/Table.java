package io.replicatedlog.cli.shell;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Rows with aligned columns. */
public final class Table {

    /** A longer cell moves only the rest of its own row. */
    private static final int MAX_WIDTH = 200;

    private final List<List<String>> rows = new ArrayList<>();
    private final Map<Integer, Integer> widths = new HashMap<>();

    public Table(String... headings) {
        rows.add(List.of(headings));
    }

    public void add(Object... cells) {
        rows.add(Stream.of(cells).map(String::valueOf).toList());
    }

    /** Writes the rows and forgets them, so that a long table can be written in parts. A column never gets narrower. */
    public void writeTo(Lines out) {
        writeTo(out, -1);
    }

    /** @param mark of the last row, as in {@link Lines#write(String, long)} */
    public void writeTo(Lines out, long mark) {
        for (List<String> row : rows) {
            IntStream.range(0, row.size())
                    .filter(i -> row.get(i).length() <= MAX_WIDTH)
                    .forEach(i -> widths.merge(i, row.get(i).length(), Math::max));
        }
        for (int next = 0; next < rows.size(); next++) {
            List<String> row = rows.get(next);
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                line.append(row.get(i))
                        .append(" "
                                .repeat(Math.max(
                                                0,
                                                widths.getOrDefault(i, 0)
                                                        - row.get(i).length())
                                        + 2));
            }
            out.write(line.toString().stripTrailing(), next == rows.size() - 1 ? mark : -1);
        }
        rows.clear();
    }
}
