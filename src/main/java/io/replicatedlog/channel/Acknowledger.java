package io.replicatedlog.channel;

import static java.util.logging.Level.FINE;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Forces and acknowledges the batches of one channel, in their order. While the primary waits for each answer, the reading thread does
 * that itself. While batches overlap, another thread does, so the reader can write the next ones, and one fsync covers them all.
 *
 * <p>Not thread-safe: only the thread that reads the channel calls it.
 */
final class Acknowledger {

    private static final Logger LOG = Logger.getLogger(Acknowledger.class.getName());

    private final Channel channel;
    private final Executor threads;

    /** Completes with the last acknowledgement once it is sent; with {@code null} before the first batch. */
    private CompletableFuture<Acknowledgement> last = CompletableFuture.completedFuture(null);

    Acknowledger(Channel channel, Executor threads) {
        this.channel = channel;
        this.threads = threads;
    }

    /** @param force waits until the batch is durable */
    void acknowledge(Batch batch, Supplier<Acknowledgement> force) throws IOException {
        if (last.isDone() && !overlaps(batch, last.join())) {
            last = CompletableFuture.completedFuture(send(force));
        } else {
            last = last.thenApplyAsync(before -> sendUnchecked(force), threads);
            last.exceptionally(this::close);
        }
    }

    /** Returns whether the primary has sent a batch before it had the acknowledgement of the entries before it. */
    private static boolean overlaps(Batch batch, Acknowledgement before) {
        return before != null
                && batch.acknowledged().getOrDefault(before.node(), Long.MAX_VALUE)
                        < batch.records().first();
    }

    private Acknowledgement send(Supplier<Acknowledgement> force) throws IOException {
        Acknowledgement answer = force.get();
        channel.send(Frames.of(answer));
        return answer;
    }

    private Acknowledgement sendUnchecked(Supplier<Acknowledgement> force) {
        try {
            return send(force);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Acknowledgement close(Throwable failure) {
        BrokenClasses.check(failure);
        LOG.log(FINE, "A batch from the channel is not acknowledged", failure);
        channel.close();
        return null;
    }
}
