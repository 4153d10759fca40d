package io.replicatedlog.client.internal.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks the URLs of the nodes, and removes user names and passwords, which the client never sends. No exception quotes a URL: any part
 * of an invalid URL may be a password.
 */
public final class NodeUrls {

    private static final String EXPECTED =
            "expected one or more, such as http://localhost:8080, with no underscore in a host name";

    private NodeUrls() {}

    /**
     * @return the URLs without a slash at the end; safe for log lines and exceptions
     * @throws IllegalArgumentException if there is no URL, or an invalid one
     */
    public static List<String> parse(String... urls) {
        if (urls.length == 0) {
            throw new IllegalArgumentException("No URLs of nodes: " + EXPECTED);
        }
        return IntStream.range(0, urls.length).mapToObj(i -> parse(urls, i)).toList();
    }

    private static String parse(String[] urls, int index) {
        // A password with a slash or an @ may be parsed as host, port and path. Such a URL still has an @ after this
        // replacement.
        String url =
                urls[index].strip().replaceFirst("^(https?://)[^/?#@]*@", "$1").replaceFirst("/+$", "");
        if (!url.matches("https?://[^?#@]+") || !hasHost(url)) {
            throw new IllegalArgumentException(
                    "Invalid URLs of nodes (number " + (index + 1) + " of " + urls.length + "): " + EXPECTED);
        }
        return url;
    }

    private static boolean hasHost(String url) {
        try {
            return new URI(url).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
