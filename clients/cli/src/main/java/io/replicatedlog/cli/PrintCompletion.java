package io.replicatedlog.cli;

import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(name = "completion", description = "Print tab completion for bash: eval \"$(replicated-log completion)\"")
final class PrintCompletion implements Callable<Integer> {

    private final Shell shell;

    @Spec
    CommandSpec command;

    PrintCompletion(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        try (Lines out = shell.lines(false)) {
            out.write(AutoComplete.bash(command.root().name(), command.root().commandLine()));
        }
        return 0;
    }
}
