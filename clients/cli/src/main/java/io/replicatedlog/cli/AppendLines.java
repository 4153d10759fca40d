package io.replicatedlog.cli;

import io.replicatedlog.backup.ProgressLines;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.entries.ExportedEntry;
import io.replicatedlog.cli.entries.InputNotes;
import io.replicatedlog.cli.entries.Receipts;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Ending;
import io.replicatedlog.cli.shell.InputLines;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.WriteConcern;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "append", description = "Append an entry for each line of standard input, once and in order.")
final class AppendLines implements Callable<Integer> {

    /** The default limit of a node. */
    static final int DEFAULT_MESSAGE_BYTES = 1024 * 1024;

    private static final int TIMEOUT_SECONDS = 120;
    private static final int MAX_MESSAGES_UNDER_WAY = 100_000;
    private static final long MAX_BYTES_UNDER_WAY = 16L * 1024 * 1024;

    /** After a signal, the time for the lines that were read. Docker kills a process after 10 s. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

    /** After that, the time for the client to tell which lines it has sent. */
    private static final Duration ABORT_LIMIT = Duration.ofSeconds(1);

    private final Shell shell;
    private final CountDownLatch stopped = new CountDownLatch(1);

    @Mixin
    Connection connection;

    @Parameters(arity = "0..1", paramLabel = "STREAM", description = "The stream to append to. Default: none.")
    String stream;

    @Option(
            names = "-w",
            paramLabel = "NODES",
            description = "The write concern, or how many nodes must store each line: majority, all or a number.")
    String w;

    @Option(
            names = "--max-line-bytes",
            paramLabel = "BYTES",
            description = "The maximum message size that the nodes accept. Default: 1048576.")
    int maxLineBytes = DEFAULT_MESSAGE_BYTES;

    @Option(
            names = "--json",
            description = "Import the output of read --json. Each entry keeps its stream, unless STREAM is given."
                    + " The rules, and the positions and dead letters of consumers, are left out.")
    boolean isJson;

    AppendLines(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (maxLineBytes < 1) {
            throw connection.misuse("--max-line-bytes must be at least 1");
        }
        Receipts receipts = new Receipts();
        shell.ending().reached(receipts::progress);
        try (LogClient log = connection
                .client()
                .timeout(connection.timeout(TIMEOUT_SECONDS))
                .maxMessageBytes(maxLineBytes)
                .maxUnderWay(MAX_MESSAGES_UNDER_WAY, MAX_BYTES_UNDER_WAY)
                .endAfterFailure()
                .build()) {
            Function<ExportedEntry, CompletableFuture<?>> target = target(log);
            shell.ending().onSignal(STOP_LIMIT.plus(ABORT_LIMIT), () -> stop(log, receipts));
            // In a thread of its own, so that a failure ends the command while the input is silent.
            CompletableFuture.runAsync(() -> send(log, target, receipts), AppendLines::startDaemon)
                    .whenComplete((end, failure) -> receipts.inputEnded(failure));
            while (!receipts.awaitEnd(ProgressLines.PERIOD)) {
                log.failure().ifPresent(cause -> shell.progress("Waiting: " + cause));
            }
            receipts.requireAllStored();
        }
        return 0;
    }

    /** Reads no more input, and stores the whole lines that were read. */
    private void stop(LogClient log, Receipts receipts) {
        stopped.countDown();
        try {
            shell.in().close();
            if (!receipts.awaitEnd(STOP_LIMIT)) {
                log.close();
                receipts.awaitEnd(ABORT_LIMIT);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Function<ExportedEntry, CompletableFuture<?>> target(LogClient log) {
        try {
            AppendOptions options = w == null ? new AppendOptions() : new AppendOptions().w(new WriteConcern(w));
            LogStream named = stream == null ? null : log.stream(stream);
            return entry -> {
                String message = entry.message();
                LogStream target = named != null || entry.stream().isEmpty() ? named : log.stream(entry.stream());
                return (target == null ? log.append(message, options) : target.append(message, options))
                        .toCompletableFuture();
            };
        } catch (IllegalArgumentException e) {
            throw connection.misuse(e.getMessage());
        }
    }

    private void send(LogClient log, Function<ExportedEntry, CompletableFuture<?>> target, Receipts receipts) {
        InputLines input = new InputLines(shell.in(), isJson ? ExportedEntry.maxLineBytes(maxLineBytes) : maxLineBytes);
        InputNotes notes = new InputNotes(shell::note);
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        try {
            for (String line = input.next(); line != null; line = input.next()) {
                if (!input.hasLineEnd() && stopped.await(Ending.SIGNAL_DELAY_MS, TimeUnit.MILLISECONDS)) {
                    return;
                }
                log.ready().toCompletableFuture().join();
                long number = receipts.next();
                if (number == 0) {
                    return;
                }
                if (isJson) {
                    notes.checkBeginning(line); // an import refuses invalid JSON itself
                } else {
                    notes.check(line);
                }
                try {
                    ExportedEntry entry = isJson ? ExportedEntry.parse(line) : new ExportedEntry("", line);
                    if (stream == null && notes.leavesOut(entry.stream())) {
                        // It shares the outcome of the line before, or a resumed import could begin behind that line.
                        last.whenComplete((appended, failure) -> receipts.leftOut(number, failure));
                    } else {
                        last = target.apply(entry);
                        last.whenComplete((appended, failure) -> receipts.answered(number, failure));
                    }
                } catch (RuntimeException | OutOfMemoryError e) {
                    receipts.answered(number, e);
                }
            }
        } catch (CommandFailure e) {
            input.tooLongLine().ifPresent(notes::checkBeginning);
            throw e;
        } catch (IOException e) {
            throw new CommandFailure("Cannot read the input: " + e.getMessage());
        } catch (InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "input");
        thread.setDaemon(true);
        thread.start();
    }
}
