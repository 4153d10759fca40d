package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.EntryHandler;
import java.util.Optional;

/** Carries a trace from the code that writes an event to its handlers, in the event's field {@code traceparent}. Thread-safe. */
public interface Tracing {

    /** Records no spans. An inbox handler still passes its event's trace on to the events that it writes. */
    Tracing NONE = new Tracing() {
        @Override
        public Optional<String> traceparent() {
            return Optional.empty();
        }

        @Override
        public void inSpan(String consumer, Delivery entry, EntryHandler handler) throws Exception {
            handler.handle(entry);
        }
    };

    /** Returns the calling thread's span in the format of W3C Trace Context. */
    Optional<String> traceparent();

    /** Calls a handler in a new span, which is a child of the {@linkplain #traceparentOf event's span} if there is one. */
    void inSpan(String consumer, Delivery entry, EntryHandler handler) throws Exception;

    /** Returns the field {@code traceparent} of an entry, unless it is missing or invalid. */
    static Optional<String> traceparentOf(Delivery entry) {
        return EventFields.traceparentIn(entry.message());
    }
}
