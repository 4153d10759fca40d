package billing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.junit.QuarkusTest;
import io.replicatedlog.client.Events;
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

    @Test
    void billsAnOrderOnce() {
        OrderEvent due = new OrderEvent.Placed("17", 1200);
        events.appendAll("order-17", List.of(due, due));
        events.append("order-18", new OrderEvent.Placed("18", 500));

        await().atMost(Duration.ofMinutes(1))
                .until(() -> events.history("order-18").size() == 2);
        assertEquals(List.of(due, due, new OrderEvent.Billed("17", 1200)), events.history("order-17"));
    }
}
