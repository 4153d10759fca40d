package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.Delivery;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/** Posts each entry as a CloudEvent in binary mode. Follows no redirect, and knows no token of the log. */
public final class EntryPost implements Receiver {

    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);
    private static final int MAX_PORT = 65_535;

    private final URI url;
    private final Duration limit;
    private final HttpClient http;
    private final CountDownLatch stopping = new CountDownLatch(1);

    /** The end of the pause that the service has asked for, by {@link System#nanoTime}. */
    private volatile long pausedUntilNanos = System.nanoTime();

    /** A rewind ends the pause. */
    private volatile long pausedGeneration;

    /**
     * @param tls empty for the authorities of Java
     * @throws IllegalArgumentException if the URL is malformed
     */
    public EntryPost(String url, Optional<SSLContext> tls, Duration limit) {
        this.url = parse(url.strip());
        this.limit = limit;
        // No step blocks, so each runs on the thread that has read the answer.
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run);
        tls.ifPresent(builder::sslContext);
        this.http = builder.build();
    }

    /** The message does not repeat the URL, which may have a secret. */
    private static URI parse(String text) {
        String advice = "Invalid URL for --post: expected one like http://localhost:5000/orders, without a password";
        try {
            URI url = new URI(text);
            if (!text.matches("(?i)https?://.*")
                    || url.getHost() == null
                    || url.getUserInfo() != null
                    || url.getPort() > MAX_PORT) {
                throw new IllegalArgumentException(advice);
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(advice, e);
        }
    }

    @Override
    public void handle(Delivery entry) throws Unhandled, InterruptedException {
        long pauseNanos = entry.generation() == pausedGeneration ? pausedUntilNanos - System.nanoTime() : 0;
        if (stopping.await(pauseNanos, TimeUnit.NANOSECONDS)) {
            throw new Unhandled("the command stops");
        }
        ResponseInfo answer = send(request(entry));
        int status = answer.statusCode();
        if (status / 100 != 2) {
            Duration pause = answer.headers()
                    .firstValue("Retry-After")
                    .map(EntryPost::pause)
                    .orElse(Duration.ZERO);
            pausedUntilNanos = System.nanoTime() + pause.toNanos();
            pausedGeneration = entry.generation();
            throw new Unhandled("the service answered with status " + status
                    + (status / 100 == 3 ? ", and consume follows no redirect" : "")
                    + (pause.isZero()
                            ? ""
                            : ", and asks for a pause of " + pause.toSeconds()
                                    + " s, for which the next request waits"));
        }
    }

    private HttpRequest request(Delivery entry) {
        boolean isJson =
                new FeedEvent.Entry("", 0, 0, 0, "", entry.message()).data().isPresent();
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .header("Content-Type", isJson ? "application/json" : "text/plain; charset=utf-8")
                .header("ce-specversion", "1.0")
                .header("ce-id", entry.logId() + ":" + entry.offset())
                .header("ce-source", "urn:uuid:" + entry.logId())
                .header("ce-type", "io.replicatedlog.entry")
                .header("ce-subject", entry.stream())
                .header("ce-time", Instant.ofEpochMilli(entry.timestamp()).toString())
                .header("ce-offset", Long.toString(entry.offset()))
                .POST(BodyPublishers.ofString(entry.message(), UTF_8));
        if (!entry.by().isEmpty()) {
            request.header("ce-by", PercentEncoding.forHeader(entry.by()));
        }
        return request.build();
    }

    /** The limit also covers the body of the answer, which the time-out of a request does not. */
    private ResponseInfo send(HttpRequest request) throws Unhandled, InterruptedException {
        CompletableFuture<ResponseInfo> answer = new CompletableFuture<>();
        CompletableFuture<CompletableFuture<?>> sent = new CompletableFuture<>();
        CompletableFuture<?> exchange = http.sendAsync(
                request,
                info -> BodySubscribers.mapping(BodySubscribers.discarding(), end -> {
                    // The JDK would complete its future on the common pool, which starts a thread each time on two
                    // processors.
                    sent.thenAccept(own -> own.complete(null));
                    return answer.complete(info);
                }));
        sent.complete(exchange);
        exchange.whenComplete((any, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure);
            }
        });
        try {
            return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new Unhandled("no answer from " + url.getAuthority() + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new Unhandled(
                    "no answer from " + url.getAuthority() + " within " + limit.toSeconds() + " s (--handler-timeout)",
                    e);
        } finally {
            if (!answer.isDone()) {
                exchange.cancel(true);
            }
        }
    }

    /** @return zero for a value that is neither seconds nor a date */
    private static Duration pause(String retryAfter) {
        try {
            long seconds = retryAfter.matches("[0-9]+")
                    ? (long) Double.parseDouble(retryAfter)
                    : ZonedDateTime.parse(retryAfter, RFC_1123_DATE_TIME).toEpochSecond()
                            - Instant.now().getEpochSecond();
            return Duration.ofSeconds(Math.max(0, Math.min(seconds, MAX_RETRY_AFTER.toSeconds())));
        } catch (DateTimeException e) {
            return Duration.ZERO;
        }
    }

    @Override
    public void stopWaiting() {
        stopping.countDown();
    }
}
