package io.replicatedlog.peers;

import java.net.http.HttpClient;
import java.util.function.Supplier;
import java.util.logging.Logger;

/** Creates an HTTP client at its first use, and replaces it once it has ended, as after an error in its thread. Thread-safe. */
final class LiveHttpClient implements Supplier<HttpClient> {

    private static final Logger LOG = Logger.getLogger(LiveHttpClient.class.getName());

    private final Supplier<HttpClient> factory;

    /** {@code null} until the first use. Replaced under the monitor. */
    private volatile HttpClient client;

    LiveHttpClient(Supplier<HttpClient> factory) {
        this.factory = factory;
    }

    @Override
    public HttpClient get() {
        HttpClient present = client;
        return present == null || present.isTerminated() ? replace() : present;
    }

    private synchronized HttpClient replace() {
        if (client == null) {
            client = factory.get();
        } else if (client.isTerminated()) {
            client = factory.get();
            LOG.warning("The thread of an HTTP client has ended; started a new one");
        }
        return client;
    }
}
