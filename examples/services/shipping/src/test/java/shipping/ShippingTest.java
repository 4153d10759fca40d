package shipping;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.junit.KeptLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@KeptLog
class ShippingTest {
    @Autowired
    Events<OrderEvent> events;

    @Autowired
    LogClient log;

    @Test
    void shipsAnOrderOnce() {
        // The same eventId makes the second event a duplicate.
        String event = """
                {"type":"billed","order":"17","cents":1200,"eventId":"e1"}""";
        log.stream("order-17").append(event).toCompletableFuture().join();
        log.stream("order-17").append(event).toCompletableFuture().join();
        events.append("order-18", new OrderEvent.Billed("18", 500));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> events.history("order-18").size() == 2);
        OrderEvent due = new OrderEvent.Billed("17", 1200);
        assertEquals(List.of(due, due, new OrderEvent.Shipped("17", 1200)), events.history("order-17"));
    }
}
