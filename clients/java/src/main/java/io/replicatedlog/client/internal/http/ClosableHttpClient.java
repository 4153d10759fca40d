package io.replicatedlog.client.internal.http;

import static java.util.logging.Level.FINE;

import java.net.http.HttpClient;
import java.util.Arrays;
import java.util.Optional;
import java.util.logging.Logger;

/**
 * An HTTP client of the JDK, with the means to end its thread and its connections. Before Java 21 the client has no method for that, and
 * waits for the garbage collector; but it also ends if its selector thread is interrupted. Thread-safe.
 *
 * @param selector the thread that serves all connections; empty if this JDK has none with the known name
 */
public record ClosableHttpClient(HttpClient http, Optional<Thread> selector) {

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger("io.replicatedlog.client.LogClient");

    public static ClosableHttpClient build(HttpClient.Builder builder) {
        HttpClient http = builder.build();
        return new ClosableHttpClient(http, selectorOf(http));
    }

    /** The selector ends for good if it meets an error, such as a full heap. */
    boolean isDead() {
        return selector.isPresent() && !selector.get().isAlive();
    }

    void close() {
        try {
            HttpClient.class.getMethod("shutdownNow").invoke(http);
        } catch (NoSuchMethodException e) {
            selector.ifPresent(Thread::interrupt);
        } catch (ReflectiveOperationException e) {
            LOG.log(FINE, "Cannot stop the HTTP client", e);
        }
    }

    /** The text of a client ends with its number in parentheses, and its thread has this number in its name. */
    private static Optional<Thread> selectorOf(HttpClient http) {
        ThreadGroup threads = Thread.currentThread().getThreadGroup();
        String name = http.toString().replaceFirst(".*\\(([0-9]+)\\)$", "HttpClient-$1-SelectorManager");
        Thread[] all = new Thread[2 * threads.activeCount() + 1];
        return Arrays.stream(all, 0, threads.enumerate(all))
                .filter(thread -> thread.getName().equals(name))
                .findAny();
    }
}
