package io.replicatedlog.system.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Locale;
import javax.net.ssl.SSLSocket;

/**
 * A kept-alive connection that repeats one request. Unlike the JDK's HTTP client, it passes no work between threads, and so leaves the
 * processors to the nodes. Not thread-safe.
 */
final class AppendConnection implements AutoCloseable {

    private static final String CONTENT_LENGTH = "content-length:";

    private final SSLSocket socket;
    private final InputStream responses;
    private final byte[] request;

    /** Completes the TLS handshake. */
    AppendConnection(AppendTarget target) throws IOException {
        URI url = target.url();
        request = ("POST " + url.getPath() + " HTTP/1.1\r\nHost: " + url.getAuthority() + "\r\n"
                        + target.token()
                                .map(token -> "Authorization: Bearer " + token + "\r\n")
                                .orElse("")
                        + "Content-Type: application/json\r\nContent-Length: "
                        + target.json().getBytes(UTF_8).length
                        + "\r\n\r\n" + target.json())
                .getBytes(UTF_8);
        socket = (SSLSocket) target.trust().getSocketFactory().createSocket(url.getHost(), url.getPort());
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) SlowedCluster.ATTEMPT_LIMIT.toMillis());
            socket.startHandshake();
            responses = new BufferedInputStream(socket.getInputStream());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Sends the request, and reads the whole response.
     *
     * @throws IOException unless the append was acknowledged. The connection is then closed
     */
    void append() throws IOException {
        try {
            socket.getOutputStream().write(request);
            String status = readLine();
            if (!status.startsWith("HTTP/1.1 200")) {
                throw new IOException(status);
            }
            skipHeadersAndBody();
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private void skipHeadersAndBody() throws IOException {
        long length = -1;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            if (header.toLowerCase(Locale.ROOT).startsWith(CONTENT_LENGTH)) {
                length =
                        Long.parseLong(header.substring(CONTENT_LENGTH.length()).strip());
            }
        }
        if (length >= 0) {
            responses.skipNBytes(length);
        } else {
            skipChunks();
        }
    }

    private void skipChunks() throws IOException {
        long length;
        do {
            length = Long.parseLong(readLine(), 16);
            responses.skipNBytes(length);
            readLine();
        } while (length > 0);
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = responses.read(); next != '\n'; next = responses.read()) {
            if (next < 0) {
                throw new EOFException("the node has closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
