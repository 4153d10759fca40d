package io.replicatedlog.junit;

import io.replicatedlog.client.Credentials;
import io.replicatedlog.client.LogClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;

/**
 * A real log for tests: a node of {@code replicated-log dev}, or the nodes in {@code REPLICATEDLOG_TEST_URL}. The variable
 * {@code REPLICATEDLOG_JAR} names the jar of the program; without it, the program must be on the path.
 */
public final class TestLog implements AutoCloseable {

    private static final int ANSWER_MS = 30_000;

    private final String url;
    private final Optional<Process> node;

    private TestLog(String url, Optional<Process> node) {
        this.url = url;
        this.node = node;
    }

    /** Returns once the log accepts appends. */
    public static TestLog start() {
        return variable("REPLICATEDLOG_TEST_URL")
                .map(given -> new TestLog(given, Optional.empty()))
                .orElseGet(TestLog::launch);
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    private static TestLog launch() {
        if (System.getProperty("os.name").startsWith("Windows")) {
            throw new IllegalStateException(
                    "A node cannot run on Windows; run replicated-log dev in a container or in WSL, and set REPLICATEDLOG_TEST_URL");
        }
        List<String> command = new ArrayList<>(variable("REPLICATEDLOG_JAR")
                .map(jar -> List.of(System.getProperty("java.home") + "/bin/java", "-jar", jar))
                .orElse(List.of("replicated-log")));
        // The node ends with its standard input, so also if the tests are killed.
        command.addAll(List.of("dev", "--port", "0", "--until-eof"));
        try {
            Process node = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            // Java may print lines of its own.
            String url = node.inputReader(StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("http://"))
                    .findFirst()
                    .orElse(null);
            if (url == null) {
                throw new IllegalStateException(String.join(" ", command) + " has ended with status "
                        + node.onExit().join().exitValue() + "; see its standard error");
            }
            return new TestLog(url, Optional.of(node));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    command.get(0) + " cannot start; install it, or set REPLICATEDLOG_JAR or REPLICATEDLOG_TEST_URL",
                    e);
        }
    }

    /** Returns the URLs of the nodes, comma-separated, as {@code REPLICATEDLOG_URL} has them. */
    public String url() {
        return url;
    }

    /** Creates a client, which the caller closes. */
    public LogClient client() {
        return LogClient.builder(url.split(",")).credentialsFromEnvironment().build();
    }

    /**
     * Starts a new, empty log.
     *
     * @throws IllegalStateException unless one of the nodes is the primary, and has the testing API
     */
    public void empty() {
        for (String one : url.split(",")) {
            String api = one.strip().replaceFirst("/*$", "/api/");
            if (call("GET", api + "v1/cluster").contains("\"role\":\"PRIMARY\"")) {
                call("POST", api + "test/clean");
                return;
            }
        }
        throw new IllegalStateException("None of " + url + " is the primary, which alone can empty the log");
    }

    private static String call(String method, String address) {
        try {
            HttpURLConnection call =
                    (HttpURLConnection) URI.create(address).toURL().openConnection();
            call.setRequestMethod(method);
            call.setConnectTimeout(ANSWER_MS);
            call.setReadTimeout(ANSWER_MS);
            if (call instanceof HttpsURLConnection secure) {
                variable("REPLICATEDLOG_CACERT")
                        .ifPresent(file -> secure.setSSLSocketFactory(
                                Credentials.trusting(Path.of(file)).getSocketFactory()));
            }
            variable("REPLICATEDLOG_TOKEN_FILE")
                    .map(file -> Credentials.token(Path.of(file)))
                    .or(() -> variable("REPLICATEDLOG_TOKEN"))
                    .ifPresent(token -> call.setRequestProperty("Authorization", "Bearer " + token.strip()));
            if (call.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IllegalStateException(
                        "The log was not emptied; tests need the testing API, as of replicated-log dev: " + address
                                + " answers " + call.getResponseCode());
            }
            try (InputStream answer = call.getInputStream()) {
                return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("The log was not emptied: no answer from " + address, e);
        }
    }

    /** Ends a node that {@link #start} has started. */
    @Override
    public void close() {
        node.ifPresent(process -> {
            try {
                process.getOutputStream().close();
            } catch (IOException e) {
                process.destroy();
            }
            process.onExit().join();
        });
    }
}
