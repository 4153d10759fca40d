package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.backup.Backups;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The surroundings of a command.
 *
 * @param isTerminal tests the number of a standard stream
 */
record Shell(
        InputStream in, OutputStream out, OutputStream err, Map<String, String> environment, IntPredicate isTerminal) {

    static final int IN = 0;
    static final int OUT = 1;
    static final int ERR = 2;

    static Shell ofProcess() {
        return new Shell(
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                System.getenv(),
                Shell::isTerminalOfProcess);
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
    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    /** Writes one line to standard output. */
    void print(String line) {
        try (Lines lines = new Lines(out, true)) {
            lines.write(line);
        }
    }

    /** Writes one line to standard error. */
    void note(String line) {
        PrintWriter writer = new PrintWriter(new OutputStreamWriter(err, UTF_8));
        writer.print(Lines.printable(line) + "\n");
        writer.flush();
    }

    /** Writes one line to standard error, if that is a terminal. */
    void progress(String line) {
        if (isTerminal.test(ERR)) {
            note(line);
        }
    }

    /** Standard output for many lines. A file or a pipe gets them unchanged. */
    Lines lines() {
        return new Lines(out, isTerminal.test(OUT));
    }

    /**
     * @param file of the backup
     * @param stream the standard stream that {@code -} stands for
     */
    Backups backups(String file, int stream) {
        if (file.equals(Backups.STANDARD) && isTerminal.test(stream)) {
            throw new CommandFailure("A backup is not for a terminal; name a file, or use a pipe");
        }
        return new Backups(in, out, this::print, this::note, this::progress);
    }
}
