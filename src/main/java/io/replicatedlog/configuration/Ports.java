package io.replicatedlog.configuration;

import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.Settings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;

/** Checks that the server will be able to listen. The server opens its ports only after the application has started. */
public final class Ports {

    private static final Logger LOG = Logger.getLogger(Ports.class.getName());

    /** Linux keeps a closed connection, and so its port, for a minute. A supervisor would not repeat a refused start. */
    private static final int LINGER_SECONDS = 65;

    private static final int FIRST_UNPRIVILEGED = 1_024;
    private static final int CONNECT_MS = 1_000;

    private Ports() {}

    /**
     * @param settings with valid port numbers
     * @throws ConfigurationException if the address or a port cannot be used
     */
    public static void check(Settings settings, boolean tls) {
        InetAddress host = settings.get("HTTP_HOST")
                .map(String::strip)
                .filter(name -> !name.equals("*"))
                .map(Ports::address)
                .orElse(null);
        Optional<Integer> plain = port(settings, "HTTP_PORT");
        plain.ifPresent(port -> tryOut("HTTP_PORT", host, port));
        port(settings, "HTTPS_PORT").filter(port -> tls).ifPresent(port -> {
            if (plain.equals(Optional.of(port))) {
                throw new ConfigurationException("HTTPS_PORT", port.toString(), "another port than HTTP_PORT");
            }
            tryOut("HTTPS_PORT", host, port);
        });
    }

    private static Optional<Integer> port(Settings settings, String name) {
        return settings.get(name)
                .map(String::strip)
                .filter(value -> value.matches("\\d{1,5}"))
                .map(Integer::valueOf);
    }

    private static InetAddress address(String name) {
        try (ServerSocket any = new ServerSocket(0, 1, InetAddress.getByName(name))) {
            return any.getInetAddress();
        } catch (IOException e) {
            throw new ConfigurationException(
                    "HTTP_HOST", name, "* or an address of this machine (" + e.getMessage() + ")");
        }
    }

    /** @param host {@code null} for all addresses */
    private static void tryOut(String name, InetAddress host, int port) {
        for (int tries = 0; ; tries++) {
            try {
                new ServerSocket(port, 1, host).close();
                return;
            } catch (IOException e) {
                if (port < FIRST_UNPRIVILEGED || tries >= LINGER_SECONDS || !refusesConnections(host, port)) {
                    throw new ConfigurationException(
                            name,
                            Integer.toString(port),
                            "a port that this node can listen on (" + e.getMessage() + ")");
                }
                if (tries == 0) {
                    LOG.warning("Port " + port + " is in use, but no program listens there. Waiting up to "
                            + LINGER_SECONDS + " s for an old connection to end");
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        }
    }

    private static boolean refusesConnections(InetAddress host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            host == null || host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host, port),
                    CONNECT_MS);
            return false;
        } catch (IOException e) {
            return e instanceof ConnectException;
        }
    }
}
