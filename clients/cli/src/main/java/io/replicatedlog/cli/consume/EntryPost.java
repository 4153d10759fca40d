package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;

import io.replicatedlog.cli.consume.ServiceConnection.Answer;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import jakarta.json.JsonObject;
import jakarta.json.JsonStructure;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;

/** Posts each entry as a CloudEvent. Follows no redirect, and knows no token of the log. Thread-safe. */
public final class EntryPost implements Receiver {

    private static final Duration MAX_RETRY_AFTER = Duration.ofHours(1);
    private static final Set<Integer> UNAVAILABLE = Set.of(429, 503);

    private final ServiceUrl url;
    private final WebService service;
    private final Supplier<Optional<String>> token;
    private final Set<Integer> waitOn;
    private final boolean readsEnvelope;

    /**
     * @param tls empty for the authorities of Java
     * @param token reads the present token of the service; may throw
     * @param readsEnvelope whether a message names its own type and id
     * @throws IllegalArgumentException if the URL is malformed
     */
    public EntryPost(
            String url,
            Optional<SSLContext> tls,
            Supplier<Optional<String>> token,
            Limits limits,
            boolean readsEnvelope) {
        this.readsEnvelope = readsEnvelope;
        this.url = ServiceUrl.parse(url);
        this.token = token;
        this.waitOn = limits.waitOn();

        SSLSocketFactory sockets = this.url.isSecure()
                ? tls.map(SSLContext::getSocketFactory)
                        .orElseGet(() -> (SSLSocketFactory) SSLSocketFactory.getDefault())
                : null;
        this.service = new WebService(this.url, sockets, limits.time(), limits.attempts());
    }

    @Override
    public void handle(Delivery entry) throws Unhandled, InterruptedException {
        Answer answer = service.send(request(entry), entry);
        int status = answer.status();
        if (status / 100 == 2) {
            return;
        }
        Duration asked = answer.retryAfter().map(EntryPost::pause).orElse(Duration.ZERO);
        String why = "the service answered with status " + status
                + (status / 100 == 3 ? ", and consume follows no redirect" : "")
                + (asked.isZero() ? "" : ", and asks for a pause of " + asked.toSeconds() + " s");
        if (UNAVAILABLE.contains(status) || waitOn.contains(status)) {
            throw HandlerUnavailableException.after(
                    asked, why); // without the text, because no erasure reaches a position
        }
        String text = answer.text().replaceAll("[\\p{C}\\p{Z}]+", " ").strip();
        throw new Unhandled(why + (text.isEmpty() ? "" : ": " + text), null, asked);
    }

    private ClassicHttpRequest request(Delivery entry) {
        Optional<JsonStructure> json = new FeedEvent.Entry("", 0, 0, 0, "", entry.message()).data();
        Envelope envelope =
                readsEnvelope && json.orElse(null) instanceof JsonObject object ? new Envelope(object) : Envelope.NONE;
        byte[] body =
                (envelope.isCloudEvent() ? StructuredEvent.body(entry, envelope) : entry.message()).getBytes(UTF_8);
        ClassicHttpRequest request = url.request("POST");
        request.addHeader("Content-Length", body.length);
        if (envelope.isCloudEvent()) {
            request.addHeader("Content-Type", "application/cloudevents+json; charset=utf-8");
        } else {
            request.addHeader("Content-Type", json.isPresent() ? "application/json" : "text/plain; charset=utf-8");
            addAttributes(request, entry, envelope);
        }
        envelope.traceParent().ifPresent(parent -> request.addHeader("traceparent", parent));
        request.addHeader("ce-stream", entry.stream());
        request.addHeader("ce-offset", entry.offset());
        request.addHeader("ce-generation", entry.generation());
        if (entry.erasure()) {
            request.addHeader("ce-erasure", "true");
        }
        if (!entry.by().isEmpty()) {
            request.addHeader("ce-by", PercentEncoding.forHeader(entry.by()));
        }
        presentToken().ifPresent(text -> request.addHeader("Authorization", "Bearer " + text));
        request.setEntity(new ByteArrayEntity(body, null));
        return request;
    }

    /** A receiver recognizes a repeat by source and id. So the source of an event's own id must survive a restore, too. */
    private static void addAttributes(ClassicHttpRequest request, Delivery entry, Envelope envelope) {
        Optional<String> ownId = envelope.attribute("id");
        request.addHeader("ce-specversion", "1.0");
        request.addHeader("ce-id", ownId.orElse(entry.logId() + ":" + entry.offset()));
        request.addHeader(
                "ce-source",
                ownId.isPresent() ? "urn:replicated-log:stream:" + entry.stream() : "urn:uuid:" + entry.logId());
        request.addHeader("ce-type", envelope.attribute("type").orElse("io.replicatedlog.entry"));
        request.addHeader("ce-subject", entry.stream());
        request.addHeader("ce-time", Instant.ofEpochMilli(entry.timestamp()));
    }

    private Optional<String> presentToken() {
        try {
            return token.get();
        } catch (RuntimeException e) { // the file may be missing or empty while it is renewed
            throw new HandlerUnavailableException("cannot use --post-token-file: " + CommandFailure.explain(e), e);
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
    public void close() {
        service.close();
    }
}
