package io.replicatedlog.cli.entries;

import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Moments;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.StoredText;
import io.replicatedlog.search.Csv;
import io.replicatedlog.search.EntryColumns;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that choose how entries are written. */
public final class OutputOptions {

    @Option(names = "--table", description = "Print a table of offset, local time, stream, writer and message.")
    boolean isTable;

    @Option(names = "--csv", description = "Print the columns of --table as CSV in UTF-8, for a spreadsheet.")
    boolean isCsv;

    @Option(
            names = "--fields",
            paramLabel = "PATH",
            split = ",",
            converter = StoredText.class,
            description =
                    "With --table or --csv: a column for each of these values in place of the message, such as type,customer.id. To see the names, look at some messages with --last 5.")
    List<String> fields = new ArrayList<>();

    @Option(
            names = "--decimal-comma",
            description = "With --csv: write 12,50 and semicolons, as spreadsheet programs expect in much of Europe.")
    boolean hasDecimalComma;

    @Option(
            names = "--json",
            description = "Write each entry as a JSON object, with its offset, time, stream and writer.")
    boolean isJson;

    @Option(names = "--as-json", description = "Like --json, but embed JSON messages in the data field.")
    boolean hasData;

    /** @throws IllegalArgumentException if the options contradict each other, or a field is no path */
    public EntryOutput open(Shell shell) {
        if (Stream.of(isTable, isCsv, isJson || hasData).filter(given -> given).count() > 1) {
            throw new IllegalArgumentException("Give only one of --table, --csv and --json");
        }
        if (!fields.isEmpty() && !isTable && !isCsv || hasDecimalComma && !isCsv) {
            throw new IllegalArgumentException("--fields needs --table or --csv, and --decimal-comma needs --csv");
        }
        if (!isTable && !isCsv) {
            Lines out = shell.lines();
            return isJson || hasData ? new EntryOutput.JsonLines(out, hasData) : new EntryOutput.Messages(out);
        }
        EntryColumns columns = columns(shell);
        return isTable
                ? new EntryOutput.Aligned(shell.lines(true), columns)
                : new EntryOutput.Spreadsheet(
                        shell.lines(),
                        columns,
                        hasDecimalComma ? Csv.DECIMAL_COMMA : Csv.DECIMAL_POINT,
                        !shell.isTerminal().test(Shell.OUT));
    }

    private EntryColumns columns(Shell shell) {
        return new EntryColumns(fields.stream().map(String::strip).toList(), Moments.localZone(shell));
    }

    /** @throws IllegalArgumentException if a field is no path */
    public EmptyColumns emptyColumns(Shell shell) {
        return new EmptyColumns(fields.isEmpty() ? List.of() : columns(shell).fields());
    }

    /** Returns whether the output is for people, who take it for complete. */
    public boolean hasColumns() {
        return isTable || isCsv;
    }
}
