package billing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.junit.QuarkusTest;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.junit.KeptLog;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
@KeptLog
class BillingTest {
    @Inject
    Events<OrderEvent> events;

    @Inject
    LogClient log;

    @Test
    void billsAnOrderOnce() {
        // The same eventId makes the second event a duplicate.
        String event = """
                {"type":"placed","order":"17","cents":1200,"eventId":"e1"}""";
        log.stream("order-17").append(event).toCompletableFuture().join();
        log.stream("order-17").append(event).toCompletableFuture().join();
        events.append("order-18", new OrderEvent.Placed("18", 500));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> events.history("order-18").size() == 2);
        OrderEvent due = new OrderEvent.Placed("17", 1200);
        assertEquals(List.of(due, due, new OrderEvent.Billed("17", 1200)), events.history("order-17"));
    }
}
