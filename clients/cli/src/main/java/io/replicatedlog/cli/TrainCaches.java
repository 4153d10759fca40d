package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.training.Training;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
        name = "train",
        description = "Make Java's AOT caches beside the jar, which speed up new nodes and commands."
                + " Runs two scratch nodes for a few minutes.")
final class TrainCaches implements Callable<Integer> {

    private static final Duration CLEAN_UP = Duration.ofSeconds(30);

    private final Shell shell;

    TrainCaches(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, GeneralSecurityException {
        List<Path> caches;
        try (Training training = new Training(shell::progress)) {
            shell.ending().reached("each cache is whole or unchanged; repeat the command");
            shell.ending().onSignal(CLEAN_UP, () -> stop(training));
            caches = training.run(TypicalCommands.class);
        }
        caches.forEach(cache -> shell.print("Made " + cache));
        return 0;
    }

    private static void stop(Training training) {
        try {
            training.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
