package io.replicatedlog.settings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;

/** Checks that the server will be able to listen. The server opens its ports only after the application has started. */
public final class Ports {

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
        try {
            new ServerSocket(port, 1, host).close();
        } catch (IOException e) {
            throw new ConfigurationException(
                    name, Integer.toString(port), "a port that this node can listen on (" + e.getMessage() + ")");
        }
    }
}
