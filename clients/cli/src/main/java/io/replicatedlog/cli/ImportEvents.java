package io.replicatedlog.cli;

import io.replicatedlog.backup.Backups;
import io.replicatedlog.backup.FileNames;
import io.replicatedlog.backup.Import;
import io.replicatedlog.backup.ProgressLines;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.entries.DatedLines;
import io.replicatedlog.cli.node.ConfiguredNode;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Ending;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.log.RetentionAge;
import io.replicatedlog.postgres.Run;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = "Build the data directory of a new log from JSON Lines, and keep their times.",
        footer = "%nEach line has a timestamp, a message or data, and optionally a stream and by. Times must not fall.")
final class ImportEvents extends NewDirectoryCommand {

    /** After a signal, the time to delete what was stored. Docker kills a process after 10 s. */
    private static final Duration STOP_LIMIT = Duration.ofSeconds(8);

    private final Shell shell;
    private final CompletableFuture<Boolean> isStopped = new CompletableFuture<>();

    /** Completes with what the command has left behind. */
    private final CompletableFuture<String> outcome = new CompletableFuture<>();

    @Parameters(index = "0", paramLabel = "FILE", description = "A file in UTF-8, or - for standard input.")
    String file;

    @Option(
            names = "--max-line-bytes",
            paramLabel = "BYTES",
            description = "The maximum message size. Default: 1048576.")
    int maxMessageBytes = AppendLines.DEFAULT_MESSAGE_BYTES;

    ImportEvents(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (maxMessageBytes < 1 || maxMessageBytes > Run.MAX_MESSAGE_BYTES) {
            throw new ParameterException(
                    command.commandLine(), "--max-line-bytes must be from 1 to " + Run.MAX_MESSAGE_BYTES);
        }
        ConfiguredNode node = node(shell);
        shell.ending().reached("nothing was imported");
        Import.Result result;
        try (InputStream in = open()) {
            shell.ending().onSignal(STOP_LIMIT, () -> stop(in));
            shell.ending()
                    .reached(() ->
                            outcome.getNow("the import is incomplete; empty " + node.data() + " before the next one"));
            result = store(in, node.data());
            outcome.complete("the import is complete");
        } finally {
            outcome.complete("nothing was imported");
        }
        RetentionAge.ofEnvironment(node.settings()).ifPresent(retention -> warn(retention, result));
        shell.print(node.data() + " now has " + Words.count(result.content().end(), "entry", "entries") + ", from "
                + Instant.ofEpochMilli(result.content().firstMs()) + " to "
                + Instant.ofEpochMilli(result.content().lastMs()));
        return 0;
    }

    private InputStream open() throws IOException {
        if (Backups.STANDARD.equals(file)) {
            return shell.in();
        }
        if (Files.isDirectory(FileNames.path(file))) {
            throw new CommandFailure(file + " is a directory; name the file with the events first");
        }
        return Files.newInputStream(FileNames.path(file));
    }

    private Import.Result store(InputStream in, Path directory) throws IOException {
        DatedLines lines = new DatedLines(in, maxMessageBytes, System::currentTimeMillis, shell::note);
        ProgressLines progress = new ProgressLines(shell::progress);
        return Import.run(
                () -> {
                    Import.Event event = lines.next();
                    if (event == null && isCutOff()) {
                        throw new IOException("A signal has ended the input");
                    }
                    return event;
                },
                directory,
                count -> progress.offer(() -> "Importing: " + Words.count(count, "entry", "entries") + ", up to "
                        + Instant.ofEpochMilli(lines.newestMs())));
    }

    /** An input that a signal has ended looks complete. */
    private boolean isCutOff() {
        return isStopped
                .completeOnTimeout(false, Ending.SIGNAL_DELAY_MS, TimeUnit.MILLISECONDS)
                .join();
    }

    /** The next read fails, and the import then deletes its files. */
    private void stop(InputStream in) {
        isStopped.complete(true);
        try {
            in.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        outcome.join();
    }

    private void warn(RetentionAge retention, Import.Result result) {
        long old = result.ages().olderThan(retention.ms());
        if (old > 0) {
            shell.note("With " + retention.asVariable() + ", the node will trim the oldest "
                    + Words.count(old, "entry", "entries")
                    + " as soon as it runs. To keep them, start the nodes with a larger value, or without it");
        }
    }
}
