package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs a program for each entry, without a shell. The program writes to the command's own output. Thread-safe. */
public final class EntryProgram implements Receiver {

    /** The statuses after SIGHUP, SIGINT and SIGTERM. Ctrl-C and systemd send such a signal to the command, too. */
    private static final Set<Integer> STOPPED = Set.of(129, 130, 143);

    /** The time in which the command learns of its own signal. A failure during a stop counts as no attempt. */
    private static final long SIGNAL_MS = 1_000;

    /** Except on Windows, Java starts each process through this program, which serves only its own version of Java. */
    private static final Path SPAWN_HELPER = Path.of(System.getProperty("java.home"), "lib", "jspawnhelper");

    private final CountDownLatch stopping = new CountDownLatch(1);
    private final CompletableFuture<Void> broken = new CompletableFuture<>();
    private final boolean hadSpawnHelper = Files.exists(SPAWN_HELPER);
    private final List<String> command;
    private final Map<String, String> environment;
    private final Duration limit;
    private final Set<Integer> waitOn;

    /** The first argument, if that was a file at the start: usually the script of an interpreter. */
    private final Optional<File> script;

    /** @throws IllegalArgumentException if there is no such program, or no place for its input */
    public EntryProgram(List<String> command, Map<String, String> environment, Limits limits) {
        this.command = new ArrayList<>(command);
        this.command.set(0, find(command.get(0), searchPath(environment)));
        this.environment = environment;
        this.limit = limits.time();
        this.waitOn = limits.waitOn();
        this.script = command.stream().skip(1).findFirst().map(File::new).filter(File::isFile);
        try {
            Files.delete(newInput());
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "The program's input needs a temporary file, and " + System.getProperty("java.io.tmpdir")
                            + " is not writable; name another directory with java -Djava.io.tmpdir=DIRECTORY",
                    e);
        }
    }

    /** Only this user can read the file. */
    private static Path newInput() throws IOException {
        return Files.createTempFile("replicated-log-input", null);
    }

    /** Windows spells the variable {@code Path}. */
    private static String searchPath(Map<String, String> environment) {
        String anySpelling = environment.keySet().stream()
                .filter("PATH"::equalsIgnoreCase)
                .findAny()
                .map(environment::get)
                .orElse("/usr/bin:/bin");
        return environment.getOrDefault("PATH", anySpelling);
    }

    private static String find(String program, String path) {
        Stream<Path> places = program.contains(File.separator)
                ? Stream.of(Path.of(program))
                : Stream.of(path.split(File.pathSeparator))
                        .flatMap(folder -> Stream.of(Path.of(folder, program), Path.of(folder, program + ".exe")));
        Path found = places.filter(EntryProgram::canRun)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "The program " + program + " does not exist, or is not executable"));
        requireInterpreter(found);
        return found.toAbsolutePath().toString();
    }

    private static boolean canRun(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    /** Otherwise each entry would fail, as it does with a script that has the line ends of Windows. */
    private static void requireInterpreter(Path script) {
        String start;
        try (InputStream in = Files.newInputStream(script)) {
            start = new String(in.readNBytes(256), UTF_8).split("\n", 2)[0];
        } catch (IOException e) {
            return; // a program need not be readable
        }
        if (start.startsWith("\uFEFF#!") || start.startsWith("#!") && start.endsWith("\r")) {
            throw new IllegalArgumentException(
                    script + " has a byte-order mark or the line ends of Windows; save it as UTF-8 with LF");
        }
        String interpreter = start.startsWith("#!") ? start.substring(2).strip().split("\\s", 2)[0] : "";
        if (interpreter.startsWith("/") && !canRun(Path.of(interpreter))) {
            throw new IllegalArgumentException("The interpreter " + interpreter + " of " + script + " does not exist");
        }
    }

    @Override
    public void handle(Delivery entry) throws Unhandled, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(Redirect.INHERIT).redirectError(Redirect.INHERIT);
        Map<String, String> variables = builder.environment(); // untouched variables keep their bytes in any locale
        variables.keySet().retainAll(environment.keySet());
        environment.forEach(variables::putIfAbsent);
        variables.put("REPLICATEDLOG_OFFSET", Long.toString(entry.offset()));
        variables.put("REPLICATEDLOG_STREAM", entry.stream());
        variables.put("REPLICATEDLOG_TIMESTAMP", Long.toString(entry.timestamp()));
        variables.put("REPLICATEDLOG_BY", PercentEncoding.forEnvironment(entry.by()));
        variables.put("REPLICATEDLOG_ERASURE", Boolean.toString(entry.erasure()));
        variables.put("REPLICATEDLOG_LOG_ID", entry.logId());
        variables.put("REPLICATEDLOG_GENERATION", Long.toString(entry.generation()));
        try {
            run(builder, entry.message());
        } catch (IOException e) {
            if (isFaultOfJava(e)) {
                broken.completeExceptionally(new CommandFailure(
                        "Java can start no program, as after an update of " + System.getProperty("java.home")
                                + ". Restart this command; it continues with entry " + entry.offset()
                                + " or an earlier one",
                        e));
            }
            throw new HandlerUnavailableException("cannot start the program: " + CommandFailure.explain(e), e);
        }
    }

    /** An update has replaced or removed the helper. A signal may also end the helper, but that says nothing about the next one. */
    private boolean isFaultOfJava(IOException failure) {
        String cause = String.valueOf(failure.getMessage());
        return cause.contains("spawn helper") && !cause.contains("signal:")
                || hadSpawnHelper && !Files.isExecutable(SPAWN_HELPER);
    }

    @Override
    public CompletableFuture<Void> broken() {
        return broken.copy();
    }

    private void run(ProcessBuilder builder, String message) throws Unhandled, IOException, InterruptedException {
        // Not a pipe: after a kill of this command, the program would take a part of the message for all of it.
        File input = newInput().toFile();
        try {
            Files.write(input.toPath(), message.getBytes(UTF_8));
            Process process = builder.redirectInput(input).start();
            input.delete(); // so that a kill leaves no file; Windows allows this only after the program's end
            await(process);
        } finally {
            input.delete();
        }
    }

    private void await(Process process) throws Unhandled, InterruptedException {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new Unhandled("the program was killed after " + limit.toSeconds() + " s (--handler-timeout)");
            }
            if (STOPPED.contains(process.exitValue())) {
                stopping.await(SIGNAL_MS, TimeUnit.MILLISECONDS);
            }
            if (process.exitValue() != 0) {
                fail(process.exitValue());
            }
        } finally {
            if (process.isAlive()) {
                List<ProcessHandle> children = process.descendants().toList();
                process.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }

    private void fail(int status) throws Unhandled {
        String why = "the program ended with status " + status;
        if (script.isPresent() && !script.get().exists()) {
            throw new HandlerUnavailableException(why + ", and " + script.get() + " no longer exists");
        }
        if (waitOn.contains(status)) {
            throw new HandlerUnavailableException(why);
        }
        throw new Unhandled(why);
    }

    @Override
    public void stopWaiting() {
        stopping.countDown();
    }
}
