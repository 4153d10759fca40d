package io.replicatedlog.cli.node;

import io.replicatedlog.backup.Backups;
import io.replicatedlog.backup.FileNames;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the server as a child process that lives and ends with this one. The server needs a process of its own, because
 * its heap, its agent and its environment are fixed before Java starts.
 */
public final class NodeProcess {

    static final String NO_SHELL = "A node needs Linux or macOS; on Windows, run its image or use WSL";

    private static final long OUTPUT_MS = 2_000;
    private static final long CHECK_SECONDS = 20;

    /** As the node itself reports a directory that it cannot use. */
    private static final int UNUSABLE_STORAGE = 74;

    /** The statuses of Java after SIGHUP, SIGINT and SIGTERM. */
    static final Set<Integer> STOPPED = Set.of(129, 130, 143);

    /**
     * The shell becomes the server. Its standard input is a pipe from this process, which the system closes however this
     * process ends; a second shell then kills the server.
     */
    static final String SCRIPT = """
            exec 3<&0 </dev/null
            (trap '' HUP INT TERM; read -r _ <&3; kill -9 $$) >/dev/null 2>&1 &
            export JVM_ARGS="$2 ${JVM_ARGS-}"
            exec /bin/sh "$1/bin/server" run replicated-log 3<&-
            """;

    /** Guarded by this; {@code null} before the start. */
    private Process server;

    /** Guarded by this. Copies the output of the server; empty if the server writes to this process's own output. */
    private Optional<Thread> output = Optional.empty();

    private final Map<String, String> environment;

    private NodeProcess(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * @param directory has the {@link NodeSettings}
     * @return the exit status of the node
     */
    public static int run(String directory) throws InterruptedException {
        try {
            return run(NodeSettings.environment(directory, System.getenv()));
        } catch (IOException e) {
            return NodeSettings.refuse(e);
        }
    }

    /** @return the exit status of the node */
    public static int run(Map<String, String> environment) throws InterruptedException {
        if (!hasShell()) {
            return NodeSettings.refuse(new IOException(NO_SHELL));
        }
        NodeProcess node = new NodeProcess(environment);
        Thread stop = new Thread(node::stop, "stop-node");
        Runtime.getRuntime().addShutdownHook(stop);
        try (NodeHome home = NodeHome.claim(
                environment, Path.of(System.getProperty("user.home")), Path.of(System.getProperty("java.io.tmpdir")))) {
            home.unpack(ProgramFiles.jar());
            System.out.println("The files of the server are in " + home.directory());
            Process started = node.start(home);
            System.gc(); // NOPMD gives the heap back, because this process only waits from now on
            int status = started.waitFor();
            node.awaitOutput();
            return status == 1 ? node.checkJava(home) : status;
        } catch (IOException e) {
            System.err.println("Node stops, the server cannot be unpacked or started: " + Backups.explain(e)
                    + "; WLP_JAR_EXTRACT_ROOT chooses the directory");
            return UNUSABLE_STORAGE;
        } catch (FileNames.UndecodableException e) {
            System.err.println("Node stops: " + e.getMessage());
            return UNUSABLE_STORAGE;
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(stop);
            } catch (IllegalStateException processEnds) {
                stop.join();
            }
        }
    }

    static boolean hasShell() {
        return Files.isExecutable(Path.of("/bin/sh"));
    }

    private synchronized Process start(NodeHome home) throws IOException {
        Path installation = NodeHome.installation(home.directory());
        String chosen = environment.getOrDefault("WLP_OUTPUT_DIR", "");
        new ServerCaches(installation).restore(chosen.isEmpty() ? home.output() : FileNames.path(chosen));
        String options = options(ManagementFactory.getRuntimeMXBean().getInputArguments(), home);
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh", "-c", SCRIPT, "replicated-log", installation.toString(), options)
                .inheritIO()
                .redirectInput(ProcessBuilder.Redirect.PIPE);
        // An inherited variable keeps its bytes, which Java may not be able to decode.
        environment.forEach((name, value) -> {
            if (!value.equals(System.getenv(name))) {
                builder.environment().put(name, value);
            }
        });
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put(ProgramFiles.JAR_VARIABLE, ProgramFiles.jar().toString());
        builder.environment().remove("WLP_USER_DIR"); // of another installation of Open Liberty
        if (chosen.isEmpty()) {
            builder.environment().put("WLP_OUTPUT_DIR", home.output().toString());
        }
        if (Journal.isOutput(environment)) {
            Process piped = builder.redirectOutput(ProcessBuilder.Redirect.PIPE)
                    .redirectErrorStream(true)
                    .start();
            server = piped;
            output = Optional.of(new Thread(() -> new Journal().copy(piped), "journal"));
            output.get().start();
        } else {
            server = builder.start();
        }
        return server;
    }

    /** The last lines say why the server has ended. */
    private synchronized void awaitOutput() {
        try {
            if (output.isPresent()) {
                output.get().join(OUTPUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Java ends with 1 for a wrong option, as for any other failure. Returns the status of a wrong setting then. */
    private int checkJava(NodeHome home) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh",
                        home.directory()
                                .resolve("wlp/usr/servers/replicated-log/check-java.sh")
                                .toString())
                .inheritIO();
        builder.environment().put("JVM_ARGS", environment.getOrDefault("JVM_ARGS", ""));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process check = builder.start();
        if (check.waitFor(CHECK_SECONDS, TimeUnit.SECONDS)) {
            return check.exitValue() == 1 ? 1 : NodeSettings.WRONG_CONFIGURATION;
        }
        check.descendants().forEach(ProcessHandle::destroyForcibly);
        return 1;
    }

    /**
     * The options of this process that count for the server, quoted for a shell. Two processes cannot share a port. Properties may
     * be secrets from the environment, so they go into a file.
     */
    private static String options(List<String> given, NodeHome home) throws IOException {
        Path properties = home.writeArguments(given.stream()
                .filter(option -> option.startsWith("-D") && !option.startsWith("-Dcom.sun.management.jmxremote"))
                .toList());
        return Stream.concat(
                        Stream.of("@" + properties),
                        given.stream().filter(option -> option.startsWith("-X") && !option.startsWith("-Xrunjdwp")))
                .map(option -> "'" + option.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private synchronized void stop() {
        int status = 0;
        if (server != null) {
            server.toHandle().destroy(); // Process.destroy would also close the pipe
            status = server.onExit().join().exitValue();
            awaitOutput();
        }
        Runtime.getRuntime().halt(STOPPED.contains(status) ? 0 : status);
    }
}
