package io.replicatedlog.system.promises;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import java.time.Duration;

/** A consumer in a process of its own, so that a test can kill it. Its arguments are the name and the streams. */
final class PrintingConsumer {

    private PrintingConsumer() {}

    public static void main(String[] arguments) {
        LogClient.builder(System.getenv("REPLICATEDLOG_URL").split(","))
                .token(() -> System.getenv("REPLICATEDLOG_TOKEN"))
                .build()
                .consume(
                        arguments[0],
                        arguments[1],
                        new ConsumerOptions().lease(Duration.ofSeconds(3)),
                        entry -> System.out.println(entry.stream() + " " + entry.message()));
    }
}
