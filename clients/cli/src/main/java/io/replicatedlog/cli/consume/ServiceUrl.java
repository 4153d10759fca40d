package io.replicatedlog.cli.consume;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

/**
 * The address of a web service. Without TLS, a host may have an underscore, as the services of Compose do.
 *
 * @param host without the brackets of an IPv6 address
 * @param authority the host and the port, as they were written
 * @param target the path and the query
 */
record ServiceUrl(boolean isSecure, String host, int port, String authority, String target) {

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:([A-Za-z0-9_.-]+)|\\[([0-9A-Fa-f:.]+)])(?::([0-9]{1,5})?)?");

    private static final int MAX_PORT = 65_535;

    /** @throws IllegalArgumentException with a message that does not repeat the URL, which may have a secret */
    static ServiceUrl parse(String text) {
        String advice = "Invalid URL for --post: expected one like http://localhost:5000/orders, without a password";
        URI url;
        try {
            url = new URI(new URI(text.strip()).toASCIIString());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(advice, e);
        }
        boolean isSecure = "https".equalsIgnoreCase(url.getScheme());
        Matcher parts = AUTHORITY.matcher(url.getRawAuthority() == null ? "" : url.getRawAuthority());
        if (!isSecure && !"http".equalsIgnoreCase(url.getScheme()) || !parts.matches()) {
            throw new IllegalArgumentException(advice);
        }
        int port = parts.group(3) != null ? Integer.parseInt(parts.group(3)) : isSecure ? 443 : 80;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(advice);
        }
        if (isSecure && url.getRawAuthority().contains("_")) {
            throw new IllegalArgumentException(
                    "The host of --post has an underscore, and Java checks no certificate for such a name."
                            + " Give the service a name without one, as a network alias of Compose does");
        }
        return new ServiceUrl(
                isSecure,
                parts.group(1) != null ? parts.group(1) : parts.group(2),
                port,
                url.getRawAuthority(),
                (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                        + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()));
    }

    /** The name that TLS sends to the server; empty for an address. Java itself sends only names with a dot. */
    Optional<String> serverName() {
        return Optional.of(host.replaceFirst("\\.$", ""))
                .filter(name -> !name.contains(":") && !name.matches("[0-9.]*"));
    }

    /** A request to this address, without a body. */
    ClassicHttpRequest request(String method) {
        ClassicHttpRequest request = new BasicClassicHttpRequest(method, null, null, target);
        request.addHeader("Host", authority);
        request.addHeader("User-Agent", "replicated-log");
        return request;
    }
}
