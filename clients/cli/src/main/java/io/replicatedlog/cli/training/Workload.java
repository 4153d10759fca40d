package io.replicatedlog.cli.training;

import io.replicatedlog.client.Credentials;
import io.replicatedlog.client.LogClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.impl.bootstrap.HttpRequester;
import org.apache.hc.core5.http.impl.bootstrap.RequesterBootstrap;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.io.support.ClassicRequestBuilder;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.util.Timeout;

/**
 * The requests that Java records. They are mostly single appends, which gain most from a cache, and enough of all else that its
 * classes are loaded. A phase also ends after some time, so that a very slow machine records less, but finishes.
 */
final class Workload implements AutoCloseable {

    private static final Duration PHASE_LIMIT = Duration.ofSeconds(30);
    private static final Timeout PATIENCE = Timeout.ofMinutes(1);
    private static final int MANY = 32;

    /** The requests repeat after this many. */
    private static final int CYCLE = 400;

    private static final String EVENT =
            "{\"type\":\"paid\",\"order\":17,\"cents\":1250,\"note\":\"" + "x".repeat(50) + "\"}";
    private static final String MESSAGE = "\"" + "x".repeat(100) + "\"";
    private static final String BATCH = "{\"messages\":[" + String.join(",", Collections.nCopies(100, MESSAGE)) + "]}";

    private static final List<String> READS = List.of(
            "/api/v1/entries?order=newest&limit=20",
            "/api/v1/entries?from=0&limit=200",
            "/api/v1/entries?from=0&limit=5&where=type=paid",
            "/api/v1/entries?prefix=order-&from=0&limit=20",
            "/api/v1/streams/order-3?limit=20",
            "/api/v1/streams/order-3?limit=20&level=linearizable",
            "/api/v1/streams?limit=20",
            "/api/v1/consumers",
            "/api/v1/cluster",
            "/health/live",
            "/metrics");

    private final ScratchCluster cluster;
    private final SSLContext trust;
    private final HttpRequester http;
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger served = new AtomicInteger();

    Workload(ScratchCluster cluster) {
        this.cluster = cluster;
        trust = Credentials.trusting(cluster.authority());
        http = RequesterBootstrap.bootstrap()
                .setSslContext(trust)
                .setDefaultMaxPerRoute(MANY)
                .setMaxTotal(3 * MANY)
                .create();
    }

    /** The recorded node serves as the primary, and then as a secondary. */
    void run() throws IOException, InterruptedException {
        String recorded = cluster.recorded().url();
        String peer = cluster.peer().url();
        try (LogClient log = LogClient.builder(recorded)
                .sslContext(trust)
                .token(cluster::token)
                .timeout(Duration.ofMinutes(5))
                .closeTimeout(Duration.ZERO)
                .build()) {
            log.stream("order-3").append(EVENT).toCompletableFuture().join();
            log.consume("billing", "order-3", _ -> {});
            promote(recorded);
            phase(2_000, 1, recorded, cluster.plainUrl());
            phase(10_000, MANY, recorded, cluster.plainUrl());
            promote(peer);
            phase(8_000, 1, peer, peer, peer, recorded);
            phase(8_000, MANY, peer, peer, peer, recorded);
            promote(recorded);
            phase(40_000, MANY, recorded, cluster.plainUrl());
            phase(8_000, 1, recorded, cluster.plainUrl());
        }
        // A busy machine may cause an election, with some rejections.
        if (served.get() < sent.get() / 2) {
            throw new IOException("The scratch nodes have served only " + served + " of " + sent + " requests");
        }
    }

    private void promote(String url) throws IOException {
        send(post(url + "/api/v1/cluster/primary", "{\"node\":\"" + url + "\"}"));
    }

    /** @param urls take turns, each for a whole cycle */
    private void phase(int requests, int connections, String... urls) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + PHASE_LIMIT.toNanos();
        int end = sent.get() + requests;
        Callable<Void> client = () -> {
            while (sent.get() < end && System.nanoTime() < endNs) {
                int number = sent.getAndIncrement();
                if (send(request(urls[number / CYCLE % urls.length], number)) == HttpStatus.SC_OK) {
                    served.incrementAndGet();
                }
            }
            return null;
        };
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Void> result : clients.invokeAll(Collections.nCopies(connections, client))) {
                result.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("A request to a scratch node has failed: " + e.getCause(), e);
        }
    }

    private static ClassicRequestBuilder request(String url, int number) {
        int place = number % CYCLE;
        if (place < READS.size()) {
            return ClassicRequestBuilder.get(url + READS.get(place));
        }
        String append = url + "/api/v1/append";
        return switch (place % 20) {
            case 0 -> place % 100 == 0 ? post(append, BATCH) : post(append, "{\"message\":" + MESSAGE + ",\"w\":1}");
            case 1, 2 -> post(url + "/api/v1/streams/order-" + number % 1_000, "{\"data\":" + EVENT + "}");
            case 3, 4 ->
                post(append, "{\"data\":" + EVENT + "}")
                        .addHeader("Idempotency-Key", UUID.randomUUID().toString());
            case 5, 6, 7, 8, 9 -> post(append, "{\"message\":" + MESSAGE + "}").addHeader("Accept", "*/*");
            default -> post(append, "{\"message\":" + MESSAGE + ",\"w\":\"majority\"}");
        };
    }

    private static ClassicRequestBuilder post(String url, String json) {
        return ClassicRequestBuilder.post(url).setEntity(json, ContentType.create("application/json"));
    }

    /** @return the status */
    private int send(ClassicRequestBuilder builder) throws IOException {
        ClassicHttpRequest request =
                builder.addHeader("Authorization", "Bearer " + cluster.token()).build();
        HttpHost node = new HttpHost(request.getScheme(), request.getAuthority());
        try {
            return http.execute(node, request, PATIENCE, HttpCoreContext.create(), response -> {
                EntityUtils.consume(response.getEntity());
                return response.getCode();
            });
        } catch (HttpException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        http.close();
    }
}
