package io.replicatedlog.connector;

import static java.util.logging.Level.SEVERE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.logging.Logger;
import org.eclipse.microprofile.reactive.messaging.Message;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

/**
 * Appends the messages of an outgoing channel in their order, and acknowledges each one when the log has stored it.
 *
 * <p>Thread-safe without a lock: until the stop, at most one message is requested at a time.
 */
final class OutgoingChannel implements Subscriber<Message<?>> {

    /** The limit of messages without an answer. The client's limit of bytes applies too. */
    static final int MAX_UNDER_WAY = 512;

    private static final Logger LOG = Logger.getLogger(LogConnector.class.getName());

    private final String channel;
    private final LogStream stream;
    private final LogClient log;
    private final Function<Object, String> encoder;
    private final Executor executor;

    private final CompletableFuture<Subscription> subscription = new CompletableFuture<>();
    private final AtomicInteger underWay = new AtomicInteger();
    private final Set<CompletableFuture<?>> unanswered = ConcurrentHashMap.newKeySet();
    private final AtomicInteger failedInStop = new AtomicInteger();

    private volatile boolean isStopping;

    /** Sends no request. */
    OutgoingChannel(Attributes attributes, LogClient log, Payloads payloads, Executor executor) {
        this.channel = attributes.channel();
        this.stream = attributes.stream(log::stream);
        this.log = log;
        this.encoder = payloads.encoder(attributes.settings(), log);
        this.executor = executor;
    }

    String channel() {
        return channel;
    }

    void start() {
        subscription.thenRunAsync(this::requestNext, executor);
    }

    /**
     * Waits until each message has an answer. A message that the log has not stored by then gets a {@code nack}.
     *
     * @param hasEmitter true to take the messages from the buffer of an emitter, too. Any other source would make new ones
     */
    void stop(boolean hasEmitter, Duration limit) {
        isStopping = true;
        if (hasEmitter) {
            subscription.thenAccept(source -> source.request(Long.MAX_VALUE));
        }
        subscription.thenAccept(Subscription::cancel);
        CompletableFuture.allOf(unanswered.toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null)
                .completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        Throwable reason =
                new IllegalStateException("The application has stopped; the log may or may not have the message");
        unanswered.forEach(answer -> answer.completeExceptionally(reason));
        if (failedInStop.get() > 0) {
            String line = "Channel " + channel + " stops; " + failedInStop
                    + " messages got a nack, and may not be in the log";
            LOG.warning(line);
            if (Logger.getLogger("").getHandlers().length == 0) { // Java removes them when the process begins to end
                System.err.println(line);
            }
        }
    }

    @Override
    public void onSubscribe(Subscription offered) {
        if (!subscription.complete(Objects.requireNonNull(offered))) {
            offered.cancel();
        }
    }

    /** A request may run a method of the application that blocks, so no callback of the client requests. */
    private void requestNext() {
        CompletableFuture<Void> ready = log.ready().toCompletableFuture();
        if (ready.isDone()) {
            subscription.join().request(1);
        } else {
            ready.whenCompleteAsync((any, failure) -> subscription.join().request(1), executor);
        }
    }

    @Override
    public void onNext(Message<?> message) {
        boolean hasRoom = underWay.incrementAndGet() < MAX_UNDER_WAY;
        CompletableFuture<?> stored = new CompletableFuture<>();
        unanswered.add(stored);
        stored.whenComplete((any, failure) -> {
            answer(message, failure);
            unanswered.remove(stored);
        });
        append(message.getPayload()).whenComplete((any, failure) -> {
            if (failure == null) {
                stored.complete(null);
            } else {
                stored.completeExceptionally(failure);
            }
        });
        if (hasRoom && !isStopping) {
            requestNext();
        }
    }

    private CompletionStage<?> append(Object payload) {
        try {
            Objects.requireNonNull(payload, "The payload is null");
            return stream.append(encoder.apply(payload));
        } catch (RuntimeException | StackOverflowError e) { // for example too large, or an object that contains itself
            return CompletableFuture.failedStage(e);
        }
    }

    private void answer(Message<?> message, Throwable failure) {
        if (underWay.getAndDecrement() == MAX_UNDER_WAY && !isStopping) {
            executor.execute(this::requestNext);
        }
        if (failure == null) {
            message.ack();
        } else {
            Throwable reason = failure instanceof CompletionException ? failure.getCause() : failure;
            if (isStopping) {
                failedInStop.incrementAndGet();
            } else { // the nack of a plain payload does nothing
                LOG.log(WARNING, () -> "Channel " + channel + " failed to append a message: " + reason);
            }
            message.nack(reason);
        }
    }

    @Override
    public void onError(Throwable failure) {
        LOG.log(SEVERE, failure, () -> "Channel " + channel + " appends no further messages: its source has failed");
    }

    @Override
    public void onComplete() {
        // The messages that are under way still get their answers.
    }
}
