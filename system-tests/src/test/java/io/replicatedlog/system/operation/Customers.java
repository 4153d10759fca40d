package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Places the orders c0, c1, … in the shop, several at a time. Order N costs N + 1 cents. Only the test's thread calls it. */
final class Customers implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final LogClient shop;
    private final ExecutorService threads = Executors.newFixedThreadPool(16);
    private final List<Future<?>> orders = new ArrayList<>();
    private final AtomicInteger repeats = new AtomicInteger();

    Customers(String url) {
        shop = new LogClient(url, PATIENCE);
    }

    /** Starts further orders, and returns when the first tenth of them is placed. */
    void startOrders(int count) throws InterruptedException, ExecutionException {
        int first = orders.size();
        for (int i = first; i < first + count; i++) {
            int number = i;
            orders.add(threads.submit(() -> place(number)));
        }
        orders.get(first + count / 10).get();
    }

    void awaitOrders() throws InterruptedException, ExecutionException {
        for (Future<?> order : orders) {
            order.get();
        }
    }

    /** The number of orders whose first request got no answer. */
    int repeats() {
        return repeats.get();
    }

    private void place(int number) {
        HttpRequest request = shop.request("/orders/c" + number)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("cents=" + (number + 1)))
                .build();
        try {
            Answer answer = shop.send(request);
            assertThat(answer.status()).as(answer.body()).isEqualTo(201);
        } catch (UncheckedIOException e) { // Orders is dead, and may have placed the order before
            repeats.incrementAndGet();
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                    .until(() -> shop.send(request).status(), status -> status == 201 || status == 409);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
