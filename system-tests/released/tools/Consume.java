import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.LogConsumer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Runs the consumer "billing" until it has handled a number of entries, and prints their offsets. Run by ./record with the
 * jar of the release: TOKEN=… java Consume.java URL ENTRIES
 */
public class Consume {
    public static void main(String[] arguments) throws InterruptedException {
        CountDownLatch left = new CountDownLatch(Integer.parseInt(arguments[1]));
        try (LogClient log = LogClient.builder(arguments[0])
                        .token(() -> System.getenv("TOKEN"))
                        .build();
                LogConsumer billing = log.consume("billing", "order-*", entry -> {
                    System.out.println(entry.offset());
                    left.countDown();
                })) {
            if (!left.await(2, TimeUnit.MINUTES)) {
                throw new IllegalStateException(left.getCount() + " entries did not arrive: " + billing.failure());
            }
        }
    }
}
