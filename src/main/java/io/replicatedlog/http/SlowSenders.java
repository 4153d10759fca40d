package io.replicatedlog.http;

import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.inject.Inject;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.annotation.WebFilter;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the number of threads that wait for the next bytes of a body. Beyond {@value #MOST}, the sender that has been
 * silent for the longest time is refused. Refusing the newest one would let slow senders lock all others out.
 * Thread-safe.
 */
@WebFilter(urlPatterns = "/api/*", asyncSupported = true)
public class SlowSenders extends HttpFilter {
    private static final long serialVersionUID = 1L;

    public static final int MOST = 1_000;

    /** The bodies for which a thread waits, the longest wait first. Guarded by this. */
    private final transient Set<Body> waiting = new LinkedHashSet<>();

    @Inject
    private transient NodeThreads threads;

    @Override
    public void init() {
        threads.every(1_000, this::refuseOverdue);
    }

    /** A read never returns while the sender drips only the framing of chunks, so {@link BodyReader} cannot see the time. */
    private synchronized void refuseOverdue() {
        long beganBeforeMs = Clock.SYSTEM.nowMs() - 1_000L * BodyReader.MAX_S;
        waiting.stream().filter(body -> body.beganMs < beganBeforeMs).toList().forEach(this::refuse);
    }

    /** The lock keeps the request from ending meanwhile: the server would reuse its objects for another client. */
    private synchronized void refuse(Body body) {
        body.transfer.endInput();
        waiting.remove(body);
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        chain.doFilter(request.getMethod().equals("GET") ? request : new Watched(request), response);
    }

    private synchronized void beginWait(Body body) {
        waiting.add(body);
        if (waiting.size() > MOST) {
            refuse(waiting.iterator().next());
        }
    }

    /** @return false if the body has been refused */
    private synchronized boolean endWait(Body body) {
        return waiting.remove(body);
    }

    private final class Watched extends HttpServletRequestWrapper {

        private Watched(HttpServletRequest request) {
            super(request);
        }

        @Override
        public ServletInputStream getInputStream() throws IOException {
            return new Body(super.getInputStream(), Transfer.unwrapped(this));
        }
    }

    private final class Body extends ServletInputStream {

        private final ServletInputStream bytes;
        private final Transfer transfer;
        private final long beganMs = Clock.SYSTEM.nowMs();

        private Body(ServletInputStream bytes, Transfer transfer) {
            this.bytes = bytes;
            this.transfer = transfer;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int from, int most) throws IOException {
            beginWait(this);
            int count;
            try {
                count = bytes.read(into, from, most);
            } catch (IOException | RuntimeException | Error e) {
                requireNotRefused();
                throw e;
            }
            requireNotRefused();
            return count;
        }

        private void requireNotRefused() {
            if (!endWait(this)) {
                throw new BadRequestProblem(
                        ProblemType.TOO_SLOW,
                        "The body took longer than " + BodyReader.MAX_S + " s, or paused while this node waited for "
                                + MOST + " others; send it without pauses");
            }
        }

        @Override
        public int available() throws IOException {
            return bytes.available();
        }

        @Override
        public void close() throws IOException {
            bytes.close();
        }

        @Override
        public boolean isFinished() {
            return bytes.isFinished();
        }

        @Override
        public boolean isReady() {
            return bytes.isReady();
        }

        @Override
        public void setReadListener(ReadListener listener) {
            bytes.setReadListener(listener);
        }
    }
}
