package io.replicatedlog.tls;

import org.eclipse.microprofile.rest.client.RestClientBuilder;
import org.eclipse.microprofile.rest.client.spi.RestClientListener;

/**
 * Gives REST clients a TLS context that follows renewed key and trust stores. The platform's own listener sets a
 * context with the current stores, and ignores the settings of the builder; this listener runs after it. Stateless.
 */
public final class RestClientTls implements RestClientListener {

    /** The property of a builder that turns TLS on, with the settings of the server's configuration. */
    public static final String IS_ON = "replicatedlog.rest-client-tls";

    @Override
    public void onNewClient(Class<?> api, RestClientBuilder builder) {
        if (Boolean.TRUE.equals(builder.getConfiguration().getProperty(IS_ON))) {
            builder.sslContext(ServerTls.context());
        }
    }
}
