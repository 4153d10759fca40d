package io.replicatedlog.cli;

import io.replicatedlog.backup.FileNames;
import io.replicatedlog.cli.shell.AgeOption;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.ExpandedPrefix;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Moments;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.syntax.Age;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The list of commands, and their exit statuses. A command has a constructor that takes the {@link Shell}. */
@Command(
        name = "replicated-log",
        description = "Runs a node of the replicated log, or one of these commands.",
        synopsisSubcommandLabel = "[COMMAND]",
        footer = "%nWithout arguments: runs a node, with the settings in the environment.")
final class Program {

    private static final List<Class<?>> COMMANDS = List.of(
            RunDevelopmentNode.class,
            InitCluster.class,
            IssueToken.class,
            AppendLines.class,
            ReadEntries.class,
            ListStreams.class,
            Consume.class,
            ListConsumers.class,
            PrintInboxSchema.class,
            RelayOutbox.class,
            MirrorStreams.class,
            ShowStatus.class,
            ChangeMembers.class,
            Promote.class,
            ChangeSite.class,
            ListRules.class,
            ChangeRules.Revoke.class,
            Trim.class,
            Erase.class,
            SaveBackup.class,
            CheckBackup.class,
            RestoreBackup.class,
            ImportEvents.class,
            CopyBackup.class,
            PruneArchive.class,
            SalvageDirectory.class,
            PrepareReverted.class,
            Audit.class,
            TrainCaches.class,
            PrintLauncher.class,
            PrintCompletion.class);

    private static final int FAILED = 1;
    private static final int MISUSED = 2;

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

    @Spec
    CommandSpec command;

    /** {@link Main} runs the node, without the time that the parser needs to start. */
    @Option(names = Main.CONFIG, paramLabel = "DIR", description = "Run a node with this directory of init.")
    void refuseConfig(String directory) {
        throw new ParameterException(command.commandLine(), "--config runs a node, and allows no other argument");
    }

    /** Libraries write no lines of their own. The field keeps the logger, and so its level, alive. */
    private static final class Libraries {
        static final Logger LOG = Logger.getLogger("io.replicatedlog");
    }

    /** @return the exit status */
    static int run(Shell shell, String... arguments) {
        try {
            if (arguments.length == 1 && arguments[0].equals("--version")) {
                return show(shell, Main.version()); // without the time that the parser needs to start
            }
            Optional<String> expanded = ExpandedPrefix.find(arguments);
            if (expanded.isPresent()) {
                return fail(
                        shell,
                        MISUSED,
                        "Java has replaced " + expanded.get()
                                + " with file names; run the command in a directory where no file matches");
            }
            StringWriter help = new StringWriter();
            int status = parser(shell, arguments).setOut(new PrintWriter(help)).execute(arguments);
            return help.toString().isEmpty()
                    ? status
                    : show(shell, help.toString().stripTrailing());
        } catch (Lines.WriteFailure | LinkageError e) {
            return failed(shell, e);
        } catch (OutOfMemoryError e) {
            return fail(shell, FAILED, "Out of memory; give Java a larger heap with -Xmx");
        }
    }

    static CommandLine parser(Shell shell, String... arguments) {
        Libraries.LOG.setUseParentHandlers(false);
        CommandLine program = new CommandLine(new Program(), factory(shell));
        commands(arguments).forEach(program::addSubcommand);
        program.setExpandAtFiles(false)
                .registerConverter(
                        OffsetDateTime.class, text -> Moments.of(shell).parse(text))
                .registerConverter(Age.class, new AgeOption())
                .registerConverter(Path.class, FileNames::path)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler((wrong, given) -> misused(shell, wrong))
                .setExecutionExceptionHandler((failure, command, parsed) -> failed(shell, failure));
        program.getCommandSpec().version(Main.version());
        return program;
    }

    /** Only the command that the arguments name, because each one delays the start. The help and the completion list all. */
    private static List<Class<?>> commands(String... arguments) {
        return COMMANDS.stream()
                .filter(type -> type != PrintCompletion.class
                        && arguments.length > 0
                        && type.getAnnotation(Command.class).name().equals(arguments[0]))
                .findFirst()
                .<List<Class<?>>>map(List::of)
                .orElse(COMMANDS);
    }

    private static int show(Shell shell, String text) {
        try (Lines out = shell.lines(false)) {
            out.write(text);
        }
        return 0;
    }

    private static int misused(Shell shell, ParameterException wrong) {
        if (wrong.getCause() instanceof FileNames.UndecodableException name) {
            return fail(shell, MISUSED, name.getMessage()); // the usage would not help
        }
        String cause = wrong.getMessage();
        if (wrong instanceof UnmatchedArgumentException unmatched && unmatched.isUnknownOption()) {
            // The value may be a token.
            cause = "Unknown option " + unmatched.getUnmatched().get(0).split("=", 2)[0];
        }
        // A database's URL without its option may have a password.
        shell.complain(cause.replaceAll("(postgres(ql)?://)(?!user@host)[^']*", "$1..."));
        shell.note(
                "For the usage, run: " + wrong.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return MISUSED;
    }

    private static int failed(Shell shell, Throwable failure) {
        return CommandFailure.unwrap(failure) instanceof Lines.ReaderGone
                ? 0
                : fail(shell, FAILED, shell.explain(failure));
    }

    /** Writes the only line of a failure, unless a signal has ended the command. */
    static int fail(Shell shell, int status, String cause) {
        if (shell.ending().claim()) {
            shell.complain(cause);
        }
        return status;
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
}
