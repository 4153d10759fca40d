package io.replicatedlog.client.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.internal.threads.ClientThreads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Logger;

/** Sends requests over HTTP. Thread-safe. */
public final class HttpTransport implements Transport {

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger("io.replicatedlog.client.LogClient");

    private static final String EVENTS = "text/event-stream";
    private static final String LOG_ID = "Log-Id";
    private static final String LAST_ENTRY = "Log-Last-Entry";

    private final Supplier<HttpClient> clients;
    private final List<String> nodes;
    private final Supplier<String> token;
    private volatile boolean isClosed;

    /** Replaced under the monitor. */
    private volatile HttpClient client;

    /**
     * @param nodes the URLs of the nodes, without a slash at the end
     * @param token supplies the bearer token for each request; {@code null} for no token
     */
    public HttpTransport(Supplier<HttpClient> clients, List<String> nodes, Supplier<String> token) {
        this.clients = clients;
        this.client = clients.get();
        this.nodes = nodes;
        this.token = token;
    }

    /** Ends all connections. Later requests fail. */
    public synchronized void close() {
        isClosed = true;
        client.shutdownNow();
    }

    /** A client of the JDK ends for good if its thread meets an error, such as a full heap. */
    private HttpClient http() {
        if (client.isTerminated()) {
            replaceDead();
        }
        return client;
    }

    private synchronized void replaceDead() {
        if (client.isTerminated() && !isClosed) {
            client = clients.get();
            LOG.warning("The thread of the HTTP client has ended, probably for lack of memory; started a new one");
        }
    }

    @Override
    public CompletableFuture<Reply> send(int node, NodeRequest request, Runnable progress) {
        Exchange exchange = new Exchange(progress);
        String accepted = "".equals(request.key()) ? NodeRequest.LINES : "application/json";
        exchange.send(node, request, accepted, info -> new ProgressReporter<>(exchange.text(info), progress));
        return exchange;
    }

    @Override
    public CompletableFuture<Reply> stream(
            int node, NodeRequest request, Consumer<String> logId, Flow.Subscriber<List<ByteBuffer>> events) {
        Exchange exchange = new Exchange(() -> {});
        exchange.send(node, request, EVENTS, info -> {
            logId.accept(logId(info));
            return isStream(info)
                    ? BodySubscribers.mapping(
                            new EventBody(events, new CompletableFuture<>()), none -> exchange.complete(info, ""))
                    : exchange.text(info);
        });
        return exchange;
    }

    private static String logId(ResponseInfo info) {
        String logId = info.headers()
                .firstValue(LOG_ID)
                .filter(NodeRequest.LOG_ID.asMatchPredicate())
                .orElse("");
        info.headers().firstValue("Log-Forks").ifPresent(forks -> History.learn(logId, forks));
        return logId;
    }

    /** Returns whether the body is an event stream. A proxy may answer with status 200 and a page of its own. */
    private static boolean isStream(ResponseInfo info) {
        return info.statusCode() == 200
                && info.headers().firstValue("Content-Type").orElse("").startsWith(EVENTS);
    }

    /** Reports each part of a body that the connection takes. It takes the next part when it has written the last one. */
    private record Upload(BodyPublisher body, Runnable progress) implements BodyPublisher {

        @Override
        public long contentLength() {
            return body.contentLength();
        }

        @Override
        public void subscribe(Flow.Subscriber<? super ByteBuffer> connection) {
            body.subscribe(new Flow.Subscriber<ByteBuffer>() {
                @Override
                public void onSubscribe(Flow.Subscription subscription) {
                    connection.onSubscribe(subscription);
                }

                @Override
                public void onNext(ByteBuffer part) {
                    progress.run();
                    connection.onNext(part);
                }

                @Override
                public void onError(Throwable failure) {
                    connection.onError(failure);
                }

                @Override
                public void onComplete() {
                    connection.onComplete();
                }
            });
        }
    }

    /** Reports each received part of a body. */
    private record ProgressReporter<T>(BodySubscriber<T> body, Runnable progress) implements BodySubscriber<T> {

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            body.onSubscribe(subscription);
        }

        @Override
        public void onNext(List<ByteBuffer> part) {
            progress.run();
            body.onNext(part);
        }

        @Override
        public void onError(Throwable failure) {
            body.onError(failure);
        }

        @Override
        public void onComplete() {
            body.onComplete();
        }

        @Override
        public CompletionStage<T> getBody() {
            return body.getBody();
        }
    }

    /** As {@link BodySubscribers#fromSubscriber}, which would end the body in the common pool. */
    private record EventBody(Flow.Subscriber<List<ByteBuffer>> events, CompletableFuture<Void> ended)
            implements BodySubscriber<Void> {

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            events.onSubscribe(subscription);
        }

        @Override
        public void onNext(List<ByteBuffer> part) {
            events.onNext(part);
        }

        @Override
        public void onError(Throwable failure) {
            events.onError(failure);
            ended.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            events.onComplete();
            ended.complete(null);
        }

        @Override
        public CompletionStage<Void> getBody() {
            return ended;
        }
    }

    /**
     * A request and its response. A virtual thread waits in {@link HttpClient#send}, because {@code sendAsync} reports in the common pool,
     * where a task of any other code in the process may block. The thread that has read the response completes this future.
     */
    private final class Exchange extends CompletableFuture<Reply> {

        /** An interrupt ends the request; {@code null} if none was started. */
        private volatile Thread sender;

        /** Set before the request is sent. */
        private volatile BearerToken bearer;

        private final Runnable progress;

        private Exchange(Runnable progress) {
            this.progress = progress;
        }

        private void send(int node, NodeRequest request, String accepted, BodyHandler<Void> body) {
            if (isClosed) {
                completeExceptionally(new ConnectException(CLOSED));
                return;
            }
            HttpRequest httpRequest;
            try {
                bearer = BearerToken.from(token);
                httpRequest = httpRequest(node, request, accepted, bearer, progress);
            } catch (BearerToken.UnusableException e) {
                completeExceptionally(e);
                return;
            } catch (RuntimeException | Error e) {
                ConnectException unsent = new ConnectException("Cannot create the request: " + e);
                unsent.initCause(e);
                completeExceptionally(unsent);
                return;
            }
            try {
                sender = ClientThreads.startVirtual(() -> exchange(httpRequest, body));
            } catch (RuntimeException | Error e) { // the heap may be full
                completeExceptionally(e);
            }
        }

        private void exchange(HttpRequest request, BodyHandler<Void> body) {
            try {
                http().send(request, body);
            } catch (IOException e) {
                completeExceptionally(Objects.requireNonNullElse(e.getCause(), e)); // the JDK wraps each failure
            } catch (InterruptedException | RuntimeException | Error e) {
                completeExceptionally(e);
            }
        }

        private BodySubscriber<Void> text(ResponseInfo info) {
            return BodySubscribers.mapping(BodySubscribers.ofString(UTF_8), body -> complete(info, body));
        }

        private Void complete(ResponseInfo info, String body) {
            long retryAfterS = info.headers()
                    .firstValue("Retry-After")
                    .filter(value -> value.matches("[0-9]{1,6}"))
                    .map(Long::parseLong)
                    .orElse(0L);
            complete(new Reply(
                    info.statusCode(),
                    1_000 * retryAfterS,
                    logId(info),
                    info.statusCode() == 200 ? body : bearer.hideIn(body),
                    info.headers().firstValue(LAST_ENTRY).orElse("")));
            return null;
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            boolean isCancelled = super.cancel(mayInterrupt);
            if (isCancelled && sender != null) {
                sender.interrupt();
            }
            return isCancelled;
        }
    }

    private HttpRequest httpRequest(
            int node, NodeRequest request, String accepted, BearerToken bearer, Runnable progress) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(nodes.get(node) + request.path()))
                .header("Accept", accepted);
        if (request.isDeletion()) {
            builder.DELETE();
        } else if (request.isAppend()) {
            builder.header("Content-Type", request.type())
                    .POST(new Upload(BodyPublishers.ofByteArray(request.body()), progress));
            if (!request.key().isEmpty()) {
                builder.header("Idempotency-Key", request.key());
            }
            request.expectedEnd().ifPresent(end -> builder.header("If-Match", "\"" + end + "\""));
            if (request.isRepeated()) {
                request.since().ifPresent(end -> builder.header("Idempotency-Since", Long.toString(end)));
            }
        }
        if (!request.logId().isEmpty()) {
            builder.header(LOG_ID, request.logId());
        }
        if (!request.lastEntry().isEmpty()) {
            builder.header(LAST_ENTRY, request.lastEntry());
        }
        request.headers().forEach(builder::header);
        bearer.addTo(builder);
        return builder.build();
    }
}
