package io.replicatedlog.cli.entries;

import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Table;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.log.Entry;
import io.replicatedlog.search.Cell;
import io.replicatedlog.search.Csv;
import io.replicatedlog.search.EntryColumns;

/** Writes entries in one of the forms of {@code read}. The mark of each line is the offset after its entry. Thread-safe. */
public sealed interface EntryOutput extends AutoCloseable {

    Lines out();

    /** Writes the headings, once the read has begun to work. */
    default void begin() {}

    void write(Entry entry);

    default void flush() {
        out().flush();
    }

    @Override
    default void close() {
        try {
            flush();
        } finally {
            out().close();
        }
    }

    /** The messages alone. */
    record Messages(Lines out) implements EntryOutput {

        @Override
        public void write(Entry entry) {
            out.write(entry.kind() == Entry.Kind.ERASED ? EntryColumns.ERASED : entry.message(), entry.offset() + 1);
        }
    }

    /** @param hasData whether a message that is JSON becomes the member {@code data} */
    record JsonLines(Lines out, boolean hasData) implements EntryOutput {

        @Override
        public void write(Entry entry) {
            if (hasData
                    && new FeedEvent.Entry("", 0, 0, 0, "", entry.message())
                            .data()
                            .isPresent()) {
                // The sender's characters stay. In valid JSON, line ends are white space.
                String head = json(entry, false);
                out.write(
                        head.substring(0, head.length() - 1) + ",\"data\":"
                                + entry.message().replace('\n', ' ').replace('\r', ' ') + '}',
                        entry.offset() + 1);
            } else {
                out.write(json(entry, true), entry.offset() + 1);
            }
        }

        private static String json(Entry entry, boolean hasMessage) {
            return JsonLine.of(json -> {
                json.write("offset", entry.offset())
                        .write("epoch", entry.epoch())
                        .write("timestamp", entry.timestamp());
                if (hasMessage) {
                    json.write("message", entry.message());
                }
                if (!entry.stream().isEmpty()) {
                    json.write("stream", entry.stream());
                }
                if (!entry.writer().isEmpty()) {
                    json.write("by", entry.writer());
                }
                if (entry.kind() == Entry.Kind.ERASED) {
                    json.write("erased", true);
                }
                if (entry.kind() == Entry.Kind.ERASURE) {
                    json.write("erasure", true);
                }
            });
        }
    }

    /** @param isFile false for a terminal, which would show the byte-order mark and each carriage return */
    record Spreadsheet(Lines out, EntryColumns columns, Csv csv, boolean isFile) implements EntryOutput {

        @Override
        public void begin() {
            out.write((isFile ? Csv.BYTE_ORDER_MARK : "") + ended(csv.row(columns.headings())));
        }

        @Override
        public void write(Entry entry) {
            out.write(ended(csv.row(columns.cells(entry))), entry.offset() + 1);
        }

        private String ended(String row) {
            return isFile ? row + '\r' : row;
        }
    }

    /** Holds some rows back, to learn the widths of the columns. */
    final class Aligned implements EntryOutput {

        private static final int HELD_ROWS = 1_000;
        private static final int HELD_CHARS = 1 << 20;

        private final Lines out;
        private final EntryColumns columns;
        private final Table table;
        private int rows;
        private long chars;
        private long mark;

        Aligned(Lines out, EntryColumns columns) {
            this.out = out;
            this.columns = columns;
            this.table = new Table(columns.headings().stream().map(Cell::text).toArray(String[]::new));
        }

        @Override
        public Lines out() {
            return out;
        }

        @Override
        public synchronized void write(Entry entry) {
            table.add(columns.cells(entry).stream()
                    .map(Cell::text)
                    .map(Lines::printable)
                    .toArray());
            rows++;
            chars += entry.message().length();
            mark = entry.offset() + 1;
            if (rows == HELD_ROWS || chars >= HELD_CHARS) {
                flush();
            }
        }

        @Override
        public synchronized void flush() {
            if (rows > 0) {
                rows = 0;
                chars = 0;
                table.writeTo(out, mark);
            }
            out.flush();
        }
    }
}
