package io.replicatedlog.connector;

import static java.util.logging.Level.SEVERE;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.LogConsumer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

/**
 * The subscription of an incoming channel: one instance of a consumer, which delivers what the subscriber requests.
 *
 * <p>Thread-safe: the monitor guards the consumer and the early demand, and is free while the subscriber runs.
 */
final class IncomingChannel implements Subscription {

    private static final Logger LOG = Logger.getLogger(LogConnector.class.getName());

    private final IncomingSettings settings;
    private final Subscriber<? super Message<Object>> subscriber;
    private final Executor executor;

    /** Held during each signal to the subscriber. */
    private final Object signals = new Object();

    private final AtomicBoolean isEnded = new AtomicBoolean();

    private volatile boolean isCancelled;

    /** {@code null} before the start. */
    private LogConsumer consumer;

    private long earlyDemand;

    IncomingChannel(IncomingSettings settings, Subscriber<? super Message<Object>> subscriber, Executor executor) {
        this.settings = settings;
        this.subscriber = subscriber;
        this.executor = executor;
    }

    synchronized void start(LogClient log) {
        if (!isEnded.get()) {
            try {
                consumer = log.consumeAsync(settings.consumer(), settings.streams(), settings.options(), this::deliver);
            } catch (RuntimeException e) { // the application has closed the client
                LOG.log(SEVERE, e, () -> "Consumer " + settings.consumer() + " cannot start");
                end(e);
                return;
            }
            consumer.ended().whenComplete((any, failure) -> end(failure));
            if (earlyDemand > 0) {
                consumer.request(earlyDemand);
            }
        }
    }

    private CompletionStage<Void> deliver(Delivery entry) {
        Optional<?> payload = decode(entry);
        if (payload.isEmpty()) {
            request(1);
            return CompletableFuture.completedStage(null);
        }
        EntryMessage message = new EntryMessage(entry, payload.get(), new CompletableFuture<>());
        synchronized (signals) {
            try {
                subscriber.onNext(message);
            } catch (RuntimeException | Error e) { // by rule 2.13 of Reactive Streams
                cancel();
                throw e;
            }
        }
        // For some signatures the runtime acknowledges before it calls the method, and cancels if the method throws.
        if (isCancelled) {
            throw new IllegalStateException("The subscription was cancelled during the delivery");
        }
        return message.outcome();
    }

    private Optional<?> decode(Delivery entry) {
        try {
            return settings.decoder().apply(entry);
        } catch (RuntimeException | Error e) {
            request(1); // the attempt has used a request, but the subscriber still waits for its message
            throw e;
        }
    }

    @Override
    public synchronized void request(long messages) {
        if (messages < 1) {
            end(new IllegalArgumentException("Invalid request of " + messages + " messages (rule 3.9)"));
            consumer().ifPresent(LogConsumer::stop);
        } else if (consumer != null) {
            consumer.request(messages);
        } else {
            earlyDemand += Math.min(messages, Long.MAX_VALUE - earlyDemand);
        }
    }

    /** Tells the subscriber of an end that neither the subscriber nor the stop of the application has caused. */
    private void end(Throwable failure) {
        if (!isEnded.getAndSet(true)) {
            executor.execute(() -> {
                synchronized (signals) {
                    if (failure == null) {
                        subscriber.onComplete();
                    } else {
                        subscriber.onError(failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                }
            });
        }
    }

    /** The runtime cancels, without a reason, after an exception that it cannot turn into a {@code nack}. */
    @Override
    public void cancel() {
        isCancelled = true;
        if (!isEnded.getAndSet(true)) {
            LOG.log(
                    SEVERE,
                    () -> "Consumer " + settings.consumer()
                            + " stops and releases its name: the subscription of channel "
                            + settings.channel()
                            + " was cancelled, probably after an exception. Only a method that takes one payload"
                            + " may throw; others must call nack. Restart the application to continue");
            stop();
        }
    }

    /** Starts to store the position and to release the name. */
    void stop() {
        isEnded.set(true);
        consumer().ifPresent(LogConsumer::stop);
    }

    /** Waits until a {@link #stop} is complete. */
    void awaitStop() {
        consumer().ifPresent(LogConsumer::close);
    }

    private synchronized Optional<LogConsumer> consumer() {
        return Optional.ofNullable(consumer);
    }
}
