package io.replicatedlog.peers;

import io.replicatedlog.tls.ServerTls;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Creates JDK HTTP clients for asynchronous calls to other nodes and to the issuer of tokens. Ask the supplier for each call, because it replaces a client that has ended. */
public final class HttpClients {

    private HttpClients() {}

    /**
     * Creates a client that can call every node.
     *
     * @param connectTimeoutMs in milliseconds
     * @param tls whether to use the trust store of the server's configuration
     */
    public static Supplier<HttpClient> open(int connectTimeoutMs, boolean tls, Executor executor) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofMillis(connectTimeoutMs))
                .executor(executor);
        return new LiveHttpClient(() -> (tls ? builder.sslContext(ServerTls.context()) : builder).build());
    }

    /**
     * Creates a client for the issuer of tokens. It trusts the authorities that Java knows. It has the JDK's threads,
     * because those of the platform run no task until the application has started.
     *
     * @param tls whether to trust the authorities of the server's configuration too
     */
    public static Supplier<HttpClient> ofIssuer(boolean tls) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(5))
                .followRedirects(HttpClient.Redirect.NORMAL);
        return new LiveHttpClient(() -> (tls ? builder.sslContext(ServerTls.forIssuer()) : builder).build());
    }
}
