package io.replicatedlog.api.append;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.access.AccessRefusedException;
import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.Forwarder;
import io.replicatedlog.api.LastEntries;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.WaitingClients.Client;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.primary.Admission;
import io.replicatedlog.reading.Place;
import io.replicatedlog.tracing.Tracing;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A decoded request. Every route that appends makes one, and passes it to {@link Appends#submit}.
 *
 * @param items exactly one, unless {@code hasIndependentAppends}
 * @param hasIndependentAppends whether each append gets a result of its own, as in {@code /api/v1/appends}
 * @param isPatient whether the sender may never repeat the request. It is then held also without a quorum. Its route has
 *     reserved its heap
 * @param forPrimary the HTTP request that has the same effect at the primary
 */
public record Submission(
        Sender sender,
        List<Item> items,
        boolean hasIndependentAppends,
        boolean isPatient,
        Supplier<ForwardedRequest> forPrimary)
        implements Admission.Request {

    /** A request needs about this much heap beside its messages. */
    private static final int FRAME_BYTES = 2_048;

    private static final int ENTRY_BYTES = 64;

    Submission(Sender sender, List<Item> items, boolean hasIndependentAppends, Supplier<ForwardedRequest> forPrimary) {
        this(sender, items, hasIndependentAppends, false, forPrimary);
    }

    /**
     * The client of a request that appends. Valid on any thread, unlike the platform's objects.
     *
     * @param credentials the headers with the token. The primary checks the token again, and trusts no other node's word
     * @param isForwarded whether another node has forwarded the request; then this node does not
     * @param lastEntry the entry that the log must have; empty for any history
     * @param place the place that the log must continue; empty for any
     */
    public record Sender(
            Client connection,
            Permit permit,
            Map<String, List<String>> credentials,
            SpanContext trace,
            boolean isForwarded,
            Optional<LastEntry> lastEntry,
            Optional<Place> place) {

        /** Must be called on the request's own thread. */
        public static Sender of(HttpHeaders headers, HttpServletRequest http, ClientAccess access) {
            return new Sender(
                    Client.of(http),
                    access.permit(http),
                    Forwarder.passedOn(headers, Forwarder.CREDENTIALS),
                    Tracing.current(),
                    headers.getHeaderString(Forwarder.FORWARDED) != null,
                    LastEntries.of(http),
                    LogIds.place(headers.getHeaderString(Place.HEADER)));
        }
    }

    /** One append, or the reason for its refusal. The other component is {@code null}. */
    public record Item(AppendRequest request, RuntimeException refusal) {

        static Item decoded(Supplier<AppendRequest> decoder) {
            try {
                return new Item(decoder.get(), null);
            } catch (BadRequestProblem | AccessRefusedException e) {
                return new Item(null, e);
            }
        }

        boolean isRefused() {
            return refusal != null;
        }

        /** About the size of its entries in the log. */
        long entryBytes() {
            long bytes = 0;
            for (byte[] message : isRefused() ? List.<byte[]>of() : request.messages()) {
                bytes += ENTRY_BYTES + message.length;
            }
            return bytes;
        }

        /** @param check throws a {@link BadRequestProblem} or an {@link AccessRefusedException} to refuse the append */
        Item checked(Consumer<AppendRequest> check) {
            return isRefused()
                    ? this
                    : decoded(() -> {
                        check.accept(request);
                        return request;
                    });
        }
    }

    /** An append that this node has made of other input. Its only condition is its key. */
    public static Submission of(Sender sender, AppendRequest request) {
        return new Submission(sender, List.of(new Item(request, null)), false, true, () -> {
            Map<String, List<String>> headers = new HashMap<>(sender.credentials());
            sender.lastEntry().ifPresent(last -> headers.put(LastEntry.HEADER, List.of(last.toString())));
            sender.place().ifPresent(place -> headers.put(Place.HEADER, List.of(place.toString())));
            headers.put(HttpHeaders.CONTENT_TYPE, List.of(MediaType.APPLICATION_JSON));
            headers.put(
                    AppendResource.IDEMPOTENCY_KEY,
                    List.of(AppendCondition.asHeader(request.condition().key())));
            return new ForwardedRequest(AppendResource.PATH, headers, AppendJson.body(request));
        });
    }

    /** Returns whether each append has an idempotency key. */
    boolean hasKeys() {
        return items.stream()
                .allMatch(item ->
                        !item.isRefused() && !item.request().condition().key().isEmpty());
    }

    /** How long the client waits for a primary; the shortest time-out of its appends. */
    @Override
    public long timeoutMs() {
        return items.stream()
                .filter(item -> !isPatient && !item.isRefused())
                .mapToInt(item -> item.request().timeoutMs().orElse(Integer.MAX_VALUE))
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /** The heap that keeping this request takes: its body, and the decoded messages. */
    @Override
    public long heapBytes() {
        return isPatient ? 0 : FRAME_BYTES + 2L * forPrimary.get().body().length;
    }

    /**
     * The same appends, which all have keys, for a primary that may have them. It refuses them if it has forgotten keys
     * since then, and so never stores them twice.
     *
     * @param since an offset that was committed before the first attempt
     */
    Submission repeated(long since) {
        List<Item> marked = items.stream()
                .map(item ->
                        new Item(item.request().with(item.request().condition().repeated(since)), null))
                .toList();
        return new Submission(sender, marked, hasIndependentAppends, isPatient, () -> {
            ForwardedRequest first = forPrimary.get();
            if (hasIndependentAppends) {
                return new ForwardedRequest(first.path(), first.headers(), lines(marked));
            }
            Map<String, List<String>> headers = new HashMap<>(first.headers());
            headers.putIfAbsent(AppendResource.IDEMPOTENCY_SINCE, List.of(Long.toString(since)));
            return new ForwardedRequest(first.path(), headers, first.body());
        });
    }

    private static byte[] lines(List<Item> items) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Item item : items) {
            lines.writeBytes(AppendJson.line(item.request()).orElseThrow());
            lines.write('\n');
        }
        return lines.toByteArray();
    }
}
