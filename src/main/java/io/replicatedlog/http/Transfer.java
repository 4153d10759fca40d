package io.replicatedlog.http;

import static java.util.logging.Level.FINE;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;

/**
 * The transfer of an answer whose length is not known in advance. After the status has been sent, only a broken connection can report a
 * failure to the client.
 *
 * <p>The Servlet API cannot break a connection, and Open Liberty ends an answer regularly after an exception. So this class calls Liberty's
 * own objects, by reflection, because an application cannot load their classes.
 *
 * <table>
 *   <caption>How a client sees the failure, with and without TLS</caption>
 *   <tr><td>HTTP/1.1<td>the connection closes before the last chunk
 *   <tr><td>HTTP/1.0<td>the connection is reset, because a close is the regular end of an answer
 * </table>
 *
 * <p>Not thread-safe. Valid until the request is complete.
 */
public final class Transfer {

    private static final Logger LOG = Logger.getLogger(Transfer.class.getName());

    private static final AtomicBoolean IS_SOCKET_HIDDEN = new AtomicBoolean();

    private final ServletRequest request;
    private final String protocol;

    private Transfer(ServletRequest request) {
        this.request = request;
        this.protocol = request.getProtocol();
    }

    /** The transfer of the answer to a suspended request. Must be called on the request's own thread. */
    public static Transfer of(HttpServletRequest suspended) {
        return unwrapped(suspended.getAsyncContext().getRequest());
    }

    /** @param wrapped not a proxy */
    static Transfer unwrapped(ServletRequest wrapped) {
        ServletRequest request = wrapped;
        while (request instanceof ServletRequestWrapper wrapper) {
            request = wrapper.getRequest();
        }
        return new Transfer(request);
    }

    /** Returns whether {@link #abort} works in this version of Open Liberty. */
    public boolean canAbort() {
        attempt(this::socket);
        return !IS_SOCKET_HIDDEN.get();
    }

    /** Call it before the first byte. Until {@link #finish}, even the end of the process is a failure for the client. */
    public void begin() {
        resetOnClose(true);
    }

    /** Call it after the last byte of a complete answer. */
    public void finish() {
        resetOnClose(false);
    }

    /** Ends the transfer so that the client sees a failure. The caller must still complete the request. */
    public void abort() {
        attempt(() -> socket().close());
    }

    /** Ends a read of the request's body that waits for the client. Unlike the other methods, any thread may call it. */
    void endInput() {
        attempt(() -> socket().shutdownInput());
    }

    private void resetOnClose(boolean resets) {
        if (protocol.equals("HTTP/1.0")) {
            attempt(() -> socket().setSoLinger(resets, 0));
        }
    }

    private Socket socket() throws ReflectiveOperationException, IOException {
        return (Socket) call(call(request, "getIRequest"), "getRequestSocket");
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException, IOException {
        if (target == null) {
            throw new IOException("The platform has released the connection");
        }
        return target.getClass().getMethod(name).invoke(target);
    }

    private interface Step {
        void run() throws ReflectiveOperationException, IOException;
    }

    private static void attempt(Step step) {
        try {
            step.run();
        } catch (IOException | InvocationTargetException e) {
            LOG.log(FINE, "The connection is already closed", e);
        } catch (ReflectiveOperationException | ClassCastException e) {
            if (!IS_SOCKET_HIDDEN.getAndSet(true)) {
                LOG.warning(
                        "This version of Open Liberty cannot break connections, so NDJSON and CSV responses are buffered and limited to "
                                + SpooledBody.MAX_MIB + " MiB, and slow senders are not cut off (" + e + ")");
            }
        }
    }
}
