package io.replicatedlog.system.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** A client's driver in a process of its own: a line with a call goes in, and a line with its result comes out. */
final class DriverProcess implements AutoCloseable {

    private final Process process;

    /** @param name of the file in {@code target} that gets the driver's errors */
    DriverProcess(String name, List<String> command) {
        try {
            process = new ProcessBuilder(command)
                    .redirectError(Path.of("target", name + "-driver.log").toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the {@link JavaDriver} of the class path as such a process. */
    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, true, UTF_8);
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .map(JavaDriver::call)
                .forEach(out::println);
    }

    String call(String line) {
        try {
            process.outputWriter(UTF_8).append(line).append('\n').flush();
            return process.inputReader(UTF_8).readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
