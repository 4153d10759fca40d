package io.replicatedlog.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * One HTTP request of a command to one node. The commands use this class for all requests that the Java client does not have.
 * Blocks; not thread-safe.
 *
 * <p>It is built on {@link HttpURLConnection}, because the JDK's newer client has no time-out for a read within a body. A backup
 * may take hours, and must still notice a silent node.
 */
public final class NodeCall implements AutoCloseable {

    private static final int MAX_TEXT_BYTES = 1024 * 1024;

    private final HttpURLConnection connection;

    /** @param body up to 1 MiB of it */
    public record Response(int status, String body) {}

    /**
     * Prepares the request, and sends nothing yet.
     *
     * @param tls empty for the authorities of Java
     * @param readTimeout for each read, not for the whole answer
     */
    public NodeCall(
            URI uri, Optional<String> token, Optional<SSLContext> tls, Duration connectTimeout, Duration readTimeout)
            throws IOException {
        connection = (HttpURLConnection) URI.create(uri.toASCIIString()).toURL().openConnection();
        connection.setConnectTimeout(millis(connectTimeout));
        connection.setReadTimeout(millis(readTimeout));
        token.ifPresent(sent -> connection.setRequestProperty("Authorization", "Bearer " + sent));
        if (connection instanceof HttpsURLConnection secure) {
            tls.ifPresent(context -> secure.setSSLSocketFactory(context.getSocketFactory()));
        }
    }

    /** Adds a header, before the request is sent. */
    public void header(String name, String value) {
        connection.setRequestProperty(name, value);
    }

    private static int millis(Duration timeout) {
        return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    /**
     * Sends a GET unless it is sent already, and follows redirects.
     *
     * @return the status of the answer
     */
    public int get() throws IOException {
        return connection.getResponseCode();
    }

    /**
     * Sends a request, and follows no redirect: a redirect could turn a change into a GET, whose success would mean nothing. The
     * request must be safe to repeat, because the JDK sends it once more if the connection breaks before the answer.
     *
     * @param json the body; ignored for a GET
     * @throws IOException if there is no whole answer
     */
    public Response send(String method, String json) throws IOException {
        connection.setInstanceFollowRedirects(false);
        connection.setRequestMethod(method);
        connection.setRequestProperty("Content-Type", "application/json");
        if (!method.equals("GET")) {
            connection.setDoOutput(true);
            try (OutputStream body = connection.getOutputStream()) {
                body.write(json.getBytes(UTF_8));
            }
        }
        int status = connection.getResponseCode();
        return new Response(status, text());
    }

    /** Returns the body of the answer, also of an error. */
    public InputStream body() throws IOException {
        InputStream body = connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream();
        return body == null ? InputStream.nullInputStream() : withoutReadAhead(body);
    }

    /**
     * On a chunked response, the JDK's {@code available()} moves the socket's whole receive buffer into the heap, and copies it again
     * for each chunk. That buffer can hold 32 MiB on Linux, and a {@code BufferedInputStream} calls the method after each short read.
     */
    private static InputStream withoutReadAhead(InputStream body) {
        return new FilterInputStream(body) {
            @Override
            public int available() {
                return 0;
            }
        };
    }

    /** Reads the body of the answer, up to 1 MiB. */
    public String text() throws IOException {
        try (InputStream body = body()) {
            return new String(body.readNBytes(MAX_TEXT_BYTES), UTF_8);
        }
    }

    @Override
    public void close() {
        connection.disconnect();
    }
}
