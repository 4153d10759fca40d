package io.replicatedlog.api.read;

import static java.util.logging.Level.FINE;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.http.Transfer;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.Subscriptions;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.logging.Logger;

/**
 * Opens event streams through the Servlet API. The streams of JAX-RS are not used, because each one that ends blocks a
 * server thread until another is free. Thread-safe.
 */
@ApplicationScoped
class EventStreams {

    private static final Logger LOG = Logger.getLogger(EventStreams.class.getName());

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private Log log;

    @Inject
    private WaitingReaders readers;

    @Inject
    private Subscriptions subscriptions;

    @Inject
    private ReplacedLogDetector whole;

    @Inject
    private Leadership leadership;

    @Inject
    private ReaderThreads threads;

    /**
     * Sends the entries of the log from {@code first} on.
     *
     * @param request suspended; completed when the stream ends
     * @param forMs how long the client may read, in milliseconds
     * @throws io.replicatedlog.reading.TooManyReadersException if the limit of open streams is reached
     */
    void open(HttpServletRequest request, ReadLevel level, long first, long forMs) throws IOException {
        open(request, new LogCursor(log, readers, endBefore(), level, first), forMs);
    }

    /** Sends the entries of a named stream, like {@link #open(HttpServletRequest, ReadLevel, long, long)}. */
    void open(HttpServletRequest request, String stream, long first, long forMs) throws IOException {
        open(request, new StreamCursor(log, node.streams(), stream, endBefore(), first), forMs);
    }

    private LongFunction<OptionalLong> endBefore() {
        long since = whole.calls();
        return offset -> whole.endBefore(offset, since);
    }

    private void open(HttpServletRequest suspended, EventCursor cursor, long forMs) throws IOException {
        AsyncContext request = suspended.getAsyncContext();
        Transfer transfer = Transfer.of(suspended);
        ServletResponse response = request.getResponse();
        Runnable unsubscribe = subscriptions.subscribe();
        request.setTimeout(0);
        response.setContentType(
                MediaType.SERVER_SENT_EVENTS + ";charset=utf-8"); // some clients assume Latin-1 for text
        ((HttpServletResponse) response).setHeader("X-Accel-Buffering", "no"); // prevents nginx from buffering events
        transfer.begin();
        response.flushBuffer(); // sends the headers now: the platform ignores the stream's first flush
        threads.execute(new EventStream(
                cursor,
                new EventStream.Node(readers::isClosed, leadership::hasPrimary),
                Clock.SYSTEM,
                Clock.SYSTEM.nowMs() + forMs,
                response.getOutputStream(),
                threads,
                () -> {
                    unsubscribe.run();
                    transfer.abort(); // events have no last one, so every end is a failure
                    complete(request);
                }));
    }

    private static void complete(AsyncContext request) {
        try {
            request.complete();
        } catch (IllegalStateException e) {
            LOG.log(FINE, "The platform had already ended the request", e);
        }
    }
}
