package io.replicatedlog.channel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.logging.Level.FINE;

import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * The secondary's end of the channel. One thread reads each batch, writes it to the log, and passes it to the {@link Acknowledger}. A node has one
 * primary, so a new channel ends the previous one. Thread-safe.
 */
final class ChannelReceiver implements AutoCloseable {

    private static final Logger LOG = Logger.getLogger(ChannelReceiver.class.getName());

    private final Executor threads;
    private final AtomicReference<Channel> present = new AtomicReference<>(new Channel());

    /** @param threads a channel blocks one of them while it is open */
    ChannelReceiver(Executor threads) {
        this.threads = threads;
    }

    /**
     * Calls the primary back, and stores its batches until the channel ends.
     *
     * @param primary creates a client of the primary
     * @param acknowledgements closed when the channel ends
     */
    void open(UUID id, Supplier<ChannelClient> primary, OutputStream acknowledgements, Channels.Store store)
            throws IOException {
        Channel channel = new Channel();
        channel.answer(acknowledgements);
        present.getAndSet(channel).close();
        try {
            threads.execute(() -> run(channel, id, primary, store));
        } catch (RuntimeException | Error e) { // also an Error: the system may be out of threads
            BrokenClasses.check(e);
            LOG.log(FINE, "No thread is free for a channel", e);
            channel.close();
        }
    }

    private void run(Channel channel, UUID id, Supplier<ChannelClient> primary, Channels.Store store) {
        try (channel) {
            callBack(channel, id, primary);
            Acknowledger acknowledger = new Acknowledger(channel, threads);
            while (true) {
                Batch batch = Batch.decode(channel.receive());
                Optional<Supplier<Acknowledgement>> written = store.write(batch);
                if (written.isEmpty()) {
                    return;
                }
                acknowledger.acknowledge(batch, written.get());
            }
        } catch (IOException | CorruptRecordException | RuntimeException e) {
            LOG.log(FINE, "The channel from the primary has ended", e);
        }
    }

    private static void callBack(Channel channel, UUID id, Supplier<ChannelClient> primary) throws IOException {
        try {
            channel.call(primary.get(), client -> client.batches(id));
            channel.receive();
        } catch (IOException | RuntimeException e) {
            channel.send(OpeningFailure.describe(e).getBytes(UTF_8));
            throw e;
        }
        channel.send(new byte[0]);
    }

    @Override
    public void close() {
        present.get().close();
    }
}
