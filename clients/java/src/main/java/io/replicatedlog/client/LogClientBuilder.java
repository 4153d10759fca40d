package io.replicatedlog.client;

import static java.util.logging.Level.FINE;

import io.replicatedlog.client.consumer.ConsumerInstances;
import io.replicatedlog.client.internal.http.HttpTransport;
import io.replicatedlog.client.internal.http.NodeUrls;
import io.replicatedlog.client.internal.http.Nodes;
import io.replicatedlog.client.internal.http.OneLog;
import io.replicatedlog.client.internal.http.Route;
import io.replicatedlog.client.internal.http.Transport;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.threads.Callbacks;
import io.replicatedlog.client.internal.threads.ClientThreads;
import io.replicatedlog.client.internal.threads.Completions;
import io.replicatedlog.client.internal.threads.HandlerThreads;
import io.replicatedlog.client.internal.threads.SystemTime;
import io.replicatedlog.client.internal.threads.Time;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;

/**
 * The settings of a {@link LogClient}. Each setting has a default that fits the defaults of the nodes. Not thread-safe.
 * The client ignores {@code name:password@} in a URL, and refuses any other {@code @}.
 */
public final class LogClientBuilder {

    /** The time for the answer to a consumer's last append, if the consumer has seen that entry in the log already. */
    private static final long CONSUMER_CLOSE_MS = 1_000;

    private final List<String> nodes;
    private Supplier<String> token;
    private SSLContext sslContext;
    private Executor executor;
    private Duration timeout = Duration.ofMinutes(2);
    private Duration answerTimeout = Duration.ofSeconds(5);
    private Duration closeTimeout = Duration.ofSeconds(10);
    private int maxMessageBytes = 1024 * 1024;
    private int maxRequestBytes = 4 * 1024 * 1024;
    private int maxRequestMessages = 10_000;
    private int maxMessages = 100_000;
    private long maxBytes = 64L * 1024 * 1024;
    private boolean endsAfterFailure;
    private Function<Class<?>, EventMapper> mappers = DefaultMappers.FOR_CLASS::get;

    LogClientBuilder(String... nodes) {
        this(NodeUrls.parse(nodes));
    }

    LogClientBuilder(List<String> nodes) {
        this.nodes = nodes;
    }

    /**
     * Sets the supplier of the token that each request carries as {@code Authorization: Bearer}. The client calls the
     * supplier for each request; the supplier must not block. The application may renew an expired token up to 10 s
     * late: until then the client repeats a request that a node refuses with status 401.
     *
     * <p>The client removes white space and byte-order marks around the token, and sends no header for {@code null} or an
     * empty token. If the supplier throws, or the token has other characters than printable ASCII without spaces, the client
     * asks the supplier again. Appends, reads and followers then fail after the {@linkplain #timeout time-out}.
     */
    public LogClientBuilder token(Supplier<String> current) {
        token = current;
        return this;
    }

    /**
     * Takes the {@linkplain #token token} from a file. The client reads the file for each request, so a renewed token needs no restart.
     *
     * @throws java.io.UncheckedIOException if the file cannot be read now
     */
    public LogClientBuilder tokenFile(Path file) {
        Credentials.token(file);
        return token(() -> Credentials.token(file));
    }

    /**
     * Trusts only the authorities in a PEM file, such as the {@code ca.pem} of {@code replicated-log init}.
     *
     * @throws java.io.UncheckedIOException if the file cannot be read
     * @throws IllegalArgumentException if it has no certificate
     */
    public LogClientBuilder caFile(Path file) {
        return sslContext(Credentials.trusting(file));
    }

    /**
     * Takes the authorities from {@code REPLICATEDLOG_CACERT}, and the token from {@code REPLICATEDLOG_TOKEN_FILE} or else
     * {@code REPLICATEDLOG_TOKEN}. A variable that is absent or empty changes nothing.
     */
    public LogClientBuilder credentialsFromEnvironment() {
        variable("REPLICATEDLOG_CACERT").map(Path::of).ifPresent(this::caFile);
        variable("REPLICATEDLOG_TOKEN").ifPresent(text -> token(() -> text));
        variable("REPLICATEDLOG_TOKEN_FILE").map(Path::of).ifPresent(this::tokenFile);
        return this;
    }

    static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    /**
     * Sets the trusted certificates, and the certificate of the client. Default: the certificates of the Java process.
     */
    public LogClientBuilder sslContext(SSLContext context) {
        sslContext = context;
        return this;
    }

    /**
     * Sets the executor for callbacks, subscribers and handlers. Callbacks run in the order of the log. All may block: the
     * client's own work never depends on this executor. Default: daemon threads that end when idle. If the executor throws, the
     * client logs a warning and uses its own threads. The executor must not discard a task silently.
     */
    public LogClientBuilder executor(Executor threads) {
        executor = threads;
        return this;
    }

    /** Sets the conversion of {@linkplain LogClient#events typed events}. Default: a new mapper of Jackson 3, Jackson 2 or JSON Binding, whichever is found first. */
    public LogClientBuilder mapper(EventMapper conversion) {
        Objects.requireNonNull(conversion, "conversion");
        return mappers(any -> conversion);
    }

    /** Sets a {@linkplain #mapper mapper} for each class of events. {@link LogClient#events} calls the function. */
    public LogClientBuilder mappers(Function<Class<?>, EventMapper> byClass) {
        mappers = byClass;
        return this;
    }

    /** Sets the time limit of an append or a read, including all retries. Default: 2 min. */
    public LogClientBuilder timeout(Duration limit) {
        timeout = limit;
        return this;
    }

    /**
     * Sets how long a node may be silent before the client sends the request to another node. Default: 5 s. A request
     * or an answer may take longer, as long as its parts keep moving.
     */
    public LogClientBuilder answerTimeout(Duration limit) {
        answerTimeout = limit;
        return this;
    }

    /** Sets how long {@link LogClient#close} waits for pending appends and their callbacks. Default: 10 s. */
    public LogClientBuilder closeTimeout(Duration limit) {
        closeTimeout = limit;
        return this;
    }

    /**
     * Sets the maximum size of a message in UTF-8. Default: 1 MiB, like {@code replicatedlog.max-message-bytes} of the
     * nodes.
     */
    public LogClientBuilder maxMessageBytes(int bytes) {
        maxMessageBytes = bytes;
        return this;
    }

    /**
     * Sets the maximum number of messages and bytes in one request. Default: 10,000 messages and 4 MiB, which is within
     * {@code replicatedlog.max-batch-entries} and {@code replicatedlog.max-request-bytes} of the nodes. The client
     * sends a message that is larger than the limit in a separate request.
     */
    public LogClientBuilder maxRequest(int messages, int bytes) {
        maxRequestMessages = messages;
        maxRequestBytes = bytes;
        return this;
    }

    /**
     * Sets the maximum number of messages, and of their bytes, that are appended and not answered yet. Default: 100,000
     * messages and 64 MiB. See {@link LogClient#ready}.
     */
    public LogClientBuilder maxUnderWay(int messages, long bytes) {
        maxMessages = messages;
        maxBytes = bytes;
        return this;
    }

    /**
     * Makes the client reject all appends after the first failed append. The log then never has a message without all
     * messages that this client appended before that message. To continue, read the log up to its end, and build
     * another client.
     *
     * <p>Each append with a key or a condition then takes a request of its own, which is slower.
     */
    public LogClientBuilder endAfterFailure() {
        endsAfterFailure = true;
        return this;
    }

    /**
     * Creates the client. The builder can be used again afterwards.
     *
     * @throws IllegalStateException if no provider of JSON Processing is found
     */
    public LogClient build() {
        ClientJson.requireProvider();
        createExecutorBean();
        ClientThreads own = new ClientThreads();
        HttpClient.Builder http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(answerTimeout.dividedBy(2))
                .executor(own);
        if (sslContext != null) {
            http.sslContext(sslContext);
        }
        HttpTransport transport = new HttpTransport(http::build, nodes, token);
        SystemTime time = new SystemTime(own);
        Executor application = executor != null ? executor : own; // not a field: the builder may be used again
        Supplier<Completions> completions = () -> new Completions(new Callbacks(application, own), own, time);
        Appender.Limits limits = new Appender.Limits(
                maxRequestMessages, maxRequestBytes, maxMessages, maxBytes, timeout.toMillis(), endsAfterFailure);
        Executor handlers = new HandlerThreads(executor, own);
        Transport toOneLog = new OneLog(transport, nodes, time);
        Nodes forAppends = nodes(toOneLog, time);
        Nodes forReads = nodes(toOneLog, time);
        Appender appender = new Appender(forAppends, keys(), limits, completions.get());
        return new LogClient(
                new LogWriter(appender, maxMessageBytes, closeTimeout.toMillis()),
                new LogReader(forReads, completions, timeout.toMillis()),
                new ConsumerInstances(consumerClients(forAppends, forReads, own), () -> handlers, executor == null),
                () -> {
                    transport.close();
                    time.close();
                    own.close();
                },
                mappers);
    }

    /**
     * A container's proxy creates its bean at the first call, and that bean may capture the caller's context. So the first call must
     * come from this thread, and not from one of the client's. Every proxy forwards {@code toString}, which starts no task.
     */
    private void createExecutorBean() {
        if (executor != null) {
            Logger.getLogger(LogClientBuilder.class.getName()).log(FINE, "Callbacks run on {0}", executor.toString());
        }
    }

    /**
     * Returns a source of clients that share the connections of this one. Each has its own queue of appends, and never
     * waits for the application's executor. Its {@link LogClient#failure} also covers reads.
     */
    private Supplier<LogClient> consumerClients(Nodes forAppends, Nodes forReads, ClientThreads own) {
        Supplier<Completions> completions = () -> new Completions(new Callbacks(own, own), own, forReads.time());
        Appender.Limits limits = new Appender.Limits(
                maxRequestMessages, maxRequestBytes, Integer.MAX_VALUE, Long.MAX_VALUE, timeout.toMillis(), false);
        int messageBytes = maxMessageBytes; // the builder may be used again
        return () -> {
            Witness witness = new Witness(forReads.transport());
            LogWriter writer = new LogWriter(
                    new Appender(forAppends.through(witness), keys(), limits, completions.get()),
                    messageBytes,
                    CONSUMER_CLOSE_MS);
            LogReader reader =
                    new LogReader(forReads.through(witness), completions, limits.timeoutMs(), witness::passed);
            return new LogClient(writer, reader, () -> {}) {
                @Override
                public Optional<String> failure() {
                    return writer.failure().or(reader::failure);
                }
            };
        };
    }

    /** Returns a generator of keys that counts on from a random UUID. */
    private static Supplier<String> keys() {
        UUID first = UUID.randomUUID();
        AtomicLong next = new AtomicLong(first.getLeastSignificantBits());
        return () -> new UUID(first.getMostSignificantBits(), next.getAndIncrement()).toString();
    }

    private Nodes nodes(Transport transport, Time time) {
        return new Nodes(
                nodes,
                transport,
                new Route(nodes.size(), new SplittableRandom()),
                time,
                token != null,
                answerTimeout.toMillis());
    }
}
