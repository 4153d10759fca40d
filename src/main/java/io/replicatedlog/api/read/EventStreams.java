package io.replicatedlog.api.read;

import static java.util.logging.Level.FINE;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Transfer;
import io.replicatedlog.reading.Cursor;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Subscriptions;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.util.logging.Logger;

/**
 * Opens event streams through the Servlet API. The streams of JAX-RS are not used, because each one that ends blocks a
 * server thread until another is free. Thread-safe.
 */
@ApplicationScoped
class EventStreams {

    private static final Logger LOG = Logger.getLogger(EventStreams.class.getName());

    @Inject
    private ClientAccess access;

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private Subscriptions subscriptions;

    @Inject
    private NodeThreads threads;

    /**
     * Sends the entries of a source until the client's token expires or is revoked.
     *
     * @param suspended completed when the stream ends
     * @param from as for {@link io.replicatedlog.reading.LogReads#follow}
     * @throws io.replicatedlog.reading.TooManyReadersException if the limit of open streams is reached
     */
    void open(HttpServletRequest suspended, EntrySource source, long from, ReadParameters given) throws IOException {
        Permit permit = access.permit(suspended);
        long forMs = permit.leftMs();
        if (forMs == 0) {
            throw new BadRequestProblem(
                    ProblemType.UNAUTHORIZED, "The token has expired; follow the log with a new one");
        }
        boolean asJson = given.asJson();
        Cursor cursor =
                node.logReads().follow(source, given.times().from(node.storage().log(), from, source.end()));
        AsyncContext request = suspended.getAsyncContext();
        Transfer transfer = Transfer.of(suspended);
        ServletResponse response = request.getResponse();
        Runnable unsubscribe = subscriptions.subscribe();
        Runnable end = () -> {
            unsubscribe.run();
            transfer.abort(); // events have no last one, so every end is a failure
            complete(request);
        };
        boolean isOpen = false;
        try {
            request.setTimeout(0);
            response.setContentType(
                    MediaType.SERVER_SENT_EVENTS + ";charset=utf-8"); // some clients assume Latin-1 for text
            ((HttpServletResponse) response)
                    .setHeader("X-Accel-Buffering", "no"); // prevents nginx from buffering events
            transfer.begin();
            response.flushBuffer(); // sends the headers now: the platform ignores the stream's first flush
            threads.writeToReader(new EventStream(
                    cursor,
                    asJson,
                    new EventStream.Node(
                            () -> node.readers().isClosed() || permit.isRevoked(), node.leadership()::hasPrimary),
                    Clock.SYSTEM,
                    Clock.SYSTEM.nowMs() + forMs,
                    response.getOutputStream(),
                    threads::writeToReader,
                    end));
            isOpen = true;
        } finally {
            if (!isOpen) {
                unsubscribe.run();
            }
        }
    }

    private static void complete(AsyncContext request) {
        try {
            request.complete();
        } catch (IllegalStateException e) {
            LOG.log(FINE, "The platform had already ended the request", e);
        }
    }
}
