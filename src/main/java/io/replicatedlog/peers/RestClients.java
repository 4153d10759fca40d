package io.replicatedlog.peers;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.replicatedlog.settings.ClusterSecret;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.tls.RestClientTls;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.core.HttpHeaders;
import java.net.URI;
import org.eclipse.microprofile.rest.client.RestClientBuilder;

/** Creates REST clients for calls to other nodes, with connect and read time-outs. */
public final class RestClients {

    private RestClients() {}

    /**
     * Creates a client of one node. The client keeps connections until it is closed, except for {@link IdleConnections}.
     *
     * @param timeoutMs the time-out for connecting, and for each read of the answer, in milliseconds
     * @param tls whether to use the trust store of the server's configuration; else the authorities of the JDK are
     *     trusted
     */
    public static <T> T open(Class<T> api, URI node, int timeoutMs, boolean tls) {
        return builder(node, timeoutMs, timeoutMs, tls).build(api);
    }

    /**
     * Creates a client of the API between nodes.
     *
     * @param access of this node: each call carries its secret, if there is one
     */
    public static <T> T open(
            Class<T> api, URI node, int connectTimeoutMs, int readTimeoutMs, NodeConfig.Access access) {
        RestClientBuilder builder = builder(node, connectTimeoutMs, readTimeoutMs, access.tls());
        access.clusterSecret()
                .ifPresent(carried -> builder.register(new Authorization(carried), ClientRequestFilter.class));
        return builder.build(api);
    }

    private static RestClientBuilder builder(URI node, int connectTimeoutMs, int readTimeoutMs, boolean tls) {
        return RestClientBuilder.newBuilder()
                .baseUri(node)
                .connectTimeout(connectTimeoutMs, MILLISECONDS)
                .readTimeout(readTimeoutMs, MILLISECONDS)
                .register(new IdleConnections(), ClientRequestFilter.class)
                .property(RestClientTls.IS_ON, tls);
    }

    private record Authorization(ClusterSecret secret) implements ClientRequestFilter {
        @Override
        public void filter(ClientRequestContext request) {
            request.getHeaders().putSingle(HttpHeaders.AUTHORIZATION, secret.authorization());
        }
    }
}
