package io.replicatedlog.cli.calls;

import io.replicatedlog.backup.FileNames;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.Credentials;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import io.replicatedlog.syntax.TextEncoding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of every command that calls nodes. No message repeats a token, or a URL that may contain a password. */
public final class Connection {

    private static final int TIMEOUT_SECONDS = 30;

    /** A node answers a longer header with an empty 400. */
    public static final int MAX_TOKEN_CHARS = 32_760;

    private final Shell shell;
    private final Map<Path, byte[]> pipes = new HashMap<>();

    @Spec(Spec.Target.MIXEE)
    public CommandSpec command;

    @Option(
            names = "--url",
            paramLabel = "URLS",
            description = "Nodes, comma-separated. Default: REPLICATEDLOG_URL, or http://localhost:8080.")
    public List<String> urls = new ArrayList<>();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "A file with the token. Default: REPLICATEDLOG_TOKEN_FILE, or the token in REPLICATEDLOG_TOKEN.")
    Path tokenFile;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "The CA certificates to trust, as PEM. Default: REPLICATEDLOG_CACERT, or Java's trust store.")
    Path authorities;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long a request is repeated. Default: 30; for append 120; for the state of a node 5.")
    public Integer timeoutSeconds;

    public Connection(Shell shell) {
        this.shell = shell;
    }

    /** An exception for a wrong command line. */
    public ParameterException misuse(String cause) {
        return new ParameterException(command.commandLine(), cause);
    }

    public List<String> urls() {
        String given = urls.isEmpty()
                ? shell.variable("REPLICATEDLOG_URL").orElse("http://localhost:8080")
                : String.join(",", urls);
        return Stream.of(given.split(",", -1)).map(this::url).toList();
    }

    /** Checks the URL of a node, and removes slashes at its end. */
    public String url(String given) {
        String url = given.strip().replaceFirst("/+$", "");
        if (!url.matches("https?://[^?#@]+") || !hasHost(url)) {
            throw misuse("Invalid URL of a node: "
                    + (url.matches("https?://[^/:@]*_[^@]*")
                            ? "a host name cannot contain an underscore; with Compose, use the service's name, such as node1"
                            : "expected one like http://localhost:8080, without a password"));
        }
        return url;
    }

    private static boolean hasHost(String url) {
        try {
            return new URI(url).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    public Duration timeout() {
        return timeout(TIMEOUT_SECONDS);
    }

    public Duration timeout(int defaultSeconds) {
        if (timeoutSeconds != null && timeoutSeconds < 1) {
            throw misuse("--timeout must be at least 1");
        }
        return Duration.ofSeconds(timeoutSeconds == null ? defaultSeconds : timeoutSeconds);
    }

    /** Reads the token anew, because its file may be renewed. */
    public Optional<String> token() {
        return file(tokenFile, "REPLICATEDLOG_TOKEN_FILE")
                .map(this::tokenIn)
                .or(() -> shell.variable("REPLICATEDLOG_TOKEN").map(Connection::token));
    }

    public String tokenIn(Path file) {
        return token(Credentials.token(bytes(file)));
    }

    private static String token(String text) {
        String token = TextEncoding.withoutMarks(text).strip();
        if (!token.matches("\\p{Graph}+")) {
            throw new CommandFailure(
                    "The token is empty, or contains a space, a line break or a character outside of ASCII");
        }
        if (token.length() > MAX_TOKEN_CHARS) {
            throw new CommandFailure("The token has " + token.length() + " characters, and a node accepts "
                    + MAX_TOKEN_CHARS + "; let the issuer leave out the groups that are no roles of the log");
        }
        return token;
    }

    /** Empty for the authorities of Java. */
    public Optional<SSLContext> tls() {
        return file(authorities, "REPLICATEDLOG_CACERT").map(this::trusting);
    }

    public SSLContext trusting(Path file) {
        try {
            return Credentials.trusting(bytes(file), file);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage());
        }
    }

    public LogClientBuilder client() {
        List<String> nodes = urls();
        // The client would repeat its request for the whole time-out, because a starting server also answers with 404.
        if (nodes.stream().noneMatch(url -> URI.create(url).getRawPath().isEmpty())) {
            new AdminCalls(shell, this).requireKnownPath();
        }
        return client(nodes);
    }

    public LogClientBuilder client(List<String> nodes) {
        LogClientBuilder builder = LogClient.builder(nodes.toArray(String[]::new))
                .timeout(timeout())
                .closeTimeout(Duration.ZERO);
        tls().ifPresent(builder::sslContext);
        if (token().isPresent()) {
            builder.token(() -> token().orElseThrow());
        }
        return builder;
    }

    private Optional<Path> file(Path option, String variable) {
        return Optional.ofNullable(option).or(() -> shell.variable(variable).map(FileNames::path));
    }

    /** A pipe, as of {@code <(command)}, has its content only once. */
    private synchronized byte[] bytes(Path file) {
        try {
            byte[] bytes = pipes.containsKey(file) ? pipes.get(file) : Files.readAllBytes(file);
            if (!Files.isRegularFile(file)) {
                pipes.put(file, bytes);
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
