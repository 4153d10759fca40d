package io.replicatedlog.settings;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/** Parses and compares URLs of nodes: scheme, host and optionally a port. Stateless. */
public final class NodeUrl {

    /** A limit, because every batch contains the primary's URL. */
    private static final int MAX_LENGTH = 2_000;

    private NodeUrl() {}

    /**
     * @param text may end with a slash, which is removed
     * @param tls whether {@code http} is refused, because nodes must call each other with TLS
     * @throws IllegalArgumentException if the URL is invalid; the message says what is allowed
     */
    public static URI parse(String text, boolean tls) {
        String allowed = (tls ? "https:// (because TLS is on; for http://, also set HTTP_PORT)" : "http:// or https://")
                + ", a host (letters, digits, - and .), optionally a port, and nothing after it";
        try {
            URI url = new URI(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
            boolean http =
                    !tls && "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
            boolean bare = url.getRawQuery() == null
                    && url.getRawFragment() == null
                    && url.getRawUserInfo() == null
                    && (url.getRawPath() == null || url.getRawPath().isEmpty());
            if (!http
                    || url.getHost() == null
                    || !bare
                    || url.getPort() == 0
                    || url.getPort() > 65_535
                    || text.length() > MAX_LENGTH) {
                throw new IllegalArgumentException(allowed);
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(allowed, e);
        }
    }

    public static boolean isHttps(URI url) {
        return "https".equalsIgnoreCase(url.getScheme());
    }

    /** Host and port. Two URLs with the same host and port name the same node. */
    public static String place(URI url) {
        int defaultPort = isHttps(url) ? 443 : 80;
        return url.getHost().toLowerCase(Locale.ROOT) + ":" + (url.getPort() < 0 ? defaultPort : url.getPort());
    }
}
