package io.replicatedlog.cli.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.backup.Archives;
import io.replicatedlog.backup.Backups;
import io.replicatedlog.backup.ProgressLines;
import io.replicatedlog.backup.Target;
import io.replicatedlog.cli.audit.Words;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The surroundings of a command. All output goes through this class.
 *
 * @param isTerminal tests the number of a standard stream
 * @param isOperator tests whether a person, and no script, has given the command
 */
public record Shell(
        InputStream in,
        OutputStream out,
        OutputStream err,
        Map<String, String> environment,
        IntPredicate isTerminal,
        BooleanSupplier isOperator,
        Ending ending) {

    public static final int IN = 0;
    public static final int OUT = 1;
    static final int ERR = 2;

    /** After a signal, the time for buffered lines to reach a slow reader. */
    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(1);

    private static final int MAX_ANSWER_BYTES = 1024;

    /** Work on more entries shows its progress at once. */
    private static final long MANY_ENTRIES = 10_000;

    /** In {@code /proc/self/stat}, counted after the name: the foreground process group of the terminal. */
    private static final int FOREGROUND_FIELD = 5;

    private static final List<String> PROXY_VARIABLES =
            List.of("http_proxy", "https_proxy", "all_proxy", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY");

    public Shell(
            InputStream in,
            OutputStream out,
            OutputStream err,
            Map<String, String> environment,
            IntPredicate isTerminal) {
        this(in, out, err, environment, isTerminal, () -> true, new Ending());
    }

    public static Shell ofProcess() {
        return new Shell(
                new StandardInput(new FileInputStream(FileDescriptor.in).getChannel()),
                new StandardOutput(new FileOutputStream(FileDescriptor.out).getChannel()),
                new StandardOutput(new FileOutputStream(FileDescriptor.err).getChannel()),
                System.getenv(),
                Shell::isTerminalOfProcess,
                Shell::leadsForegroundJob,
                new Ending());
    }

    /** A script passes its terminal on to its commands, but stays the leader of the job. Only Linux shows that. */
    private static boolean leadsForegroundJob() {
        try {
            String state = Files.readString(Path.of("/proc/self/stat"), ISO_8859_1);
            long leader =
                    Long.parseLong(state.substring(state.lastIndexOf(')') + 2).split(" ")[FOREGROUND_FIELD]);
            return leader < 0 || leader == ProcessHandle.current().pid();
        } catch (IOException e) {
            return true;
        }
    }

    /** Java can test only input and output together. */
    private static boolean isTerminalOfProcess(int stream) {
        try {
            return new ProcessBuilder("/bin/sh", "-c", "test -t " + stream)
                            .inheritIO()
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    == 0;
        } catch (IOException e) {
            return System.console() != null;
        }
    }

    /** An environment variable; empty if it is blank. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    /** Reports work that the command has done. Even a closed pipe is a failure here; its message has the line. */
    public void print(String line) {
        try (Lines lines = new Lines(out, true)) {
            lines.write(line);
        } catch (Lines.WriteFailure e) {
            throw new CommandFailure("Cannot write the output: " + e.getMessage() + "; it was: " + line);
        }
    }

    /** Writes one line of a command whose work is its output. */
    public void show(String line) {
        try (Lines lines = new Lines(out, true)) {
            lines.write(line);
        }
    }

    /** Writes one line to standard error. */
    public void note(String line) {
        toErrors(Lines.printable(line) + "\n");
    }

    /** Writes the cause of a failure to standard error. */
    public void complain(String cause) {
        note("replicated-log: " + cause);
    }

    /** Writes text to standard error, unchanged. */
    public void toErrors(String text) {
        try {
            err.write(text.getBytes(UTF_8));
            err.flush();
        } catch (IOException e) {
            // No stream is left for a report; the exit status still tells the result.
        }
    }

    /** The cause of a failure: with the progress if the output has failed, and with an unused proxy if no node has answered. */
    public String explain(Throwable failure) {
        if (CommandFailure.unwrap(failure) instanceof Lines.WriteFailure unwritten) {
            return "Cannot write the output: " + unwritten.getMessage() + "; " + ending.progress();
        }
        Optional<String> proxy = PROXY_VARIABLES.stream()
                .filter(name ->
                        CommandFailure.isUnanswered(failure) && variable(name).isPresent())
                .findFirst();
        return CommandFailure.explain(failure)
                + (CommandFailure.lacksValidToken(failure) ? CommandFailure.TOKEN_HINT : "")
                + proxy.map(name -> " (" + name
                                + " is not used; for a proxy, give Java -Dhttp.proxyHost or -Dhttps.proxyHost)")
                        .orElse("");
    }

    /** Returns whether a person at a terminal has given the command, and can be asked. */
    public boolean canAsk() {
        return IntStream.of(IN, OUT, ERR).allMatch(isTerminal) && isOperator.getAsBoolean();
    }

    /**
     * Guards a deletion that cannot be undone. Call it before any work, so that a script fails on its first run, even if that
     * run would have deleted nothing.
     *
     * @param isConfirmed whether the command has {@code --yes}
     * @throws CommandFailure if it has not, and nobody can be asked
     */
    public void requireConsent(String command, boolean isConfirmed) {
        if (!isConfirmed && !canAsk()) {
            throw new CommandFailure(command + " cannot ask for confirmation in a script or without a terminal;"
                    + " nothing was changed. Preview it with --dry-run, then add --yes");
        }
    }

    /** Asks an operator at a terminal. A script is never asked, and agrees, unless {@link #requireConsent} has stopped it. */
    public boolean confirms(Supplier<String> question) throws IOException {
        if (!canAsk()) {
            return true;
        }
        toErrors(Lines.printable(question.get()) + " [y/N] ");
        String answer = new InputLines(in, MAX_ANSWER_BYTES).next();
        return answer != null && answer.strip().matches("(?i)y|yes");
    }

    /** Writes one line to standard error, if that is a terminal. */
    public void progress(String line) {
        if (isTerminal.test(ERR)) {
            note(line);
        }
    }

    /** Shows on a terminal how many entries are done. The result receives that number, and is not thread-safe. */
    public LongConsumer entryProgress(String what, long total) {
        ProgressLines lines = new ProgressLines(this::progress);
        if (total > MANY_ENTRIES) {
            lines.skipWait();
        }
        return done -> lines.offer(() -> what + ": " + Words.count(done) + " of " + Words.count(total) + " entries");
    }

    /** Standard output of a command whose work is its output. A file or a pipe gets the lines unchanged. */
    public Lines lines() {
        return lines(isTerminal.test(OUT));
    }

    /** @param isEscaped whether lines become {@linkplain Lines#printable printable} */
    public Lines lines(boolean isEscaped) {
        Lines lines = new Lines(out, isEscaped);
        ending.reached(() -> "the output is incomplete after " + Words.count(lines.writtenLines(), "line", "lines"));
        ending.onSignal(FLUSH_LIMIT, lines::close);
        return lines;
    }

    /** @param results {@link #print} or {@link #show} */
    public Archives archives(Consumer<String> results) {
        return new Archives(new Backups(in, out, results, this::note, this::progress, ending::reached));
    }

    /**
     * @param file of the backup
     * @param stream the standard stream that {@code -} stands for
     * @param results {@link #print} or {@link #show}
     */
    public Backups backups(String file, int stream, Consumer<String> results) throws IOException {
        boolean isStandard = stream == OUT ? Target.of(file) == Target.STANDARD_OUTPUT : file.equals(Backups.STANDARD);
        if (isStandard && isTerminal.test(stream)) {
            throw new CommandFailure("A backup is not for a terminal; name a file, or use a pipe");
        }
        return new Backups(in, out, results, this::note, this::progress, ending::reached);
    }
}
