package io.replicatedlog.cli;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.WriteConcern;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "append", description = "Append an entry for each line of standard input, once and in order.")
final class AppendLines implements Callable<Integer> {

    private static final int TIMEOUT_SECONDS = 120;
    private static final int MAX_MESSAGES_UNDER_WAY = 100_000;
    private static final long MAX_BYTES_UNDER_WAY = 16L * 1024 * 1024;

    private final Shell shell;

    @Mixin
    Connection connection;

    @Parameters(arity = "0..1", paramLabel = "STREAM", description = "The stream of the entries. Default: none.")
    String stream;

    @Option(
            names = "-w",
            paramLabel = "NODES",
            description = "How many nodes must store a line: majority, all or a number.")
    String w;

    @Option(
            names = "--max-line-bytes",
            paramLabel = "BYTES",
            description = "The nodes' limit for a message. Default: 1048576.")
    int maxLineBytes = 1024 * 1024;

    AppendLines(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (maxLineBytes < 1) {
            throw connection.misuse("--max-line-bytes must be at least 1");
        }
        try (LogClient log = connection
                .client()
                .timeout(connection.timeout(TIMEOUT_SECONDS))
                .maxMessageBytes(maxLineBytes)
                .maxUnderWay(MAX_MESSAGES_UNDER_WAY, MAX_BYTES_UNDER_WAY)
                .endAfterFailure()
                .build()) {
            Function<String, CompletableFuture<?>> target = target(log);
            Receipts receipts = new Receipts();
            // In a thread of its own, so that a failure ends the command while the input is silent.
            CompletableFuture.runAsync(() -> send(log, target, receipts), AppendLines::startDaemon)
                    .whenComplete((end, failure) -> receipts.inputEnded(failure));
            receipts.requireAllStored();
        }
        return 0;
    }

    private Function<String, CompletableFuture<?>> target(LogClient log) {
        try {
            AppendOptions options = w == null ? new AppendOptions() : new AppendOptions().w(new WriteConcern(w));
            if (stream == null) {
                return line -> log.append(line, options).toCompletableFuture();
            }
            LogStream named = log.stream(stream);
            return line -> named.append(line, options).toCompletableFuture();
        } catch (IllegalArgumentException e) {
            throw connection.misuse(e.getMessage());
        }
    }

    private void send(LogClient log, Function<String, CompletableFuture<?>> target, Receipts receipts) {
        InputLines input = new InputLines(shell.in(), maxLineBytes);
        try {
            for (String line = input.next(); line != null; line = input.next()) {
                log.ready().toCompletableFuture().join();
                long number = receipts.next();
                if (number == 0) {
                    return;
                }
                try {
                    target.apply(line).whenComplete((appended, failure) -> receipts.answered(number, failure));
                } catch (RuntimeException | OutOfMemoryError e) {
                    receipts.answered(number, e);
                }
            }
        } catch (IOException e) {
            throw new CommandFailure("Cannot read the input: " + e.getMessage());
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "input");
        thread.setDaemon(true);
        thread.start();
    }
}
