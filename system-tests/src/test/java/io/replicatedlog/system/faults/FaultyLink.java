package io.replicatedlog.system.faults;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A relay for TCP connections that can hold, delay, limit and cut each direction separately. The relay does not read what it
 * holds, so the sender's buffers fill as on a network that drops every packet. Thread-safe.
 */
public final class FaultyLink implements Closeable {

    private static final long LOOK_AGAIN_NANOS = 5_000_000;
    private static final int CHUNK_BYTES = 16 * 1024;

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    private final AtomicLong connections = new AtomicLong();

    private volatile long forgetsAfterNanos = Long.MAX_VALUE;

    /** The direction from the connecting side. */
    public final Direction there = new Direction();

    /** The direction to the connecting side. */
    public final Direction back = new Direction();

    /** The faults of one direction. */
    public static final class Direction {
        private volatile boolean held;
        private volatile boolean cut;
        private volatile long delayMs;
        private volatile long bytesPerSecond = Long.MAX_VALUE;

        void hold(boolean now) {
            held = now;
        }

        /** Resets a connection at the first bytes in this direction: these bytes are lost, but the request that caused them arrived. */
        public void cut(boolean now) {
            cut = now;
        }

        public void delay(long ms) {
            delayMs = ms;
        }

        void limit(long bytes) {
            bytesPerSecond = bytes;
        }

        void heal() {
            held = false;
            cut = false;
            delayMs = 0;
            bytesPerSecond = Long.MAX_VALUE;
        }
    }

    public FaultyLink(String url) {
        this(url, "127.0.0.1");
    }

    /** @param listen the local address at which the relay accepts connections */
    public FaultyLink(String url, String listen) {
        this(url, listen, 0);
    }

    /** @param port at which the relay accepts connections; 0 for any */
    FaultyLink(String url, String listen, int port) {
        URI uri = URI.create(url);
        target = new InetSocketAddress(uri.getHost(), uri.getPort());
        try {
            listener = new ServerSocket(port, 100, InetAddress.getByName(listen));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    public String url() {
        return "http://" + listener.getInetAddress().getHostAddress() + ":" + listener.getLocalPort();
    }

    /** The number of connections that the relay has accepted. */
    public long connections() {
        return connections.get();
    }

    /** Holds or releases both directions. */
    public void hold(boolean now) {
        there.hold(now);
        back.hold(now);
    }

    /** Drops all bytes of a connection that has once been silent for this long, and its end too, as a firewall does. */
    public void forgetAfter(Duration silence) {
        forgetsAfterNanos = silence.toNanos();
    }

    public void heal() {
        there.heal();
        back.heal();
    }

    /** Resets every connection, as if the other side had forgotten it. */
    void reset() {
        sockets.forEach(FaultyLink::reset);
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        reset();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket from = listener.accept();
                connections.incrementAndGet();
                sockets.add(from);
                start(() -> relay(from));
            } catch (IOException e) {
                // The relay is closed, or the client has disconnected again.
            }
        }
    }

    private void relay(Socket from) {
        Socket to = new Socket();
        sockets.add(to);
        try {
            to.connect(target, 2_000);
            AtomicLong usedNanos = new AtomicLong(System.nanoTime());
            start(() -> pump(to, from, back, usedNanos));
            pump(from, to, there, usedNanos);
        } catch (IOException e) {
            end(from, to);
        }
    }

    private void pump(Socket from, Socket to, Direction direction, AtomicLong usedNanos) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            while (true) {
                waitWhileHeld(direction);
                int read = in.read(chunk);
                if (read < 0) {
                    break;
                }
                if (isForgotten(usedNanos)) {
                    continue;
                }
                usedNanos.set(System.nanoTime());
                waitWhileHeld(direction);
                if (direction.cut) {
                    reset(from);
                    reset(to);
                    break;
                }
                long transferNanos = (long) (1e9 * read / direction.bytesPerSecond);
                LockSupport.parkNanos(direction.delayMs * 1_000_000 + transferNanos);
                out.write(chunk, 0, read);
            }
        } catch (IOException e) {
            // One side has closed the connection; the relay closes the other side.
        }
        if (isForgotten(usedNanos)) {
            end(from);
        } else {
            end(from, to);
        }
    }

    private boolean isForgotten(AtomicLong usedNanos) {
        return System.nanoTime() - usedNanos.get() > forgetsAfterNanos;
    }

    private void waitWhileHeld(Direction direction) {
        while (direction.held && !listener.isClosed()) {
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
    }

    private void end(Socket... ended) {
        for (Socket socket : ended) {
            sockets.remove(socket);
            try {
                socket.close();
            } catch (IOException e) {
                // The socket is already closed.
            }
        }
    }

    private static void reset(Socket socket) {
        try {
            socket.setSoLinger(true, 0);
            socket.close();
        } catch (IOException e) {
            // The socket is already closed.
        }
    }

    private static void start(Runnable loop) {
        Thread thread = new Thread(loop, "faulty-link");
        thread.setDaemon(true);
        thread.start();
    }
}
