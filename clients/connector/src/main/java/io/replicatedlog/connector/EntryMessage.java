package io.replicatedlog.connector;

import io.replicatedlog.client.consumer.Delivery;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.microprofile.reactive.messaging.Message;

/**
 * An entry as a message. The first {@code ack} or {@code nack} counts. Both return a complete stage, so the
 * application stays on its thread.
 *
 * @param outcome completes at an {@code ack}, and fails at a {@code nack}
 */
record EntryMessage(Delivery entry, Object payload, CompletableFuture<Void> outcome) implements Message<Object> {

    @Override
    public Object getPayload() {
        return payload;
    }

    @Override
    public Supplier<CompletionStage<Void>> getAck() {
        return () -> {
            outcome.complete(null);
            return CompletableFuture.completedFuture(null);
        };
    }

    @Override
    public Function<Throwable, CompletionStage<Void>> getNack() {
        return reason -> {
            // The runtime wraps the exception of a method in one that only names the method.
            outcome.completeExceptionally(
                    reason.getCause() instanceof InvocationTargetException call ? call.getCause() : reason);
            return CompletableFuture.completedFuture(null);
        };
    }

    @Override
    public <C> C unwrap(Class<C> type) {
        return type == Delivery.class ? type.cast(entry) : Message.super.unwrap(type);
    }
}
