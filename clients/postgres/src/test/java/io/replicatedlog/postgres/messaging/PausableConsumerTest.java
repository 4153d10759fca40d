package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log is down, so no demand is used up. */
class PausableConsumerTest {

    @ParameterizedTest
    @CsvSource({"3, 0, 3", "0, 2, 2", "3, 2, 5", "9223372036854775807, 2, 9223372036854775807"})
    void shouldKeepItsDemandThroughAPause(long before, long meanwhile, long expected) {
        try (LogClient log = LogClient.builder("http://127.0.0.1:1").build()) {
            ConsumerOptions options = new ConsumerOptions().onDemand().closeTimeout(Duration.ZERO);
            PausableConsumer consumer =
                    new PausableConsumer(() -> log.consume("billing", "orders", options, entry -> {}));
            consumer.resume();
            request(consumer, before);

            consumer.pause();
            request(consumer, meanwhile);
            consumer.resume();

            assertThat(consumer.demand()).isEqualTo(expected);
            consumer.close();
        }
    }

    private static void request(PausableConsumer consumer, long entries) {
        if (entries > 0) {
            consumer.request(entries);
        }
    }
}
