package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.Connection;
import io.replicatedlog.cli.consume.ConsumerLines;
import io.replicatedlog.cli.consume.EntryPost;
import io.replicatedlog.cli.consume.EntryProgram;
import io.replicatedlog.cli.consume.Limits;
import io.replicatedlog.cli.consume.Receiver;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.client.consumer.LogConsumer;
import jakarta.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        description = "Run a consumer: pass each entry to a web service or a program, in order and at least once.",
        showEndOfOptionsDelimiterInUsageHelp = true)
final class Consume implements Callable<Integer> {

    private static final int MAX_SECONDS = 3_000;
    private static final int MAX_PERIOD_SECONDS = 30;

    /** The time for storing the last position, after the handler's limit. */
    private static final Duration RELEASE = Duration.ofSeconds(10);

    private static final int MAX_PARALLEL = 1_000;
    private static final int MAX_WINDOW = 100_000;

    private static final long POLL_MS = 250;

    private final Shell shell;
    private final AtomicLong handled = new AtomicLong();

    @Mixin
    Connection connection;

    @Parameters(index = "0", paramLabel = "NAME", description = "The consumer's name.")
    String name;

    @Parameters(index = "1", paramLabel = "STREAMS", description = "A stream, or a prefix and *.")
    String streams;

    @Parameters(
            index = "2..*",
            paramLabel = "PROGRAM",
            description = "After --: a program and its arguments. It reads the message; exit status 0 means handled.")
    List<String> program = new ArrayList<>();

    @Option(
            names = "--post",
            paramLabel = "URL",
            description = "POST each entry to this webhook as a CloudEvent; 2xx means handled.")
    String post;

    @Option(
            names = "--envelope",
            description =
                    "With --post: send the message's own type, id and traceparent as headers, and a stored CloudEvent with the log's attributes in its body.")
    boolean readsEnvelope;

    @Option(
            names = "--post-cacert",
            paramLabel = "FILE",
            description = "The CA certificates to trust for --post, as PEM. Default: Java's trust store.")
    Path postAuthorities;

    @Option(
            names = "--post-token-file",
            paramLabel = "FILE",
            description = "A file with the bearer token of the web service; read for each request.")
    Path postTokenFile;

    @Option(
            names = "--wait-on",
            paramLabel = "STATUS",
            split = ",",
            description = "HTTP or exit statuses that mean the handler is unavailable, as 429 and 503 always do."
                    + " They do not count towards --attempts.")
    List<Integer> waitOn = new ArrayList<>();

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "Handle up to this many streams at once, keeping the order within each. Default: 1.")
    int parallel = 1;

    @Option(
            names = "--window",
            paramLabel = "ENTRIES",
            description = "How far --parallel runs ahead of the oldest unhandled entry. Default: 10000.")
    Integer window;

    @Option(
            names = "--attempts",
            paramLabel = "N",
            description =
                    "Move an entry to the dead-letter stream failed:NAME after this many attempts. Default: no limit.")
    int attempts = Integer.MAX_VALUE;

    @Option(
            names = "--pause-after",
            paramLabel = "N",
            description = "After this many entries in a row are dead-lettered, treat further failures as an"
                    + " outage. Default: no limit.")
    int pauseAfter = Integer.MAX_VALUE;

    @Option(
            names = "--from",
            paramLabel = "start|end",
            description = "Where a consumer without a position begins. Default: start.")
    String from = "start";

    @Option(
            names = "--erasures",
            description = "Also deliver the erasures of these streams, in order with the entries.")
    boolean hasErasures;

    @Option(
            names = "--handler-timeout",
            paramLabel = "SECONDS",
            description = "The timeout for each attempt. Default: 60.")
    int handlerSeconds = 60;

    @Option(
            names = "--lease",
            paramLabel = "SECONDS",
            description = "How long this instance may be silent before another one takes over. Default: 15.")
    int leaseSeconds = 15;

    @Option(
            names = "--position-period",
            paramLabel = "SECONDS",
            description = "How often to checkpoint the position when traffic is low. Default: 7; with --until-end, 1.")
    Integer periodSeconds;

    @Option(
            names = "--until-end",
            description = "Exit once every entry that existed at startup is handled or dead-lettered. Fails if an"
                    + " outage outlasts --timeout.")
    boolean isUntilEnd;

    Consume(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() {
        ConsumerOptions options = options();
        shell.ending().reached(() -> "handled " + Words.count(handled.get(), "entry", "entries"));
        ConsumerLines lines = new ConsumerLines(shell);
        try (lines;
                Receiver receiver = receiver();
                LogClient log = connection.client().build()) {
            checkNames(log);
            long end = isUntilEnd ? committedEnd(log) : 0;
            LogConsumer consumer = log.consume(name, streams, options, entry -> {
                receiver.handle(entry);
                handled.incrementAndGet();
            });
            Runnable stop = () -> {
                consumer.stop();
                receiver.stopWaiting();
                consumer.close();
            };
            shell.ending().onSignal(Duration.ofSeconds(handlerSeconds).plus(RELEASE), stop);
            try {
                CompletableFuture<Void> ended =
                        consumer.ended().toCompletableFuture().applyToEither(receiver.broken(), none -> none);
                if (isUntilEnd) {
                    awaitEnd(new Consumers(log), end, ended);
                } else {
                    ended.join();
                }
            } finally {
                stop.run();
            }
            return 0;
        }
    }

    private ConsumerOptions options() {
        if (attempts < 1 || pauseAfter < 1) {
            throw connection.misuse((attempts < 1 ? "--attempts" : "--pause-after") + " must be at least 1");
        }
        if (pauseAfter < Integer.MAX_VALUE && attempts == Integer.MAX_VALUE) {
            throw connection.misuse("--pause-after needs --attempts; without that limit, no entry is set aside");
        }
        if (!from.matches("start|end")) {
            throw connection.misuse("--from must be start or end; for an offset, run consumers rewind first");
        }
        if (Math.min(handlerSeconds, leaseSeconds) < 1 || Math.max(handlerSeconds, leaseSeconds) > MAX_SECONDS) {
            throw connection.misuse("--handler-timeout and --lease must be from 1 to " + MAX_SECONDS);
        }
        if (parallel < 1 || parallel > MAX_PARALLEL) {
            throw connection.misuse("--parallel must be from 1 to " + MAX_PARALLEL);
        }
        if (window != null && (window < parallel || window > MAX_WINDOW)) {
            throw connection.misuse("--window must be from the number of --parallel to " + MAX_WINDOW);
        }
        ConsumerOptions start = "end".equals(from) ? withPeriod().fromEnd() : withPeriod();
        ConsumerOptions chosen = hasErasures ? start.withErasures() : start;
        return (window == null ? chosen : chosen.maxUnacknowledged(window))
                .pauseAfter(pauseAfter)
                .parallel(parallel)
                .attempts(attempts)
                .lease(Duration.ofSeconds(leaseSeconds))
                .closeTimeout(Duration.ofSeconds(handlerSeconds + 1L));
    }

    /** With --until-end, the command waits for a stored position. */
    private ConsumerOptions withPeriod() {
        if (periodSeconds == null) {
            return isUntilEnd ? new ConsumerOptions().positionPeriod(Duration.ofSeconds(1)) : new ConsumerOptions();
        }
        if (periodSeconds < 1 || periodSeconds > MAX_PERIOD_SECONDS) {
            throw connection.misuse("--position-period must be from 1 to " + MAX_PERIOD_SECONDS);
        }
        return new ConsumerOptions().positionPeriod(Duration.ofSeconds(periodSeconds));
    }

    private Receiver receiver() {
        if ((post == null) == program.isEmpty()) {
            throw connection.misuse("Give either --post URL, or -- PROGRAM; put a prefix with * in quotes");
        }
        if (!waitOn.stream()
                .allMatch(status -> post == null ? status >= 1 && status <= 255 : status >= 300 && status <= 599)) {
            throw connection.misuse(
                    "--wait-on takes statuses from 300 to 599 for --post, and from 1 to 255 for a program");
        }
        if (post == null && (postTokenFile != null || readsEnvelope)) {
            throw connection.misuse((readsEnvelope ? "--envelope" : "--post-token-file") + " needs --post");
        }
        Supplier<Optional<String>> token =
                () -> Optional.ofNullable(postTokenFile).map(connection::tokenIn);
        token.get(); // a mistyped name ends the command
        Limits limits = new Limits(Duration.ofSeconds(handlerSeconds), attempts, Set.copyOf(waitOn));
        try {
            return post == null
                    ? new EntryProgram(program, shell.environment(), limits)
                    : new EntryPost(
                            post,
                            Optional.ofNullable(postAuthorities).map(connection::trusting),
                            token,
                            limits,
                            readsEnvelope);
        } catch (IllegalArgumentException e) {
            throw connection.misuse(e.getMessage());
        }
    }

    private void checkNames(LogClient log) {
        try {
            log.feed(streams);
            log.stream("consumer:" + name);
        } catch (IllegalArgumentException e) {
            throw connection.misuse(e.getMessage());
        }
        if (name.isEmpty() || List.of("consumer:" + name, "failed:" + name).contains(streams)) {
            throw connection.misuse("A consumer needs a name, and cannot read its own streams");
        }
    }

    private long committedEnd(LogClient log) {
        return log.feed(streams)
                .readEnd(Level.LINEARIZABLE)
                .toCompletableFuture()
                .join()
                .committed();
    }

    /** Asks the log, because another instance may do the work. */
    private void awaitEnd(Consumers consumers, long end, CompletableFuture<Void> ended) {
        long availableNanos = System.nanoTime();
        for (Optional<JsonObject> state = consumers.describe(name, 0);
                state.filter(consumer -> hasReached(consumer, end)).isEmpty();
                state = consumers.describe(name, 0)) {
            Optional<String> outage = state.flatMap(Consume::outage);
            if (outage.isEmpty()) {
                availableNanos = System.nanoTime();
            } else if (System.nanoTime() - availableNanos > connection.timeout().toNanos()) {
                throw new CommandFailure("Consumer " + name + " has waited for its handler for "
                        + connection.timeout().toSeconds() + " s (--timeout): " + outage.get());
            }
            ended.copy().completeOnTimeout(null, POLL_MS, TimeUnit.MILLISECONDS).join();
        }
    }

    /** The handler may also be unavailable for only the entry that holds the position up. */
    private static Optional<String> outage(JsonObject consumer) {
        return Optional.ofNullable(consumer.getString("waiting", null))
                .or(() -> consumer.getJsonArray("failing").getValuesAs(JsonObject.class).stream()
                        .limit(1)
                        .filter(entry -> entry.getInt("attempts") == 0)
                        .map(entry -> "entry " + entry.get("offset") + " waits: "
                                + entry.getString("error", "the handler is unavailable"))
                        .findAny());
    }

    private boolean hasReached(JsonObject consumer, long end) {
        if ("mirror".equals(consumer.getString("owner", ""))) { // the primary's refusal may still be under way
            throw new CommandFailure("The name " + name + " belongs to a mirror. Give this consumer another name");
        }
        if (!streams.equals(consumer.getString("streams", null))) {
            throw new CommandFailure("Consumer " + name
                    + (consumer.containsKey("invalid")
                            ? " has no valid position: " + consumer.getString("invalid")
                            : " has a position in " + consumer.getString("streams") + ", not in " + streams)
                    + "; see consumers rewind --help");
        }
        JsonObject unread = consumer.getJsonObject("unread");
        return !consumer.getBoolean("retrying")
                && (unread != null && unread.getBoolean("complete") && !unread.containsKey("oldest")
                        || consumer.getJsonNumber("position").longValue() >= end);
    }
}
