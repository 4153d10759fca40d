package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.shell.JsonLine;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.Table;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.StreamInfo;
import io.replicatedlog.syntax.StreamPattern;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "streams", description = "List the streams, with the offsets of their first and last entries.")
final class ListStreams implements Callable<Integer> {

    private static final int PAGE_STREAMS = 10_000;

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only streams whose names start with this prefix.")
    String prefix = "";

    @Option(names = "--json", description = "Write each stream as a JSON object.")
    boolean isJson;

    ListStreams(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        try (LogClient log = connection.client().build();
                Lines out = shell.lines()) {
            Table table = new Table("STREAM", "FIRST", "LAST");
            List<StreamInfo> page = page(log, "");
            while (true) {
                if (isJson) {
                    page.forEach(stream -> out.write(json(stream)));
                } else {
                    page.forEach(stream -> table.add(stream.name(), stream.first(), stream.last()));
                    table.writeTo(out);
                }
                if (page.isEmpty()) {
                    return 0;
                }
                page = page(log, page.getLast().name());
            }
        }
    }

    private List<StreamInfo> page(LogClient log, String after) {
        return log.streams(StreamPattern.of(prefix).start(), after, PAGE_STREAMS)
                .toCompletableFuture()
                .join();
    }

    private static String json(StreamInfo stream) {
        return JsonLine.of(json ->
                json.write("name", stream.name()).write("first", stream.first()).write("last", stream.last()));
    }
}
