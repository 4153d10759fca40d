package shipping;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.replicatedlog.client.Events;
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

    @Test
    void shipsAnOrderOnce() {
        OrderEvent due = new OrderEvent.Billed("17", 1200);
        events.appendAll("order-17", List.of(due, due));
        events.append("order-18", new OrderEvent.Billed("18", 500));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> events.history("order-18").size() == 2);
        assertEquals(List.of(due, due, new OrderEvent.Shipped("17", 1200)), events.history("order-17"));
    }
}
