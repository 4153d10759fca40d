package io.replicatedlog.cli.calls;

import io.replicatedlog.backup.BackupSource;
import io.replicatedlog.backup.ProgressLines;
import io.replicatedlog.calls.ConnectionFault;
import io.replicatedlog.calls.NodeCall;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.internal.http.Survey;
import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** Requests about the cluster that the Java client does not have. */
public final class AdminCalls {

    public static final String CLUSTER = "/api/v1/cluster";

    /** The progress of a change without an answer. */
    public static final String UNKNOWN_OUTCOME = "the change was sent, and may take effect";

    /** The type of a node's own 404. A proxy or a starting server answers without it. */
    private static final String NO_SUCH_PATH = "urn:replicated-log:problem:not-found";

    public static final String NOTHING_TO_ERASE = "urn:replicated-log:problem:nothing-to-erase";

    public static final String CANNOT_ERASE = "urn:replicated-log:problem:cannot-erase";

    public static final String CANNOT_TRIM = "urn:replicated-log:problem:cannot-trim";
    private static final String CANNOT_CHANGE_RULES = "urn:replicated-log:problem:cannot-change-rules";
    public static final String LOG_REPLACED = "urn:replicated-log:problem:log-replaced";

    /** Conflicts that must not be repeated: a later attempt could delete entries that the first one could not. */
    private static final List<String> FINAL_CONFLICTS =
            List.of(NOTHING_TO_ERASE, CANNOT_ERASE, CANNOT_TRIM, CANNOT_CHANGE_RULES, LOG_REPLACED);

    private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());
    private static final int STATE_TIMEOUT_SECONDS = 5;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MAX_CHANGE_TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_MS = 250;

    private final Shell shell;
    private final Connection connection;
    private final Optional<SSLContext> tls;
    private final ProgressLines progress;
    private final ListedLogs logs;

    /**
     * @param status of HTTP; 0 without an answer
     * @param cause the text for a failure
     */
    public record Answer(String node, int status, JsonObject body, String cause) {

        public boolean isSuccess() {
            return status / 100 == 2;
        }

        public boolean isOfPrimary() {
            return body.getString("role", "").equals("PRIMARY");
        }

        /** 0 if the node has none. */
        long epoch() {
            return body.get("epoch") instanceof JsonNumber epoch ? epoch.longValue() : 0;
        }

        /** The type of a problem; empty for any other answer. */
        public String type() {
            return body.getString("type", "");
        }

        public boolean isTemporary() {
            return status == 0 || status == 409 && !FINAL_CONFLICTS.contains(type()) || status == 429 || status >= 500;
        }
    }

    public AdminCalls(Shell shell, Connection connection) {
        this.shell = shell;
        this.connection = connection;
        this.progress = new ProgressLines(shell::progress);
        this.tls = connection.tls();
        this.logs = new ListedLogs(connection.urls(), node -> get(node, Survey.PATH));
    }

    public ListedLogs logs() {
        return logs;
    }

    public CompletableFuture<Answer> get(String node, String path) {
        return send(node, "GET", path, "", connection.timeout(STATE_TIMEOUT_SECONDS));
    }

    /** Sends one request that changes nothing. */
    public CompletableFuture<Answer> post(String node, String path, String body) {
        return send(node, "POST", path, body, connection.timeout());
    }

    /** Asks all given nodes for their states at once. Returns as soon as one answer is enough, with that answer alone. */
    public List<Answer> states(Predicate<Answer> isEnough) {
        List<CompletableFuture<Answer>> calls =
                logs.nodes().stream().map(node -> get(node, CLUSTER)).toList();
        CompletableFuture<List<Answer>> result = new CompletableFuture<>();
        CompletableFuture.allOf(calls.stream()
                        .map(call -> call.thenAccept(answer -> {
                            if (isEnough.test(answer)) {
                                result.complete(List.of(answer));
                            }
                        }))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> result.complete(
                        calls.stream().map(CompletableFuture::join).toList()));
        return result.join();
    }

    /** The state of the primary; of another node if that one cannot tell it. Empty if no answer is a state. */
    public Optional<Answer> best(List<Answer> states) {
        return states.stream()
                .filter(answer -> answer.isSuccess() && answer.body().containsKey("role"))
                .max(Comparator.comparing((Answer answer) -> !ShownSites.isPassive(answer.body()))
                        .thenComparingLong(Answer::epoch)
                        .thenComparing(Answer::isOfPrimary))
                .map(newest -> newest.isOfPrimary()
                        ? newest
                        : Optional.of(get(newest.node(), CLUSTER + "/primary").join())
                                .filter(Answer::isOfPrimary)
                                .orElse(newest));
    }

    /** The first state that a node reports. Waits for nodes that answer, but are not ready. */
    public Answer state() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + connection.timeout().toNanos();
        while (true) {
            List<Answer> answers =
                    states(answer -> answer.body().getString("mode", "").equals("READ_WRITE") && answer.isOfPrimary());
            Optional<Answer> best = best(answers);
            if (best.isPresent()) {
                return best.get();
            }
            boolean isStarting = answers.stream().anyMatch(answer -> answer.status() != 0 && answer.isTemporary());
            if (!isStarting || System.nanoTime() - deadlineNanos > 0) {
                throw failure(answers);
            }
            pause(cause(answers));
        }
    }

    /** @throws CommandFailure if each given URL has a path below which its node has no API */
    void requireKnownPath() {
        Predicate<Answer> isUnknown =
                answer -> answer.body().getString("type", "").equals(NO_SUCH_PATH);
        if (states(isUnknown.negate()).stream().allMatch(isUnknown)) {
            String first = connection.urls().getFirst();
            throw new CommandFailure(first + " is not the URL of a node; remove the path, as in "
                    + URI.create(first).resolve("/").toString().replaceFirst("/$", ""));
        }
    }

    /**
     * Sends a change, and repeats it until it is done: every change can be repeated. Any node forwards it to the primary.
     *
     * @param isDone tests the body of an accepted change
     * @throws CommandFailure if the change is refused, or not accepted for the time-out. An accepted change may take any
     *     time, unless the operator has set a time-out
     */
    public JsonObject change(String method, String path, String body, Predicate<JsonObject> isDone)
            throws InterruptedException {
        Answer answer = request(method, path, body, isDone);
        if (!answer.isSuccess()) {
            throw failure(List.of(answer));
        }
        return answer.body();
    }

    /** As {@link #change}, for a GET. */
    public JsonObject read(String path) throws InterruptedException {
        return change("GET", path, "", any -> true);
    }

    /** As {@link #change}, but returns a refusal. */
    public Answer request(String method, String path, String body, Predicate<JsonObject> isDone)
            throws InterruptedException {
        long limitNanos = connection.timeout().toNanos();
        long sinceNanos = System.nanoTime();
        boolean hasAnswered = false;
        shell.ending().reached("GET".equals(method) ? "nothing was changed" : UNKNOWN_OUTCOME);
        while (true) {
            List<Answer> answers = round(method, path, body);
            Answer last = answers.getLast();
            if (last.isSuccess() ? isDone.test(last.body()) : !last.isTemporary()) {
                return last;
            }
            if (last.isSuccess() && connection.timeoutSeconds == null) {
                sinceNanos = System.nanoTime();
            }
            hasAnswered |= answers.stream().anyMatch(answer -> answer.status() != 0);
            String cause = last.isSuccess() ? unfinished(last.body()) : cause(answers);
            if (!hasAnswered || System.nanoTime() - sinceNanos > limitNanos) {
                throw last.isSuccess() ? new CommandFailure(cause) : failure(answers);
            }
            pause(cause);
        }
    }

    /** Asks one node after another, until an answer is final. */
    private List<Answer> round(String method, String path, String body) {
        Duration timeout = Collections.min(List.of(connection.timeout(), MAX_CHANGE_TIMEOUT));
        List<Answer> answers = new ArrayList<>();
        for (String node : logs.nodes()) {
            Answer answer = send(node, method, path, body, timeout).join();
            answers.add(answer);
            if (!answer.isTemporary()) {
                break;
            }
        }
        return answers;
    }

    private static String unfinished(JsonObject change) {
        return change.getString("state", "").equals("learner")
                ? change.getString("url") + " is still a learner; it becomes a member as soon as it holds the log"
                : "The change is accepted, but a majority has not stored it yet";
    }

    /** Waits before the next attempt, and shows the reason every few seconds. */
    public void pause(String reason) throws InterruptedException {
        progress.offer(() -> "Waiting: " + reason);
        Thread.sleep(PAUSE_MS);
    }

    public static CommandFailure failure(List<Answer> failures) {
        boolean isUnanswered = failures.stream().allMatch(answer -> answer.status() == 0);
        return new CommandFailure(cause(failures), isUnanswered ? new ConnectException() : null);
    }

    /** The cause of the last refusal; without one, why each node did not answer. */
    static String cause(List<Answer> failures) {
        return failures.stream()
                .filter(answer -> answer.status() != 0)
                .map(Answer::cause)
                .reduce((earlier, later) -> later)
                .orElseGet(() -> failures.stream().map(Answer::cause).collect(Collectors.joining("; ")));
    }

    /** @return completes within the time-out; a failure becomes an answer with status 0 */
    private CompletableFuture<Answer> send(String node, String method, String path, String body, Duration timeout) {
        NodeCall call;
        try {
            call = new NodeCall(URI.create(node + path), connection.token(), tls, CONNECT_TIMEOUT, timeout);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Supplier<Answer> exchange = () -> {
            try (call) {
                return answer(node, call.send(method, body));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        return CompletableFuture.supplyAsync(exchange, AdminCalls::startDaemon)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> new Answer(
                        node, 0, JsonValue.EMPTY_JSON_OBJECT, node + " does not answer: " + silence(failure)));
    }

    /** Each call has a thread of its own, so a silent node delays neither another call nor the end of the command. */
    private static void startDaemon(Runnable task) {
        Thread thread = new Thread(task, "call");
        thread.setDaemon(true);
        thread.start();
    }

    private static Answer answer(String node, NodeCall.Response response) {
        int status = response.status();
        String cause =
                node + " answers with status " + status + (status == 401 ? "; the token is missing or invalid" : "");
        String hint = status == 401 ? CommandFailure.TOKEN_HINT : "";
        try (JsonReader reader = READERS.createReader(new StringReader(response.body()))) {
            JsonObject body = reader.readObject();
            return new Answer(node, status, body, body.getString("detail", cause) + hint);
        } catch (JsonException e) {
            return status / 100 == 2
                    ? new Answer(node, 0, JsonValue.EMPTY_JSON_OBJECT, node + " is not a node: its answer is not JSON")
                    : new Answer(node, status, JsonValue.EMPTY_JSON_OBJECT, cause + hint);
        }
    }

    private static String silence(Throwable failure) {
        return ConnectionFault.describe(failure, BackupSource.AUTHORITIES)
                .orElseGet(() -> CommandFailure.explain(failure));
    }
}
