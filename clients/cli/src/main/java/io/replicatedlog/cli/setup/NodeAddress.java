package io.replicatedlog.cli.setup;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/**
 * The place of a node.
 *
 * @param host in lower case; an IPv6 address has no brackets
 */
public record NodeAddress(String host, int port) {

    private static final int USUAL_PORT = 8443;
    private static final int HTTPS_PORT = 443;
    private static final int MAX_PORT = 65_535;
    private static final int MAX_HOST_CHARS = 253;

    /** @throws IllegalArgumentException with a message that does not repeat the text, which may have a password */
    public static NodeAddress parse(String url) {
        String allowed =
                "Invalid URL of a node: expected one like https://n1:8443, with a host of letters, digits, - and .";
        try {
            URI parsed = new URI(url.strip());
            if (!url.strip().matches("(?i)https://[^/?#@%]+/?")
                    || parsed.getHost() == null
                    || parsed.getHost().endsWith(".")
                    || parsed.getHost().length() > MAX_HOST_CHARS
                    || parsed.getPort() == 0
                    || parsed.getPort() > MAX_PORT) {
                throw new IllegalArgumentException(allowed);
            }
            return new NodeAddress(
                    parsed.getHost().replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT),
                    parsed.getPort() < 0 ? HTTPS_PORT : parsed.getPort());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(allowed, e);
        }
    }

    /** Checks a host name or an IP address, and returns it in the form of {@link #host}. */
    public static String parseHost(String given) {
        String host = given.strip().replaceAll("^\\[|]$", "");
        try {
            return parse(new NodeAddress(host, USUAL_PORT).url()).host();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--also takes host names and IP addresses, without scheme and port", e);
        }
    }

    public String url() {
        return "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** The name of the node's directory. A colon would disturb scp and the mounts of containers. */
    public String directory() {
        return host.replace(':', '_') + (port == USUAL_PORT ? "" : "-" + port);
    }
}
