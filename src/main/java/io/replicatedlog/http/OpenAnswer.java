package io.replicatedlog.http;

import static java.util.logging.Level.FINE;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.logging.Logger;

/**
 * An answer without a last byte, such as server-sent events. Each write is sent at once, and {@link #close} breaks the
 * connection. It uses the Servlet API, because each stream of JAX-RS that ends blocks a server thread until another is free.
 *
 * <p>One thread at a time writes; any thread may close. The request is completed only while no write is under way,
 * because the server then reuses its objects for another client.
 */
public final class OpenAnswer extends OutputStream {

    private static final Logger LOG = Logger.getLogger(OpenAnswer.class.getName());

    private final AsyncContext request;
    private final Transfer transfer;
    private final OutputStream body;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Both are guarded by the monitor. */
    private boolean isWriting;

    private boolean isClosed;

    private OpenAnswer(AsyncContext request, Transfer transfer, OutputStream body) {
        this.request = request;
        this.transfer = transfer;
        this.body = body;
    }

    /** Sends the headers. Must be called on the request's own thread. */
    public static OpenAnswer begin(HttpServletRequest suspended, String contentType) throws IOException {
        AsyncContext request = suspended.getAsyncContext();
        Transfer transfer = Transfer.of(suspended);
        HttpServletResponse response = (HttpServletResponse) request.getResponse();
        request.setTimeout(0);
        response.setContentType(contentType);
        response.setHeader("X-Accel-Buffering", "no"); // prevents nginx from buffering
        transfer.begin();
        response.flushBuffer(); // the platform ignores the stream's first flush
        return new OpenAnswer(request, transfer, response.getOutputStream());
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        beginWrite();
        try {
            body.write(bytes, offset, length);
            body.flush();
        } finally {
            if (endWrite()) {
                complete();
            }
        }
    }

    private synchronized void beginWrite() throws IOException {
        if (isClosed) {
            throw new IOException("The answer has ended");
        }
        isWriting = true;
    }

    /** @return whether the answer was closed during the write */
    private synchronized boolean endWrite() {
        isWriting = false;
        return isClosed;
    }

    /** Completes after {@link #close}. */
    public CompletionStage<Void> closed() {
        return closed;
    }

    /** Never waits for a write. */
    @Override
    public void close() {
        if (abort()) {
            complete();
        }
        closed.complete(null);
    }

    /** @return whether the caller must complete the request */
    private synchronized boolean abort() {
        if (isClosed) {
            return false;
        }
        isClosed = true;
        transfer.abort();
        return !isWriting;
    }

    private void complete() {
        try {
            request.complete();
        } catch (IllegalStateException e) {
            LOG.log(FINE, "The platform had already ended the request", e);
        }
    }
}
