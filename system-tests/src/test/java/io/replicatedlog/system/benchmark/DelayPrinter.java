package io.replicatedlog.system.benchmark;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Runs the named consumers of {@code order-*}. Prints the microseconds from each append to its handler. */
final class DelayPrinter {
    private DelayPrinter() {}

    public static void main(String[] names) throws InterruptedException {
        try (LogClient log = LogClient.fromEnvironment()) {
            for (String name : names) {
                log.consume(
                        name,
                        "order-*",
                        new ConsumerOptions().fromEnd(),
                        entry -> System.out.println(
                                nowMicros() - Long.parseLong(entry.message().replaceAll("\\D", ""))));
            }
            Thread.currentThread().join();
        }
    }

    static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }
}
