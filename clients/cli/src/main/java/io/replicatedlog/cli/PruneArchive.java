package io.replicatedlog.cli;

import io.replicatedlog.backup.Prune;
import io.replicatedlog.cli.shell.AgeOption;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.cli.shell.TimestampsOption;
import io.replicatedlog.syntax.Age;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "prune", description = "Delete the oldest parts of an archive.")
final class PruneArchive implements Callable<Integer> {

    private final Shell shell;

    @Parameters(paramLabel = "ARCHIVE", description = "A directory with all parts of an archive.")
    Path directory;

    @Option(
            names = "--keep",
            converter = AgeOption.ToKeep.class,
            required = true,
            paramLabel = "AGE",
            description = "Keep each part that contains an entry younger than this, like 6mo or 7y.")
    Age keep;

    @Mixin
    TimestampsOption timestamps;

    @Option(names = "--dry-run", description = "Only show what would be deleted.")
    boolean isDryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required in scripts.")
    boolean isConfirmed;

    PruneArchive(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        if (!isDryRun) {
            shell.requireConsent("prune", isConfirmed);
        }
        shell.archives(shell::print)
                .prune(
                        new Prune(directory, timestamps.cutoff(keep), isDryRun),
                        question -> isConfirmed || shell.confirms(() -> question));
        return 0;
    }
}
