package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The list of commands, and their exit statuses. A command has a constructor that takes the {@link Shell}. */
@Command(
        name = "replicated-log",
        description = "Runs a node of the replicated log, or one of these commands.",
        synopsisSubcommandLabel = "[COMMAND]",
        footer = "%nWithout arguments: runs a node, with the settings in the environment.",
        subcommands = {
            AppendLines.class,
            ReadEntries.class,
            ListStreams.class,
            ListConsumers.class,
            ShowStatus.class,
            ChangeMembers.class,
            Promote.class,
            Trim.class,
            SaveBackup.class,
            CheckBackup.class,
            RestoreBackup.class,
            SalvageDirectory.class,
            Audit.class,
            PrintCompletion.class
        })
final class Program {

    private static final int FAILED = 1;
    private static final int MISUSED = 2;

    /** Libraries write no lines of their own. The field keeps the logger, and so its level, alive. */
    private static final Logger LIBRARIES = Logger.getLogger("io.replicatedlog");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    boolean isHelp;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            description = "Show the version.")
    boolean isVersion;

    /** @return the exit status */
    static int run(Shell shell, String... arguments) {
        LIBRARIES.setUseParentHandlers(false);
        CommandLine program = new CommandLine(new Program(), factory(shell))
                .setOut(new PrintWriter(new OutputStreamWriter(shell.out(), UTF_8)))
                .setErr(new PrintWriter(new OutputStreamWriter(shell.err(), UTF_8)))
                .setExpandAtFiles(false)
                .registerConverter(OffsetDateTime.class, Program::time)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler((wrong, given) -> misused(shell, wrong))
                .setExecutionExceptionHandler((failure, command, parsed) -> failed(shell, failure));
        program.getCommandSpec().version(Main.version());
        try {
            return program.execute(arguments);
        } catch (OutOfMemoryError e) {
            shell.note("replicated-log: Out of memory; give Java a larger heap with -Xmx");
            return FAILED;
        } finally {
            program.getOut().flush();
            program.getErr().flush();
        }
    }

    private static int misused(Shell shell, ParameterException wrong) {
        String cause = wrong.getMessage();
        if (wrong instanceof UnmatchedArgumentException unmatched && unmatched.isUnknownOption()) {
            // The value may be a token.
            cause = "Unknown option " + unmatched.getUnmatched().get(0).split("=", 2)[0];
        }
        shell.note("replicated-log: " + cause);
        wrong.getCommandLine().usage(wrong.getCommandLine().getErr());
        wrong.getCommandLine().getErr().flush();
        return MISUSED;
    }

    private static int failed(Shell shell, Exception failure) {
        if (CommandFailure.unwrap(failure) instanceof Lines.ReaderGone) {
            return 0;
        }
        shell.note("replicated-log: " + CommandFailure.explain(failure));
        return FAILED;
    }

    private static IFactory factory(Shell shell) {
        return new IFactory() {
            @Override
            public <T> T create(Class<T> type) throws Exception {
                try {
                    return type.getDeclaredConstructor(Shell.class).newInstance(shell);
                } catch (NoSuchMethodException e) {
                    return CommandLine.defaultFactory().create(type);
                }
            }
        };
    }

    private static OffsetDateTime time(String text) {
        try {
            return OffsetDateTime.parse(text);
        } catch (DateTimeParseException e) {
            throw new TypeConversionException("'" + text + "' is not a time such as 2026-12-24T18:00:00Z");
        }
    }
}
