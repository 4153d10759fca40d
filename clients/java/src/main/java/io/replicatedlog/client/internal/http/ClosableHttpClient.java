package io.replicatedlog.client.internal.http;

import static java.util.logging.Level.FINE;

import java.net.http.HttpClient;
import java.util.Arrays;
import java.util.logging.Logger;

/**
 * An HTTP client of the JDK, with the means to end its thread and its connections. Before Java 21 the client has no method for that, and
 * waits for the garbage collector; but it also ends if its selector thread is interrupted. Thread-safe.
 *
 * @param threads the group of the thread that has built the client
 */
public record ClosableHttpClient(HttpClient http, ThreadGroup threads) {

    /** Has the name that applications know. */
    private static final Logger LOG = Logger.getLogger("io.replicatedlog.client.LogClient");

    public static ClosableHttpClient build(HttpClient.Builder builder) {
        return new ClosableHttpClient(builder.build(), Thread.currentThread().getThreadGroup());
    }

    void close() {
        try {
            HttpClient.class.getMethod("shutdownNow").invoke(http);
        } catch (NoSuchMethodException e) {
            interruptSelector();
        } catch (ReflectiveOperationException e) {
            LOG.log(FINE, "Cannot stop the HTTP client", e);
        }
    }

    /** The text of a client ends with its number in parentheses, and its thread has this number in its name. */
    private void interruptSelector() {
        String name = http.toString().replaceFirst(".*\\(([0-9]+)\\)$", "HttpClient-$1-SelectorManager");
        Thread[] all = new Thread[2 * threads.activeCount() + 1];
        Arrays.stream(all, 0, threads.enumerate(all))
                .filter(thread -> thread.getName().equals(name))
                .forEach(Thread::interrupt);
    }
}
