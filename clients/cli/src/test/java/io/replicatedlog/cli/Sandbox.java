package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.released.Release;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** A folder and stub nodes for commands. In a command line, {@code @} stands for the folder. */
final class Sandbox implements AutoCloseable {

    static final Path BACKUP = Release.WITH_STREAMS.file("data/full.backup");

    record Result(int status, String out, String err) {}

    final Path folder;

    /** A primary with ten entries. */
    final StubNode node = new StubNode();

    /** For {@code audit}; has two entries. */
    final FakeLog log = new FakeLog();

    private final List<Process> processes = new ArrayList<>();

    /** The node that commands call. */
    String url = node.url();

    Sandbox(Path folder) {
        this.folder = folder;
        log.fillTo(2, "m");
        node.on("/cluster", 200, """
                {'role':'PRIMARY','url':'http://a','mode':'READ_WRITE','logId':'L','epoch':2,'start':0,'end':10,
                'committed':10,'secondaries':[]}""");
    }

    /** The names of all commands that do something, like {@code audit seal}. */
    static List<String> commands() {
        return commandsAndGroups().stream()
                .filter(command -> command.subcommands().isEmpty() || command.userObject() instanceof Callable)
                .map(Sandbox::name)
                .toList();
    }

    /** Each group comes before its commands. */
    static List<CommandSpec> commandsAndGroups() {
        return below(Program.parser(new Shell(null, null, null, Map.of(), any -> false)))
                .toList();
    }

    static String name(CommandSpec command) {
        return command.qualifiedName().replace("replicated-log ", "");
    }

    private static Stream<CommandSpec> below(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command.getCommandSpec()), below(command)));
    }

    static byte[] backup() {
        try {
            return Files.readAllBytes(BACKUP);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes {@code evidence} and {@code key}, and lets commands call the log that is sealed. */
    void seal() {
        url = log.url();
        succeed("audit init @evidence --key @key");
        succeed("audit seal @evidence --key @key");
    }

    /** Makes {@code prod}, with the nodes {@code n1} and {@code n2}. */
    void init() {
        succeed("init @prod --nodes https://n1:8443,https://n2:8443");
    }

    Path write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    String succeed(String line) {
        Result result = run(line, new ByteArrayInputStream(new byte[0]));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    /** Runs a command in this process. */
    Result run(String line, InputStream in) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Result result = run(line, in, out);
        return new Result(result.status(), out.toString(UTF_8), result.err());
    }

    Result run(String line, InputStream in, OutputStream out) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Shell shell = new Shell(in, out, err, Map.of("REPLICATEDLOG_URL", url), any -> false);
        int status = Program.run(shell, arguments(line, folder + "/").toArray(String[]::new));
        return new Result(status, "", err.toString(UTF_8));
    }

    /** Runs a command for an operator who gives this answer. Returns the output and the errors. */
    String onTerminal(String answer, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        InputStream in = new ByteArrayInputStream((answer + "\n").getBytes(UTF_8));
        Program.run(new Shell(in, out, out, Map.of("REPLICATEDLOG_URL", url), any -> true), arguments);
        return out.toString(UTF_8);
    }

    private List<String> arguments(String line, String folder) {
        return Stream.of(line.split(" "))
                .map(word -> word.replace("@", folder).replace("%URL", url))
                .toList();
    }

    /**
     * Runs a command as a process without a locale, in the folder. Its standard error is a file.
     *
     * @param perl statements that prepare the process, with {@code nonblocking(HANDLE)} and {@code fill()} for standard output
     */
    Process start(String perl, String line) throws IOException {
        String script = """
                use Fcntl;
                sub nonblocking { fcntl($_[0], F_SETFL, O_NONBLOCK) or die }
                sub fill { nonblocking(STDOUT); 1 while syswrite(STDOUT, "\\n" x 4096); fcntl(STDOUT, F_SETFL, 0) }
                $SIG{INT} = 'DEFAULT';
                %s;
                exec @ARGV""".formatted(perl);
        List<String> command = new ArrayList<>(List.of(
                "perl",
                "-e",
                script,
                "--",
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(arguments(line, ""));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(folder.toFile()).redirectError(errors().toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("REPLICATEDLOG_URL", url);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    /** Waits for the end, and then reads the rest of the output. */
    Result finish(Process process) throws IOException, InterruptedException {
        process.waitFor();
        return read(process);
    }

    /** Unlike {@link #finish}, this reads while the process runs, so its output may exceed the pipe. */
    Result read(Process process) throws IOException, InterruptedException {
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), out, Files.readString(errors()));
    }

    private Path errors() {
        return folder.resolve("errors.txt");
    }

    static void signal(String name, Process process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Returns whether a thread of the process waits for room in a pipe. */
    static boolean waitsForItsReader(Process process) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return threads.anyMatch(thread -> {
                try {
                    return Files.readString(thread.resolve("wchan")).matches(".*pipe_(write|wait).*");
                } catch (IOException ended) {
                    return false;
                }
            });
        }
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        node.close();
        log.close();
    }
}
