package io.replicatedlog.connector.signatures;

import static java.util.concurrent.CompletableFuture.completedFuture;

import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedExecutorService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Logger;
import org.eclipse.microprofile.reactive.messaging.Channel;
import org.eclipse.microprofile.reactive.messaging.Emitter;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Message;

/** Work that is under way when the server stops. */
@ApplicationScoped
public class Stops {

    private static final Logger LOG = Logger.getLogger(Stops.class.getName());

    /** The messages that the connector sends, and those in the emitter's buffer. */
    private static final int MESSAGES = 640;

    private final AtomicInteger answered = new AtomicInteger();

    @Resource
    private ManagedExecutorService executor;

    @Inject
    @Channel("burst")
    private Emitter<String> burst;

    @Incoming("slow")
    public CompletionStage<Void> work(String message) {
        return executor.runAsync(() -> LockSupport.parkNanos(100_000_000));
    }

    /** The test stops the log while this method waits. */
    @Incoming("trigger")
    public void send(String marker) {
        LOG.info("Waiting to send");
        while (!Files.exists(Path.of(marker))) {
            LockSupport.parkNanos(100_000_000);
        }
        for (int i = 0; i < MESSAGES; i++) {
            while (!burst.hasRequests() && i < MESSAGES - 128) {
                LockSupport.parkNanos(1_000_000);
            }
            burst.send(Message.of("message", this::count, reason -> count()));
        }
        LOG.info("Sent all messages");
    }

    private CompletionStage<Void> count() {
        if (answered.incrementAndGet() == MESSAGES) {
            System.out.println("All messages have an answer"); // Java has closed the loggers
        }
        return completedFuture(null);
    }
}
