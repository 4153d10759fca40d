package io.replicatedlog.cli.consume;

import io.replicatedlog.calls.ConnectionFault;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.impl.io.SocketHolder;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.io.Closer;
import org.apache.hc.core5.util.Timeout;

/** A connection to a web service, for one request after another. An interrupt closes it. Not thread-safe. */
final class ServiceConnection implements AutoCloseable {

    private static final int MAX_CONNECT_MS = 10_000;

    /** A load balancer may forget an idle connection without a word. The next request would then wait for its whole limit. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Http1Config LIMITS = Http1Config.custom()
            .setMaxLineLength(64 * 1024)
            .setMaxHeaderCount(500)
            .build();

    private static final HttpRequestExecutor REQUESTS = new HttpRequestExecutor();

    private final Socket socket;
    private final PatientSocket patient;
    private final Http http = new Http();

    private boolean isReusable;
    private long receivedBefore;
    private long usedNanos;

    /** @param text the start of the body */
    record Answer(int status, Optional<String> retryAfter, String text) {}

    /** Can look into its buffer without the wait that the library adds. */
    private static final class Http extends DefaultBHttpClientConnection {

        private boolean isLooking;

        Http() {
            super(LIMITS);
        }

        void use(Socket socket) throws IOException {
            bind(new SocketHolder(socket) {
                @Override
                protected InputStream getInputStream(Socket same) throws IOException {
                    return new FilterInputStream(same.getInputStream()) {
                        @Override
                        public int read(byte[] bytes, int from, int length) throws IOException {
                            return isLooking
                                    ? in.read(bytes, from, Math.min(length, in.available()))
                                    : in.read(bytes, from, length);
                        }
                    };
                }
            });
        }

        @SuppressWarnings("PMD.UnusedAssignment") // the stream reads the field
        boolean hasBufferedBytes() throws IOException {
            isLooking = true;
            try {
                return isDataAvailable(Timeout.ONE_MILLISECOND);
            } finally {
                isLooking = false;
            }
        }
    }

    private ServiceConnection(Socket socket) {
        this.socket = socket;
        this.patient = new PatientSocket(socket);
    }

    /** @throws HandlerUnavailableException if no address of the host accepts a connection */
    static ServiceConnection open(ServiceUrl url, SSLSocketFactory tls, Duration limit) {
        String why = cause(new UnknownHostException(url.host()));
        for (InetAddress address : addresses(url)) {
            ServiceConnection connection = null;
            try {
                connection = new ServiceConnection(SocketChannel.open().socket());
                connection.connect(address, url, tls, (int) Math.min(MAX_CONNECT_MS, limit.toMillis()));
                return connection;
            } catch (IOException e) {
                Optional.ofNullable(connection).ifPresent(ServiceConnection::close);
                why = cause(e);
            }
        }
        throw new HandlerUnavailableException("cannot connect to " + url.authority() + ": " + why);
    }

    private static InetAddress[] addresses(ServiceUrl url) {
        try {
            return InetAddress.getAllByName(url.host());
        } catch (UnknownHostException e) {
            return new InetAddress[0];
        }
    }

    static String cause(IOException failure) {
        return ConnectionFault.describe(failure, "--post-cacert")
                .orElseGet(
                        () -> failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage());
    }

    private void connect(InetAddress address, ServiceUrl url, SSLSocketFactory tls, int limitMs) throws IOException {
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(address, url.port()), limitMs);
        if (!url.isSecure()) {
            http.use(patient);
            return;
        }
        SSLSocket secure = (SSLSocket) tls.createSocket(patient, url.host(), url.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        url.serverName().ifPresent(name -> parameters.setServerNames(List.of(new SNIHostName(name))));
        secure.setSSLParameters(parameters);
        secure.setSoTimeout(limitMs);
        secure.startHandshake();
        secure.setSoTimeout(0);
        http.use(secure);
    }

    /** @throws SocketTimeoutException if the status takes longer than the limit */
    Answer send(ClassicHttpRequest request, Duration limit) throws IOException {
        isReusable = false;
        receivedBefore = received();
        CompletableFuture<Void> deadline = new CompletableFuture<>();
        deadline.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(late -> {
            close();
            return null;
        });
        try {
            return exchange(request);
        } catch (IOException | HttpException e) {
            throw deadline.isDone()
                    ? (IOException) new SocketTimeoutException().initCause(e)
                    : e instanceof IOException failure ? failure : new IOException("the answer is not HTTP", e);
        } finally {
            isReusable &= deadline.complete(null);
            usedNanos = System.nanoTime();
        }
    }

    private Answer exchange(ClassicHttpRequest request) throws IOException, HttpException {
        HttpCoreContext context = HttpCoreContext.create();
        ClassicHttpResponse response = REQUESTS.execute(request, http, context);
        AnswerText body = AnswerText.of(response.getEntity());
        isReusable = body.isWhole() && !patient.hasFailed() && REQUESTS.keepAlive(request, response, http, context);
        return new Answer(
                response.getCode(),
                Optional.ofNullable(response.getFirstHeader("Retry-After")).map(Header::getValue),
                body.text());
    }

    /** Returns whether the last request has got a byte of an answer. */
    boolean hasHeard() {
        return received() > receivedBefore;
    }

    private long received() {
        return http.getEndpointDetails().getReceivedBytesCount();
    }

    /** Returns whether an idle connection can take a request. Bytes that have come since the last answer would be taken for the next one. */
    boolean isFit() {
        try {
            return System.nanoTime() - usedNanos < MAX_IDLE_NANOS
                    && socket.getInputStream().available() == 0
                    && !http.hasBufferedBytes();
        } catch (IOException e) {
            return false;
        }
    }

    boolean isReusable() {
        return isReusable;
    }

    /** Any thread may call this method. */
    @Override
    public void close() {
        Closer.closeQuietly(socket);
    }
}
