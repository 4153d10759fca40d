package io.replicatedlog.channel;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Lets several threads exchange frames through one channel. Answers come in the order of the requests, so each thread reads once its
 * predecessor has read. After a failure nobody reads again, because the next answer may belong to another request.
 *
 * <p>Thread-safe: the monitor is held while a frame is sent.
 */
final class Pipeline {

    private final Channel channel;

    /** Completes once the answer to the last request was read. */
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    Pipeline(Channel channel) {
        this.channel = channel;
    }

    /** Sends a frame, and waits for its answer. Fails with the cause of an earlier exchange, if that one fails. */
    byte[] exchange(byte[] frame) throws IOException {
        CompletableFuture<Void> own = new CompletableFuture<>();
        try {
            await(send(frame, own));
            byte[] answer = channel.receive();
            own.complete(null);
            return answer;
        } catch (IOException | RuntimeException | Error e) {
            own.completeExceptionally(e);
            throw e;
        }
    }

    /** @return the predecessor */
    private synchronized CompletableFuture<Void> send(byte[] frame, CompletableFuture<Void> own) throws IOException {
        CompletableFuture<Void> before = last;
        last = own;
        channel.send(frame);
        return before;
    }

    private static void await(CompletableFuture<Void> predecessor) throws IOException {
        try {
            predecessor.join();
        } catch (CompletionException e) {
            throw new IOException("An earlier batch in the channel has failed", e);
        }
    }
}
