package io.replicatedlog.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** One node with the testing API, its log in memory, and its server in a temporary directory. Thread-safe. */
public final class DevelopmentNode implements AutoCloseable {

    /** The settings of a real node that could join this one to it, or close its doors. Limits and rules of streams stay. */
    private static final Pattern IGNORED = Pattern.compile(
            "(?i)APP_MODE|SECONDARY_URLS|CLIENT_AUTHENTICATION|LOG_DIR|VARIABLE_SOURCE_DIRS|TLS.*|WLP_.*|MP_JWT_.*|HTTPS?_(PORT|HOST)"
                    + "|REPLICATEDLOG.(NODES|ADVERTISED.URL|CLUSTER.SECRET|DATA.DIRECTORY|STORAGE|QUORUM|FAILOVER"
                    + "|DEFAULT.WRITE.CONCERN|RECOVERY.ANSWERS|CREATE.LOG|REVOKED.FILE|URL|CACERT|TOKEN.*|JAR|TEST.URL|DEV.HOST)");

    /**
     * Its standard input is a pipe from this process, which the system closes however this process ends. The shell then kills the server,
     * which has nothing to save. The server's end deletes the directory.
     */
    private static final String SCRIPT = """
            exec 3<&0 </dev/null >&2
            trap '' HUP INT TERM
            /bin/sh "$1/bin/server" run replicated-log 3<&- &
            server=$!
            (read -r _ <&3; kill -9 $server) >/dev/null 2>&1 &
            wait $server 2>/dev/null
            status=$?
            kill -9 $! 2>/dev/null
            rm -rf "$2"
            exit $status
            """;

    private static final int POLL_MS = 100;
    private static final int ANSWER_MS = 5_000;

    private final Map<String, String> environment;

    /** Guarded by the monitor, as is {@link #isClosed}; {@code null} before the start. */
    private Process server;

    private boolean isClosed;

    public DevelopmentNode(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Returns once the node accepts appends.
     *
     * @param port 0 for a free one
     * @return its URL; empty if the node was closed before
     */
    public Optional<String> start(String host, int port) throws IOException, InterruptedException {
        if (!NodeProcess.hasShell()) {
            throw new IOException(NodeProcess.NO_SHELL);
        }
        InetAddress address = InetAddress.getByName(host);
        String reachable = address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress();
        int free = free(address, port);
        String url = "http://" + (reachable.contains(":") ? "[" + reachable + "]" : reachable) + ":" + free;
        Process started = launch(address, free, url);
        while (started != null && !started.waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
            if (acceptsAppends(url)) {
                return Optional.of(url);
            }
        }
        awaitEnd();
        return Optional.empty();
    }

    /** Otherwise another node on that port would be taken for this one. */
    public static int free(InetAddress address, int port) throws IOException {
        try (ServerSocket probe = new ServerSocket(port, 1, address)) {
            return probe.getLocalPort();
        } catch (IOException e) {
            throw new IOException(
                    "Cannot listen on port " + port + ": " + e.getMessage() + "; --port 0 takes a free one", e);
        }
    }

    private synchronized Process launch(InetAddress address, int port, String url) throws IOException {
        if (isClosed) {
            return null;
        }
        Path directory = Files.createTempDirectory("replicated-log-dev");
        Path installation = ProgramFiles.installation(directory);
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh", "-c", SCRIPT, "replicated-log", installation.toString(), directory.toString())
                .inheritIO()
                .redirectInput(ProcessBuilder.Redirect.PIPE);
        Map<String, String> settings = builder.environment();
        settings.keySet()
                .removeIf(name ->
                        !environment.containsKey(name) || IGNORED.matcher(name).matches());
        configure(settings, directory);
        settings.put("HTTP_HOST", address.isAnyLocalAddress() ? "*" : address.getHostAddress());
        if (!address.isLoopbackAddress()) { // which only --host or the image asks for
            settings.put("CLIENT_AUTHENTICATION", "off");
        }
        settings.put("HTTP_PORT", Integer.toString(port));
        settings.put("REPLICATEDLOG_ADVERTISED_URL", url);
        settings.put("REPLICATEDLOG_TESTING_API_ENABLED", "true");
        settings.put(ProgramFiles.JAR_VARIABLE, ProgramFiles.jar().toString());
        settings.putIfAbsent("LOG_LEVEL", "ERROR");
        try {
            ProgramFiles.unpack(directory);
            new ServerCaches(installation).restore(directory);
            server = builder.start();
            return server;
        } catch (IOException e) {
            new ProcessBuilder("rm", "-rf", directory.toString())
                    .start()
                    .onExit()
                    .join();
            throw e;
        }
    }

    /** Adds the settings of a node that lives for a short time: its log is in memory, and Java does not optimize its code. */
    static void configure(Map<String, String> settings, Path output) {
        settings.put("JAVA_HOME", System.getProperty("java.home"));
        settings.put("WLP_OUTPUT_DIR", output.toString());
        settings.put("REPLICATEDLOG_STORAGE", "memory");
        settings.merge("JVM_ARGS", ScratchServer.QUICK_COMPILER, (given, quick) -> quick + " " + given);
    }

    private static boolean acceptsAppends(String url) {
        try {
            HttpURLConnection call = (HttpURLConnection)
                    URI.create(url + "/api/v1/cluster").toURL().openConnection(Proxy.NO_PROXY);
            call.setReadTimeout(ANSWER_MS);
            try (InputStream answer = call.getInputStream()) {
                return new String(answer.readAllBytes(), UTF_8).contains("\"READ_WRITE\"");
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** Reads on a thread of its own. */
    public void closeAtEndOf(InputStream input) {
        Thread reader = new Thread(
                () -> {
                    try (input) {
                        input.transferTo(OutputStream.nullOutputStream());
                    } catch (IOException e) {
                        // That is an end, too.
                    }
                    close();
                },
                "standard-input");
        reader.setDaemon(true);
        reader.start();
    }

    /** @throws IOException if the node has ended by itself */
    public void awaitEnd() throws IOException, InterruptedException {
        Process started;
        synchronized (this) {
            started = server;
        }
        int status = started == null ? 0 : started.waitFor();
        synchronized (this) {
            if (!isClosed) {
                throw new IOException("The node has ended with status " + status);
            }
        }
    }

    /** Returns once the node and its directory are gone. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (server != null) {
            try {
                server.getOutputStream().close();
            } catch (IOException e) {
                // The shell has ended already.
            }
            server.onExit().join();
        }
    }
}
